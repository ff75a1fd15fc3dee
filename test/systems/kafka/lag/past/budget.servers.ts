// @needs kafka @gate

import assert from "node:assert/strict";
import type { Consumer } from "kafkajs";
import { servers } from "../../../../../dev/servers/shared";
import type { ApiLag } from "../../../../../src/api";
import { SentLog } from "../../../../../src/core/contract/sent";
import { LagMonitor } from "../../../../../src/features/lag/monitor";
import { BUDGET } from "../../../../../src/systems/kafka/lag/past/budget";
import { runMain } from "../../../../cli/run-main";
import { NEVER } from "../../../../support/session";
import { withSession } from "../../opened";
import { Tools } from "../../tools";

const tools = new Tools(servers().kafka);
const { brokers } = tools.server;
const COMMITS = 250;
/** Each commit has this much metadata, so that the log of a group has a megabyte. */
const METADATA_BYTES = 4_000;
const LOG_BYTES = COMMITS * METADATA_BYTES;
/** Kafka puts names that differ by one in their last character into neighboring partitions of its log. */
const [MOVING, STANDING] = ["past.budget-1", "past.budget-2"];

describe("the budget of a reading of the past", () => {
  const original = { ...BUDGET };
  const consumers: Consumer[] = [];

  before(async () => {
    const topic = await tools.topicFactory("past.budget")("orders");
    await tools.produce(topic, Array(COMMITS + 10).fill({ value: "order" }));
    const metadata = "x".repeat(METADATA_BYTES);
    const consume = async (groupId: string) => {
      const consumer = tools.client.consumer({ groupId, maxWaitTimeInMs: 100, sessionTimeout: 600_000 });
      consumers.push(consumer);
      await consumer.subscribe({ topic });
      await consumer.run({ autoCommit: false, eachBatch: async () => {} });
      for (let turn = 1; turn <= COMMITS; turn++)
        await consumer.commitOffsets([{ topic, partition: 0, offset: `${groupId === MOVING ? turn : 1}`, metadata }]);
    };
    await Promise.all([MOVING, STANDING].map(consume));
  });

  afterEach(() => void Object.assign(BUDGET, original));

  after(async () => {
    await Promise.all(consumers.map((consumer) => consumer.disconnect()));
    await tools.cleanUp();
  });

  it("is spent only on the group that is named", async () => {
    const sent = new SentLog();
    await withSession({ brokers }, { sent, timeout: 120_000 }, async ({ lag }) => {
      assert.ok(lag);
      const monitor = new LagMonitor({ run: (signal, call) => call(lag, signal) });
      await monitor.once(NEVER, [STANDING], ({ id }) => id === STANDING);
    });
    const fetches = sent.after(0).filter(({ operation }) => operation.startsWith("Fetch"));
    const bytes = fetches.reduce((sum, { received = 0 }) => sum + received, 0);
    assert.ok(bytes > LOG_BYTES && bytes < 2 * LOG_BYTES, `${bytes}`);
  });

  it("makes a check partial if it ends before a group with waiting records is judged", async () => {
    const run = async (...flags: string[]) => {
      const address = `kafka://${brokers[0]}/groups/${STANDING}`;
      const { code, stdout, stderr } = await runMain(["lag", address, "--json", "--timeout", "5m", ...flags]);
      const { unjudged, complete }: ApiLag = JSON.parse(stdout);
      return [code, unjudged, complete, stderr.includes(`to judge ${STANDING}`)];
    };
    assert.deepEqual(await run("--check"), [0, undefined, true, false]);
    Object.assign(BUDGET, { logBytes: LOG_BYTES / 20 });
    assert.deepEqual(await run("--check"), [3, [STANDING], false, true]);
    assert.deepEqual(await run(), [3, [STANDING], false, true]);
  });
});
