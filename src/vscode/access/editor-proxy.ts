import { Agent, type ClientRequest, request } from "node:http";
import { workspace } from "vscode";
import { proxyFromPac, proxyFromSettings } from "../../connections/dialer/proxy/choose-proxy";
import type { EditorProxy } from "../../connections/dialer/route";

/** The agent that VS Code puts on each `http.request`: `PacProxyAgent` of @vscode/proxy-agent. */
interface EditorAgent {
  resolver?(request: ClientRequest, options: object, url: string): Promise<string | undefined>;
  readonly opts?: {
    lookupProxyAuthorization?(proxy: string, challenges: readonly string[], state: object): Promise<string | undefined>;
  };
}

/**
 * No API gives the system's proxy or the result of a PAC script, so this asks VS Code's agent. If that changes shape, the
 * settings and the environment still apply.
 */
export async function editorProxy(target: string): Promise<EditorProxy | undefined> {
  const http = workspace.getConfiguration("http");
  // "on" applies only to requests without an agent of their own.
  if (["off", "on"].includes(http.get("proxySupport", "override"))) return undefined;
  const probe = unsentRequest();
  try {
    const { agent } = probe;
    const url =
      typeof agent?.resolver === "function"
        ? proxyFromPac(await agent.resolver(probe, {}, target))
        : proxyFromSettings(target, { proxy: http.get("proxy"), noProxy: http.get("noProxy") }, process.env);
    if (!url) return undefined;
    return {
      url,
      authorization: http.get<string | null>("proxyAuthorization") || undefined,
      authenticate: async (challenges, state) => agent?.opts?.lookupProxyAuthorization?.(url, challenges, state),
    };
  } finally {
    probe.destroy();
  }
}

/** For localhost, VS Code wraps the given agent, and this one never opens a socket. */
export function unsentRequest(): ClientRequest & { readonly agent?: EditorAgent } {
  const agent = Object.assign(new Agent(), { addRequest() {} });
  return request({ host: "localhost", agent }).on("error", () => {});
}
