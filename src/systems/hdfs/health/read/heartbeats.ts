import { isFailure } from "../../../../core/failure";
import type { Origin } from "../../../kit/web-address";
import type { DataNode, Heartbeat } from "../readings";
import { parseHeartbeats } from "./parse";
import type { Servlets } from "./servlets";

const MAX_WITNESSES = 3;

/** The DataNodes to ask about the NameNodes. */
export const pickWitnesses = (nodes: readonly DataNode[], staleMs: number): readonly Origin[] =>
  nodes
    .filter(({ isDead, lastContactMs = 0, web }) => !isDead && lastContactMs <= staleMs && web)
    .slice(0, MAX_WITNESSES)
    .flatMap(({ web }) => web ?? []);

/**
 * NameNodes do not watch each other, but DataNodes send heartbeats to all of them.
 * @returns the most recent response of each, by its RPC address
 */
export async function readHeartbeats(
  servlets: Servlets,
  witnesses: readonly Origin[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Heartbeat>> {
  const read = async (origin: Origin) => {
    const bean = await servlets.probe(origin, signal, (inner) =>
      servlets.beans({ kind: "dataNode", origin }, "DataNode", "DataNodeInfo::BPServiceActorInfo", inner),
    );
    return isFailure(bean) ? [] : parseHeartbeats(bean.BPServiceActorInfo);
  };
  const all = (await Promise.all(witnesses.map(read))).flat();
  return new Map(all.sort(([, one], [, other]) => other.ageMs - one.ageMs));
}
