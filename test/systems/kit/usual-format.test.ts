import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { text } from "../../../src/core/text";
import { createDecoder } from "../../../src/decoders/decode";
import { keyValue } from "../../../src/systems/kit/names/name-address";
import { type ComparedBytes, compareFormats, MAX_COMPARED_BYTES } from "../../../src/systems/kit/usual-format";
import { NEVER, say } from "../../support/session";

type Content = string | Buffer;

/** `pickle.dumps(7)` */
const PICKLE = Buffer.from("80044b072e", "hex");
const BINARY = Buffer.from("fffe0001ff", "hex");
const LARGE_TEXT = Buffer.from("茶".repeat(MAX_COMPARED_BYTES));

const value = (bytes: Content, stored: Partial<ComparedBytes>): ComparedBytes => ({
  label: text("Value"),
  bytes: Buffer.from(bytes),
  source: keyValue(Buffer.from("k")),
  ...stored,
});
const compare = async (...values: ComparedBytes[]) => (await compareFormats(values, createDecoder({}), NEVER)).map(say);
const replacing = async (old: Content, bytes: Content) =>
  (await compare(value(bytes, { replaces: Buffer.from(old) }))).join();
const among = async (neighbors: readonly Content[], bytes: Content) =>
  (await compare(value(bytes, { neighbors: neighbors.map((one) => Buffer.from(one)) }))).join();

describe("the format of a written value", () => {
  it("is reported if it differs from that of the replaced value", async () => {
    const cases: readonly [Content, Content, string][] = [
      [PICKLE, "7", "an integer instead of Python pickle"],
      ["a:1:{i:0;i:1;}", "[1]", "JSON instead of PHP serialize"],
      ['"quoted"', "bare", "plain text instead of JSON"],
      [gzipSync("{}"), gzipSync("x"), "gzip > text instead of gzip > json"],
      ["10.5", "10,5", "plain text instead of a decimal number"],
      ["10", "10,5", "not a 64-bit integer"],
      ['a:1:{i:0;s:3:"old";}', 'a:1:{i:0;s:3:"newer";}', "Check the lengths"],
      [BINARY, "x", "plain text instead of binary data"],
      ["x", PICKLE, "Python pickle instead of plain text"],
      [LARGE_TEXT, BINARY, "binary data instead of plain text"],
    ];
    for (const [old, bytes, formats] of cases) assert.ok((await replacing(old, bytes)).includes(formats), formats);
  });

  it("is reported if it lacks Jackson's class", async () => {
    const user = '{"@class":"com.shop.User","id":1}';
    assert.match(await replacing(user, '{"id":2}'), /no “@class”/);
    assert.match(await among([user, user, user], '{"id":2}'), /no “@class”/);
    for (const json of ['{"id":2,"@class":"com.shop.User"}', '"Ann"']) assert.equal(await replacing(user, json), "");
  });

  it("is not reported for ordinary changes", async () => {
    const cases: readonly [Content, Content][] = [
      ["", PICKLE],
      ["x", "{}"],
      ["x", ""],
      ["1.5", "2"],
      ["10", "10.5"],
      ["10", "10.00"],
      ["1.2", "1.2.1"],
      ['a:1:{i:0;s:3:"old";}', 'a:1:{i:0;s:5:"newer";}'],
      ["true", "yes"],
      ["[INFO] started", "stopped"],
      ["{}", "[1]\n"],
      ["{}", "null"],
      [BINARY, PICKLE],
      [gzipSync("x"), gzipSync("{}")],
      ["{}", LARGE_TEXT],
      [LARGE_TEXT, "x"],
    ];
    for (const [index, [old, bytes]] of cases.entries()) assert.equal(await replacing(old, bytes), "", `${index}`);
  });

  it("is compared with neighbors only if they have a convention", async () => {
    assert.match(await among([PICKLE, PICKLE, "5"], "x"), /instead of Python pickle/);
    assert.match(await among(["{}", "[]", "{}"], "x"), /instead of JSON/);
    assert.match(await among(Array(10).fill("5"), "x"), /instead of an integer/);
    assert.equal(await among(Array(10).fill("5"), "9.99"), "");
    assert.match(await among([...Array(9).fill("9.99"), "5"], "9,99"), /instead of a decimal number/);
    assert.match(await among(['"Ann"', "42", "true"], "Bob"), /instead of JSON/);
    assert.equal(await among(["{}", "42", "true"], "Bob"), "");
    for (const mixed of [[PICKLE, "x"], [BINARY], ["{}", "{}"], ["{}", "{}", "{}", "x"], ["1", "2", "3"]])
      assert.equal(await among(mixed, "x"), "");
  });

  it("is reported for three values, and counted for the others", async () => {
    const warnings = await compare(...Array.from({ length: 5 }, () => value("x", { replaces: PICKLE })));
    assert.deepEqual(warnings.slice(3), ["2 more values have another format."]);
  });
});
