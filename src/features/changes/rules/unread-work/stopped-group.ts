// The rules for a Kafka group that took part in a run, and has not committed all that it could read.
import { child } from "../../../../core/address";
import {
  commitsSeldom,
  hasConnectMember,
  hasStreamsMember,
  isObservingGroup,
  isThrowawayGroup,
} from "../../../../core/frameworks/consumer-groups";
import { toMainTopic } from "../../../../core/frameworks/dead-letters";
import { generalizePart } from "../../../../core/names/name-patterns";
import { count, type Text, text } from "../../../../core/text";
import { quantity } from "../../../../core/wording/quantity";
import type { Finding } from "../../finding";
import { countBefore, hasMembers, MAX_MARKER_OFFSETS, type NewRecords } from "../unconsumed";
import { type GroupRun, type RecordCount, type Span, sumCounts } from "./group-runs";
import { toGroupSymptom } from "./group-symptom";

/** Milliseconds between a consumer's last poll and its leaving. */
const SHUTDOWN_TIME = 1_000;

export interface RunEvidence {
  readonly records: NewRecords;
  readonly hasEnded: boolean;
  /** true: a group that joined in the run has committed, so one that has not may only have looked at its output. */
  readonly hasWorker: boolean;
  /** The IDs that the internal topics of Kafka Streams may belong to. */
  readonly streamsIds: ReadonlySet<string>;
}

/** A partition with the records after the group's position. */
export type Remainder = Span & RecordCount;

/** Whether the remainders of a run are worth counting. */
export function mayHaveStopped({ group, marked, join, topic }: GroupRun, { hasEnded }: RunEvidence): boolean {
  if (isThrowawayGroup(group.id) || group.isMirrored || hasConnectMember(group) || group.type === "share") return false;
  // Records in a retry topic wait on purpose.
  if (toMainTopic(topic.name) !== topic.name) return false;
  if (!hasMembers(group)) return true;
  // A consumer that has crashed stays a member until its session ends.
  return hasEnded && (!marked || !hasMembers(marked) || (join !== undefined && !commitsSeldom(group)));
}

/** @param isReported true: the group already has a finding for new records of the topic */
export function judgeStoppedGroup(
  run: GroupRun,
  remainders: readonly Remainder[],
  evidence: RunEvidence,
  isReported: boolean,
): Finding | undefined {
  const { group, topic, join } = run;
  // A consumer that assigns partitions itself may want only some.
  const left = remainders.filter(
    (one) => one.count > (one.isExact ? 0n : MAX_MARKER_OFFSETS) && (one.hasCommit || join),
  );
  const [next] = left;
  if (!next || hasLeftLiveFeed(run, left, evidence)) return undefined;
  // In a single partition, a failure at the last record looks the same.
  const isShort =
    left.every((one) => one.hasCommit && one.count === 1n) &&
    remainders.every((one) => one.count > 0n || one.from === one.position) &&
    (left.length > 1 || (run.hasMoved && !isReported));
  if (!isShort && (isReported || !shouldHaveFinished(run, evidence))) return undefined;
  const where = text("partition {0}, offset {1}", next.partition, next.first);
  return {
    rule: isShort ? "commit-short" : "unconsumed",
    subject: generalizePart(group.id),
    name: group.id,
    text: isShort ? describeShort(run, left.length, where) : describeStop(run, left, where),
    items: left.flatMap((one) => {
      const old =
        one.first < one.markedEnd ? [{ address: child(topic.address, `${one.partition}`, `${one.first}`) }] : [];
      return old.concat(listNewUnread(run, one, evidence));
    }),
    searchText: topic.name,
    symptom: toGroupSymptom(
      group.id,
      topic.name,
      left.map(({ partition, first }) => ({ partition, offset: first })),
    ),
  };
}

function shouldHaveFinished(run: GroupRun, { records, hasWorker, streamsIds }: RunEvidence): boolean {
  const { group, topic, join, spans, hasMoved, isEstablished } = run;
  if (!hasMoved) {
    if (spans.some(({ hasCommit }) => hasCommit) || hasStreamsMember(group) || streamsIds.has(group.id)) return true;
    if (group.partitions.some(({ committed }) => committed !== undefined)) return records.has(topic.name);
    return !hasWorker && !isObservingGroup(group.id);
  }
  if (!records.has(topic.name)) return join !== undefined || !isEstablished;
  // A program that takes as many records as it writes leaves the backlog of earlier runs as it was.
  const taken = spans.reduce((sum, { from, position }) => sum + position - from, 0n);
  if (taken === spans.reduce((sum, { markedEnd, end }) => sum + end - markedEnd, 0n)) return false;
  // Offsets that a tool has only set up show no consumer.
  return join !== undefined || (!isEstablished && spans.some(({ position, markedEnd }) => position > markedEnd));
}

function listNewUnread({ topic }: GroupRun, { partition, position, end }: Span, { records }: RunEvidence) {
  const own = records.get(topic.name)?.get(partition) ?? [];
  return own.slice(countBefore(own, position), countBefore(own, end));
}

/** Whether the group had kept up until it left, and a producer went on. */
function hasLeftLiveFeed(run: GroupRun, left: readonly Remainder[], evidence: RunEvidence): boolean {
  const leftAt = hasMembers(run.group) ? undefined : run.join?.changedAt;
  if (leftAt === undefined || left.some(({ first, markedEnd }) => first < markedEnd)) return false;
  const lists = left.map((one) => listNewUnread(run, one, evidence));
  // A record that is not among the changes was written after the comparison.
  const listTimes = (at: number) => lists.map((list) => list.at(at)?.record.timestamp ?? Number.POSITIVE_INFINITY);
  return listTimes(0).every((time) => time > leftAt - SHUTDOWN_TIME) && listTimes(-1).some((time) => time > leftAt);
}

const describeShort = ({ group, topic }: GroupRun, partitions: number, where: Text): Text =>
  partitions === 1
    ? text("The group {0} has committed all but the last record of {1} ({2}).", group.id, topic.name, where)
    : text(
        "The commits of the group {0} end one record short in each of {1} partitions of {2}, so its next run gets these records again.",
        group.id,
        count(partitions),
        topic.name,
      );

function describeStop({ group, topic, hasMoved }: GroupRun, left: readonly Remainder[], where: Text): Text {
  const total = quantity(sumCounts(left), "records");
  const amount = left.every(({ isExact }) => isExact) ? total : text("up to {0}", total);
  return hasMoved
    ? text("The group {0} stopped before the end of {1}, at {2}, with {3} left.", group.id, topic.name, where, amount)
    : text(
        "The group {0} subscribed to {1}, but committed none of its waiting records ({2}, starting at {3}).",
        group.id,
        topic.name,
        amount,
        where,
      );
}
