import { isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { advise, text } from "../../../core/text";
import { isRouteFailure } from "../../kit/announced-nodes";
import type { Deployment, ServerNode } from "./deployment";
import { infoIn } from "./replies";

/** The policies that look at neither the idle time of a key nor its frequency. */
const WITHOUT_USES = new Set(["noeviction", "allkeys-random", "volatile-random", "volatile-ttl"]);
/** Milliseconds for which a check is used. */
const MAX_AGE_MS = 10_000;

/** False if INFO does not tell. */
export const ignoresUses = (memory: ReadonlyMap<string, string>): boolean =>
  memory.get("maxmemory") === "0" || WITHOUT_USES.has(memory.get("maxmemory_policy") ?? "");

/** Whether reading a key may change what the server evicts. That is assumed if the server does not tell. */
export const evictsByUse = async (
  { noTouch, eviction }: { readonly noTouch: boolean; readonly eviction: EvictionPolicy },
  signal: AbortSignal,
): Promise<boolean> => !noTouch && !(await eviction.check(signal));

/** Why keys of other names are not searched for locks or queues. */
export const SPARED_KEYS = advise(
  text(
    "Reading them may change what this server evicts. To allow that, set the connection's field “{0}” to true.",
    "allowTrace",
  ),
  { connectionString: "Reading them may change what this server evicts. To allow that, use a profile with “{0}”." },
);

/** Knows whether the use of a key can change what the primaries evict. */
export class EvictionPolicy {
  /** True: it cannot, as of the last check. False if that is unknown. */
  ignoresUses: boolean;
  /** False if the user may not ask for the policy. */
  readonly isTold: boolean;
  private validUntil: number;
  /** The last response of each primary, by its address. */
  private readonly policies = new Map<string, boolean>();

  /** @param memory that section of INFO from the first node, which does not speak for a cluster; empty if it is refused */
  constructor(
    private readonly deployment: Deployment,
    private readonly db: number,
    memory: ReadonlyMap<string, string>,
  ) {
    this.isTold = memory.size > 0;
    const isWhole = deployment.mode !== "cluster";
    this.ignoresUses = isWhole && ignoresUses(memory);
    // The server logs each refused request, so that is not repeated.
    this.validUntil = !memory.size ? Number.POSITIVE_INFINITY : isWhole ? performance.now() + MAX_AGE_MS : 0;
  }

  /** Updates `ignoresUses` unless it is recent, since CONFIG SET can change it. */
  async check(signal: AbortSignal): Promise<boolean> {
    if (performance.now() < this.validUntil) return this.ignoresUses;
    this.ignoresUses = (await this.askPrimaries(signal).catch(orFailure(signal))) === true;
    this.validUntil = performance.now() + MAX_AGE_MS;
    return this.ignoresUses;
  }

  /** A primary that has never responded does not count, since its keys cannot be read either. */
  private async askPrimaries(signal: AbortSignal): Promise<boolean> {
    const nodes = await this.deployment.nodes(signal);
    const ask = async (node: ServerNode) => {
      const info = await node.callAmong(nodes.length, this.db, ["INFO", "memory"], signal).catch(orFailure(signal));
      if (!isFailure(info)) this.policies.set(node.hostPort, ignoresUses(infoIn(info)));
      else if (!isUnanswered(info) && !isRouteFailure(info)) return false;
      return this.policies.get(node.hostPort);
    };
    const verdicts = await Promise.all(nodes.map(ask));
    return verdicts.includes(true) && !verdicts.includes(false);
  }
}
