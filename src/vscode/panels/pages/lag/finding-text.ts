// A group's verdict for places that have no details beside it: the Overview, the tooltip of a tree's row, and a watch.

import { endSentence } from "../../../../core/failure";
import { clockTime, duration, inEnglish, joinSentences, type Text, text } from "../../../../core/text";
import { getLeadingNote, getServerCause } from "../../../../features/lag/containers/group-containers";
import { hasLead } from "../../../../features/lag/group-text";
import { type GroupLag, isStanding } from "../../../../features/lag/snapshot";
import { headline } from "./group-rows";

/** How long work has waited, the verdict with its likely cause, and the time of the last progress. */
export function describeFinding(group: GroupLag): Text {
  const { malformed, verdict, cause, programs } = group;
  if (group.ownAction === "pause") return headline(group);
  const leading = getLeadingNote(group);
  if (leading)
    return [leading.text, ...[leading.advice, getServerCause(group)?.text].flatMap((one) => one ?? [])].reduce(
      joinSentences,
    );
  const { note } = group.containers ?? {};
  // The sentence of a stall already has its time.
  const lastProgressAt = verdict.state === "STALLED" ? undefined : verdict.lastProgressAt;
  const sentences = [
    ...(hasLead(group) ? [] : describeOldest(group)),
    headline(group),
    ...(note && note.kind !== "stop" ? [note.text] : []),
    ...(lastProgressAt === undefined ? [] : [text("Last progress: {0}.", clockTime(lastProgressAt))]),
    ...(cause ? [cause.text] : []),
    ...(malformed && !cause ? [text("The next record, {0}, is malformed.", malformed.name)] : []),
    ...(malformed && isStanding(group) && !cause?.clearsRecord ? [toSentence(malformed.fault)] : []),
    ...(cause ? [cause.fix] : []),
    ...(programs?.pause ? [programs.pause.text] : []),
  ];
  return sentences.reduce(joinSentences);
}

/** A decoder's fault is a sentence, while a JSON error has no period. */
function toSentence(fault: Text): Text {
  const said = inEnglish(fault);
  return endSentence(said) === said ? fault : text("{0}.", fault);
}

/** A wait that began before the first look says little, and the verdict of a stopped group has no duration. */
function describeOldest({ sample, verdict, timeLag }: GroupLag): Text[] {
  const { state, isLowerBound, stalledFor, silentFor = 0 } = verdict;
  if (sample.kind !== "group" || timeLag?.method !== "record" || !(isLowerBound || state === "STOPPED")) return [];
  return timeLag.ms > (stalledFor ?? silentFor)
    ? [text("The oldest unread record is {0} old.", duration(timeLag.ms))]
    : [];
}
