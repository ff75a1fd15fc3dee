import type { Program, ProgramMatch } from "../../../../core/contract/programs";
import { clockFormat, count, plural, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { findHolderExit, selectRelatedRuns } from "../../../../features/locks/programs/lock-exits";
import { noteRecordedPause } from "../../../../features/locks/programs/mark-holders";
import { RecordedClients } from "../../../../features/locks/programs/recorded-clients";
import { listAwaited } from "../../../../features/locks/recorded-waiters";
import type { GetTimeline } from "../../../../features/locks/recording/open-waits";
import type { HoldEvent, LockFinding, RecordedRow, Recording } from "../../../../features/locks/recording/snapshot";
import type { Section, TimelineEvent } from "../../../../webview/panel/protocol/sections";
import type { Tone } from "../../../../webview/shared/heading";
import type { Details } from "../../frame/kind";
import type { TableWriter } from "../../frame/table-writer";
import { collapse, writeCause } from "../monitors/cause";
import { writeContainerEvents, writeContainers, writeHolderExit } from "../monitors/containers";
import { explainPause, writeProcesses, writeProgramEvents } from "../monitors/programs";
import { LOSS_STYLES, writeHoldLanes } from "./hold-lanes";
import { isExcusedFinding, MAX_EXPLAINED, needsAttention, selectFindings, writeFindings } from "./lock-findings";
import { FIND } from "./lock-page";
import { explainLongWait } from "./long-wait-words";
import { addHolder, listOwnContainers, nameContainerRole, toCulpritLog } from "./recorded-containers";
import { listRowFindings, nameRecordedRow } from "./recording-rows";

const MARGIN_MS = 120_000;

interface Surroundings {
  readonly programs?: readonly Program[];
  readonly clients?: RecordedClients;
  readonly isRunning?: boolean;
}

/** If one known program alone has used a lock, the pause of another among its events would look like their cause. */
function selectDebugged(programs: readonly Program[], onlyUser: ProgramMatch | undefined): readonly Program[] {
  const pid = onlyUser?.isProbable === false ? onlyUser.program.process?.pid : undefined;
  return pid === undefined ? programs : programs.filter(({ process }) => !process || process.pid === pid);
}

/** The details of a recorded lock: its findings, its timeline and the evidence. A pattern shows those of its worst lock. */
export function writeRecordedDetails(
  recording: Recording,
  row: RecordedRow,
  getTimeline: GetTimeline,
  write: TableWriter,
  { programs = [], clients, isRunning = false }: Surroundings = {},
): Details {
  const all = listRowFindings(recording, row);
  const locks = row.pattern?.locks ?? [];
  const lock =
    locks.find(({ id }) => all[0]?.locks.some((one) => one.id === id)) ??
    listAwaited({ rows: locks })[0] ??
    findLongest(locks) ??
    row;
  const findings = selectFindings(recording.findings, [lock]);
  const timeline = getTimeline(lock.id);
  const further = all.length - Math.min(findings.length, MAX_EXPLAINED);
  const notes: readonly Text[] = [
    ...(row.expired ? [plural(row.expired, "1 hold ended by expiry.", "{0} holds ended by expiry.")] : []),
    ...(lock === row ? [] : [text("This is {0}. Expand the row for the other locks.", nameRecordedRow(lock))]),
    ...(row.pattern?.hasMore ? [text("It lists {0} of them, and its figures cover all.", count(locks.length))] : []),
    ...(further ? [plural(further, "There is 1 more finding.", "There are {0} more findings.")] : []),
    ...(timeline?.lanes.length || timeline?.events.length ? [] : [text("The recording has no timeline of this lock.")]),
  ];
  const events = skipToEvidence(timeline?.events ?? [], findings);
  // What a program did long before or after these events has nothing to do with them.
  const period = { from: (events[0]?.at ?? recording.from) - MARGIN_MS, to: (events.at(-1)?.at ?? 0) + MARGIN_MS };
  const own = listOwnContainers(timeline, clients);
  const untilNow = { ...period, to: lock.latestHold?.to === undefined ? recording.until : period.to };
  const ofPrograms = [
    ...writeProgramEvents(
      selectDebugged(programs, timeline?.lanes.length === 1 ? clients?.find(lock.latestHold?.client) : undefined),
      period,
      write,
    ),
    ...writeContainerEvents(selectRelatedRuns(own, programs), untilNow, write),
  ];
  const holder = clients?.findHolder(lock);
  const pause = clients && noteRecordedPause(lock, clients, recording.until);
  const isTold = findings.some((finding) => finding.pause?.pause.from === pause?.pause.from);
  const loss = findings.length > 0 && findings.every(isExcusedFinding) ? "pause" : "bug";
  const isExplained = pause?.kind === "own" || findings.some(needsAttention);
  const waits = isExplained ? [] : writeLongWait(lock, row.id, recording.until, write, { clients, isRunning });
  return {
    title: nameRecordedRow(row),
    actions: findings.length || waits.length ? [] : [FIND.id],
    sections: [
      {
        kind: "sentences",
        id: "notes",
        lines: notes.length ? [{ text: notes.map((note) => write.say(note)).join(" ") }] : [],
      },
      ...(pause && !isTold ? [{ ...writeCause(explainPause(pause), row.id, write), id: "pause" }] : []),
      ...writeHolderExit(holder && findHolderExit({ match: holder, from: 0 }, []), write),
      ...waits,
      ...writeFindings(findings, row.id, write, toCulpritLog(findings[0], clients)),
      ...writeHoldLanes(timeline, "recording", write, loss),
      ...writeCommands(findings.slice(0, MAX_EXPLAINED), write),
      writeEvents(events, ofPrograms, LOSS_STYLES[loss].tone, write),
      ...writeContainers(text("Containers"), own, write, (run) => nameContainerRole(run, lock, clients)),
      ...writeProcesses(programs, write, ({ pid }) => nameRole(clients?.listNames(pid) ?? [])),
    ],
  };
}

function writeLongWait(
  lock: RecordedRow,
  rowId: string,
  now: number,
  write: TableWriter,
  { clients = new RecordedClients(), isRunning = false }: Surroundings,
): Section[] {
  const [wait, ...others] = lock.longWaits ?? [];
  if (!wait) return [];
  const waiter = clients.createLabeler((name) => write.say(name))(wait);
  const cause = explainLongWait(wait, now, { waiter, others: others.length, isRunning });
  return [{ ...writeCause(addHolder(cause, clients.findHolder(lock)), rowId, write), id: "wait" }];
}

const nameRole = (names: readonly string[]): Text | undefined =>
  names.length ? text("{0}", abbreviateNames(names)) : undefined;

const findLongest = (locks: readonly RecordedRow[]): RecordedRow | undefined =>
  locks.toSorted((one, other) => (other.longestMs ?? 0) - (one.longestMs ?? 0))[0];

const formatMoment = (at: number, { reader }: TableWriter): string => clockFormat(reader.timeZone).format(at);

/** The commands behind the findings, as a log that can be copied into a bug report. */
function writeCommands(findings: readonly LockFinding[], write: TableWriter): Section[] {
  const commands = findings.flatMap((finding) => finding.commands).sort((one, other) => one.at - other.at);
  const width = Math.max(0, ...commands.map(({ client }) => client.length));
  const lines = new Set(
    commands.map(({ at, client, command }) => `${formatMoment(at, write)}  ${client.padEnd(width)}  ${command}`),
  );
  if (!lines.size) return [];
  const note = write.say(plural(lines.size, "1 command", "{0} commands"));
  return [collapse({ ...write.code("commands", text("Evidence"), [...lines].join("\n")), note })];
}

/** Leaves out the holds before the first one that a finding is about, which would push it out of sight. */
function skipToEvidence(events: readonly HoldEvent[], findings: readonly LockFinding[]): readonly HoldEvent[] {
  const [first = 0] = findings
    .flatMap(({ commands }) => commands.map(({ at }) => at))
    .sort((one, other) => one - other);
  const start = events.findLastIndex(({ at, what }) => at <= first && (what === "acquired" || what === "found"));
  return events.slice(Math.max(0, start));
}

const MISUSES: readonly HoldEvent["what"][] = ["lateRelease", "lateRenewal"];

function writeEvents(
  events: readonly HoldEvent[],
  ofPrograms: readonly TimelineEvent[],
  lossTone: Tone,
  write: TableWriter,
): Section {
  const writeTime = (at: number) => ({ text: formatMoment(at, write), sort: at });
  const ofLock = events.map(({ at, client = "", what, text: message }, index) => ({
    id: `${index}`,
    cells: {
      time: writeTime(at),
      client,
      event: write.cell(message, { tone: MISUSES.includes(what) ? lossTone : undefined }),
    },
  }));
  const others = ofPrograms.map(({ at, text: sentence, tone, link }) => ({
    id: link?.row ?? `program ${at}`,
    cells: { time: writeTime(at), event: { text: sentence, tone, ...(link && { link: link.action }) } },
  }));
  return write.table(
    "events",
    text("What Happened"),
    [
      write.column("time", text("Time"), { minWidth: 116, grow: 0, essential: true }),
      write.column("client", text("Client"), { minWidth: 90, grow: 2, essential: true, isName: true }),
      write.column("event", text("Event"), { minWidth: 140, grow: 3, essential: true }),
    ],
    [...ofLock, ...others].sort((one, other) => one.cells.time.sort - other.cells.time.sort),
  );
}
