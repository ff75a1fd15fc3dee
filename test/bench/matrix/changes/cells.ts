import { Tools } from "../../../systems/kafka/tools";
import { openBroker } from "../../broker";
import type { Cell, Family } from "../cell";
import { once, parseLines, toCli } from "../contenders";
import { LIBRDKAFKA } from "../kafka/peers";
import { PARTITIONS, prepareRun, type Shape } from "./new-records";

interface Content {
  readonly key: string | null;
  readonly value: unknown;
}

const describeRecord = (at: string, { key, value }: Content): string => `${at} ${key ?? ""} ${JSON.stringify(value)}`;

const parseOurs = (output: Buffer) =>
  parseLines<{ uri: string; after: Content }>(output)
    .map(({ uri, after }) => describeRecord(uri.split("/").slice(-2).join("/"), after))
    .sort();

const parsePeer = (output: Buffer) =>
  parseLines<Content & { at: string }>(output)
    .map((line) => describeRecord(line.at, line))
    .sort();

/** All new records of a topic as JSON, with all rules. The peer parses and prints those of our last run, and checks nothing. */
export const listChangeCells: Family = ({ smoke, scale, onClose }) => {
  const start = once(async () => {
    const tools = new Tools(await openBroker({ name: "changes", heap: "512m", smoke }, onClose));
    onClose(() => tools.cleanUp());
    return tools;
  });

  async function provide(shape: Shape, records: number): Promise<Cell> {
    const tools = await start();
    const perPartition = scale(records / PARTITIONS);
    const { topic, address, command } = await prepareRun(tools, shape, perPartition);
    const args = [
      ...["-C", "-q", "-e", "-b", tools.bootstrap, "-t", topic, "-o", `-${perPartition}`],
      ...["-f", '{"at":"%p/%o","key":"%k","value":%s}\n'],
      ...LIBRDKAFKA.flatMap((setting) => ["-X", setting]),
    ];
    return {
      ours: toCli(["changes", address, "--jsonl", "--", ...command], parseOurs),
      peers: { kcat: { command: "kcat", args, suffix: "| jq -c .", parse: parsePeer } },
    };
  }

  return {
    "kafka.json.changes": () => provide("json", 200_000),
    "kafka.tiny.changes": () => provide("tiny", 500_000),
  };
};
