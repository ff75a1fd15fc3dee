import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Tools } from "../../systems/kafka/tools";
import { openBroker } from "../broker";
import type { Cell, Cells, Contender, Family } from "../matrix/cell";
import { once, toCli } from "../matrix/contenders";
import { toKcat } from "../matrix/kafka/peers";
import { measure } from "../matrix/race";
import { createRow } from "../matrix/redis/data";

function* writeLines(count: number, hasKeys: boolean): Generator<string> {
  const toLine = (id: number) => `${hasKeys ? `order-${id}|` : ""}${JSON.stringify(createRow(id))}\n`;
  for (let first = 0; first < count; first += 1_000)
    yield Array.from({ length: Math.min(1_000, count - first) }, (_, at) => toLine(first + at)).join("");
}

/** JSON of 200 bytes in four partitions, against `kcat -J` and `kcat -P`. A smoke run has no kcat. */
export const kafkaTransfers: Family = ({ smoke, folder, scale, onClose }): Cells => {
  if (smoke) return {};
  const toPath = (name: string) => join(folder, `kafka-${name}`);
  const provide = once(async (): Promise<Record<"export" | "import" | "values", Cell>> => {
    let tools: Tools | undefined;
    const server = await openBroker({ name: "transfer-kafka", smoke, heap: "512m" }, (stop) =>
      onClose(() => Promise.resolve(tools?.cleanUp()).finally(stop)),
    );
    tools = new Tools(server);
    const newTopic = tools.topicFactory(`transfer-${Date.now()}`);
    const config = { "file.delete.delay.ms": "0" };
    const [source, target] = [await newTopic("source", 4, config), await newTopic("target", 4, config)];
    const [records, brokers] = [scale(1_000_000), tools.bootstrap];
    const connections = [{ system: "kafka", brokers: server.brokers }];
    await writeFile(toPath("profiles"), JSON.stringify([{ name: "bench", access: "edit", connections }]));
    await writeFile(toPath("keyed"), writeLines(records, true));
    await writeFile(toPath("values"), writeLines(records, false));
    const toPlace = (topic: string) => [`cluster://bench/kafka/topics/${topic}`, "--profiles", toPath("profiles")];
    const countIn = (file: string) => `> "${toPath(file)}" && wc -l < "${toPath(file)}"`;
    const consumer = { ...toKcat({ brokers, name: source }, `-J ${countIn("kcat")}`), parse: Number };
    // Three lines of an export are no records.
    const exporter = {
      ...toCli(["export", ...toPlace(source)], (lines) => Number(lines) - 3),
      suffix: countIn("export"),
    };
    const toProducer = (topic: string, file: string): Contender => ({
      command: "kcat",
      args: [
        "-P",
        "-b",
        brokers,
        "-t",
        topic,
        "-X",
        "acks=all",
        ...(file === "keyed" ? ["-K", "|"] : []),
        "-l",
        toPath(file),
      ],
      // Its exit code says that all were delivered.
      parse: () => records,
    });
    const toImporter = (file: string) =>
      toCli(["import", ...toPlace(target), toPath(file), "--yes"], (output) =>
        Number(/Sent ([\d,]+) records/.exec(`${output}`)?.[1]?.replaceAll(",", "")),
      );
    await measure(toProducer(source, "keyed"));
    await measure(exporter);
    return {
      export: { ours: exporter, peers: { kcat: consumer } },
      import: { ours: toImporter("export"), peers: { kcat: toProducer(target, "keyed") } },
      values: { ours: toImporter("values"), peers: { kcat: toProducer(target, "values") } },
    };
  });
  return {
    "kafka.records.export": async () => (await provide()).export,
    "kafka.records.import": async () => (await provide()).import,
    "kafka.values.import": async () => (await provide()).values,
  };
};
