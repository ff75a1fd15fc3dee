import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import * as layout from "../../src/decoders/json/layout";

describe("the kernels in WebAssembly", () => {
  it("have the values of layout.ts where the JSON scanner names a constant", () => {
    const constants = new Map(
      Object.entries(layout).flatMap(([name, value]): [string, number][] =>
        typeof value === "number"
          ? [[name, value]]
          : Object.entries(value).map(([key, one]) => [`${name}.${key}`, one]),
      ),
    );
    const source = readFileSync(join(REPOSITORY, "src/decoders/json/kernel.wat"), "utf8");
    const uses = [...source.matchAll(/(\w+) \(;([\w.]+);\)/g)];
    assert.ok(uses.length > 0);
    for (const [, value, name = ""] of uses) assert.equal(Number(value), constants.get(name), name);
  });
});
