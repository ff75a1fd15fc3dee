import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { pollIntervalMs } from "../../dev/servers/polling";

/** How long a test waits for a state. It only ends what hangs: a busy machine is many times slower than an idle one. */
export const TIMEOUT_MS = 120_000;

/** Runs `assertions` until they pass. Rejects with their last error. */
export function eventually(assertions: () => Promise<void>): Promise<void>;
/** Waits until `condition` is true. An error in it ends the wait at once. */
export function eventually(what: string, condition: () => boolean | Promise<boolean>): Promise<void>;
/** Reads until a value is accepted, and returns it. Reading may fail in between, as it does while a server restarts. */
export function eventually<T>(what: string, read: () => Promise<T>, accept: (value: T) => boolean): Promise<T>;
export async function eventually<T>(
  what: string | (() => Promise<T>),
  read?: () => T | Promise<T>,
  accept?: (value: T) => boolean,
): Promise<unknown> {
  const hasAssertions = typeof what === "function";
  const attempt = async () => (await (hasAssertions ? what() : read?.())) as T;
  const isAccepted = hasAssertions ? () => true : (accept ?? Boolean);
  for (const start = Date.now(); ; await sleep(pollIntervalMs(start))) {
    const [last] = await Promise.allSettled([attempt()]);
    const isLate = Date.now() - start > TIMEOUT_MS;
    if (last.status === "fulfilled" && isAccepted(last.value)) return last.value;
    if (last.status === "rejected" && (hasAssertions ? isLate : !accept)) throw last.reason;
    if (isLate) {
      const seen = last.status === "fulfilled" ? inspect(last.value, { depth: 6, breakLength: Infinity }) : last.reason;
      throw new Error(`Timed out waiting for: ${what}. Last result: ${seen}`);
    }
  }
}
