// @needs kafka @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Admin, type Message, Partitioners, type Producer } from "kafkajs";
import { connectUrl, putSink, startConnect } from "../../../dev/servers/connect/worker";
import { LIBS } from "../../../dev/servers/folders";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { newTopics } from "../../../dev/servers/new-topics";
import { freePort } from "../../../dev/servers/process";
import { startRegistry, stopRegistry } from "../../../dev/servers/registry";
import { servers } from "../../../dev/servers/shared";
import { commit } from "../../../dev/shop/commit";
import { createShopClient } from "../../../dev/shop/topics";
import { child, root } from "../../../src/core/address";
import type { Answers } from "../../../src/core/contract/edit";
import { REGISTER_SCHEMA } from "../../../src/core/edits/register-schema";
import { openImportFile } from "../../../src/observer/edits/transfer/import-file";
import { avsc, readFirst } from "../../decoders/schemas/local-files";
import { CutProxy } from "../../support/cut-proxy";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { toExport } from "../../systems/kafka/edits/editor";
import { deleteTopic } from "../../systems/kafka/tools";
import { TOPIC_RESOURCE } from "../worlds/kafka";
import { type Arena, type Change, type Contest, describeContests, PROFILE, type Target } from "./contest";

/** Produce, OffsetCommit, CreateTopics, DeleteTopics, DeleteRecords, CreatePartitions, DeleteGroups and AlterConfigs. */
const WRITING_APIS = [0, 8, 19, 20, 21, 37, 42, 44];
const HTTP_WRITE = /^(?:PUT|POST) \S*\/(?:connectors\/|subjects\/[^/]+\/versions)/;
const CLUSTER = root(PROFILE, "kafka");
const COMPACTED = [{ name: "cleanup.policy", value: "compact" }];

/** Kafka's requests begin with their length. One of HTTP stays whole, as its first letters give a huge length. */
function splitRequests(chunk: Buffer): Buffer[] {
  const end = chunk.length < 4 ? chunk.length : 4 + chunk.readUInt32BE(0);
  return end < chunk.length ? [chunk.subarray(0, end), ...splitRequests(chunk.subarray(end))] : [chunk];
}

const toTopic = (name: string, ...below: readonly string[]) => child(CLUSTER, "topics", name, ...below);

describe("edits of Kafka beside another client", () => {
  const { kafka } = servers();
  const client = createShopClient(kafka.brokers);
  let admin: Admin;
  let producer: Producer;
  const folder = mkdtempSync(join(tmpdir(), "co-contests-"));
  const proxies: CutProxy[] = [];
  let worker: OwnNeighbour;
  let registryUrl: string;
  let arena: Arena;

  async function startProxy(port: number): Promise<string> {
    const proxy = await new CutProxy(port).start();
    proxies.push(proxy);
    return `127.0.0.1:${proxy.port}`;
  }

  before(async () => {
    const registryPort = await freePort();
    [worker, { url: registryUrl }] = await Promise.all([
      startOwn({ id: "connect", start: (place) => startConnect(kafka, place) }),
      startRegistry({ libs: LIBS, dir: join(folder, "registry"), port: registryPort }),
    ]);
    const port = Number(kafka.brokers[0]?.split(":")[1]);
    const via = await startProxy(port);
    arena = {
      connection: {
        brokers: [via],
        hostMap: { [`localhost:${port}`]: via, [`127.0.0.1:${port}`]: via },
        connect: { url: `http://${await startProxy(worker.port)}` },
        registry: { url: `http://${await startProxy(registryPort)}${new URL(registryUrl).pathname}` },
      },
      proxies,
      splitRequests,
      isWrite: (request) =>
        HTTP_WRITE.test(request.toString("latin1")) ||
        (request.length > 6 && request[0] === 0 && WRITING_APIS.includes(request.readInt16BE(4))),
    };
  });

  after(async () => {
    await Promise.all([worker?.stop(), stopRegistry(join(folder, "registry")), ...proxies.map((one) => one.stop())]);
    const isOwn = (name: string) => name.startsWith(`contest-${process.pid}-`);
    const cleaner = client.admin();
    await cleaner.connect();
    await cleaner.deleteTopics({ topics: (await cleaner.listTopics()).filter(isOwn) });
    await cleaner.deleteGroups((await cleaner.listGroups()).groups.map(({ groupId }) => groupId).filter(isOwn));
    await cleaner.disconnect();
    rmSync(folder, { recursive: true });
  });

  afterEach(() => Promise.all([admin?.disconnect(), producer?.disconnect()]));

  /** A client of KafkaJS fails once a topic that it has used is deleted, so each run gets new ones. */
  async function reconnect(): Promise<void> {
    await Promise.all([admin?.disconnect(), producer?.disconnect()]);
    [admin, producer] = [client.admin(), client.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
    await Promise.all([admin.connect(), producer.connect()]);
  }

  type Data = Omit<Target, "plan">;

  const send = (topic: string, ...messages: Message[]) => producer.send({ topic, messages });

  async function fillTopic(topic: string, configEntries: typeof COMPACTED = []): Promise<void> {
    await newTopics(admin, { topic, numPartitions: 1, configEntries });
    await send(topic, ...[..."abcde"].map((key) => ({ key, value: "old" })));
  }

  async function readLog(topic: string): Promise<string> {
    if (!(await admin.listTopics()).includes(topic)) return "deleted";
    const [{ low, high } = assert.fail()] = await admin.fetchTopicOffsets(topic);
    return `${low} to ${high}`;
  }

  /** A topic with five records. A recreated one has as many, so only its ID tells it apart. */
  async function createTopic(name: string): Promise<Data> {
    await fillTopic(name);
    return {
      at: toTopic(name),
      name,
      async change(kind) {
        if (kind === "added") return send(name, { key: "f", value: "theirs" });
        await deleteTopic(admin, name);
        await reconnect();
        return fillTopic(name);
      },
      hasChange: async (kind) => (kind === "added" ? /^[0-5] to [67]$/ : /^0 to [56]$/).test(await readLog(name)),
    };
  }

  /** The other client writes the key `a`, which keeps that value only if no record follows. */
  async function createCompacted(name: string): Promise<Data> {
    await fillTopic(name, COMPACTED);
    return {
      at: toTopic(name),
      name,
      change: () => send(name, { key: "a", value: "new" }),
      hasChange: async () => (await readLog(name)) === "0 to 6",
    };
  }

  /** A group at offset 2 in the topic of its name. */
  async function createGroup(name: string): Promise<Data> {
    const move = async (offset: string, metadata?: string) => {
      const position = { partition: 0, offset, metadata };
      await commit(client, name, name, [position]);
      await eventually(async () => assert.equal((await admin.describeGroups([name])).groups[0]?.state, "Empty"));
    };
    const written: Partial<Record<Change, readonly [string, string]>> = {
      sameLength: ["4", "theirs"],
      recreated: ["1", "theirs"],
      added: ["2", "theirs"],
    };
    await fillTopic(name);
    await move("2");
    return {
      at: child(CLUSTER, "groups", name),
      name,
      async change(kind) {
        if (kind === "recreated") await admin.deleteGroups([name]);
        await move(...(written[kind] ?? assert.fail()));
      },
      async hasChange(kind) {
        const [topic] = await admin.fetchOffsets({ groupId: name, topics: [name] });
        const [{ offset, metadata } = assert.fail()] = topic?.partitions ?? [];
        return `${offset},${metadata}` === written[kind]?.join();
      },
    };
  }

  async function createSetting(name: string): Promise<Data> {
    const resource = { type: TOPIC_RESOURCE, name };
    const hasChange = async () => {
      const resources = [{ ...resource, configNames: ["flush.ms"] }];
      const [described] = (await admin.describeConfigs({ resources, includeSynonyms: false })).resources;
      return described?.configEntries[0]?.configValue === "2000";
    };
    await fillTopic(name, [{ name: "flush.ms", value: "1000" }]);
    return {
      at: toTopic(name),
      name,
      async change() {
        const configEntries = [{ name: "flush.ms", value: "2000" }];
        await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
        await eventually("the broker has the setting", hasChange);
      },
      hasChange,
    };
  }

  async function createGrowing(name: string): Promise<Data> {
    const hasChange = async () =>
      (await admin.fetchTopicMetadata({ topics: [name] })).topics[0]?.partitions.length === 2;
    await fillTopic(name);
    return {
      at: toTopic(name),
      name,
      async change() {
        await admin.createPartitions({ topicPartitions: [{ topic: name, count: 2 }] });
        await eventually("the broker has the partition", hasChange);
      },
      hasChange,
    };
  }

  const leaveFree = async (name: string): Promise<Data> => ({
    at: child(CLUSTER, "topics"),
    name,
    change: () => fillTopic(name),
    hasChange: async () => (await readLog(name)) === "0 to 5",
  });

  /** The other client stops the sink, as one does to change its offsets, or gives it another file. */
  const createConnector = (state: "RUNNING" | "PAUSED" | "FAILED") => async (name: string) => {
    const ask = async (path: string, method = "GET") =>
      (await fetch(`${connectUrl(worker.port)}/connectors/${name}${path}`, { method })).text();
    const readStates = async () => {
      const { connector, tasks = [] } = JSON.parse(await ask("/status"));
      return [connector, ...tasks].map((unit) => unit?.state).join();
    };
    const waitFor = (states: string) => eventually(async () => assert.equal(await readStates(), states));
    const wanted = state === "FAILED" ? "RUNNING,FAILED" : `${state},${state}`;
    async function start(file: string): Promise<void> {
      await putSink(worker.port, name, { topics: name, file: join(worker.dir, file), "required.field": "address" });
      if (state === "PAUSED") await ask("/pause", "PUT");
      await waitFor(wanted);
    }
    await newTopics(admin, { topic: name, numPartitions: 1 });
    if (state === "FAILED") await send(name, { value: '{"address":null}' });
    await start(name);
    // Without the bad record, a restart succeeds.
    const removeCause = () => admin.deleteTopicRecords({ topic: name, partitions: [{ partition: 0, offset: "-1" }] });
    await removeCause();
    return {
      at: child(CLUSTER, "connectors", name),
      name,
      async change(kind) {
        if (kind === "unmatched") return ask("/stop", "PUT").then(() => waitFor("STOPPED"));
        await ask("", "DELETE");
        await waitFor("");
        if (state === "FAILED") await send(name, { value: '{"address":null}' });
        await start(`${name}-theirs`);
        await removeCause();
      },
      hasChange: async (kind) => (await readStates()) === (kind === "unmatched" ? "STOPPED" : wanted),
    } satisfies Data;
  };

  const edit = (
    id: string,
    changes: Contest["changes"],
    create: (name: string) => Promise<Data>,
    answer: Answers | ((name: string) => Answers) = {},
    findTargets = ({ at }: Data) => [at],
  ): Contest => ({
    id,
    changes,
    async prepare(name) {
      await reconnect();
      const data = await create(name);
      const answers = typeof answer === "function" ? answer(name) : answer;
      return { ...data, plan: (source) => source.plan(id, findTargets(data), answers, NEVER) };
    },
  });

  /** A record only adds to a topic, unless that is compacted. */
  const writing = (toContest: (changes: Contest["changes"], create: typeof createTopic) => Contest): Contest[] => [
    { ...toContest(["added", "recreated"], createTopic), keepsChange: true },
    { ...toContest(["sameLength"], createCompacted), variant: "in a compacted topic" },
  ];

  const importing = (changes: Contest["changes"], create: typeof createTopic): Contest => ({
    id: "import",
    changes,
    async prepare(name) {
      await reconnect();
      const [data, path] = [await create(name), join(folder, name)];
      writeFileSync(path, toExport([{ key: "a", value: "ours" }]));
      const input = await openImportFile(path, NEVER);
      return { ...data, plan: (source) => source.import?.(data.at, input, {}, NEVER) ?? assert.fail() };
    },
  });

  const registration: Contest = {
    id: REGISTER_SCHEMA.id,
    changes: ["added"],
    async prepare(name) {
      const url = `${registryUrl}/subjects/${name}/versions`;
      const register = async (type: string) => {
        const body = JSON.stringify({ schema: avsc("Order", { id: type }) });
        assert.ok((await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body })).ok);
      };
      await register("int");
      const schema = await readFirst({ "order.avsc": avsc("Order", { id: "double" }) });
      return {
        at: CLUSTER,
        name,
        plan: async (_, observer) =>
          (await observer.loadSchemas(CLUSTER, NEVER))
            .registering(schema)
            .plan(REGISTER_SCHEMA.id, [CLUSTER], { subject: name }, NEVER),
        change: () => register("long"),
        // Producers use the latest version.
        hasChange: async () => (await (await fetch(`${url}/latest`)).text()).includes("long"),
      };
    },
  };

  const document = JSON.stringify({ key: "a", value: "ours" });
  const inPartition = ({ at, name }: Data) => [at, toTopic(name, "0")];
  const OF_COMMITS = ["sameLength", "recreated", "added"] as const;

  describeContests("kafka", () => arena, [
    edit("createTopic", ["added"], leaveFree, (name) => ({ name })),
    ...writing((changes, create) => edit("produce", changes, create, { key: "a", value: "ours" })),
    ...writing((changes, create) => edit("produceInEditor", changes, create, { document })),
    ...writing((changes, create) =>
      edit("editAndResend", changes, create, { document }, ({ name }) => [toTopic(name, "0", "0")]),
    ),
    ...writing(importing),
    edit("resetOffsets", OF_COMMITS, createGroup, { to: "earliest" }),
    edit("resetOffset", OF_COMMITS, createGroup, { to: "earliest" }, inPartition),
    edit("skipRecord", OF_COMMITS, createGroup, {}, inPartition),
    edit("deleteGroup", OF_COMMITS, createGroup),
    edit("changeConfig", ["sameLength"], createSetting, { setting: "flush.ms", "flush.ms": "3000" }),
    edit("addPartitions", ["added"], createGrowing, { total: "3" }),
    edit("deleteRecords", ["recreated"], createTopic, { before: "end" }),
    {
      ...edit("deleteRecords", ["added"], createTopic, { before: "end" }),
      variant: "while records arrive",
      keepsChange: true,
    },
    edit("deleteTopic", ["added", "recreated"], createTopic),
    edit("pauseConnector", ["unmatched", "recreated"], createConnector("RUNNING")),
    edit("resumeConnector", ["unmatched", "recreated"], createConnector("PAUSED")),
    edit("restartConnector", ["unmatched", "recreated"], createConnector("FAILED")),
    registration,
  ]);
});
