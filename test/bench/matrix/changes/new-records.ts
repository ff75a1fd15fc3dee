import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Tools } from "../../../systems/kafka/tools";
import { execute } from "../contenders";
import { createRow } from "../redis/data";

export const PARTITIONS = 4;

/** A record as a line for kcat, with a tab after its key. */
export const SHAPES = {
  json: (number: number) => `O-${number}\t${JSON.stringify(createRow(number))}\n`,
  tiny: (number: number) => `{"n":${1_000_000 + number}}\n`,
};
export type Shape = keyof typeof SHAPES;

/** A topic, and a command that adds records to it. */
export interface Run {
  readonly topic: string;
  readonly address: string;
  readonly command: readonly string[];
}

/** The command only asks this process to produce, so that the producer's time and memory count for nobody. */
export async function prepareRun(tools: Tools, shape: Shape, perPartition: number): Promise<Run> {
  const topic = await tools.topicFactory("changes")(`${shape}-${perPartition}`, PARTITIONS);
  const produce = async (): Promise<void> => {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const kcat = execute("kcat", ["-P", "-b", tools.bootstrap, "-t", topic, "-p", `${partition}`, "-K", "\t"]);
      kcat.child.stdin?.end(
        Array.from({ length: perPartition }, (_, at) => SHAPES[shape](at * PARTITIONS + partition)).join(""),
      );
      await kcat;
    }
  };
  const server = createServer((_, response) => {
    produce().then(
      () => response.end(),
      (error: Error) => response.writeHead(500).end(error.message),
    );
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    topic,
    address: `kafka://${tools.bootstrap}/topics/${topic}`,
    command: ["curl", "-s", "--fail-with-body", "--noproxy", "*", url],
  };
}
