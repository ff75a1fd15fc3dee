// What both panels show of the user's programs: the debugger's events, a pause, and the connected processes.

import { isAbsolute } from "node:path";
import type { LocalProcess, Pause, PauseNote, Period, Program } from "../../../../core/contract/programs";
import { listRuns } from "../../../../core/contract/programs";
import { age, type Text, text, verbatim } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { describeCopies, formatLine, listProgramEvents } from "../../../../features/programs/words";
import type { Section, Sentence, TimelineEvent } from "../../../../webview/panel/protocol/sections";
import type { Row } from "../../../../webview/panel/protocol/table";
import type { Action } from "../../../../webview/shared/heading";
import type { TableWriter } from "../../frame/table-writer";
import type { Cause, NextStep } from "./cause";

/** The row of `openPause` is the start of a pause, and that of the others a process ID. */
export const PROGRAM_ACTIONS = {
  openPause: "openPause",
  showTerminal: "showTerminal",
  copyPid: "copyPid",
} as const;

export const listProgramActions = (write: TableWriter): readonly Action[] => [
  { id: PROGRAM_ACTIONS.showTerminal, label: write.say(text("Show Terminal")), icon: "terminal" },
  { id: PROGRAM_ACTIONS.copyPid, label: write.say(text("Copy Process ID")), icon: "copy" },
];

/** A debugger's own sources, such as `<node_internals>/…`, are no files. */
const toButton = ({ from, line }: Pause): NextStep["button"] =>
  line && isAbsolute(line.path)
    ? { id: PROGRAM_ACTIONS.openPause, label: text("Open {0}", formatLine(line)), row: `${from}` }
    : undefined;

/** A link follows a sentence that has just named the line, so it does not repeat it. */
function toLink(pause: Pause, write: TableWriter): Pick<Sentence, "link"> {
  const { id, row = "" } = toButton(pause) ?? {};
  return id ? { link: { label: write.say(text("Go to Line")), action: id, row } } : {};
}

/** A pause in the place of the verdict that it explains. */
export const explainPause = ({ text: finding, advice, pause }: PauseNote): Cause => ({
  finding,
  advice,
  tone: "muted",
  button: toButton(pause),
});

/** A pause as a line beside a verdict. */
export const writePause = ({ text: sentence, advice, pause }: PauseNote, write: TableWriter): Sentence => ({
  text: write.say(sentence),
  tone: "muted",
  ...(advice && { note: write.say(advice) }),
  ...toLink(pause, write),
});

/** The debugger's events in a period, oldest first. */
export const writeProgramEvents = (
  programs: readonly Program[],
  period: Period,
  write: TableWriter,
): readonly TimelineEvent[] =>
  listProgramEvents(listRuns(programs), period).map(({ at, text: sentence, line }) => ({
    at,
    text: write.say(sentence),
    tone: "muted",
    ...toLink({ from: at, line }, write),
  }));

/**
 * The processes that are connected to the server now, and a remark on copies. There is nothing if there are none.
 * @param getRole Says what a process is to the open row.
 */
export function writeProcesses(
  programs: readonly Program[],
  write: TableWriter,
  getRole: (process: LocalProcess) => Text | undefined,
): readonly Section[] {
  const connected = programs.flatMap(({ process }) => (process?.command && !process.goneAt ? process : []));
  if (!connected.length) return [];
  const rows = connected
    .toSorted((one, other) => one.startedAt - other.startedAt)
    .map((process) => writeRow(process, getRole(process), write));
  const columns = [
    write.column("command", text("Program"), { grow: 3, minWidth: 130, essential: true, isName: true }),
    { ...write.figures("pid", text("PID"), 64), essential: true },
    write.column("started", inSense("process", text("Started")), { grow: 1, minWidth: 90, priority: 3 }),
    write.column("terminal", text("Terminal"), { grow: 2, minWidth: 90, priority: 1 }),
    write.column("role", text("Role"), { grow: 3, minWidth: 160, priority: 2 }),
  ];
  const filled = columns.filter(({ id }) => rows.some(({ cells }) => cells[id] !== undefined));
  const lines = describeCopies(connected).map((remark) => ({ text: write.say(remark) }));
  return [
    write.table("programs", text("Connected from This Machine"), filled, rows),
    { kind: "sentences", id: "copies", lines },
  ];
}

function writeRow(process: LocalProcess, role: Text | undefined, write: TableWriter): Row {
  const { pid, command = "", startedAt, terminal } = process;
  return {
    id: `${pid}`,
    cells: {
      command: write.say(verbatim(command)),
      pid: { text: `${pid}`, sort: pid },
      started: write.cell(age(startedAt), { sort: startedAt }),
      ...(terminal && { terminal: write.say(verbatim(terminal.name)) }),
      ...(role && { role: write.say(role) }),
    },
    actions: [...(terminal ? [PROGRAM_ACTIONS.showTerminal] : []), PROGRAM_ACTIONS.copyPid],
  };
}
