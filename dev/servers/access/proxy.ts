import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, isListening, launch, stop, waitUntil } from "../process";
import { FAR_HOSTS, hostsEnvironment } from "./proxy-hosts";

export interface ProxyOptions {
  /** tinyproxy accepts only letters, digits, `-`, `.` and `_` */
  readonly login?: { readonly user: string; readonly password: string };
  readonly hosts?: readonly string[];
  /** HTTP: the only port to which CONNECT is allowed */
  readonly connectPort?: number;
}

export interface RunningProxy {
  readonly port: number;
  /** for the field `proxy`: with the user, without the password */
  readonly url: string;
  log(): string;
  stop(): Promise<void>;
}

/** Starts tinyproxy or microsocks on 127.0.0.1. */
export async function startProxy(protocol: "http" | "socks5", options: ProxyOptions = {}): Promise<RunningProxy> {
  const { login, hosts = FAR_HOSTS } = options;
  const dir = mkdtempSync(join(tmpdir(), "proxy-"));
  const port = await freePort();
  const program = protocol === "http" ? tinyproxy(dir, port, options) : microsocks(port, options);
  const daemon = await launch({ name: "proxy", dir, ...program, env: hostsEnvironment(dir, "proxy", hosts) });
  await waitUntil(daemon, () => isListening(port));
  return {
    port,
    url: `${protocol}://${login ? `${login.user}@` : ""}127.0.0.1:${port}`,
    log: () => readFileSync(join(dir, "proxy.log"), "utf8"),
    async stop() {
      await stop(daemon, 0);
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

function tinyproxy(dir: string, port: number, { login, connectPort }: ProxyOptions) {
  const file = join(dir, "tinyproxy.conf");
  const lines = [`Port ${port}`, "Listen 127.0.0.1", "Timeout 600", "MaxClients 200", "LogLevel Connect"];
  if (login) lines.push(`BasicAuth ${login.user} ${login.password}`);
  if (connectPort) lines.push(`ConnectPort ${connectPort}`);
  writeFileSync(file, `${lines.join("\n")}\n`);
  return { command: "tinyproxy", args: ["-d", "-c", file] };
}

const microsocks = (port: number, { login }: ProxyOptions) => ({
  command: "microsocks",
  args: ["-i", "127.0.0.1", "-p", `${port}`, ...(login ? ["-u", login.user, "-P", login.password] : [])],
});
