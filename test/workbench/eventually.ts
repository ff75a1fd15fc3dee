import { setTimeout as sleep } from "node:timers/promises";

/** Timeout in milliseconds for everything in the workbench: a busy machine is many times slower than an idle one. */
export const TIMEOUT = 60_000;

/**
 * Calls `read` repeatedly until `accept` returns true for the value, and returns that value. Reading may fail for a while:
 * a webview that is opened replaces its frames.
 *
 * @param what completes "Waited in vain for …" in the error
 */
export async function eventually<T>(what: string, read: () => Promise<T>, accept: (value: T) => boolean): Promise<T> {
  const end = Date.now() + TIMEOUT;
  for (;;) {
    const last = await read().then(
      (value) => ({ value }),
      (error: unknown) => ({ error }),
    );
    if ("value" in last && accept(last.value)) return last.value;
    if (Date.now() > end) {
      const said = "value" in last ? JSON.stringify(last.value) : String(last.error);
      throw new Error(`Waited in vain for ${what}; last: ${said}`);
    }
    await sleep(100);
  }
}

const TOGGLE_RETRY_MS = 10_000;

/** Toggles until `isDone`. The workbench itself may toggle the same thing between the check and the click. */
export async function toggleUntil(
  what: string,
  toggle: () => Promise<void>,
  isDone: () => Promise<boolean>,
): Promise<void> {
  let retryAt = 0;
  const step = async () => {
    if (await isDone()) return true;
    if (Date.now() < retryAt) return false;
    await toggle();
    retryAt = Date.now() + TOGGLE_RETRY_MS;
    return isDone();
  };
  await eventually(what, step, (done) => done);
}
