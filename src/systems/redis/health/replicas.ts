import type { QuorumMember, Requirement } from "../../../core/contract/health";
import { text } from "../../../core/text";
import { known } from "../../kit/health";
import type { Reading } from "./reading";

/** The two offsets are read at different moments, so that of the replica may be ahead. */
export function computeLag(master: bigint | undefined, replica: bigint | undefined): QuorumMember["lag"] {
  if (master === undefined || replica === undefined) return undefined;
  return { value: master > replica ? master - replica : 0n, unit: "bytes" };
}

/**
 * What `min-replicas-to-write` requires. The master counts as one more node: a promoted replica is assumed to have the
 * same setting, and has one replica fewer.
 * @param inSync the ids of the replicas that are up and not behind
 */
export function minReplicasRequirement(
  master: string,
  reading: Reading | undefined,
  inSync: readonly string[],
): Requirement[] {
  const good = known(reading?.info)?.goodReplicas;
  const min = known(reading?.minReplicas);
  if (good === undefined || !min) return [];
  const replicas = inSync.slice(0, good);
  const what = text("writes to {0}", master);
  return [{ what, nodes: [master, ...replicas], uncertain: good - replicas.length, needed: min + 1 }];
}
