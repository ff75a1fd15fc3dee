import type { Socket } from "node:net";
import type { Text } from "../../../core/text";

/**
 * The editor's proxy, when plain HTTP goes through it without a tunnel: many company proxies allow CONNECT only to port
 * 443. The socket then leads to the proxy, and each request on it needs an absolute URL as its path.
 */
export interface ForwardProxy {
  /** the proxy's name for the middle of a sentence: "VS Code's proxy proxy.example.com:3128" */
  readonly name: Text;
  /** what to do if the proxy is at fault */
  readonly fix: Text;
  /** the value of the Proxy-Authorization header */
  readonly authorization?: string;
}

const PROXY = Symbol("forward proxy");

export const withForwardProxy = (socket: Socket, proxy: ForwardProxy): Socket =>
  Object.assign(socket, { [PROXY]: proxy });

export const getForwardProxy = (socket: Socket & { readonly [PROXY]?: ForwardProxy }): ForwardProxy | undefined =>
  socket[PROXY];
