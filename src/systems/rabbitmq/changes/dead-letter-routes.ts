import { isFailure, orFailure } from "../../../core/failure";
import { getOrCreate, groupBy } from "../../../core/group-by";
import { type Api, countIn, type Fields, fieldsIn, textIn } from "../client/api";
import { findDestinations } from "../client/routing";
import { toKey } from "./scope";

/** The column with the settings from policies. Only the statistics have it. */
export const POLICY = "effective_policy_definition";
/** Each route costs two requests or more. */
const MAX_ROUTES = 20;
/** Milliseconds for all routes, which are only a hint and must not make a scan fail. */
const MAX_TIME = 2_000;

const readSetting = (queue: Fields, name: string): unknown =>
  fieldsIn(queue.arguments)[`x-${name}`] ?? fieldsIn(queue[POLICY])[name];

export const hasDeadLetterExchange = (queue: Fields): boolean =>
  readSetting(queue, "dead-letter-exchange") !== undefined;

/** Without a key, dead letters keep their own. */
export function toDeadLetterRoute(queue: Fields): { vhost: string; exchange: string; key: string | undefined } {
  const key = readSetting(queue, "dead-letter-routing-key");
  return {
    vhost: textIn(queue, "vhost"),
    exchange: String(readSetting(queue, "dead-letter-exchange")),
    key: typeof key === "string" ? key : undefined,
  };
}

/**
 * The names of the queues whose dead letters may reach a queue, by its key. Delays and retries are left out: a source
 * that has never delivered a message, and a target that passes its messages on.
 */
export async function findDeadLetterOrigins(
  api: Api,
  queues: readonly Fields[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const forwarding = queues.filter(hasDeadLetterExchange);
  const passingOn = new Set(forwarding.map(toKey));
  const sources = forwarding.filter((queue) => countIn(queue, "message_stats.deliver_get"));
  const routes = [...groupBy(sources, (queue) => JSON.stringify(toDeadLetterRoute(queue))).values()].slice(
    0,
    MAX_ROUTES,
  );
  const origins = new Map<string, string[]>();
  const endsAt = performance.now() + MAX_TIME;
  for (const own of routes) {
    const route = toDeadLetterRoute(own[0] as Fields);
    const found = await findDestinations(api, route.vhost, route, signal).catch(orFailure(signal));
    if (isFailure(found)) break;
    for (const key of found.queues.map((name) => toKey({ vhost: route.vhost, name })))
      if (!passingOn.has(key)) for (const queue of own) getOrCreate(origins, key, () => []).push(textIn(queue, "name"));
    if (performance.now() > endsAt) break;
  }
  return origins;
}
