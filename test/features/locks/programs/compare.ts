// What a recording must say of a run, given the program's log. Durations are compared with the times around the
// program's calls, so a slow machine only widens the bounds.
import assert from "node:assert/strict";
import type { LockName } from "../../../../src/core/contract/locks";
import type { HoldTimeline, RecordedRow, Recording } from "../../../../src/features/locks/recording/snapshot";
import type { Run } from "./play";
import type { LoggedHold } from "./worker";

export interface Recorded {
  readonly recording: Recording;
  timeline(rowId: string): HoldTimeline | undefined;
  /** how far a duration may lie outside its bounds */
  readonly toleranceMs: number;
}

export const nameOf = ({ name }: LockName): string => Buffer.from(name).toString();
const listDistinct = <T>(values: readonly T[]): T[] => [...new Set(values)].sort();
/** Redisson's workers are shown as `name #thread`. */
const dropThread = (client: string): string => client.replace(/ #\d+$/, "");

function assertWithin(what: string, value: number | undefined, min: number, max: number, tolerance: number): void {
  const isWithin = value !== undefined && value >= min - tolerance && value <= max + tolerance;
  assert.ok(isWithin, `${what}: recorded ${value}, logged ${min} to ${max}`);
}

export function compareRun(run: Run, recorded: Recorded): void {
  compareFindings(run, recorded);
  const rows = recorded.recording.rows.flatMap((row) => row.pattern?.locks ?? [row]);
  for (const lock of listDistinct(run.log.map((hold) => hold.lock))) {
    const log = run.log.filter((hold) => hold.lock === lock);
    const row = rows.find((candidate) => nameOf(candidate) === lock);
    assert.ok(row, `the row of ${lock}`);
    assert.equal(row.holds, log.length, `holds of ${lock}`);
    // The first holder may be unknown if its start was not recorded, or if no release shows that the lock had been free.
    const certain = run.scenario.prepare || !log[0]?.end ? log.slice(1) : log;
    const lanes = recorded.timeline(row.id)?.lanes ?? [];
    const holders = lanes
      .filter(({ spans }) => spans.some(({ state }) => state !== "waits"))
      .flatMap(({ client }) => client ?? [])
      .map(dropThread);
    const wanted = log.filter((hold) => certain.includes(hold) || holders.includes(hold.client));
    assert.deepEqual(listDistinct(holders), listDistinct(wanted.map(({ client }) => client)), `holders of ${lock}`);
    if (!run.bug) assert.deepEqual(recorded.timeline(row.id)?.overlaps, [], `overlaps of ${lock}`);
    // It is open to debate when a hold ends whose lock another client deletes.
    if (certain === log && run.bug?.rule !== "lock-released-by-other") compareDurations(run, row, log, recorded);
  }
}

function compareFindings({ lock, bug, library, scenario, log }: Run, { recording, toleranceMs }: Recorded): void {
  const findings = recording.findings
    .filter(({ locks }) => locks.some((name) => nameOf(name).startsWith(lock)))
    .filter(({ rule, doubt }) => !(rule === scenario.resembles && doubt))
    .filter(({ rule }) => rule !== library.flaw)
    // A holder that deletes its successor's lock has also released too late, once.
    .filter(
      ({ rule, count }) => !(bug?.rule === "lock-released-by-other" && rule === "lock-expired-in-use" && count === 1),
    );
  assert.deepEqual(
    findings.map(({ rule, count, clients, locks }) => ({
      rule,
      count,
      clients: listDistinct(clients.map(dropThread)),
      locks: locks.map(nameOf).sort(),
    })),
    (bug ? [bug] : []).map(({ rule, count = 1, workers }) => ({
      rule,
      count,
      clients: listDistinct(workers.map(({ client }) => client)),
      locks: listDistinct(log.map((hold) => hold.lock)),
    })),
  );
  const [finding] = findings;
  const [first] = log;
  if (library.traits.includes("threads")) assert.equal(finding?.clients.length, bug?.workers.length, "threads");
  if (finding) assert.ok(finding.commands.length >= 2, "the commands that prove it");
  if (finding?.rule === "lock-expired-in-use" && first) {
    const [min, max] = boundHold(first);
    assertWithin("overrun", finding.overrunMs, min - first.ttlMs, max - first.ttlMs, toleranceMs);
  }
}

/** A recording that began during a run must report no other bug, and must find one that began later. */
export function compareLateStart(
  { lock, bug, library, scenario, log }: Run,
  { findings }: Recording,
  startedAt: number,
): void {
  const rules = findings
    .filter(({ locks }) => locks.some((name) => nameOf(name).startsWith(lock)))
    .map(({ rule }) => rule);
  const allowed = [
    bug?.rule,
    library.flaw,
    scenario.resembles,
    bug?.rule === "lock-released-by-other" && "lock-expired-in-use",
  ];
  assert.deepEqual(
    rules.filter((rule) => !allowed.includes(rule)),
    [],
    lock,
  );
  if (bug && log.every(({ start }) => start.sent > startedAt)) assert.ok(rules.includes(bug.rule), lock);
}

function boundHold({ start, end }: LoggedHold): readonly [min: number, max: number] {
  assert.ok(end);
  return [end.sent - start.answered, end.answered - start.sent];
}

function compareDurations(run: Run, row: RecordedRow, log: readonly LoggedHold[], { toleranceMs }: Recorded): void {
  const [mins = [], maxes = []] = ([0, 1] as const).map((side) =>
    log.map((hold) => boundHold(hold)[side]).sort((a, b) => a - b),
  );
  const middle = (log.length - 1) / 2;
  assertWithin("median", row.medianMs, mins[Math.floor(middle)] ?? 0, maxes[Math.ceil(middle)] ?? 0, toleranceMs);
  assertWithin("longest", row.longestMs, Math.max(...mins), Math.max(...maxes), toleranceMs);
  const ttlsOfLongest = log.flatMap((hold) =>
    boundHold(hold)[1] + toleranceMs >= Math.max(...mins) ? hold.ttlMs : [],
  );
  if (ttlsOfLongest.every(Boolean)) assert.ok(ttlsOfLongest.includes(row.ttlMs ?? 0), `time to live: ${row.ttlMs}`);
  const [holder, waiter] = log;
  if (holder?.end && waiter?.waitedAt) {
    const max = waiter.start.answered - waiter.start.sent;
    // With a constant value, a wait is measured for each connection, so in a pool it is only a lower bound.
    const min = run.library.id === "setnx" && run.wiring === "pool" ? 0 : holder.end.sent - waiter.waitedAt;
    assertWithin("longest wait", row.longestWaitMs, min, max, toleranceMs);
  }
}
