// What both panels show of containers: their events, their table, and the way to their logs.
import type { ContainerRun, Period } from "../../../../core/contract/programs";
import { age, type Text, text, verbatim } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import type { HolderExit } from "../../../../features/locks/programs/lock-exits";
import {
  findOpenPause,
  hasCrashed,
  isLeftStopped,
  listContainerEvents,
  listLatestRuns,
} from "../../../../features/programs/container-words";
import type { Section, Sentence, TimelineEvent } from "../../../../webview/panel/protocol/sections";
import type { Row } from "../../../../webview/panel/protocol/table";
import type { StateWord, TableWriter } from "../../frame/table-writer";
import type { NextStep } from "./cause";

/** Its row is a container's ID, followed by `@` and a time unless the end of the log is wanted. */
export const SHOW_LOG = { id: "showLog", label: text("Show Log") } as const;

const formatLogRow = ({ id }: ContainerRun, at: number | undefined): string => (at === undefined ? id : `${id}@${at}`);

/** The button that opens a run's log at its exit, or else at its end. */
export const toLogButton = (run: ContainerRun, at = run.to): NextStep["button"] =>
  run.isRemoved ? undefined : { ...SHOW_LOG, row: formatLogRow(run, at) };

/** For a box that is about several containers. */
export function toNamedLogButton(run: ContainerRun, at = run.to): NextStep["button"] {
  const button = toLogButton(run, at);
  return button && { ...button, label: text("Show Log of {0}", run.name) };
}

export function toLogLink(run: ContainerRun, write: TableWriter, at = run.to): Pick<Sentence, "link"> {
  const { row } = toLogButton(run, at) ?? {};
  return row ? { link: { label: write.say(SHOW_LOG.label), action: SHOW_LOG.id, row } } : {};
}

/** The engine's fact comes before the verdict, which only infers from the key that its holder is gone. */
export function writeHolderExit(holderExit: HolderExit | undefined, write: TableWriter): readonly Section[] {
  if (!holderExit) return [];
  const { text: sentence, run, isCertain } = holderExit;
  const line = { text: write.say(sentence), tone: isCertain ? "warning" : "muted", ...toLogLink(run, write) } as const;
  return [{ kind: "sentences", id: "exit", lines: [line] }];
}

/** The exits and pauses in a period, oldest first. */
export const writeContainerEvents = (
  runs: readonly ContainerRun[],
  period: Period,
  write: TableWriter,
): readonly TimelineEvent[] =>
  listContainerEvents(runs, period).map(({ at, text: sentence, run, isCrash }) => ({
    at,
    text: write.say(sentence),
    tone: isCrash ? "warning" : "muted",
    ...toLogLink(run, write, at),
  }));

/**
 * A table with the latest of each container's runs. There is nothing if there are none.
 * @param getRole Says what a container is to the open row.
 */
export function writeContainers(
  title: Text,
  runs: readonly ContainerRun[],
  write: TableWriter,
  getRole: (run: ContainerRun) => Text | undefined,
): readonly Section[] {
  const latest = listLatestRuns(runs);
  if (!latest.length) return [];
  const rows = latest
    .toSorted((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }))
    .map((run) => writeRow(run, getRole(run), write));
  const columns = [
    write.column("container", text("Container"), { grow: 2, minWidth: 110, essential: true, isName: true }),
    write.column("state", text("State"), { grow: 1, minWidth: 90, essential: true }),
    write.column("started", inSense("process", text("Started")), { grow: 1, minWidth: 90, priority: 2 }),
    write.column("role", text("Role"), { grow: 3, minWidth: 100, priority: 3 }),
    write.column("log", text("Log"), { minWidth: 84, grow: 0, essential: true, sortable: false }),
  ];
  const filled = columns.filter(({ id }) => rows.some(({ cells }) => cells[id] !== undefined));
  return [write.table("containers", title, filled, rows)];
}

function writeRow(run: ContainerRun, role: Text | undefined, write: TableWriter): Row {
  return {
    id: formatLogRow(run, undefined),
    cells: {
      container: write.say(verbatim(run.name)),
      state: write.state(nameState(run)),
      ...(run.from > 0 && { started: write.cell(age(run.from), { sort: run.from }) }),
      ...(role && { role: write.say(role) }),
      log: { text: write.say(SHOW_LOG.label), link: SHOW_LOG.id },
    },
  };
}

function nameState(run: ContainerRun): StateWord {
  if (isLeftStopped(run)) return { word: text("Stopped"), tone: "muted" };
  if (run.exit?.sequel === "restarting") return { word: text("Restarting"), tone: hasCrashed(run) ? "error" : "muted" };
  if (run.to !== undefined) return { word: text("Exited"), tone: hasCrashed(run) ? "error" : "muted" };
  return findOpenPause(run) ? { word: text("Paused"), tone: "muted" } : { word: text("Running"), tone: "ok" };
}
