import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import { compileKernels } from "../../src/core/wasm/kernel";
import * as layout from "../../src/decoders/json/layout";
import "../../src/core/binary/crc32";
import "../../src/decoders/compression/lz4-kernel";
import "../../src/decoders/compression/snappy-kernel";
import "../../src/decoders/json/kernel";
import "../../src/features/search/literal-kernel";
import "../../src/systems/kafka/search/special-bytes";

describe("the kernels in WebAssembly", () => {
  it("all compile, so that their tests do not compare JavaScript with itself", () => {
    const sources = join(REPOSITORY, "src");
    const definitions = readdirSync(sources, { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".ts"))
      .flatMap((path) => readFileSync(join(sources, path), "utf8").match(/= defineKernel\(/g) ?? []);
    const kernels = compileKernels();
    assert.equal(kernels.length, definitions.length, "Import each module with a kernel above.");
    assert.deepEqual(kernels.map(Boolean), definitions.map(Boolean));
  });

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
