import { Code, ConnectError } from "@connectrpc/connect";
import type { Server } from "../../../core/contract/server";
import { Failure } from "../../../core/failure";
import { type Message, size, text } from "../../../core/text";
import { nameField } from "../../../core/wording/advice";
import { errorCode, requestFailure, serverWords } from "../../kit/network-failure";
import { MAX_RESPONSE_BYTES } from "./channel";

/** What the statuses of HTTP stand for, when a gateway responds by itself. */
const GATEWAY_CODES = [Code.Unauthenticated, Code.PermissionDenied, Code.Unavailable];

const AVOID_DIFFERENT_FILES = text("Run the query here, or only on files that agree.");
const CHECK_ADDRESS = text(
  "Check that {0} has the port of Spark Connect, usually 15002, and has {1} only if that port uses TLS.",
  nameField("spark"),
  "/;use_ssl=true",
);

/**
 * @param name Such as "Spark at localhost:15002".
 * @param causes The messages of a job's error and of its causes, the outermost first.
 */
export function toSparkFailure(
  error: unknown,
  name: Message,
  fields: Server["fields"],
  causes: readonly string[] = [],
): Failure {
  const closed = { fix: text("If it fails at once: {0}", CHECK_ADDRESS) };
  const hungUp = () => new Failure({ code: "closed", what: text("{0} closed the connection.", name), ...closed });
  if (error instanceof ConnectError) {
    const { isWireError, code, rawMessage, cause } = error;
    if (isWireError) return explainStatus(code, rawMessage, name, causes);
    if (errorCode(cause)) return toSparkFailure(cause, name, fields);
    if (code === Code.ResourceExhausted) return tooLarge(name);
    // Without a status, the responses so far may be only a part.
    if (/missing status|stream closed/.test(rawMessage)) return hungUp();
    return explainStatus(GATEWAY_CODES.includes(code) ? code : Code.Unimplemented, rawMessage, name);
  }
  if (/^ERR_HTTP2_(?:ERROR|SESSION_ERROR)$/.test(errorCode(error))) return explainStatus(Code.Unimplemented, "", name);
  // A stream that its connection has taken along names the cause there.
  const cause = errorCode(error) === "ERR_HTTP2_STREAM_CANCEL" && error instanceof Error ? error.cause : undefined;
  if (cause) return toSparkFailure(cause, name, fields);
  if (errorCode(error).startsWith("ERR_HTTP2_") || errorCode(error) === "ERR_STREAM_PREMATURE_CLOSE") return hungUp();
  return requestFailure(error, { server: name, fields }, { closed });
}

const tooLarge = (name: Message): Failure =>
  new Failure({
    code: "tooLarge",
    what: text("The result from {0} is larger than {1}.", name, size(MAX_RESPONSE_BYTES)),
    fix: text("Ask for fewer rows."),
  });

function explainStatus(status: Code, message: string, name: Message, causes: readonly string[] = []): Failure {
  const why = message ? serverWords(findCause(message)) : undefined;
  switch (status) {
    case Code.Unimplemented:
      return new Failure({
        code: "protocol",
        what: text("{0} does not respond as Spark Connect.", name),
        why,
        fix: CHECK_ADDRESS,
      });
    case Code.Unauthenticated:
      return new Failure({
        code: "authentication",
        what: text("{0} rejected the login.", name),
        why,
        fix: text("Check the secret “{0}”.", "sparkToken"),
        field: "sparkToken",
      });
    case Code.PermissionDenied:
      return new Failure({ code: "denied", what: text("{0} denied the request.", name), why });
    case Code.Canceled:
    case Code.Unavailable:
      return new Failure({ code: "unavailable", what: text("{0} is not available.", name), why });
    default:
      return explainJobError(causes.length > 0 ? causes : [message], name);
  }
}

/** Spark names the class of an error in brackets. Other errors come from Hadoop. */
function explainJobError(causes: readonly string[], name: Message): Failure {
  const message = causes.join("\n");
  // A line that ends in a colon only announces the others. The first of those names the file, and the last the cause.
  const lines = causes.map(findCause).filter((line, at) => !line.endsWith(":") || at === causes.length - 1);
  const why = serverWords([...new Set([lines[0], lines.at(-1)])].join(" "));
  if (message.includes("[CANNOT_MERGE_SCHEMAS]"))
    return new Failure({
      code: "unsupported",
      what: text("{0} cannot read files that differ in the type of a column.", name),
      why,
      fix: AVOID_DIFFERENT_FILES,
    });
  if (/CSV header (?:does not conform|is not equal)/.test(message))
    return new Failure({
      code: "unsupported",
      what: text("{0} cannot read CSV files that differ in their header.", name),
      why,
      fix: AVOID_DIFFERENT_FILES,
    });
  if (message.includes("[PATH_NOT_FOUND]"))
    return new Failure({ code: "notFound", what: text("{0} does not find the table's files.", name), why });
  if (/Permission denied: user=/.test(message))
    return new Failure({
      code: "denied",
      what: text("{0} may not read the table's files.", name),
      why,
      fix: text("Spark reads as the user that its server runs as. Give that user access, or run the query here."),
    });
  if (message.includes("[DATA_SOURCE_NOT_FOUND]"))
    return new Failure({
      code: "unsupported",
      what: text("{0} has no reader for this table format.", name),
      why,
      fix: text("Add the format's package to the Spark server, or run the query here."),
    });
  return new Failure({ code: "unavailable", what: text("The job on {0} failed.", name), why });
}

/** The first line of Spark's message. The others have a plan or a stack. */
const findCause = (message: string): string =>
  (message.trim().split("\n")[0] ?? "")
    .replace(/ SQLSTATE: \w+;?/, "")
    .replace(/^Job aborted due to stage failure: .*?\): /, "")
    .trimEnd();
