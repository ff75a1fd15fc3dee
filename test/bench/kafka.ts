import { Kafka, logLevel } from "kafkajs";
import type { KafkaServer } from "../../dev/servers/shared";
import { kafkaToolOf } from "../../dev/servers/toolbox/toolbox";
import type { Page, Session } from "../../src/core/contract/system";
import { NEVER } from "../support/session";
import { at, withSession } from "../systems/kafka/opened";
import { withBroker } from "./broker";
import { buildObserver, measureObserver, measureProcess, toKafkaTool } from "./processes";
import { alternate, measureCall, planRounds, type Sample } from "./rounds";

const TOPIC = "bench";
const LAST = 500;
/** milliseconds until the consumer is taken to wait for ever */
const TIMEOUT_MS = 120_000;

/**
 * The newest records of a large partition: as a new process against Kafka's own tool, and on a new connection against a
 * consumer of kafkajs, which has to join a group.
 */
export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const messages = smoke ? 2_000 : 1_000_000;
  await buildObserver(smoke);
  return withBroker({ name: `kafka-${messages}`, smoke }, async (server) => {
    await fill(server, messages);
    const connection = { system: "kafka", brokers: server.brokers };
    const newest = () => withSession({ brokers: server.brokers }, {}, readNewest);
    const rows = valuesOf(await newest());
    const processes = {
      async ours() {
        const call = { connection, operation: "list", path: `/topics/${TOPIC}/0`, options: { limit: LAST } };
        return (await measureObserver(call)).sample;
      },
      async consoleConsumer() {
        const range = ["--partition", "0", "--offset", `${messages - LAST}`, "--max-messages", `${LAST}`];
        const tool = toKafkaTool(server, "consumer.ConsoleConsumer", ["--topic", TOPIC, ...range]);
        const { sample, output } = await measureProcess(tool);
        compare(rows, output.trimEnd().split("\n"));
        return sample;
      },
    };
    const connections = { ours: () => measureCall(newest), kafkajs: () => throwaway(server, messages) };
    return {
      messages,
      last: LAST,
      newProcesses: await alternate(processes, planRounds(smoke, 5)),
      newConnections: await alternate(connections, planRounds(smoke, 5)),
    };
  });
}

const readNewest = (session: Session): Promise<Page> =>
  session.children(at("topics", TOPIC, "0"), { limit: LAST }, NEVER);

async function fill(server: KafkaServer, messages: number): Promise<void> {
  if ((await endOffset(server)) === messages) return;
  const [bootstrap = ""] = server.brokers;
  await kafkaToolOf(server, "org.apache.kafka.tools.TopicCommand", [
    ...["--bootstrap-server", bootstrap, "--create", "--if-not-exists", "--topic", TOPIC, "--partitions", "1"],
  ]);
  await kafkaToolOf(server, "org.apache.kafka.tools.ProducerPerformance", [
    ...["--topic", TOPIC, "--num-records", String(messages), "--record-size", "100", "--throughput", "-1"],
    ...["--producer-props", `bootstrap.servers=${bootstrap}`],
  ]);
  const end = await endOffset(server);
  if (end !== messages) throw new Error(`${end} messages instead of ${messages}`);
}

async function endOffset(server: KafkaServer): Promise<number> {
  const args = ["--bootstrap-server", server.brokers[0] ?? "", "--topic-partitions", `${TOPIC}:0`];
  const output = await kafkaToolOf(server, "org.apache.kafka.tools.GetOffsetShell", args).catch(() => "");
  return Number(/:(\d+)\s*$/.exec(output)?.[1] ?? -1);
}

async function throwaway(server: KafkaServer, messages: number): Promise<Sample> {
  const client = new Kafka({ brokers: [...server.brokers], logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId: `bench-${Date.now()}`, maxWaitTimeInMs: 10 });
  const read = await measureCall(async () => {
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC });
    let left = LAST;
    let late: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve, reject) => {
      const eachMessage = async () => {
        if (--left === 0) resolve();
      };
      // Each time: where it has to join again, it would begin at the end, and wait there.
      const seek = () => consumer.seek({ topic: TOPIC, partition: 0, offset: String(messages - LAST) });
      consumer.on(consumer.events.GROUP_JOIN, seek);
      consumer.run({ autoCommit: false, eachMessage }).catch(reject);
      late = setTimeout(() => reject(new Error(`The consumer has not read ${left} of ${LAST} records`)), TIMEOUT_MS);
    }).finally(() => clearTimeout(late));
  });
  await consumer.disconnect();
  return read;
}

/** What rows show of values, in the order of offsets. */
function valuesOf({ nodes }: Page): readonly string[] {
  const texts = nodes.map(({ detail = [], moreDetail = [] }) =>
    [...detail, ...moreDetail].find((part) => "verbatim" in part),
  );
  return texts.map((part) => (part && "verbatim" in part ? part.verbatim : "")).reverse();
}

function compare(rows: readonly string[], printed: readonly string[]): void {
  const same = printed.every((value, at) => value.startsWith((rows[at] ?? "?").replace(/…$/, "")));
  if (rows.length !== LAST || printed.length !== LAST || !same) throw new Error("Other records than the tool's");
}
