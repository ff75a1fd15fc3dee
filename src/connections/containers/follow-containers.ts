// Keeps a list of the containers up to date. An event only says that the list is outdated, so a lost or repeated one
// cannot make it wrong for long, and an idle engine costs no request.
import { pause } from "../../core/deadline";
import type { Container } from "./container";
import { type ContainerAction, type ContainerEvent, EVENT_FILTER, readEvents } from "./container-events";
import type { ContainerEngine } from "./engine";

/** Gets the containers, or undefined if there is no engine. */
export type ContainerListener = (containers: readonly Container[] | undefined) => void;

export interface FollowOptions {
  /** Gets each event before the list that it causes. After a reconnection, events may be missing or repeated. */
  readonly onEvent?: (event: ContainerEvent) => void;
  /** Tests pass pauses that they control. */
  readonly wait?: typeof pause;
}

/** `compose up` causes many events in a row, which should cause few lists. */
const QUIET_MS = 250;
const NO_ENGINE_PAUSE_MS = 10_000;
const RECONNECT_PAUSE_MS = 2_000;
/** The stream begins this long before the list, so that no change falls between the two. */
const OVERLAP_MS = 2_000;

/** The actions that change a list. */
const CHANGES: ReadonlySet<ContainerAction> = new Set([
  "start",
  "exit",
  "stop",
  "pause",
  "unpause",
  "rename",
  "remove",
]);

/** Calls the listener with the containers, and again after each change, until the signal is aborted. Never rejects. */
export async function followContainers(
  engine: ContainerEngine,
  listener: ContainerListener,
  signal: AbortSignal,
  { onEvent = () => {}, wait = pause }: FollowOptions = {},
): Promise<void> {
  while (!signal.aborted) {
    const round = new AbortController();
    const inner = AbortSignal.any([signal, round.signal]);
    const hadEngine = await followStream(engine, listener, inner, { onEvent, wait }).catch(() => false);
    round.abort();
    await wait(hadEngine ? RECONNECT_PAUSE_MS : NO_ENGINE_PAUSE_MS, signal, { ref: false }).catch(() => {});
  }
}

/** Resolves when the stream ends, or at once with false if there is no engine. */
async function followStream(
  engine: ContainerEngine,
  listener: ContainerListener,
  signal: AbortSignal,
  { onEvent, wait }: Required<FollowOptions>,
): Promise<boolean> {
  const since = Date.now() - OVERLAP_MS;
  const containers = await engine.list(signal);
  listener(containers);
  if (!containers) return false;
  // Podman may hold back the headers until the first event, so they have no deadline.
  const client = await engine.request(signal, async (found) => found);
  const { clock } = client;
  const query = { since: clock.formatSince(since), filters: EVENT_FILTER };
  const events = await client.open({ name: "events", query }, signal);
  let isOutdated = false;
  let isListing = false;
  const listAgain = async () => {
    isListing = true;
    while (isOutdated) {
      await wait(QUIET_MS, signal);
      isOutdated = false;
      const latest = await engine.list(signal);
      listener(latest);
      // Only a new round looks for the engine again without an event, or converts times by its new clock.
      if (!latest || engine.clock !== clock) events.destroy();
    }
    isListing = false;
  };
  try {
    for await (const event of readEvents(events, clock)) {
      onEvent(event);
      if (!CHANGES.has(event.action)) continue;
      isOutdated = true;
      if (!isListing) listAgain().catch(() => events.destroy());
    }
  } catch {
    // The engine has stopped, or a list has failed. The next round finds out which.
  }
  return true;
}
