// The edits of a group's offset in one partition. Their targets are the group and the partition, in this order.
// Skipping also takes the group alone, and then asks for the partition.

import type { Address } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { Answers, EditInput } from "../../../../core/contract/edit";
import { obviousLoss } from "../../../../core/edits/edit-plan";
import { UNDO_FROM_STATE } from "../../../../core/edits/undo";
import { Failure } from "../../../../core/failure";
import { count, plural, type Text, text } from "../../../../core/text";
import { invalid, typed } from "../../../kit/edits";
import { greater } from "../../client/offsets";
import type { RecordEntry } from "../../client/records/log";
import { type FirstRecord, findFirstRecord } from "../../records/first-record";
import { excerpt } from "../../records/record-texts";
import { type KafkaEditContext, type KafkaEditKind, singleTarget } from "../context";
import { undoOfReset } from "../undo/permissions";
import { fetchPartitionOffsets, type GroupState, type IdleGroup, idleGroup, readGroup } from "./commit-offsets";
import { hidesConsumers, warnOfGoodRecord, warnOfHiddenConsumers } from "./consumer-advice";
import { describeWait, moveWhenEmpty } from "./move-when-empty";
import { applyMoves, describeSideEffects, parseResetTo, resetInputs } from "./reset-offsets";
import {
  describeOverwritten,
  type Move,
  nothingToDo,
  type PartitionOffsets,
  planReset,
  type ResetTo,
  resetLoss,
} from "./reset-plan";

interface GroupPartition {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
}

function parseTargets(addresses: readonly Address[]): GroupPartition {
  const { group } = singleTarget(addresses.slice(0, 1), "group");
  const { topic, partition } = singleTarget(addresses.slice(1), "partition");
  return { group, topic, partition };
}

const formatName = ({ topic, partition }: Omit<GroupPartition, "group">): string => `${topic}/${partition}`;

async function readOffsets(
  context: KafkaEditContext,
  group: IdleGroup,
  target: GroupPartition,
  aim: ResetTo,
): Promise<PartitionOffsets> {
  const all = await context.look((cluster) => fetchPartitionOffsets(cluster, group, target.topic, aim));
  const offsets = all.find(({ partition }) => partition === target.partition);
  if (offsets) return offsets;
  throw new Failure({ code: "notFound", what: text("There is no partition {0}.", formatName(target)) });
}

const describeMove = ({ now, then }: Move): Text =>
  now === undefined
    ? text("Offset {0} is committed. Other partitions are not changed.", count(then))
    : text("The committed offset moves from {0} to {1}. Other partitions are not changed.", count(now), count(then));

/** Offsets are shown as they must be typed, without separators. */
function describePosition(target: GroupPartition, { now, start, end }: PartitionOffsets): Text {
  const figure = (offset: bigint | undefined) => offset?.toString() ?? "?";
  const range = [formatName(target), figure(start), figure(end)] as const;
  return now === undefined
    ? text("{0} has no committed offset. Valid offsets: {1} to {2}.", ...range)
    : text("{0} is at offset {3}. Valid offsets: {1} to {2}.", ...range, figure(now));
}

const NOT_PROCESSED = text("The group will not process this record. It stays in the topic.");

function confirmMove({ id, listing }: GroupState, move: Move): Text {
  const position = [shown(id), count(move.then), formatName(move)] as const;
  return hidesConsumers(listing)
    ? text("Offset {1} of {2} is committed for {0}. A consumer that is still running will overwrite it.", ...position)
    : text("{0} continues at offset {1} of {2}.", ...position);
}

export const partitionReset: KafkaEditKind = {
  async form(context, addresses) {
    const target = parseTargets(addresses);
    const group = await idleGroup(context, target.group, "invalid");
    const position = describePosition(target, await readOffsets(context, group, target, { to: "latest" }));
    return resetInputs("one").map((input) => ({
      ...input,
      help: input.help ? text("{0} {1}", position, input.help) : position,
    }));
  },

  async draft(context, addresses, answers) {
    const target = parseTargets(addresses);
    const aim = parseResetTo(answers);
    const group = await idleGroup(context, target.group, "invalid");
    const plan = planReset(aim, [await readOffsets(context, group, target, aim)]);
    const [move] = plan.moves;
    if (!move) throw nothingToDo(target.group, plan);
    const { now, then, bounded } = move;
    return {
      question: text("Reset the offset of {0} in {1} to {2}?", shown(target.group), formatName(target), count(then)),
      destroys: resetLoss(plan),
      undo: await undoOfReset(context, group.listing, [move]),
      sideEffects: await describeSideEffects(context, group, [move]),
      writes: [],
      warnings: [
        ...(now !== undefined && now > then
          ? [plural(now - then, "Up to 1 record will be read again.", "Up to {0} records will be read again.")]
          : []),
        ...(bounded ? [text("The requested offset is outside of the log, so the nearest one is used.")] : []),
      ],
      detail: [describeMove(move), ...describeOverwritten([move])],
      lacksConditionalWrite: true,
      button: text("Reset Offset"),
      run: (current, progress, copy) => applyMoves(current, group, [move], progress, copy, confirmMove(group, move)),
    };
  },
};

/** The record at the group's position, and its committed offset. Rejects if there is nothing to skip. */
async function readNext(
  context: KafkaEditContext,
  group: IdleGroup,
  target: GroupPartition,
): Promise<FirstRecord & { now: bigint; topicId?: string }> {
  const { now, topicId, start, end } = await readOffsets(context, group, target, { to: "latest" });
  if (now === undefined) {
    throw new Failure({
      code: "invalid",
      what: text(
        "{0} has no committed offset in {1}, so its next record is unknown.",
        shown(target.group),
        formatName(target),
      ),
      fix: text("Use “Reset Offset…” instead."),
    });
  }
  if (end !== undefined && now >= end) throw nothingToSkip(target);
  return {
    now,
    topicId,
    ...(await context.look((cluster) => findFirstRecord(cluster, target, greater(now, start ?? now)))),
  };
}

const nothingToSkip = (target: GroupPartition): Failure =>
  invalid(text("{0} has no unread record in {1}.", shown(target.group), formatName(target)));

/** If aborted records come first, the next record depends on a setting that only the consumer knows. */
const ISOLATION: EditInput = {
  name: "isolation",
  type: "choice",
  label: text("The next record is aborted. What is the consumer's isolation.level?"),
  options: [
    {
      value: "read_uncommitted",
      label: { verbatim: "read_uncommitted" },
      detail: text("It gets aborted records: the first of them is skipped."),
    },
    {
      value: "read_committed",
      label: { verbatim: "read_committed" },
      detail: text("It does not get aborted records: the first record after them is skipped."),
    },
  ],
};

type Candidate = GroupPartition & { readonly lag?: bigint };

/** The group, and the partitions that the targets can mean: the named one, or those with lag, the largest first. */
async function readCandidates(context: KafkaEditContext, addresses: readonly Address[]) {
  const { group: id } = singleTarget(addresses.slice(0, 1), "group");
  const group = await readGroup(context, id);
  if (addresses.length > 1) return { group, candidates: [parseTargets(addresses)] };
  const all = await context.look((cluster) => fetchPartitionOffsets(cluster, group, "", { to: "latest" }));
  const candidates = all
    .flatMap(({ topic, partition, now, start = 0n, end }) =>
      now === undefined || end === undefined ? [] : { group: id, topic, partition, lag: end - greater(now, start) },
    )
    .filter(({ lag }) => lag > 0n)
    .sort((one, other) => Number(other.lag - one.lag));
  if (!candidates.length) throw invalid(text("No partition of {0} is known to have unread records.", shown(id)));
  return { group, candidates };
}

const partitionInput = (candidates: readonly Candidate[]): EditInput => ({
  name: "partition",
  type: "choice",
  label: text("Partition"),
  options: candidates.map(({ lag = 0n, ...target }) => ({
    value: formatName(target),
    label: { verbatim: formatName(target) },
    detail: text("lag {0}", count(lag)),
  })),
});

function chooseTarget(candidates: readonly Candidate[], answers: Answers): GroupPartition {
  const name = typed(answers, "partition");
  const [target, other] = candidates.filter((candidate) => name === "" || formatName(candidate) === name);
  if (target && !other) return target;
  throw invalid(text("Choose a partition with unread records."));
}

export const recordSkip: KafkaEditKind = {
  async form(context, addresses) {
    const { group, candidates } = await readCandidates(context, addresses);
    if (candidates.length > 1) return [partitionInput(candidates)];
    const { firstAborted } = await readNext(context, group, chooseTarget(candidates, {}));
    return firstAborted ? [ISOLATION] : [];
  },

  async draft(context, addresses, answers) {
    const { group: planned, candidates } = await readCandidates(context, addresses);
    const target = chooseTarget(candidates, answers);
    const { topic, partition, group } = target;
    const { now, topicId, entry, firstAborted, aborted } = await readNext(context, planned, target);
    // A form with several partitions has not read their records, and so has not asked for the isolation level.
    if (firstAborted && candidates.length > 1)
      throw new Failure({
        code: "invalid",
        what: text("The next record in {0} is aborted, so only some consumers get it.", formatName(target)),
        fix: text("Skip it on the partition's row in Consumer Lag."),
      });
    const skipped = typed(answers, "isolation") === "read_committed" ? entry : (firstAborted ?? entry);
    if (!skipped) throw nothingToSkip(target);
    const then = skipped.offset + 1n;
    const move: Move = { topic, topicId, partition, now, then, bounded: false, skipped: 1n };
    const success = confirmMove(planned, move);
    const refused = text("The record at offset {0} of {1} was not skipped.", count(skipped.offset), formatName(target));
    const wait = describeWait(planned);
    return {
      question: text(
        "Skip the record at offset {0} of {1} for {2}?",
        count(skipped.offset),
        formatName(target),
        shown(group),
      ),
      summary: wait.summary ?? warnOfHiddenConsumers([planned.listing])[0],
      destroys: obviousLoss(NOT_PROCESSED),
      undo: UNDO_FROM_STATE,
      sideEffects: [],
      writes: [],
      warnings: [
        ...(await warnOfGoodRecord(context, group)),
        ...(firstAborted && skipped !== firstAborted
          ? [plural(aborted, "Also skips 1 aborted record before it.", "Also skips {0} aborted records before it.")]
          : []),
        ...(await previewRecord(context, topic, skipped)),
        ...(skipped.outcome === "unstable"
          ? [text("The record is in or behind a transaction that is still open.")]
          : []),
      ],
      detail: [NOT_PROCESSED, describeMove(move), ...describeOverwritten([move]), ...wait.detail],
      lacksConditionalWrite: true,
      button: planned.members.length ? text("Wait and Skip") : text("Skip Record"),
      run: (current, progress, copy) => moveWhenEmpty(current, { planned, move, success, refused }, progress, copy),
    };
  },
};

/** characters of the key and the value in the confirmation */
const MAX_PREVIEW_LENGTH = 300;

async function previewRecord(
  { decoder, signal }: KafkaEditContext,
  topic: string,
  { record }: RecordEntry,
): Promise<readonly Text[]> {
  const meanings = await decoder.meanings(topic, record, signal);
  const line = (label: Text, part: "key" | "value") => {
    const bytes = record[part];
    return text("{0}: {1}", label, bytes ? excerpt(bytes, MAX_PREVIEW_LENGTH, meanings[part]) : "null");
  };
  return [...(record.key ? [line(text("Key"), "key")] : []), line(text("Value"), "value")];
}
