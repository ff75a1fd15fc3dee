// @needs kafka @gate

import assert from "node:assert/strict";
import { ConfigResourceTypes } from "kafkajs";
import { servers } from "../../../../dev/servers/shared";
import { kafkaToolOf } from "../../../../dev/servers/toolbox/toolbox";
import type { Address } from "../../../../src/core/address";
import type { Answers } from "../../../../src/core/contract/edit";
import { isFailure } from "../../../../src/core/failure";
import { CutProxy } from "../../../support/cut-proxy";
import { planned, told } from "../../../support/editor";
import { eventually } from "../../../support/eventually";
import { say } from "../../../support/session";
import { at } from "../opened";
import { Tools } from "../tools";
import { apply, Editor } from "./editor";

const { kafka } = servers();
const tools = new Tools(kafka);
const newTopic = tools.topicFactory("housekeeping");
const DAY = 86_400_000;

describe("Kafka housekeeping", () => {
  const admin = tools.client.admin();
  let editor: Editor;

  before(async () => {
    await admin.connect();
    editor = await Editor.open({ brokers: kafka.brokers });
  });

  after(async () => {
    await editor?.close();
    await admin.deleteGroups((await groupIds()).filter((id) => id.startsWith("housekeeping")));
    await admin.disconnect();
    await tools.cleanUp();
  });

  const groupIds = async () => (await admin.listGroups()).groups.map(({ groupId }) => groupId);
  async function commit(group: string, topic: string, ...offsets: readonly number[]): Promise<void> {
    for (const [partition, offset] of offsets.entries()) {
      const reset = ["--reset-offsets", "--execute", "--topic", `${topic}:${partition}`, "--to-offset", `${offset}`];
      await tools.tool("consumer.group.ConsumerGroupCommand", ["--group", group, ...reset]);
    }
  }
  /** One record for each age in days. */
  const fill = (topic: string, partition: number, ...ages: readonly number[]) =>
    tools.produce(
      topic,
      ages.map((age) => ({ key: "k", value: "v", timestamp: String(Date.now() - age * DAY) })),
      partition,
    );
  const starts = async (topic: string) => Object.values(await tools.offsets(topic, -2));
  const ownConfig = async (topic: string) => {
    const args = ["--bootstrap-server", tools.bootstrap, "--describe", "--topic", topic];
    const output = await kafkaToolOf(kafka, "kafka.admin.ConfigCommand", args);
    return [...output.matchAll(/^ +(\S+) sensitive/gm)].map(([, setting]) => setting).sort();
  };
  const setting = (name: string, value: string): Answers => ({ setting: name, [name]: value });

  describe("Delete Group", () => {
    it("lists the committed offsets, and deletes only the selected groups", async () => {
      const topic = await newTopic("groups", 2);
      await fill(topic, 0, 0, 0, 0);
      for (const id of ["a", "b", "kept"]) await commit(`housekeeping-${id}`, topic, 1, 0);
      const plan = await editor.plan("deleteGroup", [at("groups", "housekeeping-a"), at("groups", "housekeeping-b")]);
      assert.match(planned(plan), /^Delete 2 groups with 4 offsets in \S+groups\?.* The total lag is 4\./);
      assert.match(plan.review?.text ?? "", /^housekeeping-b +housekeeping-groups +0 +1 +3 +2$/m);
      assert.match(told(await apply(plan)).join(), /^2 of 2 groups were deleted/);
      const listed = await tools.tool("consumer.group.ConsumerGroupCommand", ["--list"]);
      assert.deepEqual(listed.match(/^housekeeping-(a|b|kept)$/gm), ["housekeeping-kept"]);
    });

    it("refuses a group that has committed or got a member since the plan", async () => {
      const [topic, groupId] = [await newTopic("members"), "housekeeping-members"];
      await fill(topic, 0, 0);
      await commit(groupId, topic, 0);
      const plan = () => editor.plan("deleteGroup", at("groups", groupId));
      const outdated = await plan();
      await commit(groupId, topic, 1);
      assert.match(told(await apply(outdated)).join(), /not deleted\. Its committed offsets have changed/);
      const beforeJoin = await plan();
      const consumer = tools.client.consumer({ groupId, maxWaitTimeInMs: 100 });
      try {
        await consumer.subscribe({ topic });
        await consumer.run({ eachMessage: async () => {} });
        await assert.rejects(plan(), {
          code: "invalid",
          message: /it has members.*It has 1 member, .*\. Clients: test@.*Stop/,
        });
        assert.match(told(await apply(beforeJoin)).join(), /it has members/);
      } finally {
        await consumer.disconnect();
      }
      assert.ok((await groupIds()).includes(groupId));
    });
  });

  describe("Delete Records", () => {
    it("deletes before a time, an offset or the planned end, and names groups that have not read them", async () => {
      const topic = await newTopic("records", 2);
      await fill(topic, 0, 5, 4, 1, 3, 0);
      await fill(topic, 1, 5);
      await commit("housekeeping-behind", topic, 1, 0);
      await commit("housekeeping-ahead", topic, 5, 1);
      const time = new Date(Date.now() - 2 * DAY).toISOString();
      const byTime = await editor.plan("deleteRecords", at("topics", topic), { before: "time", time });
      assert.match(planned(byTime), /up to 3 of 6 records\..* Up to 2 records per group .* by housekeeping-behind\./);
      assert.deepEqual((await apply(byTime)).failed, []);
      assert.deepEqual(await starts(topic), ["2", "1"]);

      const deleteBefore = (offset: string, ...path: readonly string[]) =>
        editor.do("deleteRecords", at("topics", topic, ...path), { before: "offset", offset });
      await assert.rejects(deleteBefore("6", "0"), { message: /beyond the end of the partition, 5/ });
      await assert.rejects(deleteBefore("2", "0"), { message: /no such records/ });
      await assert.rejects(deleteBefore("3"), { message: /single partition/ });
      await deleteBefore("3", "0");
      assert.deepEqual(await starts(topic), ["3", "1"]);

      const all = await editor.plan("deleteRecords", at("topics", topic), { before: "end" });
      await fill(topic, 0, 0);
      await apply(all);
      assert.deepEqual(await starts(topic), ["5", "1"]);
    });

    it("explains compacted topics, and spares a recreated one", async () => {
      const compact = await newTopic("compact", 1, { "cleanup.policy": "compact" });
      await assert.rejects(editor.form("deleteRecords", at("topics", compact)), { message: /tombstones/ });
      const topic = await newTopic("both", 1, { "cleanup.policy": "compact,delete" });
      await fill(topic, 0, 0);
      const plan = await editor.plan("deleteRecords", at("topics", topic), { before: "end" });
      assert.match(planned(plan), /keys without a newer record lose their value/);
      await new Tools(kafka).createTopics({ topic, numPartitions: 1 });
      await fill(topic, 0, 0);
      await assert.rejects(apply(plan), { code: "changed" });
      assert.deepEqual(await starts(topic), ["0"]);
    });
  });

  describe("Change Configuration", () => {
    it("sets and resets one setting, and keeps the others", async () => {
      const topic = await newTopic("config", 1, { "max.message.bytes": "2000", "segment.ms": "3600000" });
      const change = (name: string, value: string) =>
        editor.plan("changeConfig", at("topics", topic, "configuration"), setting(name, value));
      const form = await editor.form("changeConfig", at("topics", topic));
      assert.match(say(form.find(({ name }) => name === "segment.ms")?.help), /^Now: 1 h .* Default: 7 d /);
      const outdated = await change("retention.bytes", "1 GB");
      assert.deepEqual(told(await apply(await change("retention.ms", "1 d"))), [
        `retention.ms of ${topic} is now 1 d (86400000).`,
      ]);
      await assert.rejects(apply(outdated), { code: "changed" });
      await apply(await change("segment.ms", "default"));
      assert.deepEqual(await ownConfig(topic), ["max.message.bytes=2000", "retention.ms=86400000"]);
      assert.match(
        planned(await change("retention.ms", "default")),
        /to the default, unlimited.*\? Nothing is deleted/,
      );
      assert.match(planned(await change("retention.ms", "2 d")), /Nothing is deleted/);
      await assert.rejects(change("retention.ms", "24 h"), { message: /already 1 d/ });
      await assert.rejects(change("min.insync.replicas", "0"), { code: "invalid", message: /INVALID_CONFIG/ });
    });

    it("states what retention and compaction will delete, and changes nothing while planning", async () => {
      const topic = await newTopic("loss");
      const compact = await newTopic("loss-compact", 1, { "cleanup.policy": "compact", "retention.ms": `${DAY}` });
      for (const name of [topic, compact]) await fill(name, 0, 3, 2, 0);
      await commit("housekeeping-loss", topic, 1);
      for (const [target, name, value, expected] of [
        [
          topic,
          "retention.ms",
          "1 d",
          /older than 1 d: now up to 2 of 3\. Up to 1 record per group .* by housekeeping-loss\./,
        ],
        [topic, "retention.ms", "9 d", /none yet/],
        [topic, "retention.bytes", "10 B", /Already over the limit: \d+ B of \d+ B/],
        [
          topic,
          "cleanup.policy",
          "compact",
          /newest record of each key.* up to 3 records\. The amount of data lost is unknown/,
        ],
        [compact, "cleanup.policy", "default", /older than 1 d: now up to 2 of 3\./],
        [compact, "retention.ms", "1 h", /no effect.*Nothing is deleted/],
        [compact, "delete.retention.ms", "1 h", /tombstones sooner/],
      ] as const)
        assert.match(planned(await editor.plan("changeConfig", at("topics", target), setting(name, value))), expected);
      assert.deepEqual(await ownConfig(topic), []);
    });
  });

  it("adds partitions after a warning about keys", async () => {
    const topic = await newTopic("partitions", 2, { "cleanup.policy": "compact" });
    const plan = (total: string) => editor.plan("addPartitions", at("topics", topic), { total });
    await assert.rejects(plan("2"), { message: /from 3 to/ });
    const [three, four] = [await plan("3"), await plan("4")];
    assert.match(planned(three), /from 2 to 3\?.* About 67% of the keys .* The topic is compacted/);
    assert.match(planned(four), /About 50%/);
    await apply(three);
    await assert.rejects(apply(four), { code: "changed" });
    assert.match(await tools.tool("TopicCommand", ["--describe", "--topic", topic]), /PartitionCount: 3\s/);
  });

  it("says which producers a setting will reject", async () => {
    const topic = await newTopic("producers");
    await tools.produce(topic, [{ value: "x".repeat(3_000) }]);
    const effects = async (name: string, value: string) =>
      (await editor.plan("changeConfig", at("topics", topic), setting(name, value))).sideEffects.map(say).join(" ");
    assert.match(await effects("cleanup.policy", "compact"), /newest records have no key/);
    assert.match(await effects("max.message.bytes", "3000"), /^One of the newest records has/);
    assert.equal(await effects("max.message.bytes", "4000"), "");
    assert.match(
      await effects("min.insync.replicas", "2"),
      /^min\.insync\.replicas exceeds the replication factor, 1\./,
    );
    assert.match(await effects("message.timestamp.type", "LogAppendTime"), /overwrite the timestamps/);
    const answers = { name: "housekeeping-connect-configs", partitions: "2", config: "min.insync.replicas=2" };
    assert.match(planned(await editor.plan("createTopic", at("topics"), answers)), /requires one partition.* exceeds/);
  });

  it("warns of the state of Kafka Streams and Connect, and keeps Connect's only partition", async () => {
    const [input, store] = [await newTopic("clicks"), await newTopic("app-counts-changelog")];
    const [configs, ordinary] = [await newTopic("connect-configs"), await newTopic("product-changelog")];
    for (const topic of [input, store, configs]) await fill(topic, 0, 0);
    await tools.commit("housekeeping-app", input, [1]);
    await tools.commit("housekeeping-product", ordinary, [0]);
    const plan = async (id: string, topic: string, answers: Answers = {}) =>
      planned(await editor.plan(id, at("topics", topic), answers));
    const record = { key: Buffer.from("k"), value: Buffer.from("v") };
    for (const [id, answers] of [
      ["produce", record],
      ["deleteRecords", { before: "end" }],
      ["changeConfig", setting("retention.ms", "1 h")],
      ["deleteTopic", {}],
    ] as const) {
      assert.match(await plan(id, store, answers), /the Kafka Streams application housekeeping-app keeps its internal/);
      assert.match(await plan(id, configs, answers), /Kafka Connect keeps its internal state/);
    }
    assert.doesNotMatch(await plan("addPartitions", ordinary, { total: "2" }), /Streams/);
    assert.match(
      await plan("addPartitions", input, { total: "2" }),
      /applications read this topic: housekeeping-app\./,
    );
    await assert.rejects(plan("addPartitions", configs, { total: "2" }), { message: /exactly one partition/ });
    const group = at("groups", "housekeeping-app");
    for (const edit of [
      await editor.plan("resetOffsets", group, { to: "earliest" }),
      await editor.plan("deleteGroup", group),
    ])
      assert.match(planned(edit), /keeps the state of housekeeping-app/);
  });

  it("leaves internal topics alone", async () => {
    await commit("housekeeping-internal", await newTopic("internal"), 0);
    for (const id of ["deleteRecords", "changeConfig", "addPartitions"])
      await assert.rejects(editor.plan(id, at("topics", "__consumer_offsets")), { message: /internal topic/ });
  });

  describe("with a connection that is cut at each step", () => {
    const [broker = ""] = kafka.brokers;
    const proxy = new CutProxy(Number(broker.split(":")[1]));

    before(() => proxy.start());
    after(() => proxy.stop());

    interface Trial {
      readonly target: Address;
      readonly answers?: Answers;
      isApplied(): Promise<boolean>;
    }

    const trials: Readonly<Record<string, (topic: string) => Promise<Trial>>> = {
      async deleteGroup(topic) {
        await commit(topic, topic, 0);
        return { target: at("groups", topic), isApplied: async () => !(await groupIds()).includes(topic) };
      },
      async deleteRecords(topic) {
        await fill(topic, 0, 0);
        const isApplied = async () => (await admin.fetchTopicOffsets(topic))[0]?.low === "1";
        return { target: at("topics", topic), answers: { before: "end" }, isApplied };
      },
      changeConfig: async (topic) => ({
        target: at("topics", topic),
        answers: setting("segment.ms", "1 d"),
        async isApplied() {
          const resources = [{ type: ConfigResourceTypes.TOPIC, name: topic, configNames: ["segment.ms"] }];
          const described = await admin.describeConfigs({ resources, includeSynonyms: false });
          return described.resources[0]?.configEntries[0]?.configValue === `${DAY}`;
        },
      }),
      addPartitions: async (topic) => ({
        target: at("topics", topic),
        answers: { total: "2" },
        isApplied: async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions.length === 2,
      }),
    };

    for (const [id, prepare] of Object.entries(trials))
      it(`${id} reports what happened, or that it is unconfirmed`, async () => {
        let unconfirmed = 0;
        let untouched: Trial | undefined;
        const trial = async (arm: () => void, step: number) => {
          untouched ??= await prepare(await newTopic(`cut-${id}-${step}`));
          const { target, answers, isApplied } = untouched;
          const address = `127.0.0.1:${proxy.port}`;
          const cut = await Editor.open({ brokers: [address], hostMap: { [broker]: address } });
          try {
            const plan = await cut.plan(id, target, answers);
            arm();
            const { done, failed } = await apply(plan).catch((error: unknown) => {
              assert.ok(isFailure(error));
              return { done: [], failed: [error] };
            });
            const isUnconfirmed = failed.some((failure) => failure.unconfirmed);
            if (isUnconfirmed || done.length) untouched = undefined;
            if (isUnconfirmed) unconfirmed++;
            else await eventually(async () => assert.equal(await isApplied(), done.length > 0, `step ${step}`));
          } finally {
            await cut.close();
          }
        };
        await proxy.atEachStep(trial, { staysDown: true });
        assert.equal(unconfirmed, 2, "the request and the response");
      });
  });
});
