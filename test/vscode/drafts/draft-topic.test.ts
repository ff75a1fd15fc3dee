import assert from "node:assert/strict";
import fc from "fast-check";
import { parse } from "jsonc-parser";
import { child, root } from "../../../src/core/address";
import { findOriginalTopic, resolveTopic, withTopic } from "../../../src/vscode/drafts/draft-topic";

const RECORD = child(root("p", "kafka"), "topics", "payments.dlq", "0", "7");

describe("the topic of a draft", () => {
  it("changes without touching the value, also a second time", () => {
    fc.assert(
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

  it("is suggested by the last header that names the origin", () => {
    const key = "kafka_dlt-original-topic";
    const suggest = (headers: unknown) => findOriginalTopic(JSON.stringify({ headers }));
    for (const headers of [{ [key]: "b" }, { [key]: ["a", "b"] }, ["a", "b"].map((value) => ({ key, value }))])
      assert.equal(suggest(headers), "b");
    for (const headers of [null, [1], { topic: "a" }, { [key]: "$(alert) a" }])
      assert.equal(suggest(headers), undefined);
  });
});
