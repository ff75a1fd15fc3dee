import type { Command } from "../servers/actors/commands";
import { LIBS } from "../servers/folders";
import { kafkaClient } from "../servers/kafka-client";
import { newTopics } from "../servers/new-topics";
import { type RegistryStart, startRegistry } from "../servers/registry";
import type { KafkaServer } from "../servers/shared";
import { HOUR, type Order, ordersUntil } from "./catalogue";
import { A_DAY, tellLiveExamples } from "./live-consumers";
import { AVRO, framed, PROTOBUF, register } from "./schemas";

/** The shop's orders once more, as services write them that use a schema registry. */
const TOPICS = [
  { topic: "orders-avro", format: AVRO },
  { topic: "orders-protobuf", format: PROTOBUF },
] as const;
const PARTITIONS = 2;

/** Starts the schema registry of the example shop, whose producer then writes orders with schemas as well. */
export async function startRegisteredOrders(kafka: KafkaServer, registry: Omit<RegistryStart, "libs">): Promise<void> {
  const server = await startRegistry({ libs: LIBS, ...registry });
  const now = Date.now();
  const orders = ordersUntil(now).slice(-120);
  const schemas: number[] = [];
  // One by one: two at a time can wait for each other in the registry's database.
  for (const { topic, format } of TOPICS) schemas.push(await register(server, `${topic}-value`, format));
  const isNew = await makeTopics(kafka);
  const commands = TOPICS.flatMap(({ topic, format }, index): readonly Command[] => {
    const schema = schemas[index] ?? 0;
    const records = (some: readonly Order[]) => ({
      topic,
      encoding: "base64" as const,
      keys: some.map(({ customer }) => customer),
      values: some.map((order) => framed(schema, format.encode(order)).toString("base64")),
    });
    const earlier = Array.from({ length: isNew ? PARTITIONS : 0 }, (_, partition): Command => {
      const some = orders.filter((__, index) => index % PARTITIONS === partition);
      return { do: "fill", partition, count: some.length, since: now - 6 * HOUR, ...records(some) };
    });
    const rate = { partitions: PARTITIONS, rate: 0.5, every: 2_000 };
    return [...earlier, { do: "feed", name: topic, ...rate, ...records(orders) }];
  });
  tellLiveExamples(kafka, commands);
}

/** Returns true the first time. */
async function makeTopics({ brokers }: KafkaServer): Promise<boolean> {
  const admin = kafkaClient(brokers).admin();
  await admin.connect();
  try {
    const topics = TOPICS.map(({ topic }) => ({ topic, numPartitions: PARTITIONS, configEntries: A_DAY }));
    return await newTopics(admin, ...topics);
  } finally {
    await admin.disconnect();
  }
}
