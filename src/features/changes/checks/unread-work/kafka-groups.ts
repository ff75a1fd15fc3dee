import { getOrCreate } from "../../../../core/collections/group-by";
import type { Gap } from "../../../../core/contract/coverage";
import type { GroupSample, JoinsMark, LagSample } from "../../../../core/contract/lag";
import { gap, missingGap } from "../../../../core/coverage";
import { TimeSlice } from "../../../../core/deadline";
import { isStreamsTopic, listApplicationIds } from "../../../../core/frameworks/kafka-streams";
import { text } from "../../../../core/text";
import type { Consumption } from "../../consumption";
import type { Finding } from "../../finding";
import { LogMark } from "../../marks/log-mark";
import { hasMembers, MAX_MARKER_OFFSETS } from "../../rules/unconsumed";
import {
  type ActiveGroup,
  describeGroupRun,
  type GroupRun,
  hasSameCommits,
  listGroupRuns,
  type RecordCount,
} from "../../rules/unread-work/group-runs";
import { isStillUnread } from "../../rules/unread-work/group-symptom";
import {
  judgeStoppedGroup,
  mayHaveStopped,
  type Remainder,
  type RunEvidence,
} from "../../rules/unread-work/stopped-group";
import type { Check, CheckedComparison, CheckResult, Recheck } from "../check";
import { type GroupWatch, POLL_INTERVAL, STALL_TIME, sampleOnce, watchOnce } from "../unconsumed";
import { ALL_GROUPS, createGroupReader, type GroupReader } from "./group-reader";
import { RecordCounter } from "./record-counter";

export interface GroupsMark {
  readonly sample: LagSample;
  readonly joins?: JoinsMark;
}

/** What the Kafka groups have consumed, and where those that took part in the run have stopped. */
export const kafkaGroups: Check = {
  async start(host, mark, signal) {
    if (!(mark instanceof LogMark)) return async () => ({ findings: [] });
    const reader = createGroupReader(host, mark.address, signal);
    const [sample, joins] = await Promise.all([sampleOnce(mark, reader), reader.markJoins()]);
    return async (comparison) => {
      laterGroups.delete(mark);
      return checkGroups(comparison, { sample, joins }, createGroupReader(host, mark.address, comparison.signal));
    };
  },
};

/** The sample that the rechecks of one comparison share. */
const laterGroups = new WeakMap<LogMark, Promise<LagSample>>();

export const recheckGroup: Recheck = async (finding, { host, mark, signal }) => {
  if (!(mark instanceof LogMark)) return undefined;
  const reader = createGroupReader(host, mark.address, signal);
  return isStillUnread(finding, (await getOrCreate(laterGroups, mark, () => reader.sample(ALL_GROUPS))).groups);
};

export async function checkGroups(
  comparison: CheckedComparison,
  marked: GroupsMark,
  reader: GroupReader,
): Promise<CheckResult> {
  const { changes, isPaused, hasEnded = false, signal } = comparison;
  const watch = await watchOnce(comparison, marked.sample, reader);
  const { records } = watch;
  const gaps = [...watch.gaps];
  const active = await findActiveGroups(watch, marked, reader, gaps);
  if (!active.length) return { findings: [], applied: [], gaps };

  const { topics, otherTopics } = await reader.listTopics();
  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  const slice = new TimeSlice();
  const replaced = new Set<string>();
  for (const [at, { before, note, name }] of changes.entries()) {
    if (at % 10_000 === 0 && slice.isOver) await slice.next(signal);
    // Of the changes of a topic itself, only its replacement has a note.
    if (before?.type === "topic" && note) replaced.add(name.path);
  }
  const runs: GroupRun[] = [];
  for (const one of active) {
    if (slice.isOver) await slice.next(signal);
    runs.push(...listGroupRuns(one, byName, records, replaced));
  }
  const internal = [...topics, ...otherTopics].map(({ name }) => name).filter(isStreamsTopic);
  const evidence: RunEvidence = {
    records,
    hasEnded,
    hasWorker: runs.some(({ join, hasMoved }) => join && hasMoved),
    streamsIds: new Set(internal.flatMap(listApplicationIds)),
  };

  // The reads are limited, so those that decide on a finding come first.
  const counter = new RecordCounter(records, reader.read);
  const suspects = new Map<GroupRun, Finding>();
  for (const run of isPaused ? [] : runs.filter((one) => mayHaveStopped(one, evidence))) {
    if (slice.isOver) await slice.next(signal);
    const left = await countLeft(run, counter);
    const isReported = watch.stalled.some(({ group, topic }) => group.id === run.group.id && topic === run.topic.name);
    const finding = judgeStoppedGroup(run, left, evidence, isReported);
    if (finding) suspects.set(run, finding);
    else if (left.some(({ isExact, count }) => !isExact && count <= MAX_MARKER_OFFSETS))
      gaps.push(
        gap(text("The records that the group {0} left in {1} were not counted.", run.group.id, run.topic.name)),
      );
  }
  const moving = await findMovingGroups([...suspects.keys()], watch, reader);

  const consumed: Consumption[] = [];
  for (const run of runs) {
    if (slice.isOver) await slice.next(signal);
    const done: RecordCount[] = [];
    for (const span of run.spans) done.push(await counter.count(run.topic, span.partition, span.from, span.position));
    const consumption = describeGroupRun(run, done, await countLeft(run, counter));
    if (consumption) consumed.push(consumption);
  }
  // What Kafka Streams leaves in its internal topics has the same cause as what it leaves in its input.
  const withInput = new Set(
    [...suspects.keys()].flatMap(({ group, topic }) => (isStreamsTopic(topic.name) ? [] : group)),
  );
  const findings = [...suspects].flatMap(([{ group, topic }, finding]) =>
    moving.has(group.id) || (isStreamsTopic(topic.name) && withInput.has(group)) ? [] : finding,
  );
  return { findings, consumed, gaps, applied: runs.length && !isPaused ? undefined : [] };
}

async function findActiveGroups(
  { last }: GroupWatch,
  { sample, joins: since }: GroupsMark,
  reader: GroupReader,
  gaps: Gap[],
): Promise<readonly ActiveGroup[]> {
  const before = indexGroups(sample.groups);
  const known = last.filter(({ id, problem }) => !problem && !before.get(id)?.problem);
  const joins =
    since && known.length
      ? await reader.readJoins(
          known.map(({ id }) => id),
          since,
        )
      : undefined;
  gaps.push(...(joins?.missing ?? []).map(missingGap));
  const active = known.flatMap((group) => {
    const [marked, join] = [before.get(group.id), joins?.groups.get(group.id)];
    const isStarted = hasMembers(group) && (join !== undefined || !marked || !hasMembers(marked));
    return join || isStarted || !hasSameCommits(marked, group) ? { group, marked, join, isStarted } : [];
  });
  const groups = active.flatMap(({ group, isStarted }) => (isStarted && !group.members ? group.id : []));
  const described = indexGroups(groups.length ? (await reader.sample({ groups, describe: "all" })).groups : []);
  return active.flatMap(({ group: listed, marked, join, isStarted }) => {
    const group = described.get(listed.id) ?? listed;
    if (group.problem) {
      gaps.push(gap(text("The group {0} was not checked for unread records: {1}", group.id, group.problem.why)));
      return [];
    }
    // Assignments show a join too, as long as its member is listed.
    const assigned = isStarted ? group.members?.flatMap((member) => member.assigned ?? []) : undefined;
    return { group, marked, join: join ?? (assigned && { topics: assigned.map(({ topic }) => topic) }) };
  });
}

const indexGroups = (groups: readonly GroupSample[]) => new Map(groups.map((group) => [group.id, group]));

async function countLeft({ topic, spans }: GroupRun, counter: RecordCounter): Promise<readonly Remainder[]> {
  const left: Remainder[] = [];
  for (const span of spans)
    left.push({ ...span, ...(await counter.count(topic, span.partition, span.position, span.end)) });
  return left;
}

/** Waits for a further commit of the groups that are not known to have left. The time already waited counts. */
async function findMovingGroups(
  runs: readonly GroupRun[],
  { first, startedAt, stalled }: GroupWatch,
  reader: GroupReader,
): Promise<ReadonlySet<string>> {
  const waiting = indexGroups(runs.flatMap(({ group, join }) => (join && !hasMembers(group) ? [] : group)));
  for (const { group } of stalled) waiting.delete(group.id);
  const moving = new Set<string>();
  const take = (groups: readonly GroupSample[]) => {
    for (const group of groups)
      if (waiting.has(group.id) && !group.problem && !hasSameCommits(waiting.get(group.id), group)) {
        waiting.delete(group.id);
        moving.add(group.id);
      }
  };
  // A group that has left since the first sample has stopped, whatever it committed before.
  take(first.filter((group) => hasMembers(waiting.get(group.id) ?? group)));
  while (waiting.size) {
    take((await reader.sample({ ...ALL_GROUPS, groups: [...waiting.keys()] })).groups);
    if (!waiting.size || reader.now() - startedAt >= STALL_TIME) break;
    await reader.sleep(POLL_INTERVAL);
  }
  return moving;
}
