import type { ProbeLevels } from "../../../core/contract/system";
import { isFailure } from "../../../core/failure";
import { PollBudget } from "../../kit/poll-budget";
import type { Client } from "../client/client";
import { exists, hex } from "../client/requests";
import { parseTarget } from "./target";

/** Rows that are read again for each probe. Each one is a pipelined `exists`. */
const ROWS_PER_PROBE = 1_000;
/** The cost of a listing's round trips, in rows. */
const LISTING_COST = 20;
/** Names that cost as much as a row. The server sends all names of a znode's children, however few are shown. */
const NAMES_PER_ROW = 20;

/** Follows znodes by the server's last zxid, which every response carries. A watch would be state at the server. */
export function zooKeeperProbe(client: Client): ProbeLevels {
  const budget = new PollBudget(ROWS_PER_PROBE);
  return async (levels, signal) => {
    const partial = levels.filter(({ nodes, limit, filter }) => filter || nodes.length >= limit);
    const paths = partial.map(({ parent }) => parseTarget(parent) ?? "/");
    const stats = await client.ask([...paths, "/"].map(exists), signal);
    const priced = levels.map((level) => {
      const stat = stats[partial.indexOf(level)];
      const names = stat && !isFailure(stat) ? stat.children : level.nodes.length;
      return { level, cost: LISTING_COST + level.nodes.length + names / NAMES_PER_ROW };
    });
    const { zxid } = await client.about(signal);
    return budget.assignSignals(priced, zxid > 0n ? hex(zxid) : undefined);
  };
}
