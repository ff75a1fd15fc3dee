import { isUnanswered, orUnknown } from "../../../core/failure";
import type { Call } from "./call";
import type { Client } from "./client";

/**
 * The ID of the block pool, which all NameNodes of one namespace share, and which changes when that is formatted.
 * Undefined if JMX is closed to the user, or if a gateway does not pass it on.
 */
export async function identifyCluster(client: Client, call: () => Call): Promise<string | undefined> {
  try {
    return await client.requireNameNodeInfo("BlockPoolId", call());
  } catch (error) {
    if (!isUnanswered(error)) return orUnknown(error);
    // A server that is down must not pass for one without an identity. This fails then, or finds the other NameNode.
    await client.status([], call());
    return client.nameNodeInfo("BlockPoolId", call());
  }
}
