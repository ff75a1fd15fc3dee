import { orFailure } from "../../../core/failure";
import { fetchAcls } from "../client/acls";
import type { Cluster } from "../client/cluster";
import { clusterOperations, DESCRIBE } from "../client/metadata";

/**
 * Whether the cluster is known to check no ACLs. A broker logs a denied request, but not the question for one's
 * permissions, so that comes first.
 */
export async function lacksAuthorizer(cluster: Cluster): Promise<boolean> {
  const operations = await clusterOperations(cluster).catch(orFailure(cluster.signal));
  if (typeof operations !== "number" || !(operations & DESCRIBE)) return false;
  // The filter only keeps the response small.
  return (await fetchAcls(cluster, { resourceType: "CLUSTER" }).catch(orFailure(cluster.signal))) === undefined;
}
