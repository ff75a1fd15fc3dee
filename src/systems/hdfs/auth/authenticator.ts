import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { Failure } from "../../../core/failure";
import type { Endpoint } from "../client/endpoint";

/** Logs in to the NameNodes or the gateway of a connection. It is never asked about another origin. */
export interface Authenticator {
  /** True if the field `user` decided who sent the last request. A ticket or a token has a user of its own. */
  readonly namesUser?: boolean;
  /** Called before each attempt, within its deadline. Rejects with a `Failure`. */
  authorize(request: AuthRequest, signal: AbortSignal): Promise<Authorization>;
}

export interface AuthRequest {
  /** as the profile names it, before the host map */
  readonly endpoint: Endpoint;
  readonly method: string;
  /** of WebHDFS, or "JMX", "CONF" or "FSCK" */
  readonly operation: string;
}

/** The credentials of one attempt, and callbacks for its outcome. */
export interface Authorization {
  readonly headers?: OutgoingHttpHeaders;
  /** not added to the target of a redirect; JMX and CONF requests get at most the user name */
  readonly query?: Readonly<Record<string, string>>;
  /** Called with every response, before its body is read. */
  onResponse?(response: Pick<IncomingMessage, "statusCode" | "headers">): void;
  /** Called with the path and query of a redirect that will be followed. */
  onRedirect?(target: string): void;
  /**
   * Called if the server has rejected the login, and so has not executed the request. Returns true if other credentials
   * may succeed: the request is then sent again. May throw a `Failure` with better advice.
   * @param canRetry false for a second attempt, and for an upload
   */
  onRejected?(failure: Failure, canRetry: boolean): boolean | Promise<boolean>;
  /** Called last, whatever the outcome. */
  onSettled?(): void;
}
