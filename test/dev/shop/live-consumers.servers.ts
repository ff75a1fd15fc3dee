// @needs kafka @exclusive

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import { startLiveConsumers } from "../../../dev/shop/live-consumers";
import { lookOnce } from "../../features/lag/watched";
import { eventually } from "../../support/eventually";
import { opened } from "../../systems/kafka/opened";
import { Tools } from "../../systems/kafka/tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const TOPICS = ["clicks", "catalogue-changes", "coupons", "reviews"];
const GROUPS = ["web-analytics", "recommendations", "session-replay", "ab-tests", "search-index", "coupon-mail"];
const CRASHING = "review-import";

describe("the example shop", () => {
  after(async () => {
    const admin = tools.client.admin();
    await admin.connect();
    // Groups that never existed cannot be deleted, which does not matter here.
    await admin.deleteGroups([...GROUPS, CRASHING]).catch(() => {});
    await admin.deleteTopics({ topics: TOPICS });
    await admin.disconnect();
  });

  const states = async (): Promise<Record<string, string>> => {
    const lines = (await tools.tool("consumer.group.ConsumerGroupCommand", ["--list", "--state"])).split("\n");
    return Object.fromEntries(lines.map((line) => line.trim().split(/\s+/)));
  };

  it("lives once, until it is stopped, and leaves its groups behind", async () => {
    const examples = await startLiveConsumers(kafka);
    try {
      assert.equal(examples.started, true);
      assert.equal((await startLiveConsumers(kafka)).started, false);
      await eventually(async () => {
        const now = await states();
        for (const group of [...GROUPS.slice(0, 5), "payment-ledger"]) assert.equal(now[group], "Stable", group);
      });
      const ends = await tools.offsets("clicks|catalogue-changes", -1);
      assert.ok(Number(ends["catalogue-changes:0"]) >= 10_000);
      assert.ok(Number(ends["clicks:1"]) > 0);
      const session = await opened({ brokers: kafka.brokers });
      await eventually(async () => {
        const { verdict } = await lookOnce(session.lag ?? assert.fail(), CRASHING);
        assert.deepEqual([verdict.state, verdict.inputs.committed, Boolean(verdict.rejoins)], ["STALLED", "42", true]);
      }).finally(() => session.close());
    } finally {
      await examples.stop();
    }
    const after = await states();
    for (const group of [...GROUPS.slice(0, 5), "payment-ledger", CRASHING]) assert.equal(after[group], "Empty", group);
    const ends = await tools.offsets("clicks", -1);
    await new Promise((resolve) => setTimeout(resolve, 2_500));
    assert.deepEqual(await tools.offsets("clicks", -1), ends);
  });
});
