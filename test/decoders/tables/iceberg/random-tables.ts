// Tables that Iceberg's Java library has written and read. `npx tsx random-tables.ts NAME` renews one of `RECORDINGS`.

import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join, relative, sep } from "node:path";
import { promisify } from "node:util";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import { LIBS } from "../../../../dev/servers/folders";
import { compileJava, countedJava } from "../../../../dev/servers/java";
import { fetchLibrary, type Library, QUICK_JVM } from "../../../../dev/servers/maven";

/** A value as text, or a struct as the list of its values. */
export type Shown = string | null | readonly Shown[];

export interface WrittenTable {
  readonly history: readonly string[];
  readonly columns: readonly string[];
  /** What Iceberg's reader has found. */
  readonly rows: readonly (readonly Shown[])[];
  readonly files: Readonly<Record<string, Buffer>>;
}

const VERSION = "1.12.0";
const ICEBERG: Library = {
  name: `iceberg-${VERSION}`,
  artifacts: [
    ...["core", "data", "parquet", "orc"].map((part) => `org.apache.iceberg:iceberg-${part}:${VERSION}` as const),
    "org.apache.hadoop:hadoop-client-api:3.4.3",
    "org.apache.hadoop:hadoop-client-runtime:3.4.3",
  ],
};
/** The tables of the gate, by the name of their file. */
const RECORDINGS = {
  "iceberg-deletes": () => writeRandomTables(1, 4, 14),
  "iceberg-keys": () => writeTables("KeyTypes", 1, []),
};
type Recording = keyof typeof RECORDINGS;

const locateRecording = (name: string): string => join(__dirname, `../../vectors/${name}.json.br`);

/** Tables with even indexes begin in format version 2, and the others in 3. */
export const writeRandomTables = (seed: number, count: number, steps: number): Promise<readonly WrittenTable[]> =>
  writeTables("RandomTables", count, [seed, count, steps]);

async function writeTables(main: string, count: number, options: readonly number[]): Promise<readonly WrittenTable[]> {
  const jars = await fetchLibrary(LIBS, ICEBERG);
  const classes = await compileJava(LIBS, { name: "random-iceberg", folder: __dirname, jars: [jars] });
  const top = await mkdtemp(join(tmpdir(), "iceberg-"));
  try {
    const program = ["-cp", [join(jars, "*"), classes].join(delimiter), `org.apache.iceberg.data.${main}`];
    await promisify(execFile)(countedJava(), [...QUICK_JVM, ...program, top, ...options.map(String)]);
    return await Promise.all(Array.from({ length: count }, (_, index) => readTable(join(top, `table-${index}`))));
  } finally {
    await rm(top, { recursive: true });
  }
}

async function readTable(folder: string): Promise<WrittenTable> {
  const files: Record<string, Buffer> = {};
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile()) files[relative(folder, path).replaceAll(sep, "/")] = await readFile(path);
  }
  return { ...JSON.parse(await readFile(`${folder}.json`, "utf8")), files };
}

export async function readRecordedTables(name: Recording = "iceberg-deletes"): Promise<readonly WrittenTable[]> {
  const json = brotliDecompressSync(await readFile(locateRecording(name))).toString();
  return JSON.parse(json, (name, value) => (name.includes("/") ? Buffer.from(value, "latin1") : value));
}

async function record(name: Recording): Promise<void> {
  const tables = (await RECORDINGS[name]()).map(({ files, ...table }) => ({
    ...table,
    files: Object.fromEntries(Object.entries(files).map(([path, bytes]) => [path, bytes.toString("latin1")])),
  }));
  await writeFile(locateRecording(name), brotliCompressSync(JSON.stringify(tables)));
}

if (require.main === module) void record(process.argv[2] as Recording);
