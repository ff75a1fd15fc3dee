const PAC_SCHEMES = new Map([
  ["PROXY", "http"],
  ["HTTP", "http"],
  ["HTTPS", "https"],
  ["SOCKS", "socks5"],
  ["SOCKS5", "socks5"],
  ["SOCKS4", "socks4"],
]);

/**
 * Returns the proxy's URL for a PAC result such as `PROXY a:3128; DIRECT`. As in VS Code, only the first known entry
 * counts.
 */
export function proxyFromPac(result: string | undefined): string | undefined {
  for (const entry of result?.split(";") ?? []) {
    const [type = "", address] = entry.trim().split(/\s+/);
    if (type === "DIRECT") break;
    if (PAC_SCHEMES.has(type)) return `${PAC_SCHEMES.get(type)}://${address}`;
  }
  return undefined;
}

/** Chooses the proxy for a URL by VS Code's rules for `http.proxy`, `http.noProxy` and the environment. */
export function proxyFromSettings(
  target: string,
  { proxy, noProxy }: { readonly proxy?: string; readonly noProxy?: readonly string[] },
  env: NodeJS.ProcessEnv,
): string | undefined {
  const url = new URL(target);
  if (["localhost", "127.0.0.1", "[::1]"].includes(url.hostname)) return undefined;
  const exceptions = noProxy?.length ? noProxy : (env.no_proxy || env.NO_PROXY || "").split(",");
  if (exceptions.some((exception) => matches(url, exception.trim().toLowerCase()))) return undefined;
  const candidates = [proxy, env.https_proxy || env.HTTPS_PROXY || env.http_proxy || env.HTTP_PROXY];
  return candidates.find((candidate) => candidate?.includes("://"))?.trim();
}

function matches(url: URL, exception: string): boolean {
  const [domain, port] = exception.replace(/^\./, "").split(":");
  if (port && port !== (url.port || (url.protocol === "https:" ? "443" : "80"))) return false;
  return exception === "*" || (domain !== "" && `.${url.hostname}`.endsWith(`.${domain}`));
}
