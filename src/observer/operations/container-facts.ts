// What the container engine knows of a group or a lock, for programs and the command line.
import type { ApiContainerFacts } from "../../api";
import type { ContainerRun, PauseNote } from "../../core/contract/programs";
import type { RenderText, Text } from "../../core/text";
import { MINUTE_MS } from "../../core/time-units";
import { listContainerEvents } from "../../features/programs/container-words";

/** Older events are listed only if they are still a container's state. */
const RECENT_MS = 10 * MINUTE_MS;

/** The sentence about a pause in the debugger stays out, since it names a process by its command. */
export const describePauseOf = (runs: readonly ContainerRun[], note: PauseNote | undefined): Text | undefined =>
  note && runs.some(({ pauses }) => pauses.some(({ from }) => from === note.pause.from)) ? note.text : undefined;

/** Returns nothing if the engine has nothing to tell. */
export function apiContainers(
  sentences: readonly (Text | undefined)[],
  runs: readonly ContainerRun[],
  now: number,
  render: RenderText,
): { readonly containers?: ApiContainerFacts } {
  const notes = sentences.flatMap((note) => (note ? render(note) : []));
  const events = listContainerEvents(runs, { from: now - RECENT_MS, to: Number.POSITIVE_INFINITY }).map(
    ({ at, text }) => ({ at: Math.round(at), text: render(text) }),
  );
  return notes.length || events.length ? { containers: { notes, events } } : {};
}
