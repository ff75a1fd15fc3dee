import type { Position } from "../../../../core/contract/lag";
import { text } from "../../../../core/text";
import type { LagEvent } from "../../../../features/lag/past/story";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Section, Sentence } from "../../../../webview/panel/protocol/sections";
import type { Tone } from "../../../../webview/shared/heading";
import { isTrouble, type TableWriter } from "../../frame/table-writer";
import { groupTone } from "../monitors/lag-figures";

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

/** The outages, stalls, restarts and resets of a group, newest first. */
export function listEvents(group: GroupLag, events: readonly LagEvent[], write: TableWriter): readonly Section[] {
  if (!events.length) return [];
  return [
    {
      kind: "timeline",
      id: "events",
      title: write.say(text("What Happened")),
      limit: MAX_LISTED,
      events: events.map((event) => ({
        at: event.from,
        until: event.to ?? "now",
        text: write.say(event.text),
        tone: eventTone(event, group),
        ...(event.position && linkRecord(group, event.position, write)),
      })),
    },
  ];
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
