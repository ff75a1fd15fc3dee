import type { ProbeLevels, ShownLevel } from "../../../core/contract/system";
import { PollBudget, type PricedLevel } from "../../kit/poll-budget";
import type { Queries } from "../client/queries";
import { isQuery } from "./filter";
import { isCollection, parseTarget } from "./target";

/** Commands for each probe. The size of each database or collection counts as one. */
const COMMANDS_PER_PROBE = 50;
/** Documents, and bytes of them, that count as one more command. */
const DOCUMENTS_PER_COMMAND = 20;
const BYTES_PER_COMMAND = 16 * 1024;

/** Repeats small listings. A single server has no revision, and a change stream would keep a cursor open. */
export function mongodbProbe(queries: Queries): ProbeLevels {
  const budget = new PollBudget(COMMANDS_PER_PROBE);
  return async (levels, signal) => {
    const priced: PricedLevel[] = [];
    for (const level of levels) priced.push({ level, cost: await estimateCost(queries, level, signal) });
    return budget.assignSignals(priced);
  };
}

async function estimateCost(queries: Queries, { parent, nodes, filter }: ShownLevel, signal: AbortSignal) {
  const target = parseTarget(parent);
  if (!isCollection(target)) {
    // Databases lack their sizes if the server has refused them, which it may log each time.
    const isRefused = !parent.path.length && nodes.some(({ detail }) => !detail?.length);
    return isRefused ? Number.POSITIVE_INFINITY : 1 + nodes.length;
  }
  // A query, a view or a collection without an index may read much more than it returns.
  if (isQuery(filter) || queries.isDenied(target)) return Number.POSITIVE_INFINITY;
  const { index, average } = await queries.storage(target, signal);
  if (index !== "id") return Number.POSITIVE_INFINITY;
  return 1 + nodes.length * (1 / DOCUMENTS_PER_COMMAND + average / BYTES_PER_COMMAND);
}
