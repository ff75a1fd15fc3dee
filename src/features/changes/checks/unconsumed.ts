import { getOrCreate } from "../../../core/collections/group-by";
import type { Gap } from "../../../core/contract/coverage";
import type { GroupSample, LagSample } from "../../../core/contract/lag";
import { gap, missingGap } from "../../../core/coverage";
import { inSlices } from "../../../core/deadline";
import { text } from "../../../core/text";
import { LogMark } from "../marks/log-mark";
import {
  type Backlog,
  countRead,
  indexNewRecords,
  type Laggard,
  listLaggards,
  type NewRecords,
  reportUnconsumed,
} from "../rules/unconsumed";
import type { Check, CheckedComparison, CheckResult } from "./check";
import { ALL_GROUPS, createGroupReader, type GroupReader } from "./unread-work/group-reader";

/** Milliseconds without progress after which a group has stalled. Consumers commit every 5 s by default. */
export const STALL_TIME = 7_000;
/** Milliseconds after which a group that is still making progress is no longer waited for. */
const MAX_WAIT = 15_000;
export const POLL_INTERVAL = 500;

/** The result of waiting for the groups that should read new records. */
export interface GroupWatch {
  readonly records: NewRecords;
  readonly startedAt: number;
  /** The groups when the wait began, and when each was last read. */
  readonly first: readonly GroupSample[];
  readonly last: readonly GroupSample[];
  readonly stalled: readonly Laggard[];
  readonly gaps: readonly Gap[];
}

/** The samples of each mark and comparison, which the check for warnings shares. */
const markedGroups = new WeakMap<LogMark, Promise<LagSample>>();
const watches = new WeakMap<CheckedComparison["changes"], Promise<GroupWatch>>();

export const sampleOnce = (mark: LogMark, reader: GroupReader): Promise<LagSample> =>
  getOrCreate(markedGroups, mark, () => reader.sample(ALL_GROUPS));

export const watchOnce = (comparison: CheckedComparison, marked: LagSample, reader: GroupReader): Promise<GroupWatch> =>
  getOrCreate(watches, comparison.changes, () => watchGroups(comparison, marked, reader));

export const unconsumed: Check = {
  async start(host, mark, signal) {
    if (!(mark instanceof LogMark)) return async () => ({ findings: [] });
    const marked = await sampleOnce(mark, createGroupReader(host, mark.address, signal));
    return async (comparison) =>
      checkConsumers(comparison, marked, createGroupReader(host, mark.address, comparison.signal));
  },
};

export async function checkConsumers(
  comparison: CheckedComparison,
  marked: LagSample,
  reader: GroupReader,
): Promise<CheckResult> {
  const { isPaused, changes } = comparison;
  if (isPaused || !changes.some(({ record }) => record?.isUncommitted === false)) return { findings: [] };
  const { stalled, gaps } = await watchOnce(comparison, marked, reader);
  return { findings: stalled.map(reportUnconsumed), gaps };
}

/** Waits while a group that should read the new records is behind, and finds those that make no progress. */
async function watchGroups(
  { changes, isPaused, signal }: CheckedComparison,
  marked: LagSample,
  reader: GroupReader,
): Promise<GroupWatch> {
  const records = await inSlices(indexNewRecords(changes), signal);
  const startedAt = reader.now();
  const first = await reader.sample(ALL_GROUPS);
  const backlogs = new Backlogs(reader);
  const progress = new Progress(records);
  const follow = ({ groups }: LagSample) => backlogs.filter(isPaused ? [] : listLaggards(records, marked, groups));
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
  const last = first.groups.map((group) => asked.get(group.id) ?? group);
  return { records, startedAt, first: first.groups, last, stalled: laggards, gaps: [...missing, ...unknown] };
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
