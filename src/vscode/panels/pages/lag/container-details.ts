// What a group's details say about its containers.
import type { ContainerRun } from "../../../../core/contract/programs";
import { joinSentences, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import type { ContainerNote } from "../../../../features/lag/programs/container-facts";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Section, Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import type { Cause, NextStep } from "../monitors/cause";
import { toLogButton, toLogLink, toNamedLogButton, writeContainers } from "../monitors/containers";
import { groupTone } from "../monitors/lag-figures";
import { OPEN_POSITION } from "./lag-events";

/** The action that leads from a waiting member to its lock. Its row is the group. */
export const SHOW_LOCK = "showLock";

/** The box for a note that comes before the verdict. */
export function explainNote(group: GroupLag, { text: finding, advice, run, position, wait }: ContainerNote): Cause {
  const tone = groupTone(group);
  if (wait)
    return { finding, tone, button: { id: SHOW_LOCK, label: text("Show Lock") }, alternative: toNamedLogButton(run) };
  const row = position && `${position.topic}/${position.partition}@${position.offset}`;
  const alternative = row ? { id: OPEN_POSITION, label: text("Open Record"), row } : undefined;
  return { finding, advice, tone, button: toLogButton(run), alternative };
}

/** Adds to a verdict's box whose work waits, and the way to its log. The verdict's own button stays. */
export function addOwner({ containers }: GroupLag, cause: Cause): Cause {
  const { kind, text: sentence, run } = containers?.note ?? {};
  if (!sentence || !run || (kind !== "owner" && kind !== "stop")) return cause;
  const finding = kind === "owner" ? joinSentences(cause.finding, sentence) : cause.finding;
  const log = toLogButton(run);
  const buttons: NextStep = log && !cause.alternative ? { button: log, alternative: cause.button } : {};
  return { ...cause, finding, ...buttons };
}

export function writeDoubtfulExit({ containers }: GroupLag, write: TableWriter): readonly Sentence[] {
  const { note } = containers ?? {};
  return note?.kind === "doubtful"
    ? [{ text: write.say(note.text), tone: "muted", ...toLogLink(note.run, write) }]
    : [];
}

export function writeGroupContainers(group: GroupLag, write: TableWriter): readonly Section[] {
  const { runs = [], note } = group.containers ?? {};
  return note?.kind === "doubtful"
    ? []
    : writeContainers(text("Containers"), runs, write, (run) => nameWork(group, run));
}

/** The partitions of a container's members. */
function nameWork({ sample, containers }: GroupLag, run: ContainerRun): Text | undefined {
  const own = sample.partitions.filter(({ member = "" }) => containers?.members.get(member) === run);
  const names = sample.kind === "group" ? own.map(({ topic, partition }) => `${topic}/${partition}`) : [];
  return names.length ? text("has {0}", abbreviateNames(names)) : undefined;
}
