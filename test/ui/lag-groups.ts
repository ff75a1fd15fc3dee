import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "kafkajs";
import { Actors } from "../../dev/servers/actors/actors";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";

const TOPICS = ["orders", "payments", "clicks", "stock", "searches", "checkout"].map((name) => `lag-ui-${name}`);
const PARTITIONS = 3;

/** Consumer groups in different states, until `stop` is called. */
export class LagGroups {
  private constructor(
    private readonly actors: Actors,
    private readonly admin: Admin,
    private readonly groups: readonly string[],
  ) {}

  static async start(): Promise<LagGroups> {
    const admin = kafkaClient(servers().kafka.brokers).admin();
    await admin.connect();
    const topics = TOPICS.map((topic) => ({ topic, numPartitions: PARTITIONS }));
    await newTopics(admin, ...topics);
    const actors = await Actors.start(servers().kafka);
    const since = Date.now() - 3_600_000;
    const values = ['{"order":1031,"card":"4242"}', '{"order":1032,"card":NaN}'];
    for (const topic of TOPICS) {
      for (let partition = 0; partition < PARTITIONS; partition++) {
        await actors.tell({ do: "fill", topic, partition, count: 2_000, since, values });
      }
    }
    const groups = new Set<string>();
    const consume = (
      group: string,
      topics: readonly string[],
      more: { rate?: number; commits?: number; protocol?: string },
    ) => {
      groups.add(group);
      const { protocol = "classic", ...rest } = more;
      return actors.tell({
        do: "consume",
        name: group,
        topics,
        config: {
          "group.id": group,
          "client.id": `${group}-1`,
          "group.protocol": protocol,
          "isolation.level": "read_committed",
        },
        ...rest,
      });
    };
    const commit = async (groupId: string, topic: string, offsets: readonly number[]) => {
      groups.add(groupId);
      const partitions = offsets.map((offset, partition) => ({ partition, offset: `${offset}` }));
      await admin.setOffsets({ groupId, topic, partitions });
    };
    // Does not get past a malformed record in one partition, and has left another topic.
    await commit("lag-ui-checkout", "lag-ui-checkout", [109, 2_000, 2_000]);
    await commit("lag-ui-checkout", "lag-ui-orders", [100]);
    await consume("lag-ui-checkout", ["lag-ui-checkout"], { commits: 0 });
    // Keeps up: two members and two topics with the new protocol.
    await consume("lag-ui-mail", ["lag-ui-orders", "lag-ui-payments"], { protocol: "consumer" });
    // Catches up in one partition: a member with all three would read them one after the other.
    await actors.tell({ do: "fill", topic: "lag-ui-searches", partition: 0, count: 10_000, since });
    await commit("lag-ui-index", "lag-ui-searches", [0, 2_000, 2_000]);
    await consume("lag-ui-index", ["lag-ui-searches"], { rate: 30 });
    // Reads more slowly than records are written.
    await actors.tell({ do: "feed", name: "clicks", topic: "lag-ui-clicks", rate: 60 });
    await commit("lag-ui-statistics", "lag-ui-clicks", [1_500, 2_000, 2_000]);
    await consume("lag-ui-statistics", ["lag-ui-clicks"], { rate: 10 });
    // Reads and never commits.
    await consume("lag-ui-import", ["lag-ui-stock"], { commits: 0 });
    // Has no members any more.
    await commit("lag-ui-archive", "lag-ui-payments", [1_200, 1_500, 2_000]);
    // Its unread records were deleted.
    await commit("lag-ui-audit", "lag-ui-stock", [100, 2_000, 2_000]);
    await admin.deleteTopicRecords({ topic: "lag-ui-stock", partitions: [{ partition: 0, offset: "400" }] });
    // Has read everything.
    await commit("lag-ui-仓库", "lag-ui-orders", [2_000, 2_000, 2_000]);
    return new LagGroups(actors, admin, [...groups]);
  }

  /** Resets the offsets of a slow group. */
  async rewind(): Promise<void> {
    const place = { topic: "lag-ui-searches", partition: 0, offset: 0 };
    await this.actors.tell({ do: "change", name: "lag-ui-index", seek: [place] });
  }

  /** Stops the consumer that is stuck. */
  async stopCheckout(): Promise<void> {
    await this.actors.tell({ do: "end", name: "lag-ui-checkout" });
  }

  /** Lets that consumer join and leave without a commit, again and again, while something runs. */
  async whileCheckoutCrashes(run: () => Promise<void>): Promise<void> {
    const name = "lag-ui-checkout";
    let isOver = false;
    const loop = async () => {
      while (!isOver) {
        await this.actors.tell({ do: "consume", name, topics: [name], config: { "group.id": name }, commits: 0 });
        await this.stopCheckout();
        await sleep(1_000);
      }
    };
    const crashing = loop();
    try {
      await Promise.race([run(), crashing]);
    } finally {
      isOver = true;
      await crashing;
    }
  }

  async checkoutOffsets(): Promise<readonly string[]> {
    const [topic] = await this.admin.fetchOffsets({ groupId: "lag-ui-checkout", topics: ["lag-ui-checkout"] });
    return (topic?.partitions ?? []).sort((one, other) => one.partition - other.partition).map(({ offset }) => offset);
  }

  async stop(): Promise<void> {
    await this.actors.stop();
    await this.admin.deleteGroups([...this.groups]).catch(() => {});
    await this.admin.deleteTopics({ topics: TOPICS });
    await this.admin.disconnect();
  }
}
