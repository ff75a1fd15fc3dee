import type { ApiHolder, ApiLock, ApiLocks } from "../../api";
import { shown } from "../../core/bytes";
import { isComplete, missingGap } from "../../core/coverage";
import { inEnglish, type RenderText } from "../../core/text";
import { listHolders } from "../../features/locks/labels";
import type { LockFinding } from "../../features/locks/recording/snapshot";
import type { Holder, LockSnapshot, LockStatus } from "../../features/locks/snapshot";
import { listLockRules } from "../../features/rules/catalog";
import { countIgnored } from "../../features/rules/level";
import { apiCompleteness, apiMissing } from "./completeness";
import { apiContainers, describePauseOf } from "./container-facts";
import { apiIgnored, apiLevel } from "./levels";
import { apiLockFindings } from "./lock-recording";

/** A snapshot for programs: in English, with exact numbers, and null for what does not exist. */
export function apiLocks(snapshot: LockSnapshot, render = inEnglish): ApiLocks {
  const { takenAt, database, coverage, locks, missing } = snapshot;
  return {
    takenAt,
    coverage: coverage
      ? {
          scanned: coverage.read,
          ...(coverage.of === undefined ? {} : { of: coverage.of }),
          complete: isComplete(coverage),
        }
      : null,
    locks: locks.map((lock) => apiLock(lock, lock.database ?? database, render)),
    ...apiFindings(snapshot, render),
    missing: apiMissing(missing, render),
    ...apiCompleteness([...(coverage?.gaps ?? []), ...missing.map(missingGap)], render),
  };
}

/**
 * The findings about a snapshot's locks, and the number of all that is ignored.
 * @param screen removes what the caller may not see
 */
export function apiFindings(
  { locks, findings = [], database }: LockSnapshot,
  render: RenderText,
  screen = (finding: LockFinding): LockFinding => finding,
): Pick<ApiLocks, "findings" | "ignored"> {
  const ids = new Set(locks.map(({ id }) => id));
  const own = findings.filter((finding) => finding.locks.some(({ id }) => ids.has(id)));
  const listed = apiLockFindings(own.map(screen), database, render);
  return { ...(listed.length > 0 && { findings: listed }), ...apiIgnored(countIgnored(locks) + countIgnored(own)) };
}

export function apiLock(lock: LockStatus, database: string | undefined, render: RenderText): ApiLock {
  const { acquiredCount, fencing, quorum, waiters, heldForMs, warning } = lock;
  const holders = listHolders(lock).map(apiHolder);
  const [holder] = lock.holders;
  const container = lock.holderProgram?.program.container;
  const pause = describePauseOf(container ? [container] : [], lock.pause);
  return {
    name: shown(lock.name),
    ...(database === undefined ? {} : { database: Number(database) }),
    convention: lock.convention.id,
    confidence: lock.confidence,
    state: lock.state,
    ...apiLevel(lock, listLockRules(lock)),
    ...(warning ? { warning: render(warning) } : {}),
    ...(heldForMs === undefined ? {} : { heldForMs }),
    ...(holder ? { holder: holder.decoded ?? shown(holder.id) } : {}),
    ...(container && { container: container.name }),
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
    evidence: lock.evidence.map(render),
    ...apiContainers([lock.holderExit?.text, pause], [], 0, render),
  };
}

function apiHolder({ id, decoded, mode, count, client }: Holder): ApiHolder {
  return {
    id: shown(id),
    ...(decoded === undefined ? {} : { decoded }),
    ...(mode === undefined ? {} : { mode }),
    ...(count === undefined ? {} : { count }),
    ...(client ? { client: { address: client.address, ...(client.name ? { name: client.name } : {}) } } : {}),
  };
}
