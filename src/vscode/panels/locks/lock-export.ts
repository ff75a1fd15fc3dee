import type { ApiHolder, ApiLock, ApiLocks } from "../../../api";
import { shown } from "../../../core/bytes";
import { isComplete } from "../../../core/coverage";
import { english, render } from "../../../core/text";
import { holdersOf } from "../../../features/locks/labels";
import type { Holder, LockSnapshot, LockStatus } from "../../../features/locks/snapshot";
import { apiMissing, chosenBy } from "../exported-rows";
import type { ExportedRows, Field } from "../kind";

/** A snapshot for programs: in English, with exact numbers, and null for what does not exist. */
export function apiLocks({ takenAt, coverage, locks, missing }: LockSnapshot): ApiLocks {
  return {
    takenAt,
    coverage: coverage
      ? {
          scanned: coverage.read,
          ...(coverage.of === undefined ? {} : { of: coverage.of }),
          complete: isComplete(coverage),
        }
      : null,
    locks: locks.map(apiLock),
    missing: apiMissing(missing),
  };
}

function apiLock(lock: LockStatus): ApiLock {
  const { acquiredCount, fencing, quorum, waiters } = lock;
  const reader = english();
  const holders = holdersOf(lock).map(apiHolder);
  const [holder] = lock.holders;
  return {
    name: shown(lock.name),
    convention: lock.convention.id,
    confidence: lock.confidence,
    state: lock.state,
    ...(holder ? { holder: shown(holder.id) } : {}),
    ...(holders.length ? { holders } : {}),
    ttlMs: lock.ttlMs ?? null,
    ...(acquiredCount === undefined ? {} : { acquiredCount }),
    ...(fencing === undefined ? {} : { fencing }),
    ...(quorum
      ? { quorum: { have: quorum.have, need: quorum.need, of: quorum.of, unreachable: quorum.unreachable } }
      : {}),
    waiters:
      waiters === "unknown"
        ? waiters
        : {
            count: waiters.count,
            ...(waiters.order
              ? {
                  order: waiters.order.map(({ id, deadline }) => ({
                    id: shown(id),
                    ...(deadline === undefined ? {} : { deadline }),
                  })),
                }
              : {}),
          },
    evidence: lock.evidence.map((sentence) => render(sentence, reader)),
  };
}

function apiHolder({ id, mode, count, client }: Holder): ApiHolder {
  return {
    id: shown(id),
    ...(mode === undefined ? {} : { mode }),
    ...(count === undefined ? {} : { count }),
    ...(client ? { client: { address: client.address, ...(client.name ? { name: client.name } : {}) } } : {}),
  };
}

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
];

/** Copy and export of locks: CSV has a line for each lock, JSON is that of the exports. */
export function lockRecords(snapshot: LockSnapshot, rows: readonly string[]): ExportedRows {
  const chosen = chosenBy(rows, snapshot.locks, ({ id }) => id);
  return {
    header: HEADER,
    lines: chosen.map(lockLine),
    json: apiLocks({ ...snapshot, locks: chosen }),
  };
}

function lockLine(lock: LockStatus): Field[] {
  const { quorum, waiters } = lock;
  return [
    shown(lock.name),
    lock.convention.id,
    lock.confidence,
    lock.state,
    holdersOf(lock)
      .map(({ id }) => shown(id))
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
  ];
}
