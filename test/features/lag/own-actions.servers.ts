// @needs kafka

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import { commit } from "../../../dev/shop/commit";
import { child, formatAddress, root } from "../../../src/core/address";
import { findInGroups } from "../../../src/features/trouble/findings";
import { createApi } from "../../../src/observer/create-api";
import { planEdit } from "../../../src/observer/edits/plan-edit";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { Undos } from "../../support/undo";
import { Tools } from "../../systems/kafka/tools";

const NAME = "own-actions";

describe("edits of a group's offsets", () => {
  it("raise no alert in their own window, but in another one and in the API", async () => {
    const tools = new Tools(servers().kafka);
    const profiles = [{ name: "p", access: "edit", connections: [{ system: "kafka", brokers: tools.server.brokers }] }];
    const openWindow = () => createPlainObserver({ profiles, timeoutMs: 600_000 });
    const [own, other] = [openWindow(), openWindow()];
    const undos = new Undos(own);
    const group = child(root("p", "kafka"), "groups", NAME);
    const partition = child(root("p", "kafka"), "topics", NAME, "0");
    const countAlerts = async (observer: typeof own) =>
      findInGroups(await (await observer.monitors()).lag.readOnce(group, undefined, NEVER), false).findings.length;
    const edit = async (id: string, targets: (typeof group)[], answers = {}) =>
      undos.apply(group, await planEdit(own, group, NEVER, (source) => source.plan(id, targets, answers, NEVER)));
    try {
      await tools.createTopics({ topic: NAME, numPartitions: 1 });
      await tools.produce(NAME, [{ value: "a" }, { value: "b" }, { value: "c" }]);
      await commit(tools.client, NAME, NAME, [{ partition: 0, offset: "3" }]);
      await eventually(async () => assert.deepEqual([await countAlerts(own), await countAlerts(other)], [0, 0]));
      for (const step of [
        () => edit("resetOffsets", [group], { to: "earliest", topic: NAME }),
        () => edit("skipRecord", [group, partition]),
        () => undos.undoLast(),
      ]) {
        await step();
        assert.deepEqual([await countAlerts(own), await countAlerts(other)], [0, 1]);
      }
      const { groups } = await createApi(own, TEXT_ADDRESSES).lag(formatAddress(group));
      assert.match(`${groups[0]?.verdict.state}`, /STOPPED|REWOUND/);
    } finally {
      undos.close();
      await Promise.all([own.dispose(), other.dispose(), tools.cleanUp()]);
    }
  });
});
