import type { ApiContainerFacts } from "../../api";
import { shown } from "../../core/bytes";
import { formatParagraph } from "./table";
import type { Channel } from "./terminal";
import { formatClock } from "./values";

interface WithContainers {
  readonly containers?: ApiContainerFacts;
}

/** What the engine says about a row. These are facts, so they are not dimmed like the verdict below them. */
export const formatContainerNotes = ({ containers }: WithContainers, out: Channel): readonly string[] =>
  containers?.notes.length ? formatParagraph(containers.notes.join(" "), 2, out) : [];

export const formatContainerEvents = ({ containers }: WithContainers, now: number): readonly string[] =>
  (containers?.events ?? []).map(({ at, text }) => `  ${formatClock(at, now)}  ${shown(text)}`);

/** The events of all containers beside a server, after an empty line. */
export function formatContainerSection(result: WithContainers, now: number): readonly string[] {
  const events = formatContainerEvents(result, now);
  return events.length ? ["", "Containers:", ...events] : [];
}

export const hasContainerNotes = ({ containers }: WithContainers): boolean => Boolean(containers?.notes.length);
