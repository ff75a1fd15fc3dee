// @needs kafka @gate

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import { checkLag } from "../../../src/cli/verdicts";
import { LagMonitor } from "../../../src/features/lag/monitor";
import { findInGroups } from "../../../src/features/trouble/findings";
import { apiLag } from "../../../src/observer/operations/lag";
import { eventually } from "../../support/eventually";
import { withSession } from "../../systems/kafka/opened";
import { Tools } from "../../systems/kafka/tools";

const NEXT_VALUES = {
  "malformed-bad": '{"id":2,"total":',
  "malformed-good": '{"id":2}',
  "malformed-crashed": '{"id":2,"car',
};

describe("a silent group of a real Kafka", () => {
  it("is trouble at once if its next record is malformed, and keeps its verdict", async () => {
    const { kafka } = servers();
    const tools = new Tools(kafka);
    const stops: (() => unknown)[] = [() => tools.cleanUp()];
    try {
      for (const [topic, value] of Object.entries(NEXT_VALUES)) {
        await tools.createTopics({ topic, numPartitions: 1 });
        await tools.produce(topic, [{ value: '{"id":1}' }, { value }]);
        await tools.commit(topic, topic, [1]);
        if (topic === "malformed-crashed") continue;
        const consumer = tools.client.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
        stops.unshift(() => consumer.disconnect());
        await consumer.subscribe({ topic });
        await consumer.run({ autoCommit: false, eachMessage: async () => {} });
      }
      await withSession({ brokers: kafka.brokers }, {}, async ({ lag = assert.fail() }) => {
        const monitor = new LagMonitor({ run: (signal, call) => call(lag, signal), limits: { evidence: 1_000 } });
        stops.unshift(() => monitor.dispose());
        monitor.subscribe({ intervalMs: 300, isSummary: true, listener: () => {} });
        await eventually(async () => {
          const snapshot = monitor.last ?? assert.fail();
          const { findings } = findInGroups(snapshot, false);
          const seen = Object.keys(NEXT_VALUES).map((id) => {
            const group = snapshot.groups.find(({ sample }) => sample.id === id);
            return [group?.verdict.state, group?.malformed?.name, findings.find((one) => one.id === id)?.severity];
          });
          assert.deepEqual(seen, [
            ["SILENT", "malformed-bad/0@1", "warning"],
            ["SILENT", undefined, "info"],
            ["STOPPED", "malformed-crashed/0@1", "error"],
          ]);
          assert.deepEqual(
            checkLag(apiLag(snapshot))
              .filter((line) => line.startsWith("malformed-"))
              .sort(),
            ["malformed-bad: The next record, malformed-bad/0@1, is malformed.", "malformed-crashed is STOPPED."],
          );
        });
      });
    } finally {
      for (const stop of stops) await stop();
    }
  });
});
