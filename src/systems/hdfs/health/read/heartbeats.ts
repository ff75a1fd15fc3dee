import { isFailure } from "../../../../core/failure";
import type { Origin } from "../../../kit/web-address";
import { areOtherPools, findBlockPools } from "../../client/datanode-check";
import { string } from "../../client/path";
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
 * @param blockPoolId of this cluster; a DataNode of another one may know a NameNode by the same address
 * @returns the most recent response of each, by its RPC address
 */
export async function readHeartbeats(
  servlets: Servlets,
  witnesses: readonly Origin[],
  blockPoolId: string | undefined,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Heartbeat>> {
  const read = async (origin: Origin) => {
    const bean = await servlets.probe(origin, signal, (inner) =>
      servlets.beans({ kind: "dataNode", origin }, "DataNode", "DataNodeInfo::BPServiceActorInfo", inner),
    );
    const actors = isFailure(bean) ? undefined : string(bean.BPServiceActorInfo);
    return !actors || areOtherPools(findBlockPools(blockPoolId ?? ""), findBlockPools(actors))
      ? []
      : parseHeartbeats(actors);
  };
  const all = (await Promise.all(witnesses.map(read))).flat();
  return new Map(all.sort(([, one], [, other]) => other.ageMs - one.ageMs));
}
