import assert from "node:assert/strict";
import * as fc from "fast-check";
import { changes } from "../../../../src/systems/redis/edits/commands";
import { listJsonChanges } from "../../../../src/systems/redis/edits/json-changes";
import { allowEdits } from "../../../../src/systems/redis/permits/edits";

const KEY = Buffer.from("doc");
const DOUBLE = "95.89655764653085";
const STORED = `{"name":"Ada","scores":[${DOUBLE},1.5],"a\\\\b":{"c":1}}`;

/** The commands of a save, which its connection must permit. */
function save(from: string, to: string): readonly string[] {
  const [before, after] = [STORED, STORED.replace(from, to)].map((json) => ({ type: "ReJSON-RL", json }) as const);
  const commands = changes(KEY, before ?? assert.fail(), after ?? assert.fail(), undefined);
  const permit = allowEdits();
  permit([["WATCH", KEY]]);
  permit([["MULTI"]]);
  permit([...commands, ["EXEC"]]);
  return commands.map((command) => command.join(" "));
}

describe("saving a RedisJSON document", () => {
  it("sends only the paths that have changed", () => {
    assert.deepEqual(save('"Ada"', '"Eve"'), ['JSON.SET doc $["name"] "Eve"']);
    assert.deepEqual(save("1.5]", "2.50]"), ['JSON.SET doc $["scores"][1] 2.50']);
    assert.deepEqual(save('"name"', '"first name"'), ['JSON.SET doc $["first name"] "Ada"', 'JSON.DEL doc $["name"]']);
    assert.deepEqual(save("{", "{\n  "), []);
  });

  it("counts the doubles that it must write again", () => {
    const count = (from: string, to: string) => listJsonChanges(STORED, STORED.replace(from, to)).endangered;
    assert.deepEqual([count("Ada", "Eve"), count("1.5]", "1.5,2]"), count('"c":1', '"c":2')], [0, 1, 1]);
    assert.deepEqual(save("1.5]", "1.5,2]"), [`JSON.SET doc $["scores"] [${DOUBLE},1.5,2]`]);
  });

  it("gives the typed document", async () => {
    const name = fc.constantFrom("a", "b", "c d", "7", 'q"', "");
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom(1, "x", null, "[", ","),
        fc.array(tie("value"), { maxLength: 2 }),
        fc.dictionary(name, tie("value"), { maxKeys: 3, noNullPrototype: true }),
      ),
    }));
    await fc.assert(
      fc.property(value, value, (before, after) => {
        const top = JSON.parse(JSON.stringify({ $: before }));
        for (const [path, json] of listJsonChanges(JSON.stringify(before), JSON.stringify(after)).paths) {
          const steps = ["$", ...[...path.matchAll(/\[(.*?)\]/g)].map(([, step = ""]) => JSON.parse(step))];
          const parent = steps.slice(0, -1).reduce((outer, step) => outer[step], top);
          if (json === undefined) delete parent[steps.at(-1)];
          else parent[steps.at(-1)] = JSON.parse(json);
        }
        assert.deepEqual(top.$, after);
      }),
      { numRuns: 2_000 },
    );
  });
});
