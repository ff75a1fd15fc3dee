import assert from "node:assert/strict";
import { systems } from "../../../src/systems/index";
import { type LinkRule, linksIn } from "../../../src/vscode/links/found-links";

const found = (line: string, rules: readonly LinkRule[] = []) =>
  linksIn(line, systems, rules).map(({ start, length, to }) => [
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

  it("are not looked for in very long lines", () => {
    assert.deepEqual(found(`orders-2@1042 ${"x".repeat(5_000)}`), []);
  });
});
