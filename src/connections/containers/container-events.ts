// The events of both engines in one form.
import type { IncomingMessage } from "node:http";
import { noteActivity } from "../../core/activity";
import { isEngineId } from "./allowed";
import { asMembers, asText, type ComposeService, parseComposeService } from "./container";
import type { ContainerEngine } from "./engine";
import type { EngineClock } from "./engine-clock";
import { ENGINE_FACTS } from "./engine-facts";

export type ContainerAction =
  "start" | "exit" | "pause" | "unpause" | "kill" | "stop" | "restart" | "outOfMemory" | "rename" | "remove";

export interface ContainerEvent {
  readonly action: ContainerAction;
  /** In milliseconds since 1970, with a fraction. */
  readonly at: number;
  readonly id: string;
  readonly name: string;
  readonly compose?: ComposeService;
  readonly exitCode?: number;
  /** The number of the signal that `kill` has sent. Podman does not name it. */
  readonly signal?: number;
}

/** Podman 4.3 returns nothing for a filter by action. */
export const EVENT_FILTER = JSON.stringify({ type: ["container"] });

const MAX_EVENT_CHARACTERS = 1024 * 1024;
const MAX_PAST_EVENTS = 5_000;

/** Health checks and relays cause other actions all the time. */
const ACTIONS: ReadonlyMap<unknown, ContainerAction> = new Map([
  ["start", "start"],
  ["die", "exit"],
  ["died", "exit"],
  ["pause", "pause"],
  ["unpause", "unpause"],
  ["kill", "kill"],
  ["stop", "stop"],
  ["restart", "restart"],
  ["oom", "outOfMemory"],
  ["rename", "rename"],
  ["destroy", "remove"],
  ["remove", "remove"],
]);

/** Reads the events from a time until now, oldest first. The engine may have forgotten the older ones. */
export function readPastEvents(
  engine: ContainerEngine,
  from: number,
  signal: AbortSignal,
): Promise<readonly ContainerEvent[]> {
  return engine.request(signal, async (client, inner) => {
    const { maker, clock } = client;
    const end: Record<string, string> =
      ENGINE_FACTS[maker].pastEventsEnd === "stream" ? { stream: "false" } : { until: clock.formatUntil(Date.now()) };
    const query = { since: clock.formatSince(from), filters: EVENT_FILTER, ...end };
    let events: ContainerEvent[] = [];
    for await (const event of readEvents(await client.open({ name: "events", query }, inner), clock)) {
      noteActivity(inner);
      if (events.push(event) > 2 * MAX_PAST_EVENTS) events = events.slice(-MAX_PAST_EVENTS);
    }
    return events;
  });
}

/** Throws if a line is not JSON. */
export async function* readEvents(stream: IncomingMessage, clock: EngineClock): AsyncGenerator<ContainerEvent> {
  let rest = "";
  for await (const chunk of stream.setEncoding("utf8") as AsyncIterable<string>) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > MAX_EVENT_CHARACTERS) return;
    yield* lines.flatMap((line) => (line.trim() && parseEvent(JSON.parse(line), clock)) || []);
  }
}

const asNumber = (value: unknown): number | undefined => (/^-?\d+$/.test(asText(value)) ? Number(value) : undefined);

/** Docker's API has had neither `status` nor `id` since version 1.52, and both engines have `Action` and `Actor`. */
function parseEvent(line: unknown, clock: EngineClock): ContainerEvent | undefined {
  const raw = asMembers(line);
  const action = ACTIONS.get(raw.Action);
  const { ID: id, Attributes } = asMembers(raw.Actor);
  if (!action || !isEngineId(id)) return undefined;
  const attributes = asMembers(Attributes);
  return {
    action,
    at: clock.toLocal(Number(raw.timeNano) / 1e6 || Number(raw.time) * 1_000) || Date.now(),
    id,
    name: asText(attributes.name) || id.slice(0, 12),
    compose: parseComposeService(attributes),
    exitCode: asNumber(attributes.exitCode),
    signal: asNumber(attributes.signal),
  };
}
