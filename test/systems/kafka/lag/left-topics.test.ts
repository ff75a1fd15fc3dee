import assert from "node:assert/strict";
import type { GroupDetails, Member } from "../../../../src/systems/kafka/client/group-details";
import { groupSample } from "../../../../src/systems/kafka/lag/groups";
import { Partitions } from "../../../../src/systems/kafka/lag/partitions";

const member = (subscribed: Member["subscribed"], ...assigned: string[]): Member => ({
  id: "m",
  clientId: "c",
  host: "h",
  subscribed,
  assigned: assigned.map((name) => ({ name, partitions: [0] })),
});

/** The left topics of a group that has commits in `old`, `orders` and `returns`. */
function findLeft(members: readonly Member[], more: Partial<GroupDetails> = {}) {
  const details = { state: "Stable", members, ...more };
  const commits = ["old", "orders", "returns"].map((topic) => ({ topic, partitions: [0], offsets: [1n] }));
  const listing = { id: "g", state: details.state, protocolType: "consumer", coordinator: 1 };
  return groupSample({ listing, commits: { commits }, described: { details } }, new Partitions()).leftTopics;
}

describe("the topics that a group has left", () => {
  it("are those that no member subscribes to, whether or not the others are assigned", () => {
    assert.deepEqual(findLeft([member(["orders"], "orders"), member(["returns"])]), ["old"]);
  });

  it("do not include those that the broker has assigned for a pattern", () => {
    assert.deepEqual(findLeft([member(["/.*s/"], "orders", "returns")]), ["old"]);
  });

  it("are those outside of the topology of a streams group", () => {
    const subtopologies = new Map([
      ["0", ["orders"]],
      ["1", ["returns"]],
    ]);
    assert.deepEqual(findLeft([member(undefined, "0")], { subtopologies }), ["old"]);
  });

  it("are unknown if a subscription is, without members, and during a rebalance", () => {
    assert.equal(findLeft([member(["orders"], "orders"), member(undefined)]), undefined);
    assert.equal(findLeft([], { state: "Empty" }), undefined);
    assert.equal(findLeft([member(["orders"], "orders")], { state: "Reconciling" }), undefined);
  });
});
