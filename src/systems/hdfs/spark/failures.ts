import type { Server } from "../../../core/contract/server";
import { Failure } from "../../../core/failure";
import { type Message, size, text } from "../../../core/text";
import { errorCode, requestFailure, serverWords } from "../../kit/network-failure";
import { CallError, MAX_RESPONSE_BYTES } from "./channel";

const [CANCELLED, PERMISSION_DENIED, UNIMPLEMENTED, UNAVAILABLE, UNAUTHENTICATED] = [1, 7, 12, 14, 16];

const CHECK_ADDRESS = text(
  "Check that the field “spark” has the port of Spark Connect, usually 15002, and has {0} only if that port uses TLS.",
  "/;use_ssl=true",
);

/** @param name Such as "Spark at localhost:15002". */
export function toSparkFailure(error: unknown, name: Message, fields: Server["fields"]): Failure {
  if (error instanceof CallError) return explainStatus(error, name);
  const closed = { fix: text("If it fails at once: {0}", CHECK_ADDRESS) };
  if (/^ERR_HTTP2_(?:ERROR|SESSION_ERROR)$/.test(errorCode(error)))
    return explainStatus(new CallError("notGrpc"), name);
  // A stream that its connection has taken along names the cause there.
  const cause = errorCode(error) === "ERR_HTTP2_STREAM_CANCEL" && error instanceof Error ? error.cause : undefined;
  if (cause) return toSparkFailure(cause, name, fields);
  if (errorCode(error).startsWith("ERR_HTTP2_") || errorCode(error) === "ERR_STREAM_PREMATURE_CLOSE")
    return new Failure({ code: "closed", what: text("{0} closed the connection.", name), ...closed });
  return requestFailure(error, { server: name, fields }, { closed });
}

function explainStatus({ status, message }: CallError, name: Message): Failure {
  const why = message ? serverWords(findCause(message)) : undefined;
  switch (status) {
    case "tooLarge":
      return new Failure({
        code: "tooLarge",
        what: text("The result from {0} is larger than {1}.", name, size(MAX_RESPONSE_BYTES)),
        fix: text("Ask for fewer rows."),
      });
    case "notGrpc":
    case UNIMPLEMENTED:
      return new Failure({
        code: "protocol",
        what: text("{0} does not respond as Spark Connect.", name),
        why,
        fix: CHECK_ADDRESS,
      });
    case UNAUTHENTICATED:
      return new Failure({
        code: "authentication",
        what: text("{0} rejected the login.", name),
        why,
        fix: text("Check the secret “{0}”.", "sparkToken"),
        field: "sparkToken",
      });
    case PERMISSION_DENIED:
      return new Failure({ code: "denied", what: text("{0} denied the request.", name), why });
    case CANCELLED:
    case UNAVAILABLE:
      return new Failure({ code: "unavailable", what: text("{0} is not available.", name), why });
    default:
      return explainJobError(message, name);
  }
}

/** Spark names the class of an error in brackets. Other errors come from Hadoop. */
function explainJobError(message: string, name: Message): Failure {
  const why = serverWords(findCause(message));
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
    .replace(/^Job aborted due to stage failure: .*?\): /, "");
