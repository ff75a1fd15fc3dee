import type { Address } from "../../core/address";
import { hasCode } from "../../core/failure";
import type { Sessions } from "../../observer/sessions";
import { type Action, toUserAction } from "../notifications";

/**
 * The button for an edit that the connection's user was denied; undefined for other errors.
 * @param repeat plans the edit anew, once the user has been changed
 */
export function offerOtherUser(
  sessions: Sessions,
  at: Address,
  errors: readonly unknown[],
  repeat: () => Promise<unknown>,
): Action | undefined {
  const change = errors.map((error) => toUserAction(error, at)).find(Boolean);
  const readUser = () => sessions.connection(at)?.values.user;
  const denied = readUser();
  return (
    change && {
      title: change.title,
      async run() {
        await change.run();
        if (readUser() !== denied) await repeat();
      },
    }
  );
}

/** Leaves out the targets that an attempt has already moved or deleted. If that is all of them, the plan will say so. */
export async function findRemaining(sessions: Sessions, targets: readonly Address[]): Promise<readonly Address[]> {
  if (targets.length === 1) return targets;
  const { signal } = new AbortController();
  const remaining: Address[] = [];
  for (const target of targets)
    if (await sessions.find(target, signal).catch((error: unknown) => !hasCode(error, "notFound")))
      remaining.push(target);
  return remaining.length ? remaining : targets;
}
