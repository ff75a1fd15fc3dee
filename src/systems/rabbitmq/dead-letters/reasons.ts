// Why messages were dead-lettered. Only their x-death header tells, so this is known only of peeked messages.
import { shown } from "../../../core/bytes";
import type { Death, Peek } from "../../../core/contract/queues";
import { count, inEnglish, joinWithComma, type Text, text, time } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";

/** Reads the first entry of x-death, which is the latest. */
export function parseDeath(header: Decoded | undefined): Death | undefined {
  const latest: Decoded | undefined = Array.isArray(header) ? header[0] : undefined;
  if (!(latest instanceof Map)) return undefined;
  const [queue, code] = [latest.get("queue"), latest.get("reason")];
  if (typeof queue !== "string" || typeof code !== "string") return undefined;
  const [reason, explanation] = explain(code, shown(queue));
  const [times, seconds, keys] = ["count", "time", "routing-keys"].map((name) => latest.get(name));
  return {
    queue,
    reason,
    explanation,
    count: typeof times === "number" ? times : undefined,
    // A publisher can write any number into the header.
    time: typeof seconds === "number" && seconds > 0 && seconds < 2 ** 32 ? seconds * 1_000 : undefined,
    routingKey: Array.isArray(keys) && typeof keys[0] === "string" ? keys[0] : undefined,
  };
}

function explain(code: string, queue: string): readonly [reason: Text, explanation: Text] {
  switch (code) {
    case "rejected":
      return [text("rejected"), text("A consumer of {0} rejected it. The consumer's log may say why.", queue)];
    case "expired":
      return [text("expired"), text("Its time to live ended while it waited in {0}.", queue)];
    case "maxlen":
      return [text("over the length limit"), text("It was pushed out of {0}, which was full.", queue)];
    case "delivery_limit":
      return [
        text("over the delivery limit"),
        text("It was requeued in {0} more often than the delivery limit allows.", queue),
      ];
    default:
      return [text("other reason"), text("{0}: {1}", queue, shown(code))];
  }
}

/** Names the time and the extent of the peek, since the queue may have other messages by now. */
export function summarizeReasons({ messages, takenAt, total }: Peek): Text | undefined {
  if (!messages.length) return undefined;
  const all = messages.map(({ death }) => death?.reason ?? text("without a reason"));
  const reasons = [...Map.groupBy(all, (reason) => inEnglish(reason)).values()]
    .sort((one, other) => other.length - one.length)
    .map((own): Text => text("{0} {1}", count(own.length), own[0] ?? ""))
    .reduce(joinWithComma);
  return text("{0} ({1} of {2} peeked on {3})", reasons, count(messages.length), count(total), time(takenAt));
}
