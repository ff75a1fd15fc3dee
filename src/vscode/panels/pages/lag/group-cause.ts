// Chooses the advice and the one button for a verdict. An edit is the button only where the evidence shows that it is the fix.

import { formatAddress } from "../../../../core/address";
import { clip } from "../../../../core/bytes";
import type { LagKind, NextRecord, PartitionSample } from "../../../../core/contract/lag";
import { plural, text } from "../../../../core/text";
import { chooseAdvice, formatCause, LOOP_ADVICE } from "../../../../features/lag/advice";
import { getLeadingNote, getServerCause } from "../../../../features/lag/containers/group-containers";
import { listHeldUp } from "../../../../features/lag/held-up";
import { countFailedJobs, jobFigures } from "../../../../features/lag/job-rows";
import { type GroupLag, getDeadLetters, isExcused, isStanding, streamFigures } from "../../../../features/lag/snapshot";
import { listLagRules } from "../../../../features/rules/catalog";
import { OPEN_LINK } from "../../frame/failure-link";
import { linkRules } from "../../frame/rule-links";
import { isTrouble } from "../../frame/table-writer";
import type { Cause, NextStep } from "../monitors/cause";
import { findLagCaveat, groupTone, VERDICT } from "../monitors/lag-figures";
import { explainPause } from "../monitors/programs";
import { QUEUE_EDITS } from "../queues/queue-edits";
import { findMalformed, type GetRecord, readNext } from "./blocking-record";
import { addOwner, explainNote } from "./container-details";
import { CONNECTOR_ACTIONS, GROUP_ACTIONS } from "./group-fixes";
import { formatVerdict, headline, needsLook } from "./group-rows";
import { hasEditableOffsets, PARTITION_ACTIONS, partitionRowId } from "./partition-table";

/** The button for trouble that must be fixed outside of the editor. */
const WATCH = { id: "watch", label: text("Notify Me When It Recovers") };

/** The verdict of a row, and what to do about it. @param actions those that the row offers */
export function explainVerdict(group: GroupLag, actions: readonly string[], getRecord?: GetRecord): Cause {
  if (group.ownAction === "pause" && group.programs?.pause) return explainPause(group.programs.pause);
  const note = getLeadingNote(group);
  return note ? explainNote(group, note) : addOwner(group, explainState(group, actions, getRecord));
}

/** A verdict of trouble as a line below a container's note. Its advice stays only if the server's data proves a cause. */
export function explainBesideNote(group: GroupLag, getRecord?: GetRecord): Cause | undefined {
  const { verdict } = group;
  const cause = getServerCause(group);
  if (!getLeadingNote(group) || !(cause || isStanding(group) || isTrouble(VERDICT[verdict.state].tone)))
    return undefined;
  const skip = getRecord && verdict.state !== "DATA_LOSS" ? chooseMalformedStep(group, getRecord) : undefined;
  return {
    finding: formatVerdict(group),
    tone: "muted",
    ...linkRules(listLagRules({ verdict })),
    ...(skip && { advice: skip.advice, button: skip.button }),
    ...(cause && { advice: formatCause(cause) }),
  };
}

function explainState(group: GroupLag, actions: readonly string[], getRecord?: GetRecord): Cause {
  const { sample, verdict } = group;
  const { link } = sample;
  const advice = chooseAdvice(group);
  return {
    finding: headline(group),
    tone: sample.failure ? "error" : groupTone(group),
    ...linkRules(listLagRules({ verdict })),
    advice,
    ...((advice || (group.cause && needsLook(group))) && actions.includes(WATCH.id) && { button: WATCH }),
    ...(link && { button: { id: OPEN_LINK, label: link.title, row: formatAddress(link.address) } }),
    ...STEPS[sample.kind]?.(group, getRecord),
    ...(group.cause && { advice: formatCause(group.cause) }),
  };
}

/** The failed jobs of a queue, which its verdict does not count. */
export function explainFailedJobs({ sample }: GroupLag): Cause | undefined {
  const failed = countFailedJobs(sample);
  if (!failed) return undefined;
  return {
    finding: plural(failed, "1 job has failed.", "{0} jobs have failed."),
    tone: "warning",
    button: { id: "failed", label: text("Show Failed Jobs") },
  };
}

const STEPS: Partial<Record<LagKind, (group: GroupLag, getRecord?: GetRecord) => NextStep>> = {
  group: chooseGroupStep,
  stream: chooseStreamStep,
  jobs: chooseJobStep,
  queue: chooseQueueStep,
};

function chooseQueueStep(group: GroupLag): NextStep {
  const letters = getDeadLetters(group);
  if (!letters) return {};
  const advice = letters.reasons
    ? text("Fix the cause, then send them back.")
    : text("Peek to see their reasons. Fix the cause, then send them back.");
  return { advice, button: QUEUE_EDITS.sendBack };
}

function chooseGroupStep(group: GroupLag, getRecord?: GetRecord): NextStep {
  const { sample, verdict } = group;
  if (group.cause?.clearsRecord || (isExcused(group) && verdict.state !== "STOPPED")) return {};
  const skip = getRecord && verdict.state !== "DATA_LOSS" ? chooseMalformedStep(group, getRecord) : undefined;
  if (skip) return skip;
  if (sample.query) return {};
  const edit = sample.connector?.halt ? "resumeConnector" : "restartConnector";
  if (sample.connector?.edits.includes(edit))
    return { advice: undefined, button: CONNECTOR_ACTIONS.find(({ id }) => id === edit) };
  if (verdict.state === "FALLING_BEHIND") return {};
  if (verdict.rejoins !== undefined) return chooseLoopStep(group, getRecord);
  // Without a commit, the record at which a loop starts is unknown.
  if (verdict.inputs.rejoins) return { button: undefined };
  const caveat = findLagCaveat(group);
  if (caveat) return { advice: caveat };
  const [held] = listHeldUp(group);
  if (held && isStanding(group))
    return { button: { ...PARTITION_ACTIONS.open, row: partitionRowId(sample.id, held.sample) } };
  return verdict.state === "STOPPED" || verdict.state === "DATA_LOSS" ? { button: GROUP_ACTIONS.unread } : {};
}

const MAX_QUOTE_LENGTH = 200;

const quoteRecord = ({ topic, partition }: PartitionSample, { offset, value = "null" }: NextRecord): string =>
  `${topic}/${partition}@${offset}: ${clip(value, MAX_QUOTE_LENGTH).replace(/\n\s*/g, " ")}`;

/** A crash loop at a well-formed record. Nothing here depends on the members, which come and go. */
function chooseLoopStep(group: GroupLag, getRecord?: GetRecord): NextStep {
  const { sample, verdict } = group;
  const held =
    group.partitions.find(({ sample: own }) => own.topic === verdict.topic && own.partition === verdict.partition) ??
    listHeldUp(group)[0];
  if (!held) return {};
  const row = partitionRowId(sample.id, held.sample);
  const next = getRecord && readNext(held, getRecord);
  return {
    button: { ...PARTITION_ACTIONS.open, row },
    ...(next?.is === "read" && next.record && { quote: quoteRecord(held.sample, next.record) }),
    ...(hasEditableOffsets(sample) &&
      !group.checked?.mayBeSlow && { advice: LOOP_ADVICE, alternative: { ...PARTITION_ACTIONS.skip, row } }),
  };
}

function chooseMalformedStep(group: GroupLag, getRecord: GetRecord): NextStep | undefined {
  const malformed = findMalformed(group, getRecord);
  if (!malformed) return undefined;
  const { sample, record } = malformed;
  const name = `${sample.topic}/${sample.partition}@${record.offset}`;
  const row = partitionRowId(group.sample.id, sample);
  if (!hasEditableOffsets(group.sample))
    return { advice: text("The next record, {0}, is malformed.", name), button: { ...PARTITION_ACTIONS.open, row } };
  return {
    advice: text(
      "The next record, {0}, is malformed. If the consumer fails on it, fix the consumer or skip the record.",
      name,
    ),
    quote: quoteRecord(sample, record),
    button: { ...PARTITION_ACTIONS.skip, row },
  };
}

function chooseStreamStep(group: GroupLag): NextStep {
  return isStanding(group) && streamFigures(group.sample)?.pending ? { button: GROUP_ACTIONS.pending } : {};
}

/** The ID of a state's action is the state itself. */
function chooseJobStep(group: GroupLag): NextStep {
  const { verdict, sample, lag } = group;
  const active = { id: "active", label: text("Show Active Jobs") };
  const waiting = { id: "waiting", label: text("Show Waiting Jobs") };
  if (isStanding(group)) return { button: jobFigures(sample)?.active ? active : waiting };
  if (verdict.state === "FALLING_BEHIND") return { button: waiting };
  if (verdict.state !== "STOPPED") return { button: GROUP_ACTIONS.jobs };
  return { button: lag.total ? waiting : active };
}
