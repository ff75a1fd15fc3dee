import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { createDecoder } from "../../../src/decoders/decode";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";

const { signal } = new AbortController();
const { text, packed } = JSON.parse(readFileSync("test/decoders/vectors/packed.json", "utf8")) as {
  readonly text: string;
  readonly packed: Readonly<Record<string, string>>;
};
const vector = (name: string) => Buffer.from(packed[name] ?? "", "base64");
const decoder = createDecoder({});
const source = { name: "/data/part-00000", role: "value" } as const;

describe("compressed text without a rule", () => {
  for (const name of ["snappy/hadoop", "lz4/hadoop", "deflate/hadoop", "bzip2/hadoop", "gzip"]) {
    it(`is text: ${name}`, async () => {
      const { value, problems } = await decoder.decode(vector(name), source, signal);
      assert.deepEqual([value, problems], [text, undefined]);
    });

    it(`is text up to a cut, which is named: ${name}`, async () => {
      const cut = vector(name).subarray(0, name.startsWith("bzip2") ? -5 : 200);
      const [codec = ""] = name.split("/");
      for (const { value, problems } of [
        await decoder.decode(cut, source, signal),
        await decoder.decodeAs(cut, codec, source, signal),
      ]) {
        assert.ok(typeof value === "string" && value.length > 100 && text.startsWith(value));
        assert.equal(problems?.length, 1);
        assert.match(JSON.stringify(problems), /truncated/);
      }
    });
  }

  it("names the cut of a small table, wherever it is", async () => {
    const whole = gzipSync("id,city\n1,Lyon\n2,上海\n3,Austin\n");
    for (let length = 3; length < whole.length; length++) {
      const outcome = await openTable(bytesSource(whole.subarray(0, length)), "a.csv.gz", signal)
        .then(async (table) => JSON.stringify(await table.rows(0, 100, signal)))
        .catch(String);
      assert.match(outcome, length >= whole.length - 10 ? /Lyon.*truncated/ : /truncated/, `${length}: ${outcome}`);
    }
  });
});
