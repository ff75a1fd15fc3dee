import { count, duration, type LocaleContext, plural, type Text, text, verbatim } from "../../../../core/text";
import { casLock } from "../../../../features/locks/conventions/plain-lock";
import { holderText, listHolders, shortLockName } from "../../../../features/locks/labels";
import { getKnownWaiters } from "../../../../features/locks/recorded-waiters";
import type { LockFinding } from "../../../../features/locks/recording/snapshot";
import {
  isExcused,
  LOCK_STATES,
  type LockSnapshot,
  type LockState,
  type LockStatus,
  rankLock,
  type ScanCoverage,
} from "../../../../features/locks/snapshot";
import { nameProcess } from "../../../../features/programs/words";
import { LOCK_RULES } from "../../../../features/rules/catalog";
import type { Scan } from "../../../../webview/panel/protocol/messages";
import type { Cell, Facet, Row } from "../../../../webview/panel/protocol/table";
import type { Table } from "../../frame/kind";
import {
  chooseTone,
  formatLowerBound,
  isTrouble,
  NONE,
  type StateWord,
  TableWriter,
  writeRows,
} from "../../frame/table-writer";
import { findingWord, isRecorded, needsAttention, selectFindings } from "./lock-findings";
import { RECORD } from "./lock-page";

/** Number of holders that a cell names. */
const MAX_NAMED_HOLDERS = 2;

/** All rows of the panel, worst first, and their facets. Without the parts that only visible rows need. */
export async function lockTable(
  snapshot: LockSnapshot,
  reader: LocaleContext,
  findings: readonly LockFinding[] = [],
): Promise<Table> {
  const { locks, takenAt, missing, coverage } = snapshot;
  const write = new TableWriter(reader);
  const suspectsFirst = withSuspectsFirst(locks);
  const hasBug = (lock: LockStatus) => findBug(lock, findings) !== undefined;
  const worst = locks.find(hasBug) ?? locks.find(inTrouble);
  return {
    ...(worst && { suggested: worst.id }),
    rows: await writeRows([...suspectsFirst.filter(hasBug), ...suspectsFirst.filter((lock) => !hasBug(lock))], (lock) =>
      lockRow(lock, { database: snapshot.database, findings }, reader),
    ),
    facets: lockFacets(snapshot, write),
    takenAt,
    summary: write.summary(
      locks,
      (lock) => rowWord(lock, findings).tone,
      (all) => plural(all, "1 lock", "{0} locks"),
    ),
    ...(coverage && !(locks.length && isScanCurrent(coverage, takenAt)) ? { scan: describeScan(coverage, write) } : {}),
    missing: write.missing(missing),
  };
}

const findBug = (lock: LockStatus, findings: readonly LockFinding[]): LockFinding | undefined =>
  selectFindings(findings, [lock]).find(needsAttention);

/** A lock in a deadlock looks healthy in each sample, so a finding takes the place of any state but an error. */
function rowWord(lock: LockStatus, findings: readonly LockFinding[]): StateWord & { readonly bug?: LockFinding } {
  const own = stateWord(lock);
  const bug = own.tone === "error" ? undefined : findBug(lock, findings);
  if (!bug) return hasExpiryHint(lock) ? { word: text("Often expires"), tone: "info" } : own;
  const { word, tone } = findingWord(bug);
  // What a recording has found may be over by now.
  return { word: isRecorded(bug) ? text("{0} (recorded)", word) : word, tone, bug };
}

const isUrgent = (lock: LockStatus): boolean => rankLock(lock) <= LOCK_STATES.indexOf("unknown");

export const EXPIRY_HINT = text("Often runs to its expiry. Record to see who loses it.");

export const hasExpiryHint = (lock: LockStatus): boolean => !isUrgent(lock) && lock.oftenExpires === true;

/** A lock in use passes through the healthy states all the time. They share one rank, so that its row stays in place. */
function rankRow(lock: LockStatus): number {
  if (isUrgent(lock) || lock.state === "plain") return rankLock(lock);
  return LOCK_STATES.indexOf(lock.oftenExpires ? "expiring" : "held");
}

/** Milliseconds after which a lock that is not renewed is listed before the other healthy ones. */
const SUSPECT_AFTER_MS = 15_000;

/**
 * Moves locks that are held without a renewal up, oldest first. A forgotten lock that other clients keep trying to
 * acquire has no known age, so it has no warning yet.
 */
function withSuspectsFirst(locks: readonly LockStatus[]): readonly LockStatus[] {
  const isSuspect = (lock: LockStatus) =>
    lock.state === "held" && !lock.warning && (lock.heldForMs ?? 0) >= SUSPECT_AFTER_MS && !lock.mayBeHeldLong;
  const suspects = locks.filter(isSuspect).sort((one, other) => (one.heldSince ?? 0) - (other.heldSince ?? 0));
  const others = locks.filter((lock) => !isSuspect(lock));
  const healthy = others
    .filter((lock) => !isUrgent(lock))
    .sort((one, other) => rankRow(one) - rankRow(other) || (one.id < other.id ? -1 : 1));
  return [...others.filter(isUrgent), ...suspects, ...healthy];
}

/** Milliseconds after which the age of the last complete scan is worth showing, since newer locks may be missing. */
const MAX_SCAN_AGE_MS = 15_000;

const isScanCurrent = ({ completeAt, gaps }: ScanCoverage, now: number): boolean =>
  completeAt !== undefined && now - completeAt <= MAX_SCAN_AGE_MS && gaps.every(({ state }) => state === "scanning");

function describeScan({ text: message, completeAt }: ScanCoverage, write: TableWriter): Scan {
  if (completeAt === undefined) return { text: write.say(message) };
  const complete = { at: completeAt, text: write.say(text("Last complete scan: {0} ago.", "{0}")) };
  return { text: write.say(message), complete };
}

/** @param closely what only visible rows have: their actions */
export function lockRow(
  lock: LockStatus,
  snapshot: Pick<LockSnapshot, "database" | "findings">,
  reader: LocaleContext,
  closely?: { readonly actions: readonly string[] },
): Row {
  const write = new TableWriter(reader);
  const { state, fencing } = lock;
  const { bug, ...word } = rowWord(lock, snapshot.findings ?? []);
  const database = databaseName(lock, snapshot);
  return {
    id: lock.id,
    cells: {
      lock: shortLockName(lock),
      state: write.state(word, { title: closely && (bug?.what ?? verdictText(lock)), sort: bug ? -1 : rankRow(lock) }),
      heldFor: heldForCell(lock, write),
      ...(database === undefined ? {} : { database: { text: database, sort: Number(database.slice(2)) } }),
      holder: holderCell(lock, write),
      ttl: ttlCell(lock, write),
      type: write.cell(typeText(lock), {
        tone: lock.isGuess ? "muted" : undefined,
        title: closely && lock.recognised,
      }),
      masters: mastersCell(lock, write),
      waiters: waitersCell(lock, write, closely?.actions.includes(RECORD) ?? false),
      fencing: fencing === undefined ? write.muted() : { text: fencing, sort: fencing },
    },
    search: listHolders(lock)
      .flatMap(({ id, decoded, parts, client }) => [
        id,
        ...(decoded === undefined ? [] : [decoded]),
        ...parts.map(({ value }) => `${value}`),
        ...(client ? [client.address, client.name ?? ""] : []),
      ])
      .join("\n"),
    facets: {
      // A filter for the state or the convention of the API must not hide a row that is shown under another word.
      state: [...new Set([shownState(lock), state])],
      type: [...new Set([shownType(lock), lock.convention.id])],
      holder: holderIds(lock),
      database: database === undefined ? [] : [database],
    },
    actions: closely?.actions ?? [],
  };
}

function waitersCell(lock: LockStatus, write: TableWriter, canRecord: boolean): Cell {
  const waiters = getKnownWaiters(lock);
  const cell = write.figure(waitersText({ waiters }), waiters === "unknown" ? undefined : waiters.count);
  if (waiters !== "unknown" || !canRecord) return cell;
  return { ...cell, link: RECORD, title: write.say(text("Only a recording sees who waits. Click to record.")) };
}

function holderCell(lock: LockStatus, write: TableWriter): Cell {
  const holders = listHolders(lock);
  if (!holders.length) return write.muted();
  const process = lock.holderProgram && nameProcess(lock.holderProgram);
  if (process) return write.cell(process, { title: holders.map(holderText)[0] });
  const names = holders.slice(0, MAX_NAMED_HOLDERS).map((holder) => write.say(holderText(holder)));
  const rest = holders.length - names.length;
  const all = rest > 0 ? [...names, write.say(text("{0} more", count(rest)))] : names;
  return { text: all.join(", "), ...(lock.holders.length ? {} : { tone: "muted" }) };
}

function heldForCell({ heldSince, warning }: LockStatus, write: TableWriter): Cell {
  if (heldSince === undefined) return write.muted();
  const template = write.say(text("at least {0}", "{0}"));
  const short = write.say(text("≥ {0}", "{0}"));
  // It may have been taken long before it was first seen.
  const initial = write.say(text("just seen"));
  return {
    kind: "countup",
    from: heldSince,
    template,
    short,
    initial,
    sort: -heldSince,
    ...(warning ? { tone: "warning" } : {}),
  };
}

function ttlCell(lock: LockStatus, write: TableWriter): Cell {
  const { ttlMs, expiresAt, state } = lock;
  if (expiresAt !== undefined) return { kind: "countdown", to: expiresAt, sort: expiresAt };
  if (ttlMs !== null) return write.muted(lifeText(lock));
  return write.cell(lifeText(lock), { tone: state === "leaked" ? chooseTone(lock, "error") : undefined, sort: NEVER });
}

const NEVER = Number.MAX_SAFE_INTEGER;

function mastersCell(lock: LockStatus, write: TableWriter): Cell {
  const { quorum } = lock;
  const message = quorumText(lock);
  if (!quorum || !message) return write.muted();
  const needed = write.say(text("The quorum is {0}.", count(quorum.need)));
  const away = quorum.unreachable
    ? write.say(plural(quorum.unreachable, "1 master is unreachable.", "{0} masters are unreachable."))
    : undefined;
  const short = quorum.state !== "free" && quorum.have < quorum.of;
  return write.cell(message, {
    sort: quorum.have / quorum.of,
    title: away ? `${needed} ${away}` : needed,
    ...(short ? { tone: quorum.have < quorum.need ? "error" : "warning" } : {}),
  });
}

/** Largest number of holders in the filter. */
const MAX_FILTER_HOLDERS = 100;

function lockFacets(snapshot: LockSnapshot, write: TableWriter): Facet[] {
  const rows = snapshot.locks;
  const titles = new Map(rows.map((lock) => [shownType(lock), lock.convention.title]));
  const getValues = (lock: LockStatus) => [databaseName(lock, snapshot) ?? ""];
  return [
    ...(snapshot.database === undefined ? [] : [write.facet("database", text("Database"), { rows, getValues })]),
    write.states("state", text("State"), SHOWN_STATES, LOCK_STATE, rows.map(shownState)),
    write.facet("type", text("Type"), {
      rows,
      getValues: (lock) => [shownType(lock)],
      getLabel: (id) => titles.get(id) ?? verbatim(id),
    }),
    write.facet("holder", text("Holder"), { rows, getValues: holderIds, max: MAX_FILTER_HOLDERS }),
  ];
}

const holderIds = (lock: LockStatus): readonly string[] => listHolders(lock).map(({ id, decoded }) => decoded ?? id);

/** Several conventions have the title of the plain lock, and share its entry in the filter. */
const shownType = ({ convention }: LockStatus): string =>
  convention.title === casLock.title ? casLock.id : convention.id;

/** `db2`; undefined if the system has no databases. */
export function databaseName(
  lock: Pick<LockStatus, "database">,
  snapshot: Pick<LockSnapshot, "database">,
): string | undefined {
  const database = lock.database ?? snapshot.database;
  return database === undefined ? undefined : `db${database}`;
}

/** "3 of 5"; undefined for locks without a quorum. */
export const quorumText = ({ quorum }: LockStatus): Text | undefined =>
  quorum && text("{0} of {1}", count(quorum.have), count(quorum.of));

export function waitersText({ waiters }: Pick<LockStatus, "waiters">): Text {
  if (waiters === "unknown") return text("unknown");
  return formatLowerBound(waiters.count, waiters.exact);
}

export function typeText({ convention, isGuess }: LockStatus): Text {
  return isGuess ? text("{0} (guess)", convention.title) : convention.title;
}

/** How long a lock still stands. */
export const lifeText = ({ ttlMs, endsWithSession }: LockStatus): Text =>
  endsWithSession ? text("session") : ttlText(ttlMs);

export function ttlText(ttl: number | null | undefined): Text {
  if (ttl === undefined) return NONE;
  return ttl === null ? text("never expires") : duration(ttl);
}

/** A lock with a warning is shown under a word of its own. */
type ShownState = LockState | "heldLong";

const SHOWN_STATES = LOCK_STATES.flatMap((state): ShownState[] => (state === "stuck" ? ["heldLong", state] : [state]));

const shownState = ({ state, warning }: LockStatus): ShownState => (warning ? "heldLong" : state);

export function stateWord(lock: LockStatus): StateWord {
  const { word, tone } = LOCK_STATE[shownState(lock)];
  if (isExcused(lock)) return { word: text("{0} · {1}", text("Paused"), word), tone: "muted" };
  return { word, tone: chooseTone(lock, tone) };
}

/** The one sentence that says how the lock is doing. */
export const verdictText = (lock: LockStatus): Text =>
  lock.pause && isExcused(lock) ? lock.pause.text : (lock.warning ?? lock.rule);

export const LOCK_STATE: Readonly<Record<ShownState, StateWord>> = {
  split: { word: text("Split"), tone: LOCK_RULES.split },
  notLockShaped: { word: text("Not a lock"), tone: LOCK_RULES.notLockShaped },
  leaked: { word: text("Leaked"), tone: LOCK_RULES.leaked },
  stuck: { word: text("Stuck"), tone: LOCK_RULES.stuck },
  heldLong: { word: text("Held long"), tone: LOCK_RULES.heldLong },
  stalled: { word: text("Stalled"), tone: LOCK_RULES.stalled },
  fragile: { word: text("Fragile"), tone: LOCK_RULES.fragile },
  residue: { word: text("Residue"), tone: LOCK_RULES.residue },
  unknown: { word: text("Unknown"), tone: "muted" },
  expiring: { word: text("Expiring"), tone: "info" },
  handedOver: { word: text("Handed over"), tone: "info" },
  coolingDown: { word: text("Cooling down"), tone: "ok" },
  renewing: { word: text("Renewing"), tone: "ok" },
  held: { word: text("Held"), tone: "ok" },
  free: { word: text("Free"), tone: "muted" },
  plain: { word: text("Plain key"), tone: "muted" },
};

/** Whether the lock needs attention. */
export const inTrouble = (lock: LockStatus): boolean => isTrouble(stateWord(lock).tone);
