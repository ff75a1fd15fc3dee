import { setTimeout as sleep } from "node:timers/promises";
import type { GroupSample, LagRequest, LagSample, NextRecord, Position } from "../../../core/contract/lag";
import { gap, missingGap } from "../../../core/coverage";
import { inSlices, throwIfAborted } from "../../../core/deadline";
import { getOrCreate } from "../../../core/group-by";
import { text } from "../../../core/text";
import {
  type Backlog,
  countRead,
  indexNewRecords,
  type Laggard,
  listLaggards,
  type NewRecords,
  reportUnconsumed,
} from "../../../features/changes/rules/unconsumed";
import type { Check, CheckedComparison, CheckResult } from "../checks";
import { LogMark } from "../log-mark";

/** Milliseconds without progress after which a group has stalled. Consumers commit every 5 s by default. */
const STALL_TIME = 7_000;
/** Milliseconds after which a group that is still making progress is no longer waited for. */
const MAX_WAIT = 15_000;
const POLL_INTERVAL = 500;

/** What the check needs of a connection, and of the clock. */
export interface GroupReader {
  sample(request: LagRequest): Promise<LagSample>;
  nextRecord(position: Position): Promise<Pick<NextRecord, "offset"> | undefined>;
  now(): number;
  sleep(ms: number): Promise<void>;
}

const ALL_GROUPS: LagRequest = { describe: new Set() };

/** The groups at each mark, which both checks share. */
const markedGroups = new WeakMap<LogMark, Promise<LagSample>>();

const createCheck = (reportsEarlyLeavers: boolean): Check => ({
  async start(observer, mark, markSignal) {
    if (!(mark instanceof LogMark)) return async () => ({ findings: [] });
    const { lag } = await observer.monitors();
    const createReader = (signal: AbortSignal): GroupReader => ({
      sample: (request) => lag.run(mark.address, signal, (source, inner) => source.sample(request, inner)),
      nextRecord: (position) => lag.nextRecord(mark.address, position, signal),
      now: () => performance.now(),
      sleep: (ms) => sleep(ms, undefined, { signal }).catch(() => throwIfAborted(signal)),
    });
    const marked = await getOrCreate(markedGroups, mark, () => createReader(markSignal).sample(ALL_GROUPS));
    return (comparison) => checkConsumers(comparison, marked, createReader(comparison.signal), reportsEarlyLeavers);
  },
});

export const unconsumed = createCheck(false);
export const unconsumedByNewGroup = createCheck(true);

/** Waits while a group that should read the new records is behind, and reports those that make no progress. */
export async function checkConsumers(
  { changes, isPaused, signal }: CheckedComparison,
  marked: LagSample,
  reader: GroupReader,
  reportsEarlyLeavers: boolean,
): Promise<CheckResult> {
  if (isPaused) return { findings: [] };
  const records = await inSlices(indexNewRecords(changes), signal);
  if (!records.size) return { findings: [] };
  const startedAt = reader.now();
  const first = await reader.sample(ALL_GROUPS);
  const backlogs = new Backlogs(reader);
  const progress = new Progress(records);
  // A group that is still at work may yet leave, so the check for those that have left follows it too.
  const follow = ({ groups }: LagSample) =>
    backlogs.filter(
      listLaggards(records, marked, groups).filter(({ hasLeftEarly }) => reportsEarlyLeavers || !hasLeftEarly),
    );
  let sample = first;
  let laggards = await follow(first);
  const asked = new Map<string, GroupSample>();
  while (laggards.length) {
    // Unlike the first sample, these have the members.
    const groups = [...new Set(laggards.map(({ group }) => group.id))];
    sample = await reader.sample({ groups, describe: "all" });
    for (const group of sample.groups) asked.set(group.id, group);
    const now = reader.now();
    laggards = await follow(sample);
    const stalled = laggards.filter(({ group }) => now - progress.lastMovedAt(group, now) >= STALL_TIME);
    if (stalled.length === laggards.length || now - startedAt >= MAX_WAIT) {
      laggards = stalled;
      break;
    }
    await reader.sleep(POLL_INTERVAL);
  }
  const missing = [...new Set([marked, first, sample])].flatMap((one) => one.missing.map(missingGap));
  const unknown = [...marked.groups, ...first.groups, ...asked.values()].flatMap(({ id, problem }) =>
    problem ? [gap(text("The group {0} was not checked for unread records: {1}", id, problem.why))] : [],
  );
  const reported = laggards.filter(({ hasLeftEarly }) => hasLeftEarly === reportsEarlyLeavers);
  return { findings: reported.map(reportUnconsumed), gaps: [...missing, ...unknown] };
}

class Progress {
  private readonly groups = new Map<string, { readonly read: number; readonly at: number }>();

  constructor(private readonly records: NewRecords) {}

  /** When a group was first seen, last read a new record, or was last rebalancing. */
  lastMovedAt(group: GroupSample, now: number): number {
    const read = countRead(this.records, group);
    const known = this.groups.get(group.id);
    if (known && known.read >= read && group.phase !== "rebalancing") return known.at;
    this.groups.set(group.id, { read, at: now });
    return now;
  }
}

/** Tells backlogs with records from those with only transaction markers, and reads each once. */
class Backlogs {
  private readonly nextRecords = new Map<string, ReturnType<GroupReader["nextRecord"]>>();

  constructor(private readonly reader: GroupReader) {}

  /** The laggards that have read all records from before the mark. */
  async filter(laggards: readonly Laggard[]): Promise<readonly Laggard[]> {
    const kept: Laggard[] = [];
    for (const laggard of laggards) if (await this.areEmpty(laggard.backlogs)) kept.push(laggard);
    return kept;
  }

  private async areEmpty(backlogs: readonly Backlog[]): Promise<boolean> {
    for (const backlog of backlogs) {
      const key = `${backlog.topic} ${backlog.partition} ${backlog.offset}`;
      const next = await getOrCreate(this.nextRecords, key, () => this.reader.nextRecord(backlog));
      if (next && next.offset < backlog.end) return false;
    }
    return true;
  }
}
