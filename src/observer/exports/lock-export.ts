import { shown } from "../../core/bytes";
import { chosenBy } from "../../core/collections/group-by";
import { english, render } from "../../core/text";
import { listHolders } from "../../features/locks/labels";
import type { LockSnapshot, LockStatus } from "../../features/locks/snapshot";
import { apiLocks } from "../operations/locks";
import type { Field } from "./csv";
import type { ExportedRows } from "./exported-rows";

const HEADER = [
  "lock",
  "convention",
  "confidence",
  "state",
  "holders",
  "ttl_ms",
  "acquired_count",
  "fencing",
  "quorum_have",
  "quorum_need",
  "quorum_of",
  "quorum_unreachable",
  "waiters",
  "rule",
  "database",
  "held_for_ms",
  "warning",
];

/** Exports the chosen locks. CSV has a line for each lock, and JSON is the API's result. */
export function lockRecords(snapshot: LockSnapshot, rows: readonly string[]): ExportedRows {
  const chosen = chosenBy(rows, snapshot.locks, ({ id }) => id);
  return {
    header: HEADER,
    lines: chosen.map((lock) => lockLine(lock, snapshot)),
    json: apiLocks({ ...snapshot, locks: chosen }),
  };
}

function lockLine(lock: LockStatus, snapshot: LockSnapshot): Field[] {
  const { quorum, waiters } = lock;
  return [
    shown(lock.name),
    lock.convention.id,
    lock.confidence,
    lock.state,
    listHolders(lock)
      .map(({ id, decoded }) => decoded ?? shown(id))
      .join(" "),
    lock.ttlMs,
    lock.acquiredCount,
    lock.fencing,
    quorum?.have,
    quorum?.need,
    quorum?.of,
    quorum?.unreachable,
    waiters === "unknown" ? waiters : waiters.count,
    render(lock.rule, english()),
    lock.database ?? snapshot.database,
    lock.heldForMs,
    lock.warning && render(lock.warning, english()),
  ];
}
