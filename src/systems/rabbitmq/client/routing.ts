import { hasCode } from "../../../core/failure";
import { type Api, fieldsIn, textIn } from "./api";
import { findQueue } from "./queues";

export interface Route {
  /** "" is the default exchange */
  readonly exchange: string;
  readonly key: string;
}

export interface Destinations {
  readonly queues: readonly string[];
  /** false: the message may miss some of the queues, or reach others */
  readonly isExact: boolean;
}

/**
 * Follows bindings and alternate exchanges. A binding that cannot be evaluated (headers, plugins) counts as a match.
 * @param route without a key: any key
 */
export async function findDestinations(
  api: Api,
  vhost: string,
  route: { readonly exchange: string; readonly key?: string },
  signal: AbortSignal,
): Promise<Destinations> {
  const { key } = route;
  const queues = new Set<string>();
  const exchanges = new Set([route.exchange]);
  let isExact = true;
  for (const name of exchanges) {
    if (name === "") {
      if (key && (await findQueue(api, vhost, key, signal))) queues.add(key);
      continue;
    }
    try {
      const exchange = await api.object("GET /api/exchanges/{vhost}/{exchange}", [vhost, name], signal);
      const bindings = await api.list("GET /api/exchanges/{vhost}/{exchange}/bindings/source", [vhost, name], signal);
      let isRouted = false;
      for (const binding of bindings) {
        const match = matches(textIn(exchange, "type"), textIn(binding, "routing_key"), key);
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

function matches(type: string, pattern: string, key: string | undefined): boolean | undefined {
  if (type === "fanout" || (type === "topic" && pattern === "#")) return true;
  if (key === undefined) return undefined;
  if (type === "direct") return pattern === key;
  return type === "topic" ? matchesTopic(pattern, key) : undefined;
}

const splitWords = (key: string): readonly string[] => (key === "" ? [] : key.split("."));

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
