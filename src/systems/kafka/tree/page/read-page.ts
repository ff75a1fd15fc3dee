// The facts and tabs of a topic's page, for which every request names the one topic, and the list of all topics.
import type { Address } from "../../../../core/address";
import { LIST_TAB, type PageSummary, type TabContent } from "../../../../core/contract/place-page";
import { nothingAt } from "../../../../core/failure";
import type { CallContext } from "../../call-context";
import { parseTarget } from "../../target";
import { readLogs } from "./logs";
import { buildPartitionTable } from "./partitions";
import { readSchemas } from "./schemas";
import { readSettings } from "./settings";
import { buildSummary } from "./summary";

export async function readSummary(call: CallContext, address: Address): Promise<PageSummary> {
  return buildSummary(await readLogs(call, requireTopicName(address)));
}

export async function readTab(call: CallContext, address: Address, tab: string): Promise<TabContent | undefined> {
  if (tab === LIST_TAB) return (await import("../table/read-table")).readTopicTable(call);
  const name = requireTopicName(address);
  if (tab === "partitions") return buildPartitionTable(address, await readLogs(call, name));
  if (tab === "configuration") return readSettings(call, name);
  return tab === "schema" ? readSchemas(call, name) : undefined;
}

export function requireTopicName(address: Address): string {
  const target = parseTarget(address);
  if (target?.is !== "topic") throw nothingAt(address);
  return target.topic;
}
