import assert from "node:assert/strict";
import { text } from "../../../../src/core/text";
import { ConnectorList } from "../../../../src/systems/kafka/connect/connector-list";
import { ManualClock } from "../../../support/manual-clock";
import { NEVER } from "../../../support/session";

describe("a silent Kafka Connect", () => {
  it("is awaited once, gets one request, and is used again when it responds", async () => {
    const clock = new ManualClock();
    const requests: ((connectors: []) => void)[] = [];
    const listConnectors = () => new Promise<[]>((resolve) => requests.push(resolve));
    const list = new ConnectorList({ name: text("Kafka Connect"), listConnectors }, NEVER, clock);
    const first = list.readIfQuick(NEVER);
    await clock.pass(2_000);
    for (const result of [await first, await list.readIfQuick(NEVER)])
      assert.match(String(result), /not responded yet/);
    assert.equal(requests.length, 1);
    requests[0]?.([]);
    await list.refresh();
    assert.deepEqual(await list.readIfQuick(NEVER), []);
    await clock.pass(60_000);
    assert.match(String(await list.readIfQuick(NEVER)), /not responded yet/);
  });
});
