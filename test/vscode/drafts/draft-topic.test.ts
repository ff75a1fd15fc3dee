import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parse } from "jsonc-parser";
import { child, root } from "../../../src/core/address";
import {
  asFirstAttempt,
  findOriginalTopic,
  listOtherFormats,
  resolveTopic,
  toOrigin,
  withTopic,
} from "../../../src/vscode/drafts/draft-topic";

const RECORD = child(root("p", "kafka"), "topics", "payments.dlq", "0", "7");

describe("the topic of a draft", () => {
  it("changes without touching the value, also a second time", async () => {
    await fc.assert(
      fc.property(fc.json(), (json) => {
        const value = `"value": { "topic": "inner", "n": 9007199254740993, "any": ${json} } /* mine */`;
        const draft = `// {\n{ ${value}, "partition": 5 }`;
        assert.equal(resolveTopic(RECORD, draft), RECORD);
        const changed = withTopic(withTopic(draft, "other"), "payments");
        assert.ok(changed.includes(value) && changed.includes("null /* 5 */"));
        assert.deepEqual(parse(changed), { ...parse(draft), topic: "payments", partition: null });
        assert.deepEqual(resolveTopic(RECORD, changed).path, ["topics", "payments"]);
      }),
    );
  });

  it("changes in a draft that is not finished", () => {
    assert.equal(withTopic('{ "value": { "a": ', "b"), '{\n  "topic": "b", "value": { "a": ');
    assert.throws(() => withTopic("", "b"), /not a JSON object/);
  });

  it("offers another format only if the part means the same in it", () => {
    const offer = (value: unknown, own: unknown, other: unknown) =>
      listOtherFormats(JSON.stringify({ value, format: { value: own } }), JSON.stringify({ format: { value: other } }))
        .size;
    const bytes = { base64: "gaFhAQ==" };
    for (const own of ["bytes", "plain", "gzip > bytes"])
      for (const other of ["gzip > json", "json", { subject: "a-value" }]) assert.equal(offer(bytes, own, other), 0);
    assert.equal(offer(bytes, { id: 1 }, "json"), 0);
    assert.equal(offer(bytes, "json", "plain"), 0);
    assert.equal(offer("81a16101", "hex", "plain"), 0);
    assert.equal(offer(bytes, { id: 1 }, { id: 2 }), 1);
    assert.equal(offer({ ...bytes, a: 1 }, "plain", "gzip > json"), 1);
  });

  it("is the origin of a dead letter, whose failure headers can be removed", () => {
    const pairs = { tenant: "a", "kafka_dlt-original-topic": "orders", "retry_topic-attempts": "4" };
    const list = Object.entries(pairs).map(([key, value]) => ({ key, value }));
    for (const [headers, kept] of [
      [pairs, { tenant: "a" }],
      [list, [{ key: "tenant", value: "a" }]],
      [list.slice(1), {}],
    ]) {
      const copy = JSON.stringify({ headers, value: 1 });
      assert.equal(toOrigin(copy, "orders"), copy);
      assert.deepEqual(JSON.parse(asFirstAttempt(toOrigin(copy, "dead"))), {
        topic: "orders",
        headers: kept,
        value: 1,
      });
    }
  });

  it("is suggested by the last header that names the origin", () => {
    const key = "kafka_dlt-original-topic";
    const suggest = (headers: unknown) => findOriginalTopic(JSON.stringify({ headers }));
    for (const headers of [{ [key]: "b" }, { [key]: ["a", "b"] }, ["a", "b"].map((value) => ({ key, value }))])
      assert.equal(suggest(headers), "b");
    for (const headers of [null, [1], { topic: "a" }, { [key]: "$(alert) a" }])
      assert.equal(suggest(headers), undefined);
  });
});
