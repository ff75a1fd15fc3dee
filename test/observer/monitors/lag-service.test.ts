import assert from "node:assert/strict";
import { SessionPool } from "../../../src/connections/session-pool";
import { child, root } from "../../../src/core/address";
import type { LagSource } from "../../../src/core/contract/lag";
import type { Connection, Session } from "../../../src/core/contract/system";
import { text } from "../../../src/core/text";
import { LagService } from "../../../src/observer/monitors/lag-service";
import { kafka } from "../../../src/systems/kafka/system";
import { group, MINUTE, partition } from "../../features/lag/scenario";
import { build } from "../../features/lag/simulated";
import { NEVER } from "../../support/session";
import { testHost } from "../test-host";

const CONNECTION: Connection = {
  profile: { id: "local", name: "Local", access: "observe" },
  name: "kafka",
  system: "kafka",
  values: { brokers: ["localhost:9092"] },
};

function createPool(source: LagSource): SessionPool {
  const open = async () => ({ lag: source, close: async () => {} }) as unknown as Session;
  const pool = new SessionPool([{ ...kafka, open }], {
    ...testHost(),
    assertAllowed: () => {},
    log: () => {},
    secret: async () => undefined,
  });
  pool.configure([CONNECTION]);
  return pool;
}

describe("the history of lag after a change of the profile", () => {
  const { profile, values } = CONNECTION;
  const cases: readonly (readonly [string, Partial<Connection>, boolean])[] = [
    ["access", { profile: { ...profile, access: "edit" } }, true],
    ["name", { profile: { ...profile, name: "Mine" } }, true],
    ["user", { values: { ...values, user: "ada" } }, true],
    ["schema registry", { values: { ...values, "registry.url": "http://localhost:8081" } }, true],
    ["brokers", { values: { brokers: ["localhost:9093"] } }, false],
    ["host map", { values: { ...values, hostMap: { "localhost:9092": "localhost:9093" } } }, false],
  ];
  for (const [what, change, isKept] of cases)
    it(`${isKept ? "stays" : "is dropped"} with another ${what}`, async () => {
      const { source, clock } = build(() => [group([partition([1, 2])])]);
      source.times = () => ({ timestamp: clock.now() });
      const pool = createPool(source);
      const service = new LagService(pool, assert.ifError);
      const read = async () => {
        clock.jump(MINUTE);
        return (await service.monitor(root("local", "kafka")).once(NEVER)).groups[0]?.verdict.state;
      };
      try {
        assert.deepEqual([await read(), await read()], ["UNKNOWN", "SILENT"]);
        pool.configure([{ ...CONNECTION, ...change }]);
        service.configured();
        assert.equal(await read(), isKept ? "SILENT" : "UNKNOWN");
      } finally {
        service.dispose();
        await pool.dispose();
      }
    });
});

describe("the lag of a topic", () => {
  it("includes a group whose offsets cannot be read, since it may read the topic", async () => {
    const { source } = build(() => [
      group([partition([1, 2], "orders")], { id: "billing" }),
      group([partition([1, 2], "clicks")], { id: "analytics" }),
      group([], { id: "new" }),
      group([], { id: "unreadable", problem: { kind: "denied", why: text("Denied.") } }),
    ]);
    const pool = createPool(source);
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
