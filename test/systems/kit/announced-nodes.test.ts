import assert from "node:assert/strict";
import { proposeEntries } from "../../../src/systems/kit/announced-nodes";

describe("the proposed map for announced nodes", () => {
  const own = { host: "docker.test", port: 7000 };

  it("has each node's port at the user's host", () => {
    assert.deepEqual(proposeEntries(["a:7001", "b:7002", "a:7001"], own), {
      "a:7001": "docker.test:7001",
      "b:7002": "docker.test:7002",
    });
  });

  it("sends no two nodes to one address", () => {
    assert.deepEqual(proposeEntries(["a:6379", "b:6379", "c:7000"], own), { "a:6379": "", "b:6379": "", "c:7000": "" });
  });
});
