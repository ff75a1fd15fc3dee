import type { Address } from "../../../core/address";
import type { LockName } from "../../../core/contract/locks";
import { gap, mergeGaps } from "../../../core/coverage";
import { pause, TimeSlice } from "../../../core/deadline";
import { hasCode, isFailure, orFailure } from "../../../core/failure";
import { mayHoldLockFields } from "../../../core/frameworks/library-locks";
import { count, text } from "../../../core/text";
import type { ChangesHost } from "../host";
import { LockWatch } from "../rules/lock-left";
import type { Check, CheckedComparison, CheckResult } from "./check";

const MAX_WATCHED_LOCKS = 2_000;
const SAMPLE_INTERVAL_MS = 500;

const TOO_MANY_LOCKS = gap(text("Only the first {0} new locks were checked.", count(MAX_WATCHED_LOCKS)));

const NOT_APPLIED: CheckResult = { findings: [], applied: [] };

export const lockLeft: Check = {
  start: (host, mark) => (comparison) => watchLocks(host, mark.address, comparison),
};

/** Reads the lock source directly, so that the Lock Status panel neither follows these locks nor scans again. */
async function watchLocks(
  host: ChangesHost,
  place: Address,
  { changes, isPaused, signal }: CheckedComparison,
): Promise<CheckResult> {
  if (isPaused) return NOT_APPLIED;
  const offer = host.findSystem(place)?.offers?.locks;
  if (!offer) return NOT_APPLIED;
  const source = await host.withLocks(place, signal, async (own) => own).catch(orFailure(signal));
  if (hasCode(source, "unsupported")) return NOT_APPLIED;
  if (isFailure(source)) throw source;
  // The profile may keep its locks on other servers than the marked one.
  const master = source.masters.findIndex(({ isOwn }) => isOwn);
  if (master < 0) return NOT_APPLIED;
  const locate = (address: Address): LockName | undefined => {
    const { name, database } = offer.target(address);
    return name && (database === source.database ? { name } : { name, database });
  };

  const watch = new LockWatch(source);
  const slice = new TimeSlice();
  let found = 0;
  let hasLockFields = false;
  for (const [index, change] of changes.entries()) {
    if (index % 500 === 0 && slice.isOver) await slice.next(signal);
    const lock = watch.findLock(change, () => locate(change.address));
    hasLockFields ||= !lock && change.after?.type === "hash" && mayHoldLockFields(change.name.path);
    if (lock && ++found > MAX_WATCHED_LOCKS) break;
    if (lock) watch.add(change, lock);
  }
  for (watch.start(); !watch.isDone;) {
    const { masters } = await host.withLocks(place, signal, (own, inner) =>
      own.sample({ locks: watch.listReads() }, inner),
    );
    const sample = masters[master];
    if (!sample) break;
    watch.take(sample);
    if (!watch.isDone) await pause(SAMPLE_INTERVAL_MS, signal);
  }
  const unread = watch.problems.map((why) =>
    gap(text("Not all rules were checked: {0}", why), { count: 1, unit: "items" }),
  );
  const findings = watch.listFindings();
  return {
    findings,
    applied: hasLockFields && !findings.length ? [] : undefined,
    gaps: mergeGaps(found > MAX_WATCHED_LOCKS ? [...unread, TOO_MANY_LOCKS] : unread),
  };
}
