// The cells and facts that the table of queues shares with the page of a queue.
import { shown } from "../../../core/bytes";
import type { DeadLetters, Missing } from "../../../core/contract/lag";
import type { PageFact, PageProblem, TabRow } from "../../../core/contract/place-page";
import { count, type Text, text, verbatim } from "../../../core/text";
import { describeDeadLetters } from "../../../core/wording/dead-letter-text";
import type { Queue } from "../client/queues";
import { chooseTone } from "../tree/nodes";

type TabCell = TabRow["cells"][string];

export const NO_STATISTICS: Missing = {
  what: text("Consumers and rates"),
  why: text("RabbitMQ does not report this: its statistics are turned off."),
};

export const nameCell = (name: string): TabCell => ({ text: verbatim(shown(name)) });

export const countCell = (value: number | undefined): TabCell =>
  value === undefined ? { text: text("unknown") } : { text: count(value), value: BigInt(value) };

/** The server has no rate before the first message, and a negative one after its counters were reset. */
export const rateCell = (rate: number | undefined): TabCell =>
  rate === undefined || rate < 0 ? { text: verbatim("–") } : { text: text("{0}/s", count(rate)), value: rate };

/** The totals of queues. The messages of streams are left out, since they stay after they are read. */
export function sumUp(queues: readonly Queue[], areAll = true): readonly PageFact[] {
  const waiting = queues.filter(({ type }) => type !== "stream");
  const total = (part: "ready" | "unacknowledged", describe: (amount: Text) => Text): PageFact[] => {
    const known = waiting.flatMap((queue) => queue[part] ?? []);
    const sum = count(known.reduce((all, one) => all + one, 0));
    const amount = areAll && known.length === waiting.length ? sum : text("≥ {0}", sum);
    return known.length
      ? [{ text: describe(amount), note: text("RabbitMQ updates its statistics every few seconds.") }]
      : [];
  };
  const isUnknown = waiting.length > 0 && waiting.every(({ ready }) => ready === undefined);
  return [
    ...(isUnknown ? [{ text: text("messages unknown"), isTrouble: true }] : []),
    ...total("ready", (amount) => text("{0} ready", amount)),
    ...total("unacknowledged", (amount) => text("{0} unacked", amount)),
  ];
}

export function findProblem(queue: Queue, letters: DeadLetters | undefined): PageProblem | undefined {
  const tone = chooseTone(queue);
  if (tone === "error") return { severity: tone, text: verbatim(shown(queue.state)) };
  if (letters) return { severity: "warning", text: describeDeadLetters(letters) };
  return tone === "warning" ? { severity: tone, text: text("No consumers") } : undefined;
}
