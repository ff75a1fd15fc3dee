import assert from "node:assert/strict";
import { systems } from "../../../src/systems/index";
import { findLinks, type LinkRule } from "../../../src/vscode/links/found-links";
import { UserPatterns } from "../../../src/vscode/links/user-patterns";

const found = (line: string, rules: readonly LinkRule[] = [], patterns = new UserPatterns(assert.fail)) =>
  findLinks([line], systems, rules, patterns)
    .flat()
    .map(({ start, length, to }) => [
      line.slice(start, start + length),
      "address" in to ? to.address : `${to.system} ${to.way}`,
    ]);

describe("links in a line of a terminal or a log", () => {
  it("are addresses, without the sentence around them", () => {
    const address = "cluster://local/kafka/topics/orders/2/1042";
    assert.deepEqual(found(`Look at ${address}, please.`), [[address, address]]);
    assert.deepEqual(found(`(${address})`), [[address, address]]);
  });

  it("are records as Kafka writes them, and nothing that only looks alike", () => {
    assert.deepEqual(found("consumed orders-2@1042 and my.topic-0@7."), [
      ["orders-2@1042", "kafka goToOffset"],
      ["my.topic-0@7", "kafka goToOffset"],
    ]);
    assert.deepEqual(found("mail bob-2@example.com, left-pad@1.3.0, a@b, x-1@2@3"), []);
  });

  it("follow the user's own rules", () => {
    const rule = { pattern: "order (O-\\d+)", address: "cluster://local/redis/0/order:$1" };
    assert.deepEqual(found("paid order O-700596", [rule]), [
      ["order O-700596", "cluster://local/redis/0/order:O-700596"],
    ]);
    assert.deepEqual(found("paid order O-1", [{ ...rule, pattern: "(" }]), []);
  });

  it("come from the other rules if a pattern does not end, which is reported once", () => {
    const slow = { pattern: String.raw`((?:\w+-?)+)#(\d+)`, address: "cluster://local/redis/0/$1" };
    const rules = [slow, { pattern: "done", address: "cluster://local/redis/0/done" }];
    const stopped: string[] = [];
    const patterns = new UserPatterns((pattern) => stopped.push(pattern));
    for (const line of [`id=${"7c2e9b41".repeat(8)} done`, "a#1 done"])
      assert.deepEqual(found(line, rules, patterns), [["done", "cluster://local/redis/0/done"]]);
    assert.deepEqual(stopped, [slow.pattern]);
  });

  it("are not looked for in very long lines", () => {
    assert.deepEqual(found(`orders-2@1042 ${"x".repeat(5_000)}`), []);
  });
});
