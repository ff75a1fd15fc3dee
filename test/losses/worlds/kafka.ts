import { hash } from "node:crypto";
import { type Admin, type Consumer, type Kafka, type KafkaMessage, type Message, Partitioners } from "kafkajs";
import { newTopics } from "../../../dev/servers/new-topics";
import { servers } from "../../../dev/servers/shared";
import { commit } from "../../../dev/shop/commit";
import { createShopClient } from "../../../dev/shop/topics";
import { CutProxy } from "../../support/cut-proxy";
import { eventually } from "../../support/eventually";
import { Random } from "../../support/random";
import { BUSY, type Elements, QUIET } from "../snapshot";
import { type Area, OFFSET, type World } from "../world";

const AREAS: readonly Area[] = ["main", "copy", "proof"];
export const PARTITIONS = [0, 1, 2];
/** The groups without members. The last one has no offsets until a run commits some. */
export const GROUPS = ["billing", QUIET, "late"];
export const TOPIC_RESOURCE = 2;
export const KEEP_FOREVER = { name: "retention.ms", value: "-1" };

export async function startKafkaWorld(): Promise<World & { readonly client: Kafka; readonly admin: Admin }> {
  const { brokers } = servers().kafka;
  const client = createShopClient(brokers);
  const admin = client.admin();
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await Promise.all([admin.connect(), producer.connect()]);
  const port = Number(brokers[0]?.split(":")[1]);
  const proxy = await new CutProxy(port).start();
  const via = `127.0.0.1:${proxy.port}`;
  /** The beginning of the names of topics and groups, which are new for each seed. */
  let prefix = "";
  /** The one member of the second client's group. It follows all topics, since joining a group for each read is slow. */
  let reader: Consumer | undefined;
  /** What it has read, by topic and partition, with the offset as the index. */
  const logs = new Map<string, string[]>();
  const toName = (name: string) => `${prefix}-${name}`;
  const send = (messages: Message[]) => producer.send({ topic: toName("main"), messages });

  async function moveGroup(random: Random, group: string): Promise<void> {
    const ends = (await admin.fetchTopicOffsets(toName("main"))).sort((one, other) => one.partition - other.partition);
    const positions = ends.map(({ partition, high }) => ({ partition, offset: `${random.below(Number(high) + 1)}` }));
    await commit(client, toName(group), toName("main"), random.sample(positions, 4));
    await eventually(
      "the group is empty",
      async () => (await admin.describeGroups([toName(group)])).groups[0]?.state === "Empty",
    );
  }

  async function readOffsets(group: string): Promise<[string, Elements][]> {
    const [topic] = await admin.fetchOffsets({ groupId: toName(group), topics: [toName("main")] });
    // A group without an offset starts at the oldest record, which is where a restore puts it.
    return (topic?.partitions ?? []).map(({ partition, offset }) => [
      `${OFFSET}${group}/${partition}`,
      [offset === "-1" ? "0" : offset],
    ]);
  }

  async function deleteAll(): Promise<void> {
    if (!reader) return;
    await reader.disconnect();
    const { groups } = await admin.listGroups();
    await admin.deleteGroups(groups.map(({ groupId }) => groupId).filter((id) => id.startsWith(prefix)));
    await admin.deleteTopics({ topics: AREAS.map(toName) });
    logs.clear();
  }

  return {
    system: "kafka",
    kind: "log",
    connection: { brokers: [via], hostMap: { [`localhost:${port}`]: via, [`127.0.0.1:${port}`]: via } },
    proxy,
    client,
    admin,
    faults: {
      async denied(random) {
        const configure = (...configEntries: { name: string; value: string }[]) =>
          admin.alterConfigs({
            validateOnly: false,
            resources: [{ type: TOPIC_RESOURCE, name: toName("copy"), configEntries }],
          });
        await configure(KEEP_FOREVER, { name: "max.message.bytes", value: `${1_000 + random.below(40_000)}` });
        return () => configure(KEEP_FOREVER);
      },
    },
    locate: (area) => ["topics", toName(area)],
    locateGroup: (name) => ["groups", toName(name)],
    async fill(random) {
      await deleteAll();
      prefix = `losses-${process.pid}-${random.seed()}`;
      const topics = AREAS.map(toName);
      await newTopics(
        admin,
        ...topics.map((topic) => ({ topic, numPartitions: PARTITIONS.length, configEntries: [KEEP_FOREVER] })),
      );
      for (let batch = 0; batch < 10; batch++) await send(makeRecords(random, 300));
      reader = client.consumer({ groupId: toName(BUSY), maxWaitTimeInMs: 100, sessionTimeout: 600_000 });
      await reader.subscribe({ topics, fromBeginning: true });
      await reader.run({
        autoCommit: false,
        async eachBatch({ batch: { topic, partition, messages } }) {
          const log = logs.get(`${topic}/${partition}`) ?? [];
          for (const message of messages) log[Number(message.offset)] = toElement(message);
          logs.set(`${topic}/${partition}`, log);
        },
      });
      for (const group of GROUPS.slice(0, -1)) await moveGroup(random, group);
    },
    async change(random) {
      await send(makeRecords(random, 1 + random.spread(100)));
      await Promise.all(
        [...new Set([random.pick(GROUPS), QUIET])].map((group) => moveGroup(new Random(random.seed()), group)),
      );
    },
    async writeBusy(random, activity) {
      const partition = random.pick(PARTITIONS);
      await reader?.commitOffsets([{ topic: toName("main"), partition, offset: `${random.below(100)}` }]);
      if (activity !== "beside") await send([{ partition, key: BUSY, value: `${random.seed()}` }]);
    },
    async read(area) {
      const items = new Map(area === "main" ? (await Promise.all(GROUPS.map(readOffsets))).flat() : []);
      for (const { partition, low, high } of await admin.fetchTopicOffsets(toName(area))) {
        if (low === high) continue;
        const getLog = () => logs.get(`${toName(area)}/${partition}`) ?? [];
        await eventually("the reader has all records", () => getLog().length >= Number(high));
        items.set(`partition ${partition}`, getLog().slice(Number(low), Number(high)));
      }
      return items;
    },
    async remove(area) {
      await admin.deleteTopicRecords({
        topic: toName(area),
        partitions: PARTITIONS.map((partition) => ({ partition, offset: "-1" })),
      });
    },
    async stop() {
      await deleteAll().finally(() => Promise.all([producer.disconnect(), admin.disconnect(), proxy.stop()]));
    },
  };
}

function makeRecords(random: Random, count: number): Message[] {
  // A first byte of 0 would announce a schema.
  const makeBytes = (limit: number) =>
    random.pick([
      null,
      "",
      "北京",
      Buffer.concat([Buffer.of(255), random.bytes(random.spread(limit))]),
      `{"id":${random.seed()}.0}`,
    ]);
  return Array.from({ length: count }, () => ({
    partition: random.pick(PARTITIONS),
    key: makeBytes(20),
    value: random.chance(0.01) ? random.bytes(random.below(40_000)).toString("base64") : makeBytes(2_000),
    headers: random.pick<Message["headers"]>([{}, { trace: random.bytes(4) }, { twice: ["a", "b"], "": "" }]),
    timestamp: `${1_700_000_000_000 + random.below(1e9)}`,
  }));
}

function toElement({ key, value, headers, timestamp }: KafkaMessage): string {
  const parts = [key, value].map((bytes) => bytes?.toString("latin1"));
  return `${parts[0] === BUSY ? BUSY : timestamp} ${hash("sha1", JSON.stringify([parts, headers]))}`;
}
