import assert from "node:assert/strict";
import { Balancer } from "../../../src/systems/kit/balancer";

const NODES = ["a:1", "b:1", "c:1"];

const picks = (balancer: Balancer | undefined, times: number, nodes = NODES): string =>
  Array.from({ length: times }, () => balancer?.pick(nodes)?.[0] ?? "-").join("");

describe("Balancer", () => {
  it("exists only if the connection sets a strategy", () => {
    assert.equal(Balancer.of({}), undefined);
  });

  it("takes turns, and does not make up for the turns that a dead node has missed", () => {
    const balancer = Balancer.of({ balance: "round-robin" });
    assert.equal(picks(balancer, 6), "abcabc");
    assert.equal(picks(balancer, 4, ["a:1", "c:1"]), "acac");
    assert.equal(picks(balancer, 6), "abcabc");
  });

  it("interleaves by weight; the default is 1, and 0 excludes a node", () => {
    const weighted = (weights: Record<string, string>) => Balancer.of({ balance: "weighted", weights });
    assert.equal(picks(weighted({ "A:1": "5" }), 7), "aabacaa");
    assert.equal(picks(weighted({ "a:1": "0.5", "b:1": "0" }), 6), "caccac");
    assert.equal(picks(weighted({ "a:1": "0" }), 1, ["a:1"]), "-");
  });

  it("maps the whole range of random numbers to the nodes", () => {
    const numbers = [0, 0.34, 0.999];
    assert.equal(picks(new Balancer("random", new Map(), () => numbers.shift() ?? 0), 3), "abc");
  });

  it("picks nothing from no nodes", () => {
    for (const balance of ["round-robin", "random", "weighted"])
      assert.equal(picks(Balancer.of({ balance }), 1, []), "-");
  });
});
