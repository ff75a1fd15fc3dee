import { shown } from "../../../core/bytes";
import type { EditOutcome } from "../../../core/contract/edit";
import { pause } from "../../../core/deadline";
import { Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";
import type { ConnectorChange } from "./changes";
import type { ConnectClient } from "./client";
import type { Connector } from "./connector";
import { explainConnectorFailure, formatState } from "./nodes";
import { adviseOnFailure } from "./sink-advice";

const POLL_MS = 250;
/** Reads for which a state must last: 5 seconds. By default, a sink's empty group takes 3 to assign its partitions. */
const LASTING_READS = 20;

/**
 * Reads a connector's status after Connect has accepted a change, until it shows the new state or a new failure. Any
 * other end, also a cancellation, is reported as unconfirmed.
 */
export async function confirmChange(
  client: ConnectClient,
  change: ConnectorChange,
  before: Connector,
  limitMs: number,
  signal: AbortSignal,
): Promise<Pick<EditOutcome, "done" | "failed">> {
  const name = shown(before.name);
  const until = performance.now() + limitMs;
  // The status lags behind, so a FAILED is news only after the task was seen in another state.
  let known = before.failed;
  let reached = 0;
  let last = formatState(before);
  while (!signal.aborted && (reached > 0 || performance.now() < until)) {
    const now = await client.readStatus(before.name, signal).catch(keepFailure);
    if (isFailure(now)) {
      reached = 0;
      if (!signal.aborted) last = now.what;
    } else {
      if (now.failed.some(({ task }) => !known.some((old) => old.task === task))) {
        const what = text("Connect accepted the request, but {0} has failed since.", name);
        const listed = await readListed(client, now, signal);
        const [why, fix] = [explainConnectorFailure(listed), adviseOnFailure(listed)];
        return { done: [], failed: [new Failure({ code: "unavailable", what, why, fix })] };
      }
      known = now.failed;
      last = formatState(now);
      reached = change.isReached(now, before) ? reached + 1 : 0;
      if (reached >= (change.mustLast ? LASTING_READS : 1)) {
        // A task that had failed before must not hide that the connector is paused.
        const state = formatState({ ...now, state: now.instance.state });
        return { done: [text("Connect reports {0} as {1}.", name, state)], failed: [] };
      }
    }
    await pause(POLL_MS, signal).catch(() => {});
  }
  const failure = new Failure({
    code: "unavailable",
    what: text("Connect accepted the request, but has not confirmed the new state of {0}.", name),
    why: last,
    fix:
      known.length && change.mustLast
        ? text("A task may have failed again at once. Open the connector to see the cause.")
        : SEE_CURRENT_STATE,
    unconfirmed: true,
  });
  return { done: [], failed: [failure] };
}

function keepFailure(error: unknown): Failure {
  if (isFailure(error)) return error;
  throw error;
}

/**
 * A failed connector with its cause and configuration, if the list still shows it as failed. A status has neither,
 * because the secrets in a stack trace cannot be masked without the configuration.
 */
async function readListed(client: ConnectClient, status: Connector, signal: AbortSignal): Promise<Connector> {
  const all = await client.listConnectors(signal).catch(keepFailure);
  const listed = isFailure(all) ? undefined : all.find(({ name }) => name === status.name);
  return listed?.failed.length ? listed : status;
}
