// @needs kafka @exclusive

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import { startLiveConsumers } from "../../../dev/shop/live-consumers";
import { eventually } from "../../support/eventually";
import { Tools } from "../../systems/kafka/tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const TOPICS = ["clicks", "catalogue-changes", "coupons"];
const GROUPS = ["web-analytics", "recommendations", "session-replay", "ab-tests", "search-index", "coupon-mail"];

describe("the example shop", () => {
  after(async () => {
    const admin = tools.client.admin();
    await admin.connect();
    // Groups that never existed cannot be deleted, which does not matter here.
    await admin.deleteGroups(GROUPS).catch(() => {});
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
    } finally {
      await examples.stop();
    }
    const after = await states();
    for (const group of [...GROUPS.slice(0, 5), "payment-ledger"]) assert.equal(after[group], "Empty", group);
    const ends = await tools.offsets("clicks", -1);
    await new Promise((resolve) => setTimeout(resolve, 2_500));
    assert.deepEqual(await tools.offsets("clicks", -1), ends);
  });
});
