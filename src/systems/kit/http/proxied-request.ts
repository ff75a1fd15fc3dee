import type { ClientRequest, IncomingMessage } from "node:http";
import { Failure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import type { ForwardProxy } from "../connection/forward-proxy";

/**
 * Rewrites a request for a forward proxy, with an absolute URL and the proxy's login.
 * @param server `host:port`
 */
export function addressToProxy(request: ClientRequest, proxy: ForwardProxy, server: string): void {
  request.path = `http://${server}${request.path}`;
  if (proxy.authorization) request.setHeader("proxy-authorization", proxy.authorization);
}

/**
 * A failure that names the proxy, if an error response may be the proxy's own. The servers behind it report their
 * errors as JSON.
 */
export function proxyFailure(response: IncomingMessage, proxy: ForwardProxy, server: string): Failure | undefined {
  const { statusCode: status = 0, headers } = response;
  const type = headers["content-type"] ?? "";
  const isGatewayError = [502, 503, 504].includes(status) && !/json/i.test(type);
  const isErrorPage = [403, 500].includes(status) && /html/i.test(type);
  // tinyproxy answers a wrong password with 401.
  const rejectsLogin = status === 407 || (status === 401 && /^tinyproxy/i.test(String(headers.server)));
  if (!rejectsLogin && !isGatewayError && !isErrorPage) return undefined;
  return new Failure({
    code: status < 500 ? "denied" : "unavailable",
    what: text("The request to {0} through {1} failed.", server, proxy.name),
    why: verbatim(`HTTP ${status}`),
    fix: proxy.fix,
  });
}
