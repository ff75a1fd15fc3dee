import type { Access } from "../../core/contract/system";
import { notAllowed } from "../kit/allowed";
import type { ApiName } from "./client/protocol/schema";

/**
 * All requests that edits may send. Group coordinators are found by ListGroups or DescribeGroups,
 * so FindCoordinator is not among them.
 */
export const EDITS = [
  "CreatePartitions",
  "CreateTopics",
  "DeleteGroups",
  "DeleteRecords",
  "DeleteTopics",
  "IncrementalAlterConfigs",
  "OffsetCommit",
  "OffsetDelete",
  "Produce",
] as const satisfies readonly ApiName[];

export type EditApi = (typeof EDITS)[number];

/** The requests that one connection may send in addition to those that only read. */
export type Permit = ReadonlySet<ApiName>;

export const NOTHING: Permit = new Set<ApiName>();

/** Permits one kind of request for one edit. Throws a failure "forbidden" if the profile is read-only. */
export function permitFor(access: Access, api: EditApi): Permit {
  if (access === "edit") return new Set<ApiName>([api]);
  throw notAllowed("Kafka", api);
}

/** Whether a request changes something, so that it must not be sent twice. */
export const mayEdit = (api: ApiName, permit: Permit = NOTHING): boolean => permit.has(api);
