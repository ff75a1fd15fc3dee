import { monitorEventLoopDelay } from "node:perf_hooks";
import { child, root } from "../../../src/core/address";
import { listDetails } from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { openSession } from "../../../src/systems/redis/session";
import { sessionContext } from "../../support/session";
import { tenths } from "../figures";

/** One complete index of database 0, as the tree requests it. Times are from opening the connection on. */
export interface Indexing {
  readonly firstRowsMs: number;
  /** until every key is counted, with the rows of each step */
  readonly ms: number;
  readonly cpuMs: number;
  readonly keys: number;
  /** growth of resident memory, which includes the sorting thread and shared buffers: at its peak, and at the end */
  readonly peakMb: number;
  readonly residentMb: number;
  /** the longest time in which the event loop could not run */
  readonly longestBlockMs: number;
}

const NEVER = new AbortController().signal;
const MB = 1024 * 1024;
const LIMIT = 500;

async function main(url = ""): Promise<Indexing> {
  const connection = {
    profile: { id: "bench", name: "bench", access: "observe" },
    name: "redis",
    system: "redis",
    values: { url },
  } as const;
  const settings = { scanLimit: Number.MAX_SAFE_INTEGER };
  const context = sessionContext(connection.values, { timeout: 60_000, settings });
  const parent = child(root("bench", "redis"), "0");
  const [before, cpuBefore] = [process.memoryUsage.rss(), process.cpuUsage()];
  const begin = performance.now();
  const session = await openSession(connection, context, NEVER);
  const delay = monitorEventLoopDelay({ resolution: 10 });
  delay.enable();
  let page = await session.children(parent, { limit: LIMIT }, NEVER);
  const first = performance.now();
  while (!isComplete(page.coverage)) page = await session.children(parent, { limit: LIMIT, resume: true }, NEVER);
  const end = performance.now();
  delay.disable();
  const { user, system } = process.cpuUsage(cpuBefore);
  const resident = process.memoryUsage.rss();
  const [row] = page.nodes;
  const [keys] = listDetails(row);
  const counted = keys && "args" in keys ? keys.args[0] : undefined;
  const found = typeof counted === "object" && "value" in counted ? Number(counted.value) : 0;
  await session.close();
  return {
    firstRowsMs: tenths(first - begin),
    ms: Math.round(end - begin),
    cpuMs: Math.round((user + system) / 1_000),
    keys: found,
    peakMb: tenths((process.resourceUsage().maxRSS * 1024 - before) / MB),
    residentMb: tenths((resident - before) / MB),
    longestBlockMs: tenths(delay.max / 1e6),
  };
}

main(process.argv[2]).then(
  (indexing) => console.log(JSON.stringify(indexing)),
  (error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  },
);
