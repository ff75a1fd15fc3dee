import { segmentBytes } from "../../../core/address";
import { shown } from "../../../core/bytes";
import { count, duration, type LocaleContext, type Text, text, verbatim } from "../../../core/text";
import { holderText, listHolders, lockName } from "../../../features/locks/labels";
import {
  LOCK_STATES,
  type LockSnapshot,
  type LockState,
  type LockStatus,
  type ScanCoverage,
} from "../../../features/locks/snapshot";
import type { Cell, Facet, Row, Scan } from "../../../webview/panel/protocol";
import type { FrameParts, Table } from "../kind";
import { formatLowerBound, isTrouble, NONE, type StateWord, TableWriter, writeRows } from "../table-writer";

/** Number of holders that a cell names. */
const NAMED = 2;

/** All rows of the panel, worst first, and their facets. Without the parts that only visible rows need. */
export async function lockTable(
  { locks, takenAt, missing, coverage }: LockSnapshot,
  reader: LocaleContext,
): Promise<Table> {
  const write = new TableWriter(reader);
  const trouble = locks.filter(({ state }) => inTrouble(state)).length;
  return {
    rows: await writeRows(locks, (lock) => lockRow(lock, reader)),
    facets: lockFacets(locks, write),
    takenAt,
    summary: write.say(text("Locks: {0}, unhealthy: {1}", count(locks.length), count(trouble))),
    ...(coverage ? { scan: describeScan(coverage, write) } : {}),
    missing: write.missing(missing),
  };
}

function describeScan({ text: message, completeAt }: ScanCoverage, write: TableWriter): Scan {
  if (completeAt === undefined) return { text: write.say(message) };
  const complete = { at: completeAt, text: write.say(text("Last complete scan: {0} ago.", "{0}")) };
  return { text: write.say(message), complete };
}

/** @param closely what only visible rows have: their actions */
export function lockRow(
  lock: LockStatus,
  reader: LocaleContext,
  closely?: { readonly actions: readonly string[] },
): Row {
  const write = new TableWriter(reader);
  const { state, fencing, waiters } = lock;
  return {
    id: lock.id,
    cells: {
      lock: lockName(lock),
      state: write.state(LOCK_STATE[state], {
        title: closely && lock.rule,
        sort: LOCK_STATES.indexOf(state),
      }),
      holder: holderCell(lock, write),
      ttl: ttlCell(lock, write),
      type: write.cell(typeText(lock), {
        tone: lock.confidence === "guess" ? "muted" : undefined,
        title: closely && lock.recognised,
      }),
      masters: mastersCell(lock, write),
      waiters: write.figure(waitersText(lock), waiters === "unknown" ? undefined : waiters.count),
      fencing: fencing === undefined ? write.muted() : { text: fencing, sort: fencing },
    },
    search: listHolders(lock)
      .flatMap(({ id, parts, client }) => [
        id,
        ...parts.map(({ value }) => `${value}`),
        ...(client ? [client.address, client.name ?? ""] : []),
      ])
      .join("\n"),
    facets: { state: [state], type: [lock.convention.id], holder: holderIds(lock) },
    actions: closely?.actions ?? [],
  };
}

function holderCell(lock: LockStatus, write: TableWriter): Cell {
  const holders = listHolders(lock);
  if (!holders.length) return write.muted();
  const names = holders.slice(0, NAMED).map((holder) => write.say(holderText(holder)));
  const rest = holders.length - names.length;
  const all = rest > 0 ? [...names, write.say(text("{0} more", count(rest)))] : names;
  return { text: all.join(", "), ...(lock.holders.length ? {} : { tone: "muted" }) };
}

function ttlCell(lock: LockStatus, write: TableWriter): Cell {
  const { ttlMs, expiresAt, state } = lock;
  if (expiresAt !== undefined) return { kind: "countdown", to: expiresAt, sort: expiresAt };
  if (ttlMs !== null) return write.muted(lifeText(lock));
  return write.cell(lifeText(lock), { tone: state === "leaked" ? "error" : undefined, sort: NEVER });
}

const NEVER = Number.MAX_SAFE_INTEGER;

function mastersCell(lock: LockStatus, write: TableWriter): Cell {
  const { quorum } = lock;
  const message = quorumText(lock);
  if (!quorum || !message) return write.muted();
  const needed = write.say(text("The quorum is {0}.", count(quorum.need)));
  const away = quorum.unreachable ? write.say(text("Unreachable: {0}", count(quorum.unreachable))) : undefined;
  const short = quorum.state !== "free" && quorum.have < quorum.of;
  return write.cell(message, {
    sort: quorum.have / quorum.of,
    title: away ? `${needed} ${away}` : needed,
    ...(short ? { tone: quorum.have < quorum.need ? "error" : "warning" } : {}),
  });
}

/** Largest number of holders in the filter. */
const HOLDERS = 100;

function lockFacets(rows: readonly LockStatus[], write: TableWriter): Facet[] {
  const titles = new Map(rows.map(({ convention }) => [convention.id, convention.title]));
  const states = rows.map(({ state }) => state);
  return [
    write.states("state", text("State"), LOCK_STATES, LOCK_STATE, states),
    write.facet("type", text("Type"), {
      rows,
      getValues: ({ convention }) => [convention.id],
      getLabel: (id) => titles.get(id) ?? verbatim(id),
    }),
    write.facet("holder", text("Holder"), { rows, getValues: holderIds, max: HOLDERS }),
  ];
}

const holderIds = (lock: LockStatus): readonly string[] => listHolders(lock).map(({ id }) => id);

export function lockFrame(reader: LocaleContext): FrameParts {
  const write = new TableWriter(reader);
  return {
    columns: [
      write.column("lock", text("Lock"), { grow: 4, minWidth: 150 }),
      write.column("state", text("State"), {
        help: text("The status of the lock. Open a row for the evidence."),
        grow: 2,
        minWidth: 146,
      }),
      write.column("holder", text("Holder"), {
        help: text("The holder, as identified by the lock's library."),
        grow: 4,
        minWidth: 140,
      }),
      write.figures("ttl", text("Time to Live"), 100, text("Counts down between two samples.")),
      write.column("type", text("Type"), {
        help: text("Its library or convention. Marked as a guess if other data could look the same."),
        grow: 3,
        minWidth: 120,
      }),
      {
        ...write.figures(
          "masters",
          text("Masters"),
          80,
          text("Masters that agree on the holder, out of all masters in the profile."),
        ),
        optional: true,
      },
      {
        ...write.figures(
          "waiters",
          text("Waiters"),
          80,
          text("Clients waiting for the lock, if the library records them; otherwise unknown."),
        ),
        optional: true,
      },
      {
        ...write.figures(
          "fencing",
          text("Fencing Token"),
          100,
          text("Increases with each holder, so that a stale holder can be rejected."),
        ),
        optional: true,
      },
    ],
    actions: [
      { id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" },
      { id: "watch", label: write.say(text("Watch")), icon: "eye" },
      { id: "unwatch", label: write.say(text("Stop Watching")), icon: "eye-closed" },
      { id: "remove", label: write.say(text("Remove from List")), icon: "close" },
      { id: "listen", label: write.say(text("Subscribe to Events")), icon: "broadcast" },
      { id: "unlisten", label: write.say(text("Unsubscribe from Events")), icon: "circle-slash" },
      { id: "extend", label: write.say(text("Extend…")), icon: "history" },
      { id: "release", label: write.say(text("Release…")), icon: "unlock" },
    ],
    noRows: write.say(text("No locks were found.")),
  };
}

/** Information about a lock for the user. What is unknown is a word or "–", never 0. */

/** "3 of 5"; undefined for locks without a quorum. */
export const quorumText = ({ quorum }: LockStatus): Text | undefined =>
  quorum && text("{0} of {1}", count(quorum.have), count(quorum.of));

export function waitersText({ waiters }: Pick<LockStatus, "waiters">): Text {
  if (waiters === "unknown") return text("unknown");
  return formatLowerBound(waiters.count, waiters.exact);
}

export function typeText({ convention, confidence }: LockStatus): Text {
  return confidence === "guess" ? text("{0} (guess)", convention.title) : convention.title;
}

/** How long a lock still stands. */
export const lifeText = ({ ttlMs, endsWithSession }: LockStatus): Text =>
  endsWithSession ? text("session") : ttlText(ttlMs);

export function ttlText(ttl: number | null | undefined): Text {
  if (ttl === undefined) return NONE;
  return ttl === null ? text("never expires") : duration(ttl);
}

export const LOCK_STATE: Readonly<Record<LockState, StateWord>> = {
  split: { word: text("SPLIT"), tone: "error" },
  notLockShaped: { word: text("NOT A LOCK"), tone: "error" },
  leaked: { word: text("LEAKED"), tone: "error" },
  stuck: { word: text("STUCK"), tone: "warning" },
  stalled: { word: text("STALLED"), tone: "warning" },
  fragile: { word: text("FRAGILE"), tone: "warning" },
  residue: { word: text("RESIDUE"), tone: "warning" },
  unknown: { word: text("UNKNOWN"), tone: "muted" },
  expiring: { word: text("EXPIRING"), tone: "info" },
  handedOver: { word: text("HANDED OVER"), tone: "info" },
  coolingDown: { word: text("COOLING DOWN"), tone: "info" },
  renewing: { word: text("RENEWING"), tone: "ok" },
  held: { word: text("HELD"), tone: "ok" },
  free: { word: text("FREE"), tone: "muted" },
  plain: { word: text("PLAIN KEY"), tone: "muted" },
};

/** Whether the lock needs attention. */
export const inTrouble = (state: LockState): boolean => isTrouble(LOCK_STATE[state].tone);

/** The last known state of a watched lock. "awaited": it has been free since the watch began. */
export type Seen = `held ${string}` | "leaked" | "free" | "awaited";

export type LockNotice =
  | { readonly kind: "released" }
  /** for the first time since the watch began */
  | { readonly kind: "acquired" }
  | { readonly kind: "leaked" }
  /** released and taken by another holder between two samples */
  | { readonly kind: "handedOver"; readonly from: Text };

/**
 * The notification for a watched lock, if any: when a free lock is taken, when a lock is released (even if another
 * holder took it at once), and when it no longer has a time to live. An unknown state causes none.
 * @param before the last known state; undefined when the watch begins
 */
export function buildLockNotice(
  before: Seen | undefined,
  lock: LockStatus,
): { readonly told: Seen; readonly notice?: LockNotice } | undefined {
  const now = toSeen(lock);
  if (now === undefined || now === before) return undefined;
  if (now === "leaked") return { told: now, notice: { kind: "leaked" } };
  if (before === undefined) return { told: now === "free" ? "awaited" : now };
  if (before === "awaited") return now === "free" ? undefined : { told: now, notice: { kind: "acquired" } };
  if (now === "free") return { told: now, notice: { kind: "released" } };
  if (!before.startsWith(HELD)) return { told: now };
  return { told: now, notice: { kind: "handedOver", from: verbatim(shown(before.slice(HELD.length))) } };
}

export const isSeen = (value: unknown): value is Seen =>
  value === "leaked" ||
  value === "free" ||
  value === "awaited" ||
  (typeof value === "string" && value.startsWith(HELD));

const HELD = "held ";

function toSeen({ state, holders }: LockStatus): Seen | undefined {
  if (state === "leaked") return "leaked";
  if (state === "free") return "free";
  const [holder] = holders;
  return holder && `held ${holder.id}`;
}

/**
 * Reads the name and the database from a row's id. If the lock exists on one server alone, the id is
 * `<segment>@<host>:<port>`.
 */
export function lockOfId(id: string): { readonly name: Uint8Array; readonly database?: string } {
  const [, database, name = ""] = /^(?:(\d+)\/)?(.*?)(?:@[^@]*:\d+(?:\/\d+)?)?$/s.exec(id) ?? [];
  return { name: segmentBytes(name), ...(database === undefined ? {} : { database }) };
}
