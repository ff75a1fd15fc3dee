import type { IncomingHttpHeaders } from "node:http";
import { Failure, type FailureParts, isFailure } from "../../../core/failure";
import { advise, type Text, text, verbatim } from "../../../core/text";
import { serverWords } from "../../kit/network-failure";
import { formatServerName, protocolFailure, type ServerName } from "./failures";
import { own, parseJson, string } from "./path";

/** An exception of a Hadoop server, which it returns as JSON. */
export class RemoteException extends Error {
  constructor(
    /** the class name without its package: `AccessControlException` */
    readonly exception: string,
    message: string,
    readonly status: number,
  ) {
    super(message);
    this.name = "RemoteException";
  }
}

/** The server's exception that caused a failure, if there is one. */
export function remoteException(error: unknown): RemoteException | undefined {
  return isFailure(error) && error.cause instanceof RemoteException ? error.cause : undefined;
}

/** Whether a NameNode refused a request, without executing it, because it is not the active one. */
export const isStandby = (error: unknown): boolean =>
  ["StandbyException", "ObserverRetryOnActiveException"].includes(remoteException(error)?.exception ?? "");

/** Whether the server does not support an operation, because it is an older release or a gateway. */
export function isUnknownOperation(error: unknown, operation: string): boolean {
  const remote = remoteException(error);
  return remote !== undefined && (remote.status === 400 || remote.status === 501) && remote.message.includes(operation);
}

export interface BadResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Turns an error answer into a failure. `path` is written for the user. */
export function statusFailure(response: BadResponse, server: ServerName, path: string): Failure {
  const remote = parseRemote(response);
  if (remote) return exceptionFailure(remote, server, path);
  const { status, headers } = response;
  const name = formatServerName(server);
  const statusText = verbatim(`HTTP ${status}`);
  if (status === 401) return authenticationFailure(headers, server);
  if (status === 403)
    return new Failure({
      code: "denied",
      what: text("{0} does not allow this.", name),
      why: statusText,
      fix: text("Ask the cluster's administrator for the permission, or use another user."),
    });
  if (status === 404)
    return new Failure({
      code: "protocol",
      what: text("{0} does not serve WebHDFS at this URL.", name),
      why: statusText,
      fix: text("Check “url”: a gateway needs its path, and a NameNode needs dfs.webhdfs.enabled."),
    });
  if (status >= 300 && status < 400) return portalFailure(headers, server);
  if (status === 502 || status === 503 || status === 504)
    return new Failure({
      code: "unavailable",
      what: text("{0} is not available at the moment.", name),
      why: statusText,
      fix: text("Wait until it has started, or check the server itself."),
    });
  return protocolFailure(server, statusText);
}

function parseRemote({ status, body }: BadResponse): RemoteException | undefined {
  let json: unknown;
  try {
    json = own(parseJson(body), "RemoteException");
  } catch {
    return undefined;
  }
  const exception = string(own(json, "exception"));
  return exception ? new RemoteException(exception, string(own(json, "message")) ?? "", status) : undefined;
}

function exceptionFailure(remote: RemoteException, server: ServerName, path: string): Failure {
  const why = serverWords(remote.message ? `${remote.exception}: ${remote.message}` : remote.exception);
  return new Failure({ ...explainException(remote, formatServerName(server), path), why, cause: remote });
}

function explainException({ exception, status }: RemoteException, name: Text, path: string): FailureParts {
  switch (exception) {
    case "FileNotFoundException":
      return { code: "notFound", what: text("{0} does not exist.", path) };
    case "AccessControlException":
      return {
        code: "denied",
        what: text("Permission denied to read {0}.", path),
        fix: text("Ask its owner for permission, or set “user” in the connection to a user who has it."),
      };
    case "StandbyException":
      return {
        code: "unavailable",
        what: text("{0} is a standby NameNode and does not serve requests.", name),
        fix: text("Add the URL of the other NameNode to “standby” in the connection."),
      };
    case "ObserverRetryOnActiveException":
      return {
        code: "unavailable",
        what: text("{0} is an observer NameNode, and this request needs the active one.", name),
        fix: text("Add the URL of the other NameNode to “standby” in the connection."),
      };
    case "SafeModeException":
    case "RetriableException":
    case "ServerNotLeaderException":
      return {
        code: "unavailable",
        what: text("{0} is starting or in safe mode.", name),
        fix: text("Wait until it is ready; “hdfs dfsadmin -safemode get” shows the state."),
      };
    case "InvalidToken":
    case "SecurityException":
    case "AuthenticationException":
      return { code: "authentication", what: text("{0} rejected your credentials.", name), fix: tokenFix() };
    case "IllegalArgumentException":
    case "UnsupportedOperationException":
    case "QueryParamException":
      return { code: "unsupported", what: text("{0} does not support this operation.", name) };
    default:
      return status === 401
        ? { code: "authentication", what: text("{0} rejected your credentials.", name), fix: tokenFix() }
        : { code: "unknown", what: text("{0} reported an error for {1}.", name, path) };
  }
}

function authenticationFailure(headers: IncomingHttpHeaders, server: ServerName): Failure {
  const asked = headers["www-authenticate"] ?? "";
  const what = text("{0} requires authentication.", formatServerName(server));
  return new Failure({
    code: "authentication",
    what,
    why: serverWords(`HTTP 401 ${asked}`.trim()),
    ...adviceFor(asked),
  });
}

/** @param challenges the WWW-Authenticate headers, joined by commas */
function adviceFor(challenges: string): Partial<FailureParts> {
  const schemes = challenges.replace(/"[^"]*"/g, "");
  const offersBasic = /(^|,) ?basic\b/i.test(schemes);
  const offersKerberos = /(^|,) ?negotiate\b/i.test(schemes);
  const kerberos = '"auth": "kerberos"';
  if (offersBasic && offersKerberos)
    return {
      fix: text("Check “user” and “password” in the connection, or set {0} and run kinit (not on Windows).", kerberos),
    };
  if (offersBasic) return { fix: text("Check “user” and “password” in the connection."), field: "password" };
  if (!offersKerberos) return { fix: text("Check “user”, and the password or delegation token of the connection.") };
  return {
    why: text("It requires Kerberos."),
    fix: text("Set {0} in the connection and run kinit (not on Windows), or enter a fresh delegation token.", kerberos),
    field: "auth",
  };
}

const tokenFix = (): Text =>
  advise(
    text(
      "Enter a fresh delegation token for the connection (“hadoop dtutil print”, or GETDELEGATIONTOKEN after kinit).",
    ),
    {
      outside:
        "Set a fresh delegation token for the connection (“hadoop dtutil print”, or GETDELEGATIONTOKEN after kinit).",
      agent:
        "Ask the user to set a fresh delegation token for the connection (“hadoop dtutil print”, or GETDELEGATIONTOKEN after kinit).",
    },
  );

/** A gateway redirects to its sign-in page. */
function portalFailure(headers: IncomingHttpHeaders, server: ServerName): Failure {
  const target = (headers.location ?? "").split("?", 1)[0] ?? "";
  return new Failure({
    code: "authentication",
    what: text("{0} redirects this request to another page.", formatServerName(server)),
    why: serverWords(target),
    fix: text("It may be a gateway's sign-in page: use an API URL or a delegation token."),
  });
}
