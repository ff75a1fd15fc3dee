import assert from "node:assert/strict";
import { verbatim } from "../../../src/core/text";
import { selectReaders } from "../../../src/features/lag/topic-readers";
import { group, partition, snapshot, verdict } from "../../vscode/panels/pages/lag/snapshot";

describe("the readers of a topic", () => {
  const stalled = verdict("STALLED", { topic: "payments" });
  const partitions = [partition({ lag: 2n }), partition({ topic: "payments", lag: 70n }, { verdict: stalled })];
  const billing = group("billing", partitions, { verdict: stalled });

  it("have the lag and the verdict of that topic alone", () => {
    const read = (topic: string) =>
      selectReaders(snapshot([billing]), topic).groups.map((one) => [one.verdict.state, one.lag.total]);
    assert.deepEqual([read("orders"), read("payments"), read("other")], [[["OK", 2n]], [["STALLED", 70n]], []]);
  });

  it("may be more if the offsets of a group are unknown", () => {
    const unread = group("secret", [], {}, { problem: { kind: "denied", why: verbatim("denied") } });
    const { groups, areAll, missing } = selectReaders(snapshot([billing, unread]), "orders");
    assert.deepEqual([groups.length, areAll, missing.length], [1, false, 1]);
  });
});
