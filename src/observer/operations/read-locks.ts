import type { ApiLock, ApiLocks } from "../../api";
import { nameOption } from "../../core/advice";
import { encodeUtf8, shown } from "../../core/bytes";
import { globber } from "../../core/matcher";
import { text } from "../../core/text";
import type { Call } from "./call";
import { addHints } from "./completeness";
import { apiLocks } from "./locks";

/** A name that was asked for has a row even if no lock was seen under it. */
export const isFound = ({ state }: ApiLock): boolean => !["free", "unknown", "notLockShaped"].includes(state);

/** A name without a lock gets a hint and is no error, since that is what a free lock looks like. */
export async function readLocks(call: Call, { patterns }: { readonly patterns: readonly string[] }): Promise<ApiLocks> {
  const { observer, address, screen, signal, render } = call;
  const { locks } = await observer.monitors();
  const result = screen
    ? await (await import("./screen-locks")).readScreenedLocks(call, screen, patterns)
    : apiLocks(await locks.readOnce(address, patterns, signal), render);
  const names = result.locks.filter(isFound).map(({ name }) => encodeUtf8(name));
  const unmatched = patterns.filter((pattern) => !names.some(globber(encodeUtf8(pattern))));
  const { name, database } = locks.target(address);
  const isWider = !name && address.path.length > (database === undefined ? 0 : 1);
  return addHints(
    render,
    result,
    unmatched.length > 0 && text("No lock that was found matches: {0}.", unmatched.map((one) => shown(one)).join(", ")),
    isWider &&
      text("Locks outside of this address are listed too. To select them by name, use {0}.", nameOption("patterns")),
  );
}
