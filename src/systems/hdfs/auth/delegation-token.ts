import { throwIfAborted } from "../../../core/deadline";
import { remembered } from "../../../core/secrets/known-secrets";
import type { Endpoint } from "../client/endpoint";

/** What one redirected request uses. It must be released. */
export interface TokenLease {
  /** absent: the server will issue one, or does not use them */
  readonly token?: string;
  release(): void;
}

/**
 * The one delegation token of a session. For each redirect to a DataNode, a NameNode issues a token and writes it to
 * its edit log, unless the request has one. All NameNodes of a cluster accept the same token.
 */
export class DelegationToken {
  private token?: string;
  /** By endpoint, so that a frozen NameNode does not delay the attempt at the other one. */
  private readonly issuing = new Map<Endpoint, Promise<void>>();
  private isHiddenByGateway = false;

  /** Until there is a token, lets one request pass at a time. That request's deadline limits the wait. */
  async lease(endpoint: Endpoint, signal: AbortSignal): Promise<TokenLease> {
    while (!this.token && this.issuing.has(endpoint)) await this.issuing.get(endpoint);
    throwIfAborted(signal);
    if (this.token || this.isHiddenByGateway) return { token: this.token, release: () => {} };
    let wake = () => {};
    const issued = new Promise<void>((resolve) => {
      wake = resolve;
    });
    const release = () => {
      signal.removeEventListener("abort", release);
      if (this.issuing.get(endpoint) === issued) this.issuing.delete(endpoint);
      wake();
    };
    this.issuing.set(endpoint, issued);
    signal.addEventListener("abort", release);
    return { release };
  }

  /** @param redirect path and query; absent if the server has sent the content itself */
  learn(redirect = ""): void {
    const token = new URLSearchParams(redirect.split("?", 2)[1]).get("delegation");
    this.isHiddenByGateway = !token;
    if (token) this.token = remembered(token);
  }

  /** A late rejection of an old token must not discard its replacement. */
  discard(token = this.token): void {
    if (token === this.token) this.token = undefined;
  }
}
