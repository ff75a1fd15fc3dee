import type { IncomingHttpHeaders } from "node:http";
import type { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { formatHostPort } from "../../kit/fields";
import { clockSkew, ticketRejected } from "../../kit/kerberos/failures";
import { formatPrincipal, type KerberosHost, type Service, startContext } from "../../kit/kerberos/security-context";
import type { Endpoint } from "../client/endpoint";
import { formatServerName } from "../client/failures";
import { remoteException } from "../client/remote";
import type { Authenticator, Authorization, AuthRequest } from "./authenticator";
import { DelegationToken } from "./delegation-token";
import { SessionCookies } from "./session-cookies";

/** The operations that a DataNode executes. It knows the user only from a delegation token. */
const REDIRECTED = new Set(["OPEN", "GETFILECHECKSUM", "CREATE", "APPEND"]);

/** Kerberos' default tolerance. */
const MAX_CLOCK_SKEW_MS = 5 * 60_000;

/** Logs in to each NameNode with the user's ticket, and then uses its cookie until it is rejected. */
export class KerberosAuthenticator implements Authenticator {
  private readonly cookies = new SessionCookies();
  private readonly delegation = new DelegationToken();
  private principal?: string;

  constructor(private readonly host: KerberosHost) {}

  async authorize({ endpoint, operation }: AuthRequest, signal: AbortSignal): Promise<Authorization> {
    const login = await this.login(endpoint, signal);
    if (!REDIRECTED.has(operation)) return login;
    const { token, release } = await this.delegation.lease(endpoint, signal);
    return {
      // Some authentication filters require the login even beside a token.
      headers: login.headers,
      query: token ? { delegation: token } : undefined,
      onResponse: (response) => {
        login.onResponse?.(response);
        if (response.statusCode !== 200 || !/octet-stream/.test(response.headers["content-type"] ?? "")) return;
        // HttpFS sends the content itself. Other reads must not wait for its end.
        this.delegation.learn();
        release();
      },
      onRedirect: token ? undefined : (target) => this.delegation.learn(target),
      onRejected: (failure, canRetry) => {
        if (!token || !remoteException(failure)) return login.onRejected?.(failure, canRetry) ?? false;
        this.delegation.discard(token);
        // There is only one retry, and the cookie has probably expired too.
        this.cookies.delete(endpoint);
        return true;
      },
      onSettled: release,
    };
  }

  private async login(endpoint: Endpoint, signal: AbortSignal): Promise<Authorization> {
    const cookie = this.cookies.get(endpoint);
    if (!cookie) return this.negotiate(endpoint, signal);
    return {
      headers: { cookie },
      onResponse: ({ headers }) => this.cookies.update(endpoint, headers),
      onRejected: () => {
        this.cookies.delete(endpoint);
        return true;
      },
    };
  }

  private async negotiate(endpoint: Endpoint, signal: AbortSignal): Promise<Authorization> {
    const { firstToken } = await startContext(this.host, serviceAt(endpoint), signal);
    let received: IncomingHttpHeaders = {};
    return {
      headers: { authorization: `Negotiate ${firstToken.toString("base64")}` },
      onResponse: ({ headers }) => {
        received = headers;
        this.cookies.update(endpoint, headers);
        this.notePrincipal(principalIn(headers));
      },
      onRejected: (failure) => {
        // The ticket was accepted, but its user lacks a permission.
        if (principalIn(received)) return false;
        throw rejection(endpoint, failure, received);
      },
    };
  }

  /** After kinit as someone else, files must not be read or written as the previous user. */
  private notePrincipal(principal = this.principal): void {
    if (principal !== this.principal) this.delegation.discard();
    this.principal = principal;
  }
}

const serviceAt = ({ host }: Endpoint): Service => ({
  name: "HTTP",
  host,
  alternative: text("Or remove “auth” and enter a delegation token in “token”."),
});

/** The user whom the server has logged in with this response. */
const principalIn = (headers: IncomingHttpHeaders): string | undefined =>
  /^hadoop\.auth=[^;]*&p=([^&;]+)/m.exec(headers["set-cookie"]?.join("\n") ?? "")?.[1];

function rejection(endpoint: Endpoint, { why }: Failure, { date = "" }: IncomingHttpHeaders): Failure {
  if (Math.abs(Date.parse(date) - Date.now()) > MAX_CLOCK_SKEW_MS) return clockSkew(why);
  const server = formatServerName({ host: formatHostPort(endpoint), role: "NameNode" });
  return ticketRejected(server, formatPrincipal(serviceAt(endpoint)), why);
}
