import type { Fact } from "../../../core/contract/fact";
import { orFailure } from "../../../core/failure";
import { type Text, text, verbatim } from "../../../core/text";
import type { Cluster } from "../client/cluster";
import { clusterOperations, DESCRIBE } from "../client/metadata";
import { fetchAcls, OPERATIONS } from "./entries";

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

/** Lists what the user may do with the cluster itself. */
export async function clusterRights(cluster: Cluster): Promise<readonly Fact[]> {
  const operations = await clusterOperations(cluster);
  return [{ label: text("With the cluster"), value: operationsText(operations) }];
}

function operationsText(bits: number | "unsupported" | undefined): Text {
  if (bits === "unsupported") return text("not reported by this version of Kafka");
  if (bits === undefined) return text("not visible to your user");
  const allowed = OPERATIONS.filter((_, code) => (bits & (1 << code)) !== 0);
  return allowed.length ? verbatim(allowed.join(", ")) : text("nothing");
}
