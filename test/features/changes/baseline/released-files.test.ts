import assert from "node:assert/strict";
import { child, root } from "../../../../src/core/address";
import { BaselineFile } from "../../../../src/features/changes/baseline/baseline-file";
import { derivePattern, joinPattern } from "../../../../src/features/changes/baseline/patterns";
import type { RunShapes } from "../../../../src/features/changes/baseline/run-shapes";
import { ShapeBuilder } from "../../../../src/features/changes/baseline/shape-builder";
import type { Change } from "../../../../src/features/changes/change";
import { buildRun, listDifferences } from "./sample-runs";

function buildRunOf(label: string, change: Change, others: Partial<RunShapes>): RunShapes {
  const pattern = derivePattern({ label }, change);
  const builder = new ShapeBuilder(pattern, { markedAt: 0, comparedAt: 0 });
  builder.addChange(change);
  return { ...buildRun([]), shapes: new Map([[joinPattern(pattern), builder.finish()]]), ...others };
}

const open = (...lines: string[]) => new BaselineFile(`version: 1\nchanges:\n  ${lines.join("\n    ")}\n`);
const compare = ({ baseline }: BaselineFile, run: RunShapes) =>
  listDifferences(baseline, run).map((line) => line.replace(/^\S* /, ""));

describe("a baseline of version 0.5.0", () => {
  describe("with a queue", () => {
    const toState = (counters: object) => ({ type: "queue", value: Buffer.from(JSON.stringify(counters)) });
    /** A run in the default virtual host, whose queue had got and lost 500 messages before. */
    const run = (counters: object) =>
      buildRunOf(
        "rabbitmq",
        {
          address: child(root("p", "c"), "/", "queues", "sms"),
          name: { path: "sms", scope: "/" },
          kind: "changed",
          before: toState({ published: 500, acknowledged: 500 }),
          after: toState({ published: 500, acknowledged: 500, ...counters }),
        },
        { marked: ["rabbitmq///"], databases: ["rabbitmq///"] },
      );
    const old = open("rabbitmq///queues/sms:", "type: queue", "written: 1");

    it("allows any number of messages until it is updated", () => {
      assert.deepEqual(compare(old, run({ published: 900 })), []);
      assert.doesNotMatch(old.update(run({ published: 504 }), { isMerge: true }), /messages/);
      const updated = new BaselineFile(old.update(run({ published: 504 })));
      assert.deepEqual(compare(updated, run({ published: 504 })), []);
      assert.deepEqual(compare(updated, run({ published: 900 })), ["4 messages before, 400 now"]);
    });

    it("gets a zero, dead letters, and the messages of a queue that was declared again", () => {
      const counts = [{ delivered: 1 }, { ready: 3 }, { published: 7, acknowledged: 7 }].map(
        (counters) => /messages: (.*)/.exec(old.update(run(counters)))?.[1],
      );
      assert.deepEqual(counts, ["0", "3", "7"]);
    });
  });

  describe("without ZooKeeper's chroot", () => {
    const run = buildRunOf(
      "zookeeper",
      {
        address: child(root("p", "c"), "clinic", "jobs", "7"),
        name: { path: "/clinic/jobs/7", delimiter: "/" },
        kind: "added",
        after: { type: "znode" },
      },
      { marked: ["zookeeper/clinic/"], roots: [{ pattern: "zookeeper/clinic", isChroot: false }] },
    );

    it("matches at the URL of that chroot", () =>
      assert.deepEqual(compare(open("zookeeper/jobs/*:", "written: 1"), run), []));

    it("is not assumed for a file about another place", () =>
      assert.match(
        open("zookeeper/shop/*:", "written: 1").update(run),
        /zookeeper\/clinic\/jobs\/\*:.*zookeeper\/shop\/\*:/s,
      ));
  });

  it("loses its e-mail addresses and passwords in an update", () => {
    const key = "db:postgres://app:correcthorse@dbhost/shop";
    const run = buildRun([{ key, value: { a: "x", b: "x", "ann88@163.com": "x" } }]);
    const old = open(`redis/0/${key}:`, "written: 1", "fields: { a: text, b: text, ann*.com: text }");
    assert.deepEqual(compare(old, run), []);
    assert.doesNotMatch(old.update(run), /ann|horse/);
  });
});
