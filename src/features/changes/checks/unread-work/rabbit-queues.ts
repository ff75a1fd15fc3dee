import { containsAddress, formatAddress } from "../../../../core/address";
import type { TrafficSample } from "../../../../core/contract/queue-progress";
import { isComplete, uniteGaps } from "../../../../core/coverage";
import { inSlices } from "../../../../core/deadline";
import { classifyName } from "../../../../core/frameworks/dead-letters";
import type { Consumption } from "../../consumption";
import type { Finding } from "../../finding";
import type { PlaceMark } from "../../marks/place-mark";
import { countDeadMessages } from "../../rules/failed-work/dead-letter";
import { compareHosts, type HostRun } from "../../rules/unread-work/host-run";
import { describeQueueRun, isQueueStillBehind, judgeQueueRun } from "../../rules/unread-work/queues";
import { findUnrouted, isStillUnrouted } from "../../rules/unread-work/unrouted";
import type { Check, CheckedComparison, CheckResult, Recheck } from "../check";

const NOT_APPLIED: CheckResult = { findings: [], applied: [] };

/** The last comparison of each mark, for the rechecks that follow it. */
const lastRuns = new WeakMap<PlaceMark, readonly HostRun[]>();

/** What the consumers of RabbitMQ have done. Each sample follows a scan, which has waited for the statistics. */
export const rabbitQueues: Check = {
  async start(host, mark, markSignal) {
    const read = (signal: AbortSignal) =>
      host.withLag(mark.address, signal, async (source, inner) => source.readTraffic?.(mark.address, inner));
    const marked = host.findSystem(mark.address)?.offers?.lag?.kinds.includes("queue") && (await read(markSignal));
    if (!marked) return async () => NOT_APPLIED;
    return async (comparison) => {
      lastRuns.delete(mark);
      const now = comparison.changes.length && !marked.gaps.length ? await read(comparison.signal) : marked;
      return now ? inSlices(judgeTraffic(mark, marked, now, comparison), comparison.signal) : NOT_APPLIED;
    };
  },
};

function* judgeTraffic(
  mark: PlaceMark,
  marked: TrafficSample,
  now: TrafficSample,
  { changes, isPaused }: CheckedComparison,
): Generator<void, CheckResult> {
  const withDeadLetters = new Set<string>();
  for (const [at, change] of changes.entries()) {
    if (at % 1_000 === 0) yield;
    if (classifyName(change.name) === "certain" || countDeadMessages(change))
      withDeadLetters.add(formatAddress(change.address));
  }
  const before = new Map(marked.hosts.map((vhost) => [vhost.name, vhost]));
  const runs: HostRun[] = [];
  const findings: Finding[] = [];
  const consumed: Consumption[] = [];
  for (const vhost of now.hosts) {
    const run = yield* compareHosts(before.get(vhost.name), vhost);
    runs.push(run);
    findings.push(...findUnrouted(run));
    for (const [at, one] of run.queues.entries()) {
      if (at % 100 === 0) yield;
      const hasGap = mark.coverage.gaps.some(({ place }) => !place || containsAddress(place, one.queue.address));
      const consumption = describeQueueRun(one, !one.marked || !hasGap);
      if (consumption) consumed.push(consumption);
      const finding = isPaused ? undefined : judgeQueueRun(one, run);
      if (finding && !withDeadLetters.has(formatAddress(one.queue.address))) findings.push(finding);
    }
  }
  lastRuns.set(mark, runs);
  const applied = [
    ...(!isPaused && runs.some(({ queues }) => queues.length) ? (["unconsumed", "unacknowledged"] as const) : []),
    ...(runs.some(({ host }) => host.unroutable !== undefined) ? (["unrouted"] as const) : []),
  ];
  return { findings, consumed, gaps: uniteGaps(marked.gaps, now.gaps), applied: changes.length ? applied : [] };
}

export const recheckQueue: Recheck = (finding, { mark }) => {
  const run = lastRuns.get(mark)?.find(({ host }) => host.address.path[0] === finding.items[0]?.address.path[0]);
  if (!run) return undefined;
  if (finding.rule === "unrouted") return isStillUnrouted(finding, run);
  const own = run.queues.find(({ queue }) => queue.name === finding.symptom?.queue);
  if (own) return isQueueStillBehind(own);
  return isComplete(mark.coverage) ? false : undefined;
};
