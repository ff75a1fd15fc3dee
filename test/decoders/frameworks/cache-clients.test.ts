// @needs nothing @gate

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { Budget, LimitError } from "../../../src/decoders/budget";
import { unfastlz, unlzf } from "../../../src/decoders/compression/lzf";
import { createDecoder } from "../../../src/decoders/decode";
import { decodeIgbinary } from "../../../src/decoders/values/igbinary";
import { decodeMarshal } from "../../../src/decoders/values/marshal";
import { formatText, mayBeEncoded, problemLines } from "../../../src/systems/kit/decoded-value";
import { NEVER } from "../../support/session";
import { canonical } from "../canonical";
import { spoiled, survives } from "../spoiled";
import { CACHE_SAMPLES } from "./cache-samples";

const decoder = createDecoder({});
const source = (flags?: number) => ({ name: "key", role: "value", isCached: true, flags }) as const;
const decode = (bytes: Uint8Array, flags?: number) => decoder.decode(bytes, source(flags), NEVER);
const sample = (name: string) => CACHE_SAMPLES.find((one) => one.name === name) ?? assert.fail(name);

const PAGE = `"${"abc ".repeat(600)}"`;
const CART = `{"id":7,"page":${PAGE}}`;
const ORDER = '{"$Order":{"id":7,"note":"Tromsø","total":12.5}}';
const PAID = '{"$enum":"Status:Paid"}';
const TIME = '"2026-03-04T10:30:00.250000Z"';

/** The format of each sample, and the value that its script has stored. */
const EXPECTED: Readonly<Record<string, readonly [format: string, value: string | RegExp]>> = {
  "dalli/cart": ["zlib > marshal", CART],
  "dalli/integer": ["marshal", "7"],
  "dalli/types": [
    "marshal",
    '{"integers":[0,122,123,-124,70000,-70000,1099511627776,-1180591620717411303424],' +
      `"others":[null,true,false,"0xff",{"$Regexp":"a+"},{"$Class":"String"}],"time":${TIME},"name":"ana","list":[1.5],` +
      '"total":{"$BigDecimal":"18:0.125e2"},"half":{"$Rational":[1,2]},"order":{"$Order":{"id":7}},' +
      `"customer":{"$Customer":{"name":"Tromsø"}},"counts":{"größe":1},"again":[${TIME},"ana",[1.5],"time"]}`,
  ],
  "php-memcache/cart": ["zlib > php", CART],
  "php-memcache/integer": ["text", '"65"'],
  "php-memcached/array": ["igbinary", '{"id":7}'],
  "php-memcached/cart": ["fastlz > igbinary", CART],
  "php-memcached/double": ["text", '"1.5"'],
  "php-memcached/large": ["fastlz > text", /^"far away and long ago x{20000}far away and long ago y{50000}"$/],
  "php-memcached/page": ["fastlz > text", PAGE],
  "php-memcached/types": [
    "igbinary",
    '{"integers":{"a":-1,"b":300,"c":-70000,"d":9223372036854775807,"e":-9223372036854775808},' +
      '"others":{"a":null,"b":true,"c":false,"d":"","e":"0xff","f":{},"g":"a"},' +
      `"count":3,"token":{"$Token":"t-1"},"status":${PAID},"order":${ORDER},"list":{"a":1},` +
      `"again":{"count":3,"status":${PAID},"order":${ORDER},"list":{"a":1},"new":${ORDER}}}`,
  ],
  "php-memcached/zlib-json": ["zlib > json", CART],
  "php-memcached/zlib-msgpack": ["zlib > msgpack", CART],
  "php-memcached/zlib-php": ["zlib > php", CART],
  "phpredis/integer": ["igbinary", "7"],
  "phpredis/lz4": ["lz4 > igbinary", CART],
  "phpredis/lzf": ["lzf > igbinary", CART],
  "phpredis/lzf-text": ["lzf > text (a guess)", '"hello"'],
  "phpredis/none": ["igbinary", CART],
  "phpredis/twice": ["igbinary > php", CART],
  "phpredis/zstd": ["zstd > igbinary", CART],
  "pylibmc/cart": ["zlib > pickle", CART],
  "pymemcache/small": ["pickle", '{"id":7}'],
  "python-memcached/cart": ["zlib > pickle", CART],
  "python-memcached/small": ["pickle", '{"id":7}'],
  "python/xz": ["bytes", /^"0xfd377a/],
  "rails/6.1-cart": ["marshal", /^\{"\$ActiveSupport::Cache::Entry":\{"value":\{"id":7,"page":"(abc ){600}"\},/],
  "rails/6.1-small": ["marshal", /^\{"\$ActiveSupport::Cache::Entry":\{"value":\{"id":7\},"version":null,/],
  "rails/7.0-cart": ["marshal > rails > zlib > marshal", `[${CART}]`],
  "rails/7.0-small": ["marshal > rails > marshal", '[{"id":7}]'],
  "rails/7.1-cart": ["marshal > rails > zlib > marshal", CART],
  "rails/7.1-page": ["marshal > rails > zlib > text", PAGE],
  "rails/7.1-small": ["marshal > rails > marshal", '{"id":7}'],
  "spymemcached/byte": ["int16 (a guess)", "-3"],
  "spymemcached/date": ["int64 (a guess)", '"2026-03-04T10:30:00.000Z"'],
  "spymemcached/double": ["double (a guess)", "12.5"],
  "spymemcached/float": ["float (a guess)", "1.5"],
  "spymemcached/integer": ["int32 (a guess)", "-7"],
  "spymemcached/long": ["int64 (a guess)", "65"],
  "spymemcached/page": ["gzip > text", /^"(abc ){6000}"$/],
  "spymemcached/zero": ["int32 (a guess)", "0"],
  "symfony/default": ["igbinary", CART],
  "symfony/deflate": ["deflate > igbinary", CART],
  "symfony/tags": ["symfony > igbinary", CART],
};

describe("what cache clients store", () => {
  for (const { name, flags, bytes } of CACHE_SAMPLES)
    it(`is decoded: ${name}`, async () => {
      const [format, value] = EXPECTED[name] ?? assert.fail("no expectation");
      const decoding = await decode(bytes, flags);
      assert.equal(formatText(decoding), format);
      if (typeof value === "string") assert.equal(canonical(decoding.value), value);
      else assert.match(canonical(decoding.value), value);
      assert.deepEqual(
        problemLines(decoding),
        format === "bytes" ? ["xz: Values compressed with xz cannot be read."] : [],
      );
      assert.equal(mayBeEncoded(bytes, source(flags), decoder), format !== "text");
    });

  const prefixed = (prefix: string, bytes: Uint8Array) => Buffer.concat([Buffer.from(prefix, "latin1"), bytes]);
  const snappy = Buffer.from(
    "8hJMeyJpZCI6NywicGFnZSI6ImFiYyD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BAD+BABuBAAEIn0=",
    "base64",
  );
  for (const [format, bytes] of Object.entries({
    snappy,
    brotli: brotliCompressSync(CART),
    "base64 > gzip": Buffer.from(gzipSync(CART).toString("base64")),
    "magento > zlib": prefixed("gz:\x1f\x8b", deflateSync(CART)),
    "magento > snappy": prefixed(":sn:", snappy),
  }))
    it(`is decompressed: ${format}`, async () => {
      const decoding = await decode(bytes);
      assert.deepEqual([formatText(decoding), canonical(decoding.value)], [`${format} > json`, CART]);
      assert.ok(mayBeEncoded(bytes, source(), decoder));
    });

  it("is text if it only begins like a compressed value", async () => {
    for (const written of [":gz:notes", "H4sIsAToken"]) {
      const { value, problems } = await decode(Buffer.from(written));
      assert.deepEqual([value, problems], [written, undefined]);
    }
  });

  it("has a problem if it is known to be compressed, and cannot be decompressed", async () => {
    const compressed = CACHE_SAMPLES.filter(
      ({ name, flags }) => flags && /zlib|fastlz|gzip/.test(EXPECTED[name]?.[0] ?? ""),
    );
    for (const { name, flags, bytes } of compressed.filter(({ flags }) => flags !== 1))
      assert.ok((await decode(bytes.subarray(0, -6), flags)).problems?.length, name);
    assert.match(problemLines(await decode(Buffer.of(0xff, 0xfe, 0xfd), 8)).join(), /flags mark it as compressed/);
  });

  it("is a little-endian number if its flags are Enyim's, and its length fits", async () => {
    const [int32, double] = [0x109, 0x10e];
    assert.equal((await decode(Buffer.from("f9ffffff", "hex"), int32)).value, -7);
    assert.equal((await decode(Buffer.from("0000000000002940", "hex"), double)).value, 12.5);
    assert.deepEqual((await decode(Buffer.from("f9ffff", "hex"), int32)).format, ["bytes"]);
  });

  it("is text whatever flags an application has chosen", async () => {
    for (let flags = 0; flags < 0x900; flags++) {
      const { format, problems } = await decode(Buffer.from("Hello, world."), flags);
      assert.deepEqual([format, problems], [["text"], undefined], `${flags}`);
    }
  });

  it("is not seen in hashes", async () => {
    for (let seed = 0; seed < 1_000; seed++) {
      const bytes = createHash("sha256")
        .update(`${seed}`)
        .digest()
        .subarray(0, [8, 16, 32][seed % 3]);
      const decoding = await decode(bytes);
      assert.doesNotMatch(
        formatText(decoding),
        /lz|deflate|snappy|brotli|igbinary|marshal|rails|symfony|utf-16/,
        `${seed}`,
      );
    }
  });

  it("fails in an orderly way if it is damaged", async () => {
    survives(sample("php-memcached/types").bytes, (input) => decodeIgbinary(input, new Budget()));
    survives(sample("dalli/types").bytes, (input) => decodeMarshal(input, new Budget()));
    survives(sample("php-memcached/large").bytes.subarray(4), (input) => unfastlz(input, new Budget()));
    survives(sample("phpredis/lzf").bytes, (input) => unlzf(input, new Budget()));
    for (const { bytes, flags } of CACHE_SAMPLES)
      for (const input of spoiled(bytes, 60))
        assert.doesNotMatch(problemLines(await decode(input, flags)).join(), /Decoding failed/, input.join());
  });

  it("stays within the budget", () => {
    const nested = (head: string, level: string) => Buffer.from(head + level.repeat(10_000), "hex");
    for (const level of ["14010600", "25"])
      assert.throws(() => decodeIgbinary(nested("00000002", level), new Budget()), LimitError);
    for (const level of ["5b06", "6f", "65"])
      assert.throws(() => decodeMarshal(nested("0408", level), new Budget()), LimitError);
    assert.throws(() => decodeMarshal(nested("04085b04ffffff3f", "30"), new Budget({ values: 100 })), LimitError);
    const large = sample("php-memcached/large").bytes.subarray(4);
    assert.throws(() => unfastlz(large, new Budget({ unpacked: 60_000 })), LimitError);
  });
});
