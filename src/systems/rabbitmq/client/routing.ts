import { getOrCreate } from "../../../core/collections/group-by";
import { hasCode } from "../../../core/failure";
import { type Api, type Fields, fieldsIn, textIn } from "./api";
import { findQueue } from "./queues";

export interface Route {
  /** "" is the default exchange */
  readonly exchange: string;
  readonly key: string;
  /** Further routing keys, which consumers see in the header CC. */
  readonly cc?: readonly string[];
  /** A further routing key, which the server hides from consumers. */
  readonly bcc?: string;
}

export interface Destinations {
  readonly queues: readonly string[];
  /** false: the message may miss some of the queues, or reach others */
  readonly isExact: boolean;
}

/** A route whose key may be unknown. It then matches the topic pattern `pattern`, or is any key. */
export interface PossibleRoute extends Omit<Route, "key"> {
  readonly key?: string;
  readonly pattern?: string;
}

/** What routing needs to know of a virtual host. */
export interface Topology {
  hasQueue(name: string): Promise<boolean>;
  /** Bindings that cannot match the route may be left out. */
  readExchange(
    name: string,
    route: PossibleRoute,
  ): Promise<{ readonly exchange: Fields; readonly bindings: readonly Fields[] }>;
}

/** Asks the server where a message would go now. */
export const findDestinations = (
  api: Api,
  vhost: string,
  route: PossibleRoute,
  signal: AbortSignal,
): Promise<Destinations> => followRoute(route, createTopology(api, vhost, signal));

/** Asks the server for each exchange and queue when it is first needed. */
export function createTopology(api: Api, vhost: string, signal: AbortSignal): Topology {
  const queues = new Map<string, Promise<boolean>>();
  const exchanges = new Map<string, ReturnType<Topology["readExchange"]>>();
  return {
    hasQueue: (name) =>
      getOrCreate(queues, name, async () => (await findQueue(api, vhost, name, signal)) !== undefined),
    readExchange: (name) =>
      getOrCreate(exchanges, name, async () => ({
        exchange: await api.object("GET /api/exchanges/{vhost}/{exchange}", [vhost, name], signal),
        bindings: await api.list("GET /api/exchanges/{vhost}/{exchange}/bindings/source", [vhost, name], signal),
      })),
  };
}

/** The known keys by which an exchange routes a message. */
export const listKeys = ({ key, cc = [], bcc }: PossibleRoute): readonly string[] =>
  [key, ...cc, bcc].filter((one) => one !== undefined);

/** Follows bindings and alternate exchanges. A binding that cannot be evaluated (headers, plugins) counts as a match. */
export async function followRoute(route: PossibleRoute, topology: Topology): Promise<Destinations> {
  const keys = listKeys(route);
  const queues = new Set<string>();
  const exchanges = new Set([route.exchange]);
  let isExact = true;
  for (const name of exchanges) {
    if (name === "") {
      for (const key of keys) if (key && (await topology.hasQueue(key))) queues.add(key);
      continue;
    }
    try {
      const { exchange, bindings } = await topology.readExchange(name, route);
      let isRouted = false;
      for (const binding of bindings) {
        const match = matches(textIn(exchange, "type"), textIn(binding, "routing_key"), keys, route.pattern);
        if (match === false) continue;
        if (match) isRouted = true;
        else isExact = false;
        (binding.destination_type === "queue" ? queues : exchanges).add(textIn(binding, "destination"));
      }
      if (isRouted) continue;
      const alternate = textIn(fieldsIn(exchange.arguments), "alternate-exchange");
      if (alternate) exchanges.add(alternate);
      // A policy can set an alternate exchange, but the response has only the policy's name.
      else if (textIn(exchange, "policy")) isExact = false;
    } catch (error) {
      if (hasCode(error, "denied")) isExact = false;
      else if (!hasCode(error, "notFound")) throw error;
    }
  }
  return { queues: [...queues], isExact };
}

function matches(type: string, bound: string, keys: readonly string[], pattern = "#"): boolean | undefined {
  if (type === "fanout" || (type === "topic" && bound === "#")) return true;
  if (type !== "direct" && type !== "topic") return undefined;
  if (keys.length) return keys.some((key) => (type === "direct" ? bound === key : matchesTopic(bound, key)));
  return (type === "direct" ? matchesTopic(pattern, bound) : mayOverlap(pattern, bound)) ? undefined : false;
}

/** False only if no key matches both patterns: they differ in a word before the first `#`, or after the last. */
function mayOverlap(one: string, other: string): boolean {
  const startAlike = ([first, ...rest]: readonly string[], [second, ...others]: readonly string[]): boolean => {
    if (first === "#" || second === "#") return true;
    if (first === undefined || second === undefined) return first === second;
    return (first === second || first === "*" || second === "*") && startAlike(rest, others);
  };
  const [mine, theirs] = [splitWords(one), splitWords(other)];
  return startAlike(mine, theirs) && startAlike(mine.toReversed(), theirs.toReversed());
}

export const splitWords = (key: string): readonly string[] => (key === "" ? [] : key.split("."));

/** Tracks which prefixes of the key match so far: backtracking would take exponential time with many `#`. */
export function matchesTopic(pattern: string, key: string): boolean {
  const words = splitWords(key);
  let prefixes = [true, ...words.map(() => false)];
  for (const part of splitWords(pattern)) {
    const shortest = prefixes.indexOf(true);
    if (shortest < 0) return false;
    prefixes = prefixes.map((_, length, before) =>
      part === "#" ? length >= shortest : before[length - 1] === true && (part === "*" || part === words[length - 1]),
    );
  }
  return prefixes[words.length] === true;
}
