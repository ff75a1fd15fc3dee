import { isFailure, orFailure } from "../../../../core/failure";
import { fetchTopicConfig } from "../../client/configs";
import type { KafkaEditContext } from "../context";

export interface CleanupPolicy {
  /** retention applies */
  readonly deletes: boolean;
  readonly compacts: boolean;
}

export function parsePolicy(value: string): CleanupPolicy {
  const parts = value.split(",").map((part) => part.trim());
  return { deletes: parts.includes("delete"), compacts: parts.includes("compact") };
}

/** Undefined if it cannot be read, which needs a permission of its own. */
export async function cleanupPolicy(context: KafkaEditContext, topic: string): Promise<CleanupPolicy | undefined> {
  const config = await context
    .look((cluster) => fetchTopicConfig(cluster, topic, ["cleanup.policy"]))
    .catch(orFailure(context.signal));
  const value = isFailure(config) ? undefined : config.find(({ name }) => name === "cleanup.policy")?.value;
  return value === undefined ? undefined : parsePolicy(value);
}
