import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Decimal } from "../../src/core/values/decoded";
import { jsonValue, plainValue } from "../../src/core/values/plain-value";
import { parseJson } from "../../src/decoders/values/json";
import { exactJson } from "../../src/observer/operations/exact-json";
import { runMain } from "./run-main";

const LINE = '{"a":12.50,"b":"12.50","c":20.0,"d":[1E3,-0.0],"e":0.10000000000000000001}';

describe("numbers in the output of the command line", () => {
  let file: string;
  before(() => {
    file = join(mkdtempSync(join(tmpdir(), "numbers-")), "rows.jsonl");
    writeFileSync(file, `${LINE}\n{"a":null}\n{"a":"null"}\n`);
  });
  after(() => rmSync(join(file, ".."), { recursive: true }));

  it("are written as they are stored, in rows, hits and groups", async () => {
    const first = async (...args: string[]) => (await runMain([...args, file, "--jsonl"])).stdout.split("\n")[0] ?? "";
    assert.equal(await first("read"), LINE);
    assert.ok((await first("search")).includes(`"cells":${LINE}`));
    assert.equal(
      await first("count", "--by", "a,b,c,e"),
      '{"values":[12.50,"12.50",20.0,0.10000000000000000001],"count":1}',
    );
  });

  it("stay text in the API, as does a value of a decimal type everywhere", () => {
    assert.deepEqual(plainValue(parseJson("[12.50,20.0]")), ["12.50", "20.0"]);
    assert.equal(exactJson(jsonValue([new Decimal("12.50")])), '["12.50"]');
  });

  it("tells null from the text null in a table", async () => {
    const { stdout } = await runMain(["count", file, "--by", "a"]);
    assert.match(stdout, /^null +1/m);
    assert.match(stdout, /^"null" +1/m);
  });
});
