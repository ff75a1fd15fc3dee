import assert from "node:assert/strict";
import * as fc from "fast-check";
import { checkSharedRules, patternsFor } from "../../src/connections/decode-rules";
import { english, render } from "../../src/core/text";
import { compileRules, hasRule } from "../../src/decoders/rule";

describe("the rules for all profiles", () => {
  it("are taken one by one: what is no rule is named, with its reason", () => {
    const value = { "orders*": "avro", "users*": "avor", "/data/**": "gzip > csv", sessions: 5 };
    const { problems, ...rules } = checkSharedRules([{ origin: "user", value }]);
    assert.deepEqual(rules.with({}), { "orders*": "avro", "/data/**": "gzip > csv" });
    const said = problems.map(({ field, why }) => `${field} ${render(why, english())}`);
    assert.match(said[0] ?? "", /^\["users\*"\] “avor” is neither a format nor a schema file/);
    assert.deepEqual(said.slice(1), ['["sessions"] must be a string']);
    assert.equal(checkSharedRules([{ origin: "user", value: "avro" }]).problems.length, 1);
  });

  it("of the workspace count before those of the profile, and these before those of the user", () => {
    const sources = [
      { origin: "user", value: { "orders*": "avro", "*": "json" } },
      { origin: "machine", value: undefined },
      { origin: "workspace", value: { "orders-v2": "cbor", "orders*": "msgpack" } },
    ] as const;
    assert.deepEqual(Object.entries(checkSharedRules(sources).with({ "orders*": "bson", "o*": "php" })), [
      ["orders-v2", "cbor"],
      ["orders*", "msgpack"],
      ["o*", "php"],
      ["*", "json"],
    ]);
  });
});

describe("patterns for a name", () => {
  it("leave out what tells one value from the others", () => {
    assert.deepEqual(patternsFor("cart:7"), ["cart:*", "cart:7"]);
    assert.deepEqual(patternsFor(":1:user:ann"), [":*:user:ann", ":1:user:*", ":1:user:ann"]);
    assert.equal(patternsFor("celery-task-meta-6f1c0d5e-8a52-4c0b-9d37-2b7e41a9c3f0")[0], "celery-task-meta-*");
    assert.equal(patternsFor("user:42:cart")[0], "user:*:cart");
    assert.deepEqual(patternsFor("orders"), ["orders"]);
    assert.deepEqual(patternsFor("/logs/2026-12-17/app.log.zst"), [
      "/logs/*/app.log.zst",
      "/logs/2026-12-17/*.log.zst",
      "/logs/2026-12-17/app.log.zst",
    ]);
  });

  it("match the name that they are for, whatever is in it", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme", minLength: 1 }), (name) => {
        const source = { name, role: "value" } as const;
        for (const pattern of patternsFor(name))
          assert.ok(hasRule(compileRules({ [pattern]: "text" }), source), `${name}: ${pattern}`);
      }),
    );
  });
});
