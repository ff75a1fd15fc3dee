// Adds the holder's program, and what its pauses explain, to the locks of a sample.

import {
  getRun,
  listAllRuns,
  listPauses,
  MAX_WORK_MS,
  measurePauses,
  type PauseNote,
  type Period,
  type Program,
  type ProgramMatch,
  TOLERANCE_MS,
} from "../../../core/contract/programs";
import { joinSentences, text } from "../../../core/text";
import { hasUnknownProcess, listSuspects } from "../../programs/list-suspects";
import { matchClient, matchName } from "../../programs/match-containers";
import { describePause, noteDoubtfulPause } from "../../programs/words";
import type { RecordedRow, Recording } from "../recording/snapshot";
import { type Holder, isHeldUp, type LockSnapshot, type LockStatus } from "../snapshot";
import { adviseOnPause, selectHolderPauses } from "./excuse-findings";
import { findHolderExit } from "./lock-exits";
import type { RecordedClients } from "./recorded-clients";

/** The latest hold of a lock. `to` is absent while it lasts. */
interface LatestHold {
  readonly match?: ProgramMatch;
  readonly from: number;
  /** The earliest time at which a sampled lock may have been acquired. A recording knows the exact one, `from`. */
  readonly after?: number;
  readonly to?: number;
  readonly hasExpired?: boolean;
}

interface RunningRecording {
  readonly recording: Recording;
  readonly clients: RecordedClients;
}

export function markHolders(
  { locks, takenAt }: LockSnapshot,
  programs: readonly Program[],
  recorded?: RunningRecording,
): void {
  if (!programs.length) return;
  const rows = recorded?.recording.rows.flatMap((row) => row.pattern?.locks ?? row) ?? [];
  const recordedHolds = new Map(rows.map(({ id, latestHold }) => [id, latestHold]));
  for (const lock of locks) {
    const own = recordedHolds.get(lock.id);
    const isCurrent = own && (own.to === undefined) === lock.holders.length > 0;
    const hold = isCurrent
      ? { ...own, match: recorded?.clients.find(own.client) }
      : findSampledHold(lock, programs, takenAt);
    if (!hold) continue;
    if (hold.to === undefined && lock.holders.length === 1) lock.holderProgram = hold.match;
    if (hold.to === undefined) lock.holderExit = findHolderExit(hold, programs);
    lock.pause = noteOwnPause(hold, takenAt) ?? noteDoubt(lock, hold, programs, takenAt);
  }
}

/** The note about the latest hold of a recorded lock, which has no finding until its holder continues. */
export function noteRecordedPause(
  { latestHold }: RecordedRow,
  clients: RecordedClients,
  now: number,
): PauseNote | undefined {
  return latestHold && noteOwnPause({ ...latestHold, match: clients.find(latestHold.client) }, now);
}

function findSampledHold(lock: LockStatus, programs: readonly Program[], now: number): LatestHold | undefined {
  const events = lock.timeline.filter(({ what }) => what !== "renewed" && what !== "state");
  const start = events.findLast(({ what }) => what === "found" || what === "acquired" || what === "handedOver");
  const from = lock.heldSince ?? start?.at;
  if (from === undefined) return undefined;
  const [holder] = lock.holders;
  const known = holder && matchHolder(holder, from, programs, now);
  // A lock that was only found may be that of a program which has ended.
  const match =
    known ?? (start && start.what !== "found" ? findOnlyClient(programs, start.after ?? start.at) : undefined);
  const after = Math.min(from, (start?.what === "found" ? undefined : start?.after) ?? -Infinity);
  if (lock.holders.length) return { match, from, after };
  const end = events.at(-1);
  return end && end !== start ? { match, from, after, to: end.at, hasExpired: end.what === "expired" } : undefined;
}

/** A holder's token may contain its host name, which is that of its container. */
function matchHolder(
  holder: Holder,
  since: number,
  programs: readonly Program[],
  now: number,
): ProgramMatch | undefined {
  const { address } = holder.client ?? {};
  if (address === undefined) {
    const program = matchName(holder.decoded ?? holder.id, programs, since);
    return program && { program, isProbable: false };
  }
  return matchClient(address, now, programs);
}

/** The only process that has been a client since before the hold began. */
function findOnlyClient(programs: readonly Program[], since: number): ProgramMatch | undefined {
  const [program, other] = programs.filter(({ process }) => process && (process.goneAt ?? Infinity) > since);
  const isRunning = program?.process?.goneAt === undefined;
  return program && !other && isRunning && (program.run?.from ?? Infinity) <= since + MAX_WORK_MS
    ? { program, isProbable: true }
    : undefined;
}

/** The note while a pause lasts or has just ended, or while the hold that it has prolonged goes on. */
function noteOwnPause({ match, from, after = from, to, hasExpired }: LatestHold, now: number): PauseNote | undefined {
  const run = getRun(match?.program);
  if (!match || !run) return undefined;
  const own = selectHolderPauses(run, [{ from: after, to: from }]);
  const held: Period = { from, to: to ?? now };
  const pause = listPauses(own, held).at(-1);
  if (!pause || (to !== undefined && !hasExpired)) return undefined;
  const sentence = describePause(run, pause, now);
  if (to === undefined) {
    const isShort = held.to - held.from - measurePauses(own, held) <= MAX_WORK_MS;
    const holds = match.isProbable ? text("It probably holds this lock.") : text("It holds this lock.");
    return isShort ? { kind: "own", text: joinSentences(sentence, holds), pause } : undefined;
  }
  if (to > (pause.to ?? now) + TOLERANCE_MS || now - (pause.to ?? now) > MAX_WORK_MS) return undefined;
  const expired = match.isProbable
    ? text("This lock expired during the pause.")
    : text("Its lock expired during the pause.");
  return { kind: "own", text: joinSentences(sentence, expired), advice: adviseOnPause(run), pause };
}

function noteDoubt(
  lock: LockStatus,
  hold: LatestHold,
  programs: readonly Program[],
  now: number,
): PauseNote | undefined {
  const { match, from, to = now, hasExpired } = hold;
  const isRecentExpiry =
    hasExpired && listAllRuns(programs).some((run) => listPauses(run, { from: now, to: now }).length);
  if (!isHeldUp(lock) && lock.state !== "stalled" && !isRecentExpiry) return undefined;
  if (match) return noteDoubtfulPause(listSuspects([match.program], programs), { from, to }, now);
  // If the holder is unknown, only a client's pause at the start or the end of the hold has anything to do with it.
  const clients = listAllRuns(
    programs.filter((one) => hasUnknownProcess(one) || (!one.isUnconnected && !one.isServer)),
  );
  return noteDoubtfulPause(clients, hasExpired ? { from: to, to } : { from, to: from + MAX_WORK_MS }, now);
}
