// Fields against the tools that describe a set of items, and against our own count. Each side is a new process.
import assert from "node:assert/strict";
import { join } from "node:path";
import { kafkaToolOf } from "../../../dev/servers/toolbox/toolbox";
import { withBroker } from "../broker";
import { installPackage } from "../libraries/libraries";
import { execute, findPython, provideFolder, toCli } from "../matrix/contenders";
import { ALL_PEERS, DUCKDB, type OrderFiles, provideOrders } from "../matrix/files/orders";
import { type BenchOptions, runParts } from "../options";
import { buildObserver, measureProcess, type Program } from "../processes";
import { alternate, planRounds, type Side } from "../rounds";

const BROKER = { name: "fields", heap: "512m", properties: { "num.partitions": "4" } };

/** With its defaults, as MongoDB Compass calls it. */
const MONGODB_SCHEMA = `
const [packages, file] = process.argv.slice(1);
const { parseSchema } = require(path.join(packages, "node_modules", "mongodb-schema"));
async function* read() {
  for await (const line of readline.createInterface({ input: fs.createReadStream(file) })) yield JSON.parse(line);
}
parseSchema(read()).then(({ count }) => console.log(JSON.stringify({ total: count })));`;

const SUMMARIZE = `
import duckdb, json, sys
database = duckdb.connect(config={"threads": 1})
database.execute("SET enable_progress_bar = false")
print(json.dumps({"total": database.execute(f"SELECT count FROM (SUMMARIZE FROM '{sys.argv[1]}')").fetchall()[0][0]}))`;

const WRITE_DISTINCT = `
import duckdb, sys
duckdb.sql(f"""COPY (SELECT id, md5(id::VARCHAR) AS token, {{'n': id * 3}} AS detail FROM range({sys.argv[2]}) AS ids(id))
  TO '{sys.argv[1]}/ids.jsonl' (FORMAT json)""")`;

/** Prints the peak memory of its process, in kilobytes, as the last line. */
const PRINT_PEAK = 'data:text/javascript,process.on("exit", () => console.log(process.resourceUsage().maxRSS))';

export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const rounds = planRounds(smoke, 3, 0);
  const nested: OrderFiles = {
    format: "jsonl",
    codec: "none",
    isNested: true,
    hasItems: true,
    rows: smoke ? 5_000 : 300_000,
  };
  const findFile = async (files: OrderFiles) => join(await provideOrders(files, smoke), `part-00000.${files.format}`);
  /** Each side must have read all rows. */
  const toSide =
    (program: Program, rows: number): Side =>
    async () => {
      const { sample, output } = await measureProcess(program);
      assert.equal(JSON.parse(output).total, rows);
      return sample;
    };
  const toOurs = (args: readonly string[], rows: number) =>
    toSide(
      toCli([...args, "--json"], () => []),
      rows,
    );

  async function compareFlat(format: "parquet" | "csv", codec: string): Promise<object> {
    const rows = smoke ? 5_000 : 1_000_000;
    const file = await findFile({ format, codec, isNested: false, rows });
    const python = await findPython(smoke ? DUCKDB : ALL_PEERS);
    const duckdb = toSide({ ...python, args: ["-c", SUMMARIZE, file] }, rows);
    return alternate({ ours: toOurs(["fields", file], rows), duckdb }, rounds);
  }

  await buildObserver(smoke);
  return runParts(options, {
    async nested() {
      const file = await findFile(nested);
      const args = ["-e", MONGODB_SCHEMA, await installPackage("mongodb-schema", "12.7.0"), file];
      const mongodbSchema = toSide({ command: process.execPath, args }, nested.rows);
      return alternate({ ours: toOurs(["fields", file], nested.rows), mongodbSchema }, rounds);
    },
    parquet: () => compareFlat("parquet", "snappy"),
    csv: () => compareFlat("csv", "none"),
    topic: () =>
      withBroker({ ...BROKER, smoke }, async (server) => {
        const [broker = ""] = server.brokers;
        const topics = (...args: string[]) =>
          kafkaToolOf(server, "org.apache.kafka.tools.TopicCommand", ["--bootstrap-server", broker, ...args]);
        if (!/^fields$/m.test(await topics("--list"))) {
          await topics("--create", "--topic", "fields");
          await execute("kcat", ["-P", "-b", broker, "-t", "fields", "-z", "lz4", "-l", await findFile(nested)]);
        }
        const address = `kafka://${broker}/fields`;
        const count = toOurs(["count", address, "--by", "status", "--measure", "amount"], nested.rows);
        const countByOneField = toOurs(["count", address, "--by", "status"], nested.rows);
        return alternate({ ours: toOurs(["fields", address], nested.rows), count, countByOneField }, rounds);
      }),
    async memory() {
      const rows = smoke ? 20_000 : 10_000_000;
      const folder = await provideFolder(`distinct-${rows}`, async (draft) => {
        const { command, env } = await findPython(smoke ? DUCKDB : ALL_PEERS);
        await execute(command, ["-c", WRITE_DISTINCT, draft, `${rows}`], { env });
      });
      const { command, args } = toCli(["fields", join(folder, "ids.jsonl"), "--jsonl"], () => []);
      const { sample, output } = await measureProcess({ command, args: ["--import", PRINT_PEAK, ...args] });
      const lines = output.trim().split("\n");
      const peakMb = Math.round(Number(lines.at(-1)) / 1024);
      const distinct = lines.slice(0, -1).flatMap((line): number[] => JSON.parse(line).distinct ?? []);
      return {
        ...sample,
        peakMb,
        errorsPercent: distinct.map((count) => Math.round((count / rows - 1) * 10_000) / 100),
      };
    },
  });
}
