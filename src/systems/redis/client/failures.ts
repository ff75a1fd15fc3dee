import { type Failure, isFailure } from "../../../core/failure";
import { type Message, type Text, text, verbatim } from "../../../core/text";
import { explainFault, requestFailure, systemWords } from "../../kit/network-failure";
import { isReplyError, replyFailure } from "./replies";
import { FIELDS } from "./servers";

/**
 * Explains an error of the client library, of a socket or of the server.
 * @param server such as "Redis at localhost:6379"
 */
export function toFailure(error: unknown, server: Message): Failure {
  if (isFailure(error)) return error;
  if (isReplyError(error)) return replyFailure(error.message, server);
  return connectionFailure(error, server);
}

/** The library's message for any closed connection, which gives no reason. */
const SAYS_NOTHING = /^Connection is closed\.?$/;

const NOT_REDIS = /RESP|Protocol error|queue state|call stack|Array buffer|Invalid array length|BigInt/i;

function connectionFailure(error: unknown, server: Message): Failure {
  const dialled = { server, fields: FIELDS };
  const { verbatim: words } = systemWords(error);
  const notRedis = {
    code: "protocol",
    what: text("The server is not Redis, or it requires TLS: {0}.", server),
    why: verbatim(words.replace(/\. Please report this\.$/, "")),
    fix: portFix(),
  } as const;
  const ended = explainFault(/timed out|timeout/i.test(words) ? "timeout" : "closed", dialled);
  return requestFailure(error, dialled, {
    unknown: NOT_REDIS.test(words) ? notRedis : SAYS_NOTHING.test(words) ? { ...ended, why: undefined } : ended,
  });
}

export const portFix = (): Text => text("Check the port; for TLS the URL begins with {0}.", "rediss://");
