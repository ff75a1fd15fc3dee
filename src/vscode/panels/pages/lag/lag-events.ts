import type { Position } from "../../../../core/contract/lag";
import { joinSentences, text } from "../../../../core/text";
import { type GroupActivity, SYMPTOMS } from "../../../../features/lag/activity/activity";
import type { LagEvent } from "../../../../features/lag/past/story";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Section, Sentence, TimelineEvent } from "../../../../webview/panel/protocol/sections";
import type { Tone } from "../../../../webview/shared/heading";
import { isTrouble, type TableWriter } from "../../frame/table-writer";
import { groupTone } from "../monitors/lag-figures";
import { hasEditableOffsets } from "./partition-table";

/** The action that opens the record of an event. Its row is the record's name, such as `orders/2@1042`. */
export const OPEN_POSITION = "openPosition";

/** More events are listed on request, so that the next record stays in reach. */
const MAX_LISTED = 5;

export function parsePosition(name: string): Position | undefined {
  const [, topic, partition, offset = ""] = /^(\S+)\/(\d+)@(\d+)$/.exec(name) ?? [];
  return topic === undefined ? undefined : { topic, partition: Number(partition), offset: BigInt(offset) };
}

/** Only trouble that lasts has the color of trouble. */
export function eventTone(event: LagEvent, group: GroupLag): Tone {
  if (!event.isTrouble) return "muted";
  return event.to === undefined && isTrouble(groupTone(group)) ? groupTone(group) : "info";
}

/** The action of a remark. Its row is the group. */
export const RESET_TO_EARLIEST = "resetToEarliest";

/** The outages, stalls, restarts and resets of a group, and its latest writes, joins and commits, newest first. */
export function listEvents(
  group: GroupLag,
  incidents: readonly LagEvent[],
  activity: GroupActivity | undefined,
  write: TableWriter,
  ofPrograms: readonly TimelineEvent[] = [],
): readonly Section[] {
  const ofIncidents = incidents.map(
    (event): TimelineEvent => ({
      at: event.from,
      until: event.to ?? "now",
      text: write.say(event.text),
      tone: eventTone(event, group),
      ...(event.position && linkRecord(group, event.position, write)),
    }),
  );
  const ofActivity = (activity?.events ?? []).toReversed().map(
    ({ at, until, text: sentence, position }): TimelineEvent => ({
      at,
      until,
      text: write.say(sentence),
      ...(position && linkRecord(group, position, write)),
    }),
  );
  // What still lasts must not be pushed out of sight by what has happened meanwhile.
  const getRank = ({ at, until }: TimelineEvent) => (until === "now" ? Number.MAX_SAFE_INTEGER : at);
  const others = [...ofActivity, ...ofPrograms.toReversed()];
  const events = others.length
    ? [...ofIncidents, ...others].sort((one, other) => getRank(other) - getRank(one))
    : ofIncidents;
  if (!events.length) return [];
  return [
    {
      kind: "timeline",
      id: "events",
      title: write.say(text("What Happened")),
      ...(activity && { note: writeNote(activity, write) }),
      limit: activity ? 2 * MAX_LISTED : MAX_LISTED,
      events,
    },
  ];
}

function writeNote({ summary, caveat, events }: GroupActivity, write: TableWriter): string {
  const sampled = events.some(({ isSampled }) => isSampled) && text("Some times are approximate.");
  const limits = [caveat, sampled].flatMap((note) => note || []);
  return write.say(limits.length ? text("{0} · {1}", summary, limits.reduce(joinSentences)) : summary);
}

export function writeRemarks(group: GroupLag, { remarks }: GroupActivity, write: TableWriter): Section {
  const { sample } = group;
  const link = { label: write.say(text("Reset to Earliest…")), action: RESET_TO_EARLIEST, row: sample.id };
  const lines = remarks.map(
    ({ symptom, text: sentences, offersReset }): Sentence => ({
      text: write.say(joinSentences(SYMPTOMS[symptom], sentences)),
      ...(offersReset && hasEditableOffsets(sample) && { link }),
    }),
  );
  return { kind: "sentences", id: "remarks", lines };
}

/** An offset outside of the log gets no link, which would open another record or none. */
function linkRecord(
  { sample }: GroupLag,
  { topic, partition, offset }: Position,
  write: TableWriter,
): Pick<Sentence, "link"> {
  const { logStart = 0n, end = 0n } =
    sample.partitions.find((own) => own.topic === topic && own.partition === partition) ?? {};
  if (sample.kind !== "group" || offset < logStart || offset >= end) return {};
  const name = `${topic}/${partition}@${offset}`;
  return { link: { label: write.say(text("Open Record")), action: OPEN_POSITION, row: name } };
}
