import { errorMessage, hasCode } from "../../../core/failure";
import type { Api } from "../client/api";
import {
  NODE_COLUMNS,
  type NodeReading,
  OVERVIEW_COLUMNS,
  type OverviewReading,
  parseNode,
  parseOverview,
  parseQueue,
  parseRaft,
  parseVhost,
  QUEUE_COLUMNS,
  type QueueReading,
  type RaftReading,
  type VhostReading,
} from "./readings";

export const readNodes = async (api: Api, signal: AbortSignal): Promise<readonly NodeReading[]> =>
  (await api.list("GET /api/nodes", [], signal, NODE_COLUMNS)).map(parseNode).filter(({ name }) => name);

export const readOverview = async (api: Api, signal: AbortSignal): Promise<OverviewReading> =>
  parseOverview(await api.object("GET /api/overview", [], signal, { query: { columns: OVERVIEW_COLUMNS } }));

export const readVhosts = (api: Api, signal: AbortSignal): Promise<readonly VhostReading[]> =>
  api.longList("GET /api/vhosts", signal, { query: { disable_stats: "true" } }, parseVhost);

/**
 * Without statistics, which would replace the current `online` and `state` with values from before a failure. Without
 * pages, because the server builds the whole list for each page.
 */
export const readQueues = (api: Api, signal: AbortSignal): Promise<readonly QueueReading[]> =>
  api.longList("GET /api/queues", signal, { query: { columns: QUEUE_COLUMNS, disable_stats: "true" } }, parseQueue);

/** Before 3.13, only the statistics have the members of a stream. */
export const readQueueStatistics = (api: Api, signal: AbortSignal): Promise<readonly QueueReading[]> =>
  api.longList("GET /api/queues", signal, { query: { columns: "vhost,name,type,members" } }, parseQueue);

/** Unlike the list of nodes, this check is open to every user and does not need statistics. */
export async function readHasAlarm(api: Api, signal: AbortSignal): Promise<boolean> {
  try {
    await api.object("GET /api/health/checks/alarms", [], signal);
    return false;
  } catch (error) {
    if (hasCode(error, "unavailable") && errorMessage(error).includes("alarms in effect")) return true;
    throw error;
  }
}

export async function readUsesKhepri(api: Api, signal: AbortSignal): Promise<boolean> {
  const flags = await api.list("GET /api/feature-flags", [], signal, "name,state");
  return flags.some(({ name, state }) => name === "khepri_db" && state === "enabled");
}

export const readRaft = async (
  api: Api,
  { vhost, name }: QueueReading,
  signal: AbortSignal,
): Promise<readonly RaftReading[]> =>
  (await api.list("GET /api/queues/quorum/{vhost}/{queue}/status", [vhost, name], signal)).map(parseRaft);
