import { Failure, isFailure } from "../../../core/failure";
import { type Message, type Text, text } from "../../../core/text";
import type { AnnouncedServer } from "../../kit/announced-nodes";
import { checkScheme, explainFault, requestFailure, systemWords } from "../../kit/network-failure";

/** The server that a failure is about. */
export interface ServerName {
  /** `host:port` */
  readonly host: string;
  readonly role: "NameNode" | "DataNode";
  /** `host:port` of a DataNode before the host map */
  readonly announced?: string;
  /** true: the request uploads data */
  readonly writes?: boolean;
  /** true: the server has answered before, so its address is right */
  readonly known?: boolean;
  /** the entries for the host map, if a DataNode cannot be reached */
  readonly proposed?: AnnouncedServer["proposed"];
}

export const formatServerName = ({ host, role }: ServerName): Message =>
  role === "NameNode" ? text("HDFS at {0}", host) : text("The DataNode {0}", host);

/** Explains an error that occurred before there was an HTTP answer: network, DNS, TLS or HTTP parser. */
export function connectionFailure(cause: unknown, server: ServerName): Failure {
  if (server.role === "DataNode") return isFailure(cause) ? cause : dataNodeFailure(cause, server);
  const name = formatServerName(server);
  const dialled = { server: name, fields: { host: "url", ca: "ca", serverName: "serverName" } };
  const fix = checkScheme(dialled.fields);
  const { what } = explainFault("unanswered", dialled);
  const rpc = text(
    "Start it, or correct “url”: use the HTTP address of the NameNode (port 9870 or 9871), not its RPC port.",
  );
  // Node's message if the connection breaks within an answer.
  const begun = cause instanceof Error && cause.message === "aborted";
  return requestFailure(cause, dialled, {
    refused: { fix: rpc },
    closed: begun ? {} : server.known ? { what } : { what, fix },
  });
}

export function dialledDataNode(server: ServerName): AnnouncedServer {
  const { host, announced = host, known, proposed } = server;
  const fields = { map: "hostMap", ca: "ca" };
  return { server: formatServerName(server), fields, hostPort: host, announced, hasResponded: known, proposed };
}

/**
 * The most common problem: the NameNode announces a host name that cannot be resolved outside of the cluster. The
 * NameNode itself works, so the code is always "unavailable".
 */
function dataNodeFailure(cause: unknown, server: ServerName): Failure {
  const { host, writes } = server;
  const fault = requestFailure(cause, dialledDataNode(server), { unknown: { what: systemWords(cause) } });
  return new Failure({
    code: "unavailable",
    what: writes
      ? text("HDFS redirected the upload to the DataNode {0}, and sending to it failed.", host)
      : text("HDFS stores this data on the DataNode {0}, and reading from it failed.", host),
    why: fault.what,
    fix: fault.fix ?? text("Check the health of that DataNode."),
    field: fault.field,
    cause,
  });
}

const ELSEWHERE = text(
  "Check that “url” points to a NameNode, HttpFS or Knox, and that no portal or proxy is intercepting requests.",
);

/** The answer is not one of WebHDFS. `why` may quote a part of it. */
export function protocolFailure(server: ServerName, why: Text): Failure {
  const what = text("{0} sent an invalid WebHDFS response.", formatServerName(server));
  return new Failure({ code: "protocol", what, why, fix: ELSEWHERE });
}

export function tooLarge(server: ServerName, bytes: Text): Failure {
  const what = text("{0} sent more than {1}, so the request was canceled.", formatServerName(server), bytes);
  return new Failure({ code: "tooLarge", what, fix: ELSEWHERE });
}
