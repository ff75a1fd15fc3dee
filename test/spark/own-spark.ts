// A Spark server for one test file, and the means to put tables beside it.

import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, sep } from "node:path";
import { inspect, promisify } from "node:util";
import { type OwnNeighbour, startOwn } from "../../dev/servers/neighbours/neighbour";
import { PYSPARK, type SparkOptions, startSpark } from "../../dev/servers/neighbours/spark";
import { python } from "../../dev/servers/python";
import type { HdfsServer } from "../../dev/servers/shared";
import { type Address, parseAddress } from "../../src/core/address";
import { getOrCreate } from "../../src/core/collections/group-by";
import type { SparkSession } from "../../src/core/contract/spark";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { Files } from "../systems/hdfs/files";

export interface OwnSpark extends OwnNeighbour {
  readonly url: string;
}

/** Two executors in processes of their own, in a zone with clock changes that no test assumes. */
export const TWO_EXECUTORS: SparkOptions = { master: "local-cluster[2,1,1024]", zone: "America/Los_Angeles" };

export async function startOwnSpark(options: SparkOptions): Promise<OwnSpark> {
  const spark = await startOwn({ id: "spark", start: (place) => startSpark(place, options) });
  return { ...spark, url: `sc://localhost:${spark.port}` };
}

/** Runs a Python program with PySpark, and returns what it prints. */
export async function runPySpark(args: readonly string[], input = ""): Promise<string> {
  const { command, env } = await python(PYSPARK);
  const running = promisify(execFile)(command, args, { env, cwd: __dirname, maxBuffer: 2 ** 26 });
  running.child.stdin?.end(input);
  return (await running).stdout;
}

/** Writes the tables of write_tables.py into a folder of HDFS. */
export async function writeRandomTables(hdfs: HdfsServer, sparkUrl: string, top: string, seed: number): Promise<void> {
  const local = mkdtempSync(join(tmpdir(), "spark-tables-"));
  try {
    await new Files(hdfs).mkdir(top);
    await new Files(hdfs).set("SETOWNER", [top], { owner: "hadoop" });
    await runPySpark(["write_tables.py", `${seed}`, local, sparkUrl, `${hdfs.fs}/${top}`]);
    for (const entry of readdirSync(local, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (entry.isFile()) await new Files(hdfs).write([top, ...relative(local, path).split(sep)], readFileSync(path));
    }
  } finally {
    rmSync(local, { recursive: true, force: true });
  }
}

/** An observer with the profile `lake`. */
export const observeLake = (hdfs: Pick<HdfsServer, "url">, fields: object, environment = {}) =>
  createPlainObserver({
    profiles: [
      { name: "lake", agents: true, connections: [{ system: "hdfs", url: hdfs.url, user: "hadoop", ...fields }] },
    ],
    environment,
  });

export const toLink = (...path: readonly string[]): string =>
  `cluster://lake/hdfs/${path.map(encodeURIComponent).join("/")}`;
export const toAddress = (...path: readonly string[]): Address => parseAddress(toLink(...path)) as Address;

const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null };

/**
 * An observer that keeps its first Spark session, with the listings and schemas that it has read. These take most of
 * the time of a question about a small table.
 */
export function keepSparkSession(observer: Observer): Observer {
  const answers = new Map<string, unknown>();
  const once = <T>(key: unknown, ask: () => T) => getOrCreate(answers, inspect(key, WHOLE), ask) as T;
  const { signal } = new AbortController();
  const keep = (session: SparkSession): SparkSession => ({
    name: session.name,
    version: session.version,
    readSchema: (plan) => once(["schema", plan], () => session.readSchema(plan, signal)),
    run: (plan) => once(plan, () => session.run(plan, signal)),
    useMachineZone: () => once("zone", () => session.useMachineZone(signal)),
    close: async () => {},
  });
  const spark: Observer["spark"] = async (address) => {
    const source = await observer.spark(address, signal);
    return source && { ...source, open: (settings) => once("session", () => source.open(settings, signal).then(keep)) };
  };
  return Object.assign(Object.create(observer), { spark });
}
