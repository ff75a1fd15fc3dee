// The rule for messages that reached no queue. RabbitMQ counts them only for a whole virtual host.
import type { ExchangeTraffic } from "../../../../core/contract/queue-progress";
import { isCeleryControlExchange } from "../../../../core/frameworks/celery";
import { generalizePart } from "../../../../core/names/name-patterns";
import { count, text } from "../../../../core/text";
import type { Finding } from "../../finding";
import { countDeliveries, countMessages, type HostRun } from "./host-run";

/** Exchanges of plugins, such as that for delayed messages, may route a message later. */
const STANDARD_TYPES: ReadonlySet<string> = new Set(["direct", "topic", "fanout", "headers"]);

/** A lower bound, since one message may reach several queues. */
const countLost = ({ received, routed }: ExchangeTraffic): number => Math.max(0, received - routed);

export function findUnrouted(run: HostRun): readonly Finding[] {
  const { exchanges, unroutable, hasCeleryWorker } = run;
  if (!unroutable) return [];
  const hasUnusedQueue = run.queues.some(
    (one) => !one.marked && !one.published && !countDeliveries(one) && !countMessages(one.queue),
  );
  const losing = exchanges.filter((one) => one.name && countLost(one));
  const rest = unroutable - losing.reduce((sum, one) => sum + countLost(one), 0);
  const others = exchanges.filter((one) => !one.name || !countLost(one));
  const findings = losing
    .filter(({ name, type }) => STANDARD_TYPES.has(type) && !isCeleryControlExchange(name))
    // Events may be published without any subscriber. A new queue that got nothing suggests a forgotten binding.
    .filter(({ type, hasBindings }) => hasBindings !== false || type === "direct" || hasUnusedQueue)
    .map((one) => report(run, [one], exchanges.length === 1 ? unroutable : Math.min(unroutable, countLost(one))));
  // A worker also sends results to the queues of clients that have gone.
  if (rest <= 0 || hasCeleryWorker) return findings;
  // Where messages reached several queues, the counters of an exchange hide some of its losses.
  if (losing.some(({ routed }) => routed) || (losing.length && !others.length)) return findings;
  return [...findings, report(run, others, rest)];
}

/** @param suspects the exchanges that the messages may have been sent to */
function report({ host }: HostRun, suspects: readonly ExchangeTraffic[], lost: number): Finding {
  const name = suspects.length === 1 ? suspects[0]?.name : undefined;
  const sentence = name
    ? text(
        "Messages that were sent to the exchange {0} matched no binding, and reached no queue ({1}).",
        name,
        count(lost),
      )
    : name === ""
      ? text("Messages were sent to a queue that does not exist in the virtual host {0} ({1}).", host.name, count(lost))
      : text("Messages in the virtual host {0} reached no queue ({1}).", host.name, count(lost));
  return {
    rule: "unrouted",
    subject: generalizePart(name || host.name),
    text: sentence,
    items: [{ address: host.address }],
    searchText: name || undefined,
    symptom: { exchanges: suspects.map((exchange) => exchange.name) },
  };
}

/** Lost messages leave nothing behind, so only further ones through the same exchange show a correction. */
export function isStillUnrouted({ symptom }: Finding, { host, exchanges, unroutable }: HostRun): boolean | undefined {
  const names = symptom?.exchanges;
  const used = exchanges.filter(({ name }) => typeof names === "object" && names.includes(name));
  if (!used.length || host.unroutable === undefined) return undefined;
  return unroutable > 0 && used.some(countLost);
}
