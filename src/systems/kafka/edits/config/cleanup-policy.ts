import { isFailure, orFailure } from "../../../../core/failure";
import { fetchTopicConfig } from "../../client/configs";
import { type CleanupPolicy, parsePolicy } from "../../setting-values";
import type { KafkaEditContext } from "../context";

/** Undefined if it cannot be read, which needs a permission of its own. */
export async function cleanupPolicy(context: KafkaEditContext, topic: string): Promise<CleanupPolicy | undefined> {
  const config = await context
    .look((cluster) => fetchTopicConfig(cluster, topic, ["cleanup.policy"]))
    .catch(orFailure(context.signal));
  const value = isFailure(config) ? undefined : config.find(({ name }) => name === "cleanup.policy")?.value;
  return value === undefined ? undefined : parsePolicy(value);
}
