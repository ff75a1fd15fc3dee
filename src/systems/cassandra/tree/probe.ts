import type { ProbeLevels, ShownLevel } from "../../../core/contract/system";
import { PollBudget } from "../../kit/poll-budget";
import type { Querier } from "../client/client";
import { orUnsupported } from "../client/failures";
import { readSystem } from "../client/schema";
import { detectService } from "../health/managed";
import { parseTarget } from "./target";

/** Listings of keyspaces or tables for each probe, each of about three queries. */
const LISTINGS_PER_PROBE = 5;

/**
 * Follows keyspaces and tables by the schema's version. Nothing says that rows have changed, and listing them scans token
 * ranges with their tombstones. The list of nodes reads all tokens of the ring.
 * @param servers `host:port` in the profile
 */
export function cassandraProbe(client: Querier, servers: readonly string[]): ProbeLevels {
  const budget = new PollBudget(LISTINGS_PER_PROBE);
  let isService = false;
  return async (levels, signal) => {
    const keyspaces = levels.find(({ parent }) => !parent.path.length)?.nodes.map(({ label }) => ({ name: label }));
    // A service that only speaks the protocol need not maintain the version.
    isService ||= servers.some((server) => detectService(server, keyspaces ?? []));
    const priced = levels.map((level) => ({ level, cost: showsSchema(level) ? 1 : Number.POSITIVE_INFINITY }));
    return budget.assignSignals(priced, isService ? undefined : await readSchemaVersion(client, signal));
  };
}

function showsSchema({ parent }: ShownLevel): boolean {
  const target = parseTarget(parent);
  return target?.is === "top" || target?.is === "keyspace";
}

async function readSchemaVersion(client: Querier, signal: AbortSignal): Promise<string | undefined> {
  const rows = await readSystem(client, "system.local", { schema_version: "uuid" }, signal).catch(orUnsupported);
  const version = rows?.[0]?.[0];
  return typeof version === "string" ? version : undefined;
}
