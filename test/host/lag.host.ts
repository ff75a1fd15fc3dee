// @needs redis kafka hdfs @gate

import assert from "node:assert/strict";
import { commands, TabInputWebview, Uri, window, workspace } from "vscode";
import { kafkaTool } from "../../dev/servers/kafka";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import type { ApiGroupLag, ClusterObserverApi } from "../../src/api";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { api, localProfile, setProfiles } from "./profiles";

const TOPIC = "lag-host";
const connection = Uri.parse("cluster://local/kafka", true);

/** group → what it has committed in each of the three partitions; each partition has ten records */
const GROUPS: Readonly<Record<string, readonly (number | undefined)[]>> = {
  "lag-host-read": [10, 10, 10],
  "lag-host-behind": [3, 10, 0],
  "lag-host-partial": [4, undefined, undefined],
};

describe("consumer lag", () => {
  let observer: ClusterObserverApi;
  const kafka = () => kafkaClient(servers().kafka.brokers);

  before(async () => {
    await setProfiles([localProfile()]);
    observer = await api();
    const [admin, producer] = [kafka().admin(), kafka().producer()];
    await Promise.all([admin.connect(), producer.connect()]);
    await newTopics(admin, { topic: TOPIC, numPartitions: 3 });
    const messages = [0, 1, 2].flatMap((partition) => Array.from({ length: 10 }, () => ({ partition, value: "x" })));
    await producer.send({ topic: TOPIC, messages });
    for (const [groupId, committed] of Object.entries(GROUPS)) {
      const partitions = committed.flatMap((offset, partition) =>
        offset === undefined ? [] : [{ partition, offset: `${offset}` }],
      );
      await admin.setOffsets({ groupId, topic: TOPIC, partitions });
    }
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  });

  after(async () => {
    await commands.executeCommand("workbench.action.closeAllEditors");
    const admin = kafka().admin();
    await admin.connect();
    await admin.deleteGroups(Object.keys(GROUPS));
    await admin.deleteTopics({ topics: [TOPIC] });
    await admin.disconnect();
  });

  const named = (groups: readonly ApiGroupLag[], id: string): ApiGroupLag => {
    const found = groups.find(({ group }) => group === id);
    assert.ok(found, `${id} is not among ${groups.map(({ group }) => group).join(", ")}`);
    return found;
  };

  /** What Kafka's own tool prints: group, topic, partition, committed, end, lag, of all groups. */
  async function toolRows(): Promise<string[]> {
    const { kafka: server } = servers();
    const bootstrap = ["--bootstrap-server", server.brokers.join(",")];
    const printed = await kafkaTool(server, "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", [
      ...bootstrap,
      "--describe",
      "--all-groups",
    ]);
    return printed
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .filter(([, topic]) => topic === TOPIC)
      .map((columns) => columns.slice(0, 6).join(" "))
      .sort();
  }

  it("equals Kafka's own tool, and adds the partitions without a commit", async () => {
    const { groups, missing, takenAt } = await observer.lag(connection);
    const ours = groups
      .flatMap(({ group, partitions }) => partitions.map((partition) => ({ group, ...partition })))
      .filter(({ topic }) => topic === TOPIC)
      .map(({ group, topic, partition, committed, end, lag }) =>
        [group, topic, partition, committed ?? "-", end ?? "-", lag ?? "-"].join(" "),
      );
    const uncommitted = [1, 2].map((partition) => `lag-host-partial ${TOPIC} ${partition} - 10 -`);
    assert.deepEqual(ours.sort(), [...(await toolRows()), ...uncommitted].sort());
    assert.ok(ours.length >= 7);
    assert.deepEqual(missing, []);
    assert.ok(Math.abs(Date.now() - takenAt) < 600_000);
  });

  it("adds a Spark checkpoint to the profile once, from the menu of its directory", async () => {
    const files = new Files(servers().hdfs);
    const row = { type: "node", node: { address: { profile: "local", connection: "hdfs", path: [TOPIC] } } };
    try {
      await files.write([TOPIC, "offsets", "0"], Buffer.from(`v1\n{}\n{"${TOPIC}":{"0":4,"1":10,"2":10}}`));
      await files.write([TOPIC, "commits", "0"], Buffer.from("v1\n{}"));
      await commands.executeCommand("clusterObserver.addSparkCheckpoint", row);
      await commands.executeCommand("clusterObserver.addSparkCheckpoint", row);
      const saved = JSON.stringify(workspace.getConfiguration("clusterObserver").get("profiles"));
      assert.ok(saved.includes(`"sparkCheckpoints":["cluster://local/hdfs/${TOPIC}"]`), saved);
      assert.equal(named((await observer.lag(connection)).groups, `spark:${TOPIC}`).lag, "6");
      await eventually(async () => assert.match(window.tabGroups.activeTabGroup.activeTab?.label ?? "", /Lag/));
    } finally {
      await commands.executeCommand("workbench.action.closeAllEditors");
      await setProfiles([localProfile()]);
      await files.remove(TOPIC);
    }
  });

  it("returns only the groups of a topic, and reports a topic that does not exist", async () => {
    const ofTopic = (topic: string) => observer.lag(Uri.parse(`cluster://local/kafka/topics/${topic}`, true));
    const { groups } = await ofTopic(TOPIC);
    assert.deepEqual(groups.map(({ group }) => group).sort(), Object.keys(GROUPS).sort());
    const mistyped = await ofTopic("lag-host-typo");
    assert.deepEqual([mistyped.groups, mistyped.complete], [[], false]);
    assert.match(mistyped.why ?? "", /lag-host-typo/);
  });

  it("tells of the groups that are asked for, by name or by address", async () => {
    const { groups } = await observer.lag(connection, { groups: ["lag-host-behind"] });
    assert.deepEqual(
      groups.map(({ group, lag }) => [group, lag]),
      [["lag-host-behind", "17"]],
    );
    const one = await observer.lag(Uri.parse("cluster://local/kafka/groups/lag-host-read", true));
    assert.deepEqual(
      one.groups.map(({ group, lag, verdict }) => [group, lag, verdict.state]),
      [["lag-host-read", "0", "OK"]],
    );
  });

  it("gives a verdict with its rule and what the rule was given", async () => {
    const { groups } = await observer.lag(connection);
    for (const { verdict } of groups) {
      assert.match(verdict.rule, /\.$/);
      assert.ok(verdict.text.length > 0);
    }
    const { partitions } = named(groups, "lag-host-behind");
    assert.deepEqual(
      partitions.map(({ logStart, committed, lastStable, end, lag }) => [logStart, committed, lastStable, end, lag]),
      [
        ["0", "3", "10", "10", "7"],
        ["0", "10", "10", "10", "0"],
        ["0", "0", "10", "10", "10"],
      ],
    );
  });

  it("gives a past that is unknown before the first commit, and ends at the present lag", async () => {
    const { past = [] } = named((await observer.lag(connection, { since: "1h" })).groups, "lag-host-behind");
    assert.deepEqual([past[0]?.lag, String(past.at(-1)?.lag)], [null, "17"]);
  });

  it("reports the groups of a Redis stream", async () => {
    const { groups } = await observer.lag(Uri.parse("cluster://local/redis/0/shop:events", true));
    assert.deepEqual(
      groups.map(({ group, lag, stream }) => [group, lag, stream?.undelivered, stream?.pending, stream?.lost]),
      [["0/shop:events/dashboard", "200", "200", "0", "0"]],
    );
  });

  it("does not take a missing key, or one of another type, for a stream without groups", async () => {
    for (const [key, reason] of Object.entries({ "shop:evnets": /no such key/, key: /not known to be a stream/ })) {
      const { groups, missing, complete } = await observer.lag(Uri.parse(`cluster://local/redis/0/${key}`, true));
      assert.deepEqual([groups, complete], [[], false]);
      assert.match(JSON.stringify(missing), reason);
    }
    assert.deepEqual((await observer.lag(Uri.parse("cluster://local/redis", true))).missing, []);
  });

  it("says why there is no answer", async () => {
    await assert.rejects(observer.lag(Uri.parse("cluster://nobody/kafka", true)), /No profile has the ID “nobody”/);
    await assert.rejects(observer.lag(Uri.parse("cluster://local/hdfs", true)), /does not report consumer lag/);
    const controller = new AbortController();
    controller.abort();
    await assert.rejects(observer.lag(connection, { signal: controller.signal }), /canceled/);
  });

  const panels = () =>
    window.tabGroups.all
      .flatMap((group) => group.tabs)
      .filter((tab) => tab.input instanceof TabInputWebview && /clusterObserver\.lag$/.test(tab.input.viewType));

  it("opens as one panel for a connection, titled by its profile", async () => {
    await commands.executeCommand("clusterObserver.kafka.showLag");
    await eventually("the panel", () => panels().length === 1);
    assert.equal(panels()[0]?.label, "Consumer Lag: Kafka");
    await commands.executeCommand("clusterObserver.kafka.showLag");
    await commands.executeCommand("clusterObserver.refreshLag");
    assert.equal(panels().length, 1);
  });

  it("looks every five seconds, and every thirty in the background, unless told", () => {
    const configuration = workspace.getConfiguration("clusterObserver.lag");
    assert.equal(configuration.get("interval"), 5);
    assert.equal(configuration.get("watchInterval"), 30);
  });
});
