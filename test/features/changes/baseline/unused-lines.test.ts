import assert from "node:assert/strict";
import { inEnglish } from "../../../../src/core/text";
import { BaselineFile } from "../../../../src/features/changes/baseline/baseline-file";
import type { RunShapes, SeenShape } from "../../../../src/features/changes/baseline/run-shapes";
import { exactly } from "../../../../src/features/changes/baseline/shape";
import { buildRun, listDifferences } from "./sample-runs";

const open = (...lines: string[]) => new BaselineFile(`version: 1\nchanges:\n  ${lines.join("\n  ")}\n`);

/** Allows all that no other pattern takes, so that a line which never applies would go unnoticed. */
const REST = "redis/0/**: { written: any }";

function check(run: RunShapes, ...lines: string[]): string {
  const { problems, baseline } = open(...lines);
  assert.deepEqual(problems, []);
  return listDifferences(baseline, run).join("\n");
}

const changeShapes = (run: RunShapes, change: (shape: SeenShape) => Partial<SeenShape>): RunShapes => ({
  ...run,
  shapes: new Map([...run.shapes].map(([name, shape]) => [name, { ...shape, ...change(shape) }])),
});

describe("a line of a baseline that can never apply", () => {
  const carts = buildRun([{ key: "cart:17", value: { price: { 17: -1 } } }]);

  it("is refused if its system never has such items", () => {
    for (const [line, problem] of [
      ["redis/0/cart:*: { type: hsah }", /“hsah” is unknown here\. Did you mean “hash”/],
      ["kafka/topics/a: { type: record | message }", /“message” is unknown .* record, topic/],
      ["redis/cart:*: { written: 0 }", /No item can match .* redis\/2\/cart:\*/],
      ["redis/db0/cart:*: { written: 0 }", /No item can match/],
      ["redis://localhost/0/cart:*: { written: 0 }", /has no host/],
      ["kafka/orders: { written: 0 }", /No item can match .* kafka\/topics\/orders/],
      ["kafka/topics/orders/0: { written: 0 }", /No item can match/],
      ["mongodb/shop.carts: { written: 0 }", /No item can match/],
      ["hdfs//out/*: { written: 0 }", /No item can match/],
      ["rabbitmq/queues/sms: { written: 0 }", /No item can match/],
      ["rabbitmq///exchanges/a: { messages: 0 }", /Only the queues and virtual hosts/],
      ["kafka/topics/a: { written: 1, ttl: 7d }", /kafka have no time to live/],
      ["rabbitmq/shop/queues/sms: { fields: { to: text } }", /does not read the fields/],
      ["hdfs/out: { type: directory, fields: { (size): zero } }", /does not read the fields/],
    ] as const)
      assert.match(open(line).problems.map(({ why }) => inEnglish(why))[0] ?? "", problem, line);
  });

  it("is not one of the patterns that runs have", () => {
    const { problems } = open(
      "redis/0/: { type: ReJSON-RL | TSDB-TYPE | zset }",
      "redis/*/a: { ttl: 1h }",
      "redis/**: {}",
      "kafka/topics/**: { ttl: none }",
      "mongodb/shop/a/*: { type: document, ttl: 1h }",
      "rabbitmq///queues/sms: { type: queue, messages: 0 }",
      "cassandra/shop/teams: { type: row | static columns }",
      "zookeeper/: { type: znode }",
      "cache/0/a: { type: hash, ttl: 1h }",
    );
    assert.deepEqual(problems, []);
  });

  it("is no match if it has an ID that a run replaces", () => {
    assert.match(
      check(carts, REST, "redis/0/cart:17: { written: 0 }"),
      /cart:17 was not compared.* redis\/0\/cart:\*\./,
    );
    assert.equal(check(carts, REST, "redis/0/cart:18: { written: 0 }", "redis/0/cart:all: { written: 0 }"), "");
    assert.match(
      check(carts, "redis/0/cart:*: { written: 1, fields: { price.*: any, price.17: zero (optional) } }"),
      /fields\.price\.17 was not compared.* price\.\*\./,
    );
    const consumed = changeShapes(carts, () => ({ consumed: new Map([["worker-*", exactly(5)]]) }));
    assert.match(
      check(consumed, "redis/0/cart:*: { written: 1, consumed: { worker-*: any, worker-17: 0 } }"),
      /consumed\.worker-17 was not compared/,
    );
  });

  it("is no match if it names a document of a collection", () => {
    const documents = changeShapes(buildRun([{ key: "carts", value: 1 }]), ({ changes }) => ({
      changes: [changes.flat().map((change) => ({ ...change, name: { path: "carts", member: "17" } }))],
    }));
    assert.match(check(documents, REST, "redis/0/carts/*: { written: 0 }"), /as part of redis\/0\/carts\./);
  });

  it("is no match if a wider pattern takes its items", () => {
    for (const line of ["redis/0/cart:*: { type: hash, written: 0..5 }", '"**/cart:*": { written: 0 }'])
      assert.match(check(carts, REST, line), /cart:\* was not compared, since redis\/0\/\*\* took its items/);
    assert.equal(check(carts, "redis/0/**: { written: 0 }", "redis/0/cart:*: { written: 1 }"), "");
  });

  it("is no match if it is optional and outside the address", () => {
    assert.match(check(carts, REST, "rediss/0/cart:*: { optional: true }"), /which the address does not cover/);
  });

  it("is no match if its items have no time to live", () => {
    const timeless = changeShapes(carts, () => ({ ttl: undefined }));
    assert.match(check(timeless, "redis/0/cart:*: { written: 1, ttl: 1h }"), /ttl of .* was not compared/);
    assert.equal(check(timeless, "redis/0/cart:*: { written: 1, ttl: 1h | none }"), "");
  });

  it("is named if it is ignored", () => {
    const file = new BaselineFile("version: 1\nignore: [cart:*]\nchanges:\n  redis/0/a:\n  redis/0/cart:all:\n");
    assert.deepEqual([file.problems, file.listIgnored().map(({ line }) => line)], [[], [5]]);
  });
});
