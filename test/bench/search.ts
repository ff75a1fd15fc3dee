import { monitorEventLoopDelay } from "node:perf_hooks";
import { compress as lz4 } from "lz4js";
import { encodeUtf8 } from "../../src/core/bytes";
import type { SearchQuery, SearchRequest } from "../../src/core/contract/search";
import { compileFilter } from "../../src/features/search/filter";
import type { Codec } from "../../src/systems/kafka/client/records/batch";
import { batchOf } from "../systems/kafka/client/records/written";
import { MemoryCluster, type MemoryPartition, searchOf } from "../systems/kafka/search/memory-cluster";
import { searchAll } from "../systems/kafka/search/search-all";
import { type BenchOptions, selectParts } from "./options";
import { compareAtBroker } from "./search/broker";
import { NEEDLE, orderOf } from "./search/orders";
import { runUsualCell } from "./search/usual-cell";

/** records of a batch: 16 KB of them, as Java's producers write by default */
const BATCH = 50;
/** different batches, which are repeated */
const DIFFERENT = 400;

export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const atBroker = ["conditions", "consumers"] as const;
  const parts = selectParts(options, ["text", "expression", ...atBroker, "manyPartitions", "inMemory"]);
  const selected = atBroker.filter((name) => parts.includes(name));
  return {
    text: parts.includes("text") ? await runUsualCell("text", smoke) : undefined,
    expression: parts.includes("expression") ? await runUsualCell("condition", smoke) : undefined,
    ...(selected.length ? await compareAtBroker(smoke, false, selected) : {}),
    manyPartitions: parts.includes("manyPartitions") ? await compareAtBroker(smoke, true, ["text"]) : undefined,
    inMemory: parts.includes("inMemory") ? await inMemory(smoke) : undefined,
  };
}

/** What searching costs, without a broker. */
async function inMemory(smoke: boolean): Promise<object> {
  const records = smoke ? 20_000 : 1_000_000;
  const results: Record<string, object> = {};
  for (const codec of ["none", "lz4"] as const) {
    const topic = { orders: [logOf(records, codec, 0.995)] };
    const measured: Record<string, object> = {};
    for (const [name, query] of Object.entries(QUERIES)) measured[name] = await measure(topic, query);
    measured.newestMatch = await measure(topic, { text: NEEDLE }, { limit: 1 });
    results[codec] = measured;
  }
  const [wanted, other] = [logOf(100, "lz4", 0.5), logOf(100, "lz4", 2)];
  const many = Array.from({ length: smoke ? 100 : 10_000 }, (_, index) => (index === 7 ? wanted : other));
  results.manyPartitions = await measure({ orders: many }, { text: NEEDLE });
  return results;
}

const QUERIES: Readonly<Record<string, SearchQuery>> = {
  text: { text: NEEDLE },
  matchCase: { text: NEEDLE, matchCase: true },
  expression: { expression: `value.amount >= 0 and value.id >= "${NEEDLE}" and value.id <= "${NEEDLE}"` },
  field: { where: [{ field: "value.id", equals: NEEDLE }] },
};

async function measure(
  topics: Readonly<Record<string, readonly MemoryPartition[]>>,
  query: SearchQuery,
  { limit = 100 }: Partial<SearchRequest> = {},
): Promise<object> {
  const cluster = new MemoryCluster(topics);
  const search = searchOf(cluster);
  const delay = monitorEventLoopDelay({ resolution: 1 });
  global.gc?.();
  delay.enable();
  const [before, begin] = [process.cpuUsage(), performance.now()];
  const request = { filter: compileFilter(query), limit };
  const { hits, last } =
    limit === 1
      ? await search
          .search({ profile: "p", connection: "kafka", path: ["topics", "orders"] }, request, cluster.signal)
          .then((step) => ({ hits: step.hits, last: step }))
      : await searchAll(search, ["topics", "orders"], request);
  const { user, system } = process.cpuUsage(before);
  delay.disable();
  if (hits.length !== 1) throw new Error(`${hits.length} hits instead of one`);
  return {
    ms: Math.round(performance.now() - begin),
    processorMs: Math.round((user + system) / 1_000),
    delayP99Ms: Math.round(delay.percentile(99) / 1e5) / 10,
    maxDelayMs: Math.round(delay.max / 1e5) / 10,
    state: last.state,
    requests: cluster.fetches,
    megabytes: Math.round(cluster.fetched / 1e6),
  };
}

/** A log of orders of about 300 bytes; one at `place` (0 to 1) has the id that is searched. */
function logOf(records: number, codec: Codec, place: number): MemoryPartition {
  const pack = codec === "lz4" ? (bytes: Uint8Array) => lz4(bytes) : undefined;
  const write = (first: number, hit = -1) => {
    const list = Array.from({ length: BATCH }, (_, index) => ({
      offset: BigInt(index),
      timestamp: BigInt(1_700_000_000_000 + index),
      key: encodeUtf8(`C-${(first + index) * 7_919}`),
      value: encodeUtf8(orderOf(first + index, index === hit)),
    }));
    return batchOf(list, { codec, ...(pack ? { pack } : {}) });
  };
  const count = records / BATCH;
  const different = Array.from({ length: Math.min(count, DIFFERENT) }, (_, index) => write(index * BATCH));
  const wanted = Math.floor(count * place);
  const batches = Array.from({ length: count }, (_, index) => {
    const bytes = Buffer.from(index === wanted ? write(index * BATCH, 7) : (different[index % different.length] ?? []));
    const first = BigInt(index * BATCH);
    bytes.writeBigInt64BE(first, 0);
    return { first, last: first + BigInt(BATCH - 1), bytes, times: [] };
  });
  return { batches, start: 0n, end: BigInt(records) };
}
