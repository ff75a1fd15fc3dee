import assert from "node:assert/strict";
import { child, root } from "../../../../src/core/address";
import { Failure, type FailureCode } from "../../../../src/core/failure";
import { inEnglish, verbatim } from "../../../../src/core/text";
import { ServerEvents } from "../../../../src/vscode/panels/frame/server-events";

const KAFKA = root("dev", "kafka");
const ORDERS = child(KAFKA, "topics", "orders");

function createPage(code?: FailureCode) {
  const failure = code && new Failure({ code, what: verbatim(code) });
  const reads = { count: 0, state: { status: "done", failure } as const, refresh: () => void reads.count++ };
  return { reads, events: new ServerEvents(ORDERS) };
}

describe("the server's events on a page that is read on request", () => {
  for (const [code, count] of [
    ["refused", 1],
    ["denied", 0],
    [undefined, 0],
  ] as const)
    it(`reads ${count} times after a return, if its failure is ${code}`, () => {
      const { reads, events } = createPage(code);
      events.add({ kind: "returned", address: KAFKA }, reads);
      assert.equal(reads.count, 0, "a hidden page waits");
      events.catchUp(reads, "onRequest");
      events.catchUp(reads, "onRequest");
      assert.equal(reads.count, count);
    });

  it("reads its own topic again and says why, but ignores another", () => {
    const { reads, events } = createPage();
    assert.equal(events.add({ kind: "replaced", address: child(KAFKA, "topics", "other") }, reads), false);
    events.catchUp(reads, "onRequest");
    events.add({ kind: "replaced", address: ORDERS }, reads);
    events.catchUp(reads, "onRequest");
    assert.equal(reads.count, 1);
    assert.match(inEnglish(events.news ?? assert.fail()), /^orders was created again/);
    events.add({ kind: "replaced", address: KAFKA }, reads);
    assert.equal(events.news, undefined, "it is no news of the next cluster");
  });
});
