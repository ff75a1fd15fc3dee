// Three questions to a table that outgrows a laptop. `--format=orc` (or csv, jsonl) takes another format than Parquet,
// and `--files=N` another size.
import assert from "node:assert/strict";
import { createReadStream } from "node:fs";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { root } from "../../../src/core/address";
import type { Observer } from "../../../src/observer/observer";
import type { Link } from "../../support/link";
import { NEVER } from "../../support/session";
import type { Files } from "../../systems/hdfs/files";
import { tenths, thousandths, timed } from "../figures";
import { execute, findPython, provideFolder } from "../matrix/contenders";
import { type DistantConnection, type Stage, toApi, withObserver } from "./compare";

const PYARROW = { folder: "python-pyarrow-26.0.1", packages: ["pyarrow==26.0.1"] };
const FOLDER = "large-orders";
const URI = `cluster://p/hdfs/${FOLDER}`;

/** What the writer of the table knows of it. */
interface Answers {
  readonly cities: Readonly<Record<string, { readonly count: number; readonly cents: number }>>;
  readonly customer: string;
  readonly orders: number;
  readonly duplicates: readonly string[];
}

export interface LargeTable {
  readonly connection: DistantConnection;
  /** The table's folder in HDFS. */
  readonly path: string;
  /** The RPC address of HDFS. */
  readonly fs: string;
  readonly answers: Answers;
}

/** Asks a question, checks the result, and returns whether it was complete. */
type Question = (observer: Observer, answers: Answers, engine?: "spark") => Promise<boolean>;

export const QUESTIONS = {
  async cities(observer, { cities }, engine) {
    const { groups, complete } = await toApi(observer).count(URI, { by: ["city"], measure: "amount", engine });
    const found = groups.map(({ values, count, sum }) => [values[0], { count, cents: Math.round(100 * Number(sum)) }]);
    assert.deepEqual(Object.fromEntries(found), cities);
    return complete;
  },
  async customer(observer, { customer, orders }, engine) {
    const { hits, complete } = await toApi(observer).search(URI, {
      expression: `customer = "${customer}"`,
      values: true,
      engine,
    });
    assert.equal(hits.length, orders);
    return complete;
  },
  async duplicates(observer, { duplicates }, engine) {
    const { groups, complete } = await toApi(observer).count(URI, { by: ["id"], minCount: 2, engine });
    const found = groups.map(({ values }) => `${values[0]}`);
    // Beyond its limit of groups, a count knows only some.
    assert.deepEqual(found.sort(), duplicates.filter((id) => complete || found.includes(id)).sort());
    return complete;
  },
} satisfies Record<string, Question>;

const findOption = (name: string) => process.argv.find((arg) => arg.startsWith(`--${name}=`))?.split("=")[1];

/** Writes 20,000,000 orders in 20 files, of 1 GB in all. */
export async function setUpLargeTable(
  { smoke }: Stage,
  { connection, storage, fs }: Pick<LargeTable, "connection" | "fs"> & { readonly storage: Files },
): Promise<LargeTable> {
  const shape = [findOption("format") ?? "parquet", findOption("files") ?? "20", smoke ? "1000" : "1000000"];
  const folder = await provideFolder([FOLDER, ...shape].join("-"), async (draft) => {
    const { command, env } = await findPython(PYARROW);
    await mkdir(join(draft, "table"));
    const args = [join(__dirname, "write_large_orders.py"), join(draft, "table"), ...shape];
    await writeFile(join(draft, "answers.json"), (await execute(command, args, { env })).stdout);
  });
  for (const name of await readdir(join(folder, "table")))
    await storage.write([FOLDER, name], createReadStream(join(folder, "table", name)));
  return {
    connection,
    fs,
    path: `/${FOLDER}`,
    answers: JSON.parse(await readFile(join(folder, "answers.json"), "utf8")),
  };
}

/** Measures work on the link. `floorSeconds` is the time that the link needs for its bytes. */
export async function measureOnLink(link: Link, work: () => Promise<boolean>) {
  const { trips, bytes, connections, result } = await link.measure(() => timed(work));
  const floorMs = (bytes * 8) / (link.speed.mbit * 1_000);
  return {
    seconds: tenths(result.ms / 1_000),
    megabytes: thousandths(bytes / 1e6),
    trips,
    connections,
    floorSeconds: tenths(floorMs / 1_000),
    floorRatio: thousandths(result.ms / floorMs),
    complete: result.result,
  };
}

/** Asks a question on an open session. */
export async function compareEngines(link: Link, { connection, answers }: LargeTable, ask: Question): Promise<object> {
  const ours = await withObserver([connection], async (observer) => {
    await observer.describe(root("p", connection.system), NEVER);
    return measureOnLink(link, () => ask(observer, answers));
  });
  return { ours };
}
