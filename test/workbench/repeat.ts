import { setTimeout as sleep } from "node:timers/promises";
import { tally } from "../../dev/servers/tally";
import { TIMEOUT_MS } from "../support/eventually";

/** How long an action may show no effect before it counts as lost. */
const REPEAT_AFTER_MS = 10_000;
const MAX_ATTEMPTS = TIMEOUT_MS / REPEAT_AFTER_MS;
const POLL_MS = 100;

/**
 * Performs an action that VS Code may lose, such as a click on an element that it is redrawing, until `isDone`. The
 * runner's summary names each repeat. Only for actions that do no harm if they take effect twice.
 *
 * @param what the action, for the summary and the error: "expanding shop › db0"
 */
export async function repeatUntil(
  what: string,
  action: () => Promise<unknown>,
  isDone: () => Promise<boolean>,
): Promise<void> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (attempt > 0) tally("repeat", what);
    await action();
    const end = Date.now() + REPEAT_AFTER_MS;
    do {
      if (await isDone()) return;
      await sleep(POLL_MS);
    } while (Date.now() < end);
    if (await isDone()) return;
  }
  throw new Error(`No effect after ${MAX_ATTEMPTS} attempts: ${what}`);
}
