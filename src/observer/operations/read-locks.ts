import type { ApiLock, ApiLocks } from "../../api";
import { encodeUtf8, shown } from "../../core/bytes";
import { globber } from "../../core/names/matcher";
import { type Text, text } from "../../core/text";
import { selectRelatedRuns } from "../../features/locks/programs/lock-exits";
import type { LockSnapshot } from "../../features/locks/snapshot";
import { refuse, type Screen } from "../masking/screen";
import type { LockService } from "../monitors/lock-service";
import type { Call } from "./call";
import { addHints } from "./completeness";
import { apiContainers } from "./container-facts";
import { apiLocks } from "./locks";

/** A name that was asked for has a row even if no lock was seen under it. */
export const isFound = ({ state }: ApiLock): boolean => !["free", "unknown", "notLockShaped"].includes(state);

/** A name without a lock gets a hint and is no error, since that is what a free lock looks like. */
export async function readLocks(call: Call, { patterns }: { readonly patterns: readonly string[] }): Promise<ApiLocks> {
  const { observer, address, screen, signal, render } = call;
  const { locks } = await observer.monitors();
  if (patterns.length && screen?.hasKeys(address))
    throw refuse(
      text("Patterns would be matched against keys, which may be masked."),
      text("Leave out “{0}”.", "patterns"),
    );
  const read = await locks.readOnce(call, patterns, signal);
  const snapshot = screen ? { ...read, locks: selectVisible(read.locks, patterns, screen) } : read;
  const listed = screen
    ? await (await import("./screen-locks")).screenLocks(call, screen, snapshot)
    : apiLocks(snapshot, render);
  const result = { ...listed, ...listEvents(call, locks, snapshot) };
  const names = result.locks.filter(isFound).map(({ name }) => encodeUtf8(name));
  const unmatched = patterns.filter((pattern) => !names.some(globber(encodeUtf8(pattern))));
  return addHints(
    render,
    result,
    unmatched.length > 0 && text("No lock that was found matches: {0}.", unmatched.map((one) => shown(one)).join(", ")),
    result.locks.length === 0 && explainNoLocks(call, locks.explainUnscanned(address)),
  );
}

/** A pattern must not select a lock by the secret in its name. A whole name has come from a pseudonym. */
function selectVisible(locks: LockSnapshot["locks"], patterns: readonly string[], screen: Screen) {
  const globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
  return locks.filter(({ name }) => {
    const visible = screen.maskKey(name);
    return !patterns.length || visible === name || patterns.includes(shown(name)) || globs.some((one) => one(visible));
  });
}

/** The events of the containers that hold a lock, or that a recording has seen using one. */
function listEvents({ observer, address, render }: Call, { recordings }: LockService, snapshot: LockSnapshot) {
  const recorded = recordings.current(address)?.clients.listContainers() ?? [];
  const holders = snapshot.locks.flatMap((lock) => [lock.holderProgram?.program.container, lock.holderExit?.run]);
  const runs = selectRelatedRuns([...holders, ...recorded], observer.programs.getFacts(address).programs);
  return apiContainers([], runs, snapshot.takenAt, render);
}

/** An address narrower than its connection may be mistyped, so its empty result says what it covers. */
function explainNoLocks({ address, pattern }: Call, unscanned: Text | undefined): Text | undefined {
  if (unscanned) return unscanned;
  if (pattern !== undefined) return text("No lock that was found matches: {0}.", pattern);
  return address.path.length > 1 ? text("No lock was found at or below this address.") : undefined;
}
