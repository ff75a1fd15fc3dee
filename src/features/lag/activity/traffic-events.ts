// The lines for writes and commits. Between two changes of members, many of them fold into one.
import { count, joinWithComma, plural, type Text, text } from "../../../core/text";
import type { ActivityEvent } from "./activity";
import { isBackward, type Move } from "./moves";
import type { PartitionMoves } from "./partition-moves";

/** More writes and commits than this between two changes of members fold into one line. */
const MAX_LINES = 10;
/** Below this rate of offsets per second, a person may be sending them, who wants to see the last ones. */
const MIN_STEADY_RATE = 0.5;
const MAX_KEPT_LINES = 4;
/** At least this many writes are one line if each follows the last within `MAX_RUN_GAP_MS`. */
const MIN_RUN = 3;
const MAX_RUN_GAP_MS = 2_000;

interface Step {
  readonly kind: "write" | "commit";
  readonly move: Move;
  readonly of: PartitionMoves;
}

/** @param changes The times of the other events, ascending. */
export function listTrafficEvents(
  partitions: readonly PartitionMoves[],
  changes: readonly number[],
): readonly ActivityEvent[] {
  const steps = [
    ...partitions.flatMap((of) => of.writes.map((move): Step => ({ kind: "write", move, of }))),
    ...partitions.flatMap((of) => of.commits.map((move): Step => ({ kind: "commit", move, of }))),
  ].sort((one, other) => one.move.at - other.move.at);
  const periods = Map.groupBy(steps, ({ move }) => changes.findLastIndex((at) => at <= move.at));
  const parts = [...periods].map(([period, own]) => splitPeriod(own, period === changes.length - 1));
  const single = parts.flatMap((part) => part.single);
  return [
    ...listRuns(single.filter(({ kind }) => kind === "write")).flatMap(describeRun),
    ...single.filter(({ kind }) => kind === "commit").map(toEvent),
    ...parts.flatMap(({ folded }) => (folded.length ? fold(folded) : [])),
  ];
}

/** Divides the steps between two changes of members into those that get a line, and those that share one. */
function splitPeriod(steps: readonly Step[], isLatest: boolean): Record<"single" | "folded", readonly Step[]> {
  if (steps.length <= MAX_LINES && !steps.some(({ move }) => move.isFolded)) return { single: steps, folded: [] };
  const forward = steps.filter(({ move }) => !isBackward(move));
  const backward = steps.filter(({ move }) => isBackward(move)).slice(-MAX_KEPT_LINES);
  const kept =
    isLatest && !isSteady(forward) ? forward.slice(-MAX_KEPT_LINES).filter(({ move }) => !move.isFolded) : [];
  const folded = forward.filter((step) => !kept.includes(step));
  return { single: [...backward, ...kept], folded };
}

/** Groups the writes whose records were read, and that follow each other quickly. A change of members ends no run. */
function listRuns(writes: readonly Step[]): readonly (readonly Step[])[] {
  const runs: Step[][] = [];
  for (const step of writes) {
    const last = runs.at(-1)?.at(-1)?.move;
    if (last?.records && step.move.records && step.move.at - last.until <= MAX_RUN_GAP_MS) runs.at(-1)?.push(step);
    else runs.push([step]);
  }
  return runs;
}

function describeRun(run: readonly Step[]): readonly ActivityEvent[] {
  const [first, last] = [run[0], run.at(-1)];
  if (!first || !last || run.length < MIN_RUN) return run.map(toEvent);
  const records = sumRecords(run);
  const partitions = new Set(run.map(({ of }) => of)).size;
  const sentence =
    partitions === 1
      ? describeWrite({ ...first.move, to: last.move.to, records }, first.of.name)
      : text("{0} records written to {1} partitions", count(records), count(partitions));
  return [{ ...toEvent(first), ...findPeriod(run), text: sentence }];
}

const sumRecords = (writes: readonly Step[]): number => writes.reduce((sum, { move }) => sum + (move.records ?? 0), 0);

const sumOffsets = (steps: readonly Step[], wanted: Step["kind"]): bigint =>
  steps.reduce((sum, { kind, move: { to, from = to } }) => (kind === wanted ? sum + to - from : sum), 0n);

const findPeriod = (steps: readonly Step[]) => ({
  at: steps[0]?.move.at ?? 0,
  until: steps.reduce((last, { move }) => Math.max(last, move.until), 0),
});

function isSteady(steps: readonly Step[]): boolean {
  const { at, until } = findPeriod(steps);
  const offsets = Math.max(Number(sumOffsets(steps, "write")), Number(sumOffsets(steps, "commit")));
  return offsets > (MIN_STEADY_RATE * (until - at)) / 1_000;
}

/** Whether some steps have all writes of a partition in their period. Of the time before the first look, only the newest records are read. */
function hasAllWrites({ writes: [oldest], sample }: PartitionMoves, own: readonly Step[], since: number): boolean {
  const writes = own.flatMap(({ kind, move }) => (kind === "write" ? move : []));
  if (!oldest || writes.some(({ from }, index) => index > 0 && from !== writes[index - 1]?.to)) return false;
  return oldest.from === sample.logStart || (oldest.after ?? oldest.at) < since;
}

/** Whether the commits of a partition have passed exactly the offsets that were written. */
function areWritesCommitted(own: readonly Step[]): boolean {
  const { write = [], commit = [] } = Object.groupBy(own, ({ kind }) => kind);
  const from = write[0]?.move.from ?? 0n;
  // The first commit of a group may lie anywhere within the writes.
  return (commit[0]?.move.from ?? from) >= from && commit.at(-1)?.move.to === write.at(-1)?.move.to;
}

const fold = (steps: readonly Step[]): ActivityEvent => ({
  kind: "traffic",
  ...findPeriod(steps),
  text: describeCounted(steps) ?? describeUncounted(steps),
});

/** Undefined unless the amounts of both writes and commits are known. */
function describeCounted(steps: readonly Step[]): Text | undefined {
  const since = findPeriod(steps).at;
  const byPartition = [...Map.groupBy(steps, ({ of }) => of)];
  const writes = steps.filter(({ kind }) => kind === "write");
  if (!writes.length || writes.length === steps.length) return undefined;
  if (!byPartition.every(([of, own]) => of.commitsSince <= since && hasAllWrites(of, own, since))) return undefined;
  // Offsets that only samples have shown may include transaction markers.
  const amount = writes.every(({ move }) => move.records)
    ? plural(sumRecords(writes), "1 record", "{0} records")
    : plural(sumOffsets(steps, "write"), "1 offset", "{0} offsets");
  if (byPartition.every(([, own]) => areWritesCommitted(own))) return text("{0} written and committed", amount);
  // A first commit does not tell where the group began.
  if (steps.some(({ move }) => move.from === undefined)) return undefined;
  return text("{0} written, and commits advanced by {1}", amount, count(sumOffsets(steps, "commit")));
}

function describeUncounted(steps: readonly Step[]): Text {
  const countPartitions = (wanted: Step["kind"]) =>
    new Set(steps.flatMap(({ kind, of }) => (kind === wanted ? of : []))).size;
  const [written, committed, advance] = [
    countPartitions("write"),
    countPartitions("commit"),
    sumOffsets(steps, "commit"),
  ];
  const parts: Text[] = [];
  if (written) parts.push(plural(written, "writes to 1 partition", "writes to {0} partitions"));
  if (committed) parts.push(plural(committed, "commits in 1 partition", "commits in {0} partitions"));
  if (advance) parts.push(text("which advanced by {0}", count(advance)));
  return text("Traffic: {0}", parts.reduce(joinWithComma));
}

function toEvent({ kind, move, of }: Step): ActivityEvent {
  const { topic, partition } = of.sample;
  const event = { kind, at: move.at, isSampled: move.after !== undefined };
  if (kind === "write")
    return { ...event, text: describeWrite(move, of.name), position: { topic, partition, offset: move.from ?? 0n } };
  if (isBackward(move))
    return { ...event, text: text("{0} committed at {1}, back from {2}", of.name, `${move.to}`, `${move.from}`) };
  return { ...event, text: text("{0} committed at {1}", of.name, `${move.to}`) };
}

function describeWrite({ from = 0n, to, records }: Move, name: string): Text {
  const [first, last] = [`${from}`, `${to - 1n}`];
  if (records === undefined)
    return plural(
      Number(to - from),
      "Offset {2} written to {1}",
      "Offsets {2} to {3} written to {1}",
      name,
      first,
      last,
    );
  return plural(
    records,
    "1 record written to {1}, offset {2}",
    "{0} records written to {1}, offsets {2} to {3}",
    name,
    first,
    last,
  );
}
