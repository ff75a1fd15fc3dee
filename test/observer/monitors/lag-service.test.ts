import assert from "node:assert/strict";
import { SessionPool } from "../../../src/connections/session-pool";
import { child, root } from "../../../src/core/address";
import type { Session } from "../../../src/core/contract/system";
import { text } from "../../../src/core/text";
import { LagService } from "../../../src/observer/monitors/lag-service";
import { kafka } from "../../../src/systems/kafka/system";
import { group, partition } from "../../features/lag/scenario";
import { build } from "../../features/lag/simulated";
import { testHost } from "../test-host";

describe("the lag of a topic", () => {
  it("includes a group whose offsets cannot be read, since it may read the topic", async () => {
    const { source } = build(() => [
      group([partition([1, 2], "orders")], { id: "billing" }),
      group([partition([1, 2], "clicks")], { id: "analytics" }),
      group([], { id: "new" }),
      group([], { id: "unreadable", problem: { kind: "denied", why: text("Denied.") } }),
    ]);
    const open = async () => ({ lag: source, close: async () => {} }) as unknown as Session;
    const pool = new SessionPool([{ ...kafka, open }], {
      ...testHost(),
      assertAllowed: () => {},
      log: () => {},
      secret: async () => undefined,
    });
    const profile = { id: "local", name: "Local", access: "observe" } as const;
    pool.configure([{ profile, name: "kafka", system: "kafka", values: { brokers: ["localhost:9092"] } }]);
    const service = new LagService(pool, assert.ifError);
    try {
      const topic = child(root("local", "kafka"), "topics", "orders");
      const { groups } = await service.readOnce(topic, undefined, new AbortController().signal);
      assert.deepEqual(groups.map(({ sample }) => sample.id).sort(), ["billing", "unreadable"]);
    } finally {
      service.dispose();
      await pool.dispose();
    }
  });
});
