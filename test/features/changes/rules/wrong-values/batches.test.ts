// @needs nothing @gate

import assert from "node:assert/strict";
import { chunks } from "../../../../../src/core/collections/chunks";
import { parseJson } from "../../../../../src/decoders/values/json";
import type { Change } from "../../../../../src/features/changes/change";
import { BatchJudge, mixBlocks } from "../../../../../src/features/changes/rules/wrong-values/batches";
import { FlatValue } from "../../../../../src/features/changes/rules/wrong-values/flat-value";
import { times } from "../sample-changes";

const NOW = Date.UTC(2026, 0, 1);

/** Returns each fault as its kind and the positions of its values. */
function judge(objects: readonly object[]): readonly string[] {
  const values = objects.map((object, at) => {
    const address = { profile: "p", connection: "c", path: [`${at}`] };
    const change: Change = { address, name: { path: "orders", member: `${at}` }, kind: "added" };
    return new FlatValue(change).add(parseJson(JSON.stringify(object)));
  });
  const run = { from: NOW, to: NOW + 60_000 };
  const batches = new BatchJudge({ subject: "orders", type: "record", isNamed: false, run, older: [] });
  for (const batch of chunks(mixBlocks(values), 2_000)) Array.from(batches.add(batch));
  if (batches.repeats?.hasCandidates) Array.from(batches.repeats.collect(values));
  return [...batches.listFaults(values.map(({ change }) => change))].flatMap((fault) =>
    fault ? `${fault.symptom.kind} ${fault.changes.map(({ name }) => name.member)}` : [],
  );
}

describe("siblings in several batches", () => {
  it("have one fault for one cause, wherever its values are", () => {
    for (const odd of [[0, 3_000, 6_000], [1_999], [5_999, 6_000]])
      assert.deepEqual(judge(times(6_001, (id) => ({ id, total: odd.includes(id) ? "5" : 5 }))), [`type ${odd}`]);
  });

  it("have no fault for the two halves of a run, although one begins at the end of a batch", () =>
    assert.deepEqual(judge(times(8_000, (id) => ({ id, code: id < 3_990 ? id : [id] }))), []));

  it("have a fault that needs three values, if each is in another batch", () => {
    const toNote = (id: number) => `Thank you, dear ${id % 2_000 === 1 ? "undefined" : "Ann"}, for it`;
    assert.deepEqual(judge(times(6_000, (id) => ({ id, note: toNote(id) }))), ["placeholder 1,2001,4001"]);
  });

  it("have a fault for a copy that is far from its original", () =>
    assert.deepEqual(judge(times(12_001, (id) => ({ orderId: id % 12_000, at: NOW + id }))), ["repeat 12000"]));

  it("have none for an order that returns to an earlier state", () => {
    const events = times(12_000, (id) => ({ orderId: id >> 1, type: id % 2 ? "closed" : "opened", at: NOW + id }));
    assert.deepEqual(judge([...events, { orderId: 40, type: "opened", at: NOW }]), []);
  });
});
