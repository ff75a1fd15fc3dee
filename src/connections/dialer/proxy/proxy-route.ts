import type { Socket } from "node:net";
import type { Destination, Dial } from "../../../core/contract/server";
import { errorMessage, Failure, isFailure } from "../../../core/failure";
import { remembered } from "../../../core/secrets/known-secrets";
import { advise, type Text, text } from "../../../core/text";
import { withForwardProxy } from "../../../systems/kit/connection/forward-proxy";
import type { ProxyAddress } from "../../../systems/kit/connection/route-fields";
import { formatHostPort } from "../../../systems/kit/fields";
import { requestFailure, serverWords, systemWords, withLocalNetworkAdvice } from "../../../systems/kit/network-failure";
import type { EditorProxy, Route } from "../route";
import { farSideFailure, withRouteDeadline } from "../route-failures";
import { withHandshake } from "../socket";

export interface ProxyOptions {
  readonly address: ProxyAddress;
  readonly dialDirect: Dial;
  readonly timeout: () => number;
  readonly password?: () => Promise<string | undefined>;
  /** set if the proxy is the editor's and not the connection's */
  readonly editor?: EditorProxy;
}

/** The editor tries Kerberos, a cached password, and then a stored one. */
const MAX_CHALLENGES = 3;

/** An HTTP or SOCKS proxy. */
export class ProxyRoute implements Route {
  readonly name: Text;
  readonly field?: "proxy";
  private readonly fix: Text;
  /** Sending a wrong password at each poll could lock the user's account. */
  private rejected?: { readonly password: string; readonly failure: Failure };

  constructor(private readonly options: ProxyOptions) {
    const address = formatHostPort(options.address);
    if (options.editor) {
      this.name = text("VS Code's proxy {0}", address);
      this.fix = text("Check the http.proxy setting, or add the server's host to http.noProxy.");
    } else {
      this.name = text("the proxy {0}", address);
      this.fix = text("Check that the proxy is running, and its scheme, host and port in the field “proxy”.");
      this.field = "proxy";
    }
  }

  allowRetry(): void {
    this.rejected = undefined;
  }

  async connect(signal: AbortSignal): Promise<void> {
    this.allowRetry();
    const what = text("Could not connect to {0} in time.", this.name);
    (await this.attempt(what, signal, (inner) => this.dialProxy(inner))).destroy();
  }

  async open(destination: Destination, signal: AbortSignal): Promise<Socket> {
    const { address } = this.options;
    const password = remembered(address.password ?? (address.user && (await this.options.password?.())));
    if (this.rejected && this.rejected.password === password) throw this.rejected.failure;
    const what = text("{0} did not respond in time through {1}.", formatHostPort(destination), this.name);
    return this.attempt(what, signal, (inner) =>
      address.protocol.startsWith("socks")
        ? this.openSocks(destination, password, inner)
        : this.openHttp(destination, password, inner),
    );
  }

  private async attempt(timedOut: Text, signal: AbortSignal, open: (signal: AbortSignal) => Promise<Socket>) {
    const { name, fix, field } = this;
    try {
      const onTimeout = () => new Failure({ code: "timeout", what: timedOut, fix, field });
      return await withRouteDeadline(this, this.options.timeout(), signal, onTimeout, open);
    } catch (error) {
      if (isFailure(error)) throw error;
      const { code } = requestFailure(error, { server: "", fields: {} });
      const what = text("Could not connect to {0}.", name);
      const advice = code === "unreachable" ? withLocalNetworkAdvice(fix) : fix;
      throw new Failure({
        code: code === "unknown" ? "protocol" : code,
        what,
        why: systemWords(error),
        fix: advice,
        field,
      });
    }
  }

  private dialProxy(signal: AbortSignal): Promise<Socket> {
    const { host, port, protocol } = this.options.address;
    return this.options.dialDirect({ host, port, tls: protocol === "https" ? {} : undefined }, signal);
  }

  private async openSocks(destination: Destination, password: string | undefined, signal: AbortSignal) {
    const { address, timeout, editor } = this.options;
    const { socksConnect } = await import("./handshakes");
    const socket = await this.dialProxy(signal);
    try {
      await withHandshake(socket, signal, () => socksConnect(socket, destination, { ...address, password }, timeout()));
      return socket;
    } catch (error) {
      const reason = errorMessage(error);
      if (/authentication/i.test(reason)) throw this.loginRejected(password, reason);
      throw /rejected connection/.test(reason) ? farSideFailure(this, destination, reason, editor && this.fix) : error;
    }
  }

  private async openHttp(destination: Destination, password: string | undefined, signal: AbortSignal) {
    const { address, editor } = this.options;
    let authorization = address.user
      ? `Basic ${Buffer.from(`${address.user}:${password ?? ""}`).toString("base64")}`
      : remembered(editor?.authorization);
    if (editor && !destination.tls)
      return withForwardProxy(await this.dialProxy(signal), { name: this.name, fix: this.fix, authorization });
    const { httpConnect } = await import("./handshakes");
    const state = {};
    for (let challenges = 0; ; challenges++) {
      const socket = await this.dialProxy(signal);
      const response = await withHandshake(socket, signal, () => httpConnect(socket, destination, authorization));
      const { statusCode = 0, statusMessage, headersDistinct } = response;
      if (statusCode >= 200 && statusCode < 300) return socket;
      socket.destroy();
      const reason = `${statusCode} ${statusMessage}`;
      // tinyproxy answers a wrong password with 401.
      if (statusCode !== 407 && statusCode !== 401) throw farSideFailure(this, destination, reason, editor && this.fix);
      authorization =
        challenges < MAX_CHALLENGES
          ? await editor?.authenticate?.(headersDistinct["proxy-authenticate"] ?? [], state)
          : undefined;
      if (!authorization) throw this.loginRejected(password, reason);
    }
  }

  private loginRejected(password: string | undefined, reason: string): Failure {
    const { address, editor } = this.options;
    const failure = new Failure({
      // As for forwarded requests: no field of the connection can correct the editor's login.
      code: editor ? "denied" : "authentication",
      what: text("The login to {0} failed.", this.name),
      why: serverWords(reason),
      fix: editor ? this.fix : loginAdvice(address.user, password),
      field: this.field && (address.user ? "proxyPassword" : "proxy"),
    });
    if (password) this.rejected = { password, failure };
    return failure;
  }
}

function loginAdvice(user: string | undefined, password: string | undefined): Text {
  if (!user) return text("Add your user to the field “proxy” (user@host:port).");
  return password
    ? advise(text("Check the user in the field “proxy”, and enter the proxy password again with “Set Password…”."), {
        outside: "Check the user in the field “proxy”, and the proxy password.",
      })
    : advise(text("Enter the proxy password with “Set Password…”."), {
        outside: `Set “proxyPassword” to \${env:NAME} in the profile.`,
        agent: "Ask the user to give this connection its proxy password.",
      });
}
