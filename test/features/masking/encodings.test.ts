// @needs nothing @gate

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { deflateRawSync, deflateSync, gzipSync } from "node:zlib";
import type { Decoded } from "../../../src/core/values/decoded";
import { decodedLine } from "../../../src/core/values/decoded-json";
import { parseJson } from "../../../src/decoders/values/json";
import { compileMask } from "../../../src/features/masking/mask";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import cacheClients from "../../decoders/vectors/cache-clients.json";
import { CANARY } from "../../safety/fixtures/canaries";
import { maskText, maskValue } from "./anonymous";
import { drawStack } from "./encoding-stacks";
import libraries from "./vectors/libraries.json";
import printed from "./vectors/printed.json";

const mask = compileMask({ mask: ["card", "*.email"] }, decodeEmbedded);
const show = async (value: Decoded) => decodedLine(await maskValue(value, mask));
const toBase64 = (text: string) => Buffer.from(text).toString("base64");

/** A text as a string, inside a log line, and parsed if it is JSON. */
const listPlacements = (text: string): readonly Decoded[] => [
  text,
  `ERROR ${JSON.stringify({ reason: text })}`,
  ...(/^(?:\[?\{"|\[-?\d)/.test(text) ? [parseJson(text)] : []),
];

async function assertHidden(text: string): Promise<void> {
  for (const value of listPlacements(text)) {
    const shown = await show(value);
    assert.match(shown, /\[(masked|withheld)\]/);
    assert.doesNotMatch(shown, new RegExp(`${CANARY}|[\\w/-]{44}|[\\w+/-]{56}|(\\d+, ?){9}`));
  }
}

async function assertKept(text: string): Promise<void> {
  for (const value of listPlacements(text)) assert.equal(await show(value), decodedLine(value));
}

describe("masking of encoded and quoted values", () => {
  for (const [name, { secret, harmless }] of Object.entries({ ...libraries, ...printed }))
    it(`hides a password, and keeps another field: ${name}`, async () => {
      await assertHidden(secret);
      await assertKept(harmless);
    });

  it("gives the same result for any secret in a random stack of encodings", async () => {
    for (let seed = 0; seed < 200; seed++) {
      const { name, wrap } = drawStack(seed);
      const showAll = (secret: string) => Promise.all(listPlacements(wrap("email", secret)).map(show));
      assert.deepEqual(await showAll(CANARY), await showAll("another-0ne"), name);
    }
  });

  it("does so in a large log", async () => {
    const log = "INFO GET /a?q=green%20tea&amp;n=1 took 3 ms\n".repeat(2_000);
    for (let seed = 200; seed < 220; seed++) {
      const { name, wrap } = drawStack(seed);
      const maskLog = (secret: string) => maskText(`${wrap("email", secret)}\n[log]\n${log}`, mask);
      assert.ok((await maskLog(CANARY)) === (await maskLog("another-0ne")), name);
    }
  });

  it("keeps a harmless record in a random stack of encodings", async () => {
    for (let seed = 0; seed < 100; seed++) {
      const { name, wrap } = drawStack(seed);
      const text = wrap("status", "shipped");
      assert.equal(await maskText(text, mask), text, name);
    }
  });

  it("reads in Base64 what cache clients write", async () => {
    const pages = compileMask({ mask: ["page"] }, decodeEmbedded);
    for (const name of ["dalli/cart", "phpredis/lz4", "phpredis/lzf", "rails/7.1-cart", "symfony/deflate"] as const) {
      const [, base64 = ""] = cacheClients[name].split(" ");
      assert.equal(await maskText(base64, pages), "[withheld]", name);
      assert.equal(await maskText(base64, mask), base64, name);
    }
  });

  it("withholds what it cannot examine", async () => {
    for (const [name, text] of Object.entries({
      "too deep": Array.from({ length: 10 }).reduce<string>(toBase64, "nothing to hide"),
      "too large": deflateSync(Buffer.alloc(20_000_000, "a b")).toString("base64"),
      "too many escapes": `a%${"25".repeat(300)}20b`,
      "unknown bytes without a header": deflateRawSync(
        `\0\x01${CANARY} ${"and some other words, ".repeat(9)}`,
      ).toString("base64"),
      truncated: gzipSync("nothing to hide").subarray(0, -9).toString("base64"),
      "an unknown codec": cacheClients["python/xz"].split(" ")[1] ?? "",
      "Avro without its schema": toBase64(`\0\0\0\0\x09\x18${CANARY}visible`),
    }))
      assert.equal(await maskText(text, mask), "[withheld]", name);
  });

  it("masks secrets by their shape", async () => {
    for (const [form, secret = CANARY] of [
      ["smtp://ann@shop:…@mail"],
      ['{"dsn":"mysql:\\/\\/app:…@db"}'],
      ["/a?token\\u003d…"],
      ["postgres://app:…@db", `ab/${CANARY}`],
      ["postgres://app:…@db", `12/${CANARY}`],
      ["app:…@tcp(db:3306)/shop", `a:b@${CANARY}`],
      ["jdbc:oracle:thin:app/…@db:1521/shop"],
      ["curl -s -u ann:… https://x.test"],
      ["bearer …"],
      ["Bearer …", `12|${CANARY}`],
      ["Basic …", toBase64(`ann:${CANARY}`)],
      ['{"OTPCode":"…"}'],
      ['{"JWTKey":"…"}'],
    ] as const)
      assert.equal(await maskText(form.replace("…", secret), mask), form.replace("…", "[masked]"));
  });

  for (const form of [
    '{"type":"password","value":"…"}',
    '{"Type":"http://schemas.test/claims/email","Value":"…"}',
    '{"property":"card","children":[{"property":"number","value":"…"}]}',
    '{"propertyPath":"user.email","invalidValue":"…"}',
    '{"columns":["id","card"],"data":[[1,"…"]]}',
    '{"files_id":1,"n":1,"data":"7,…"}',
    "- name: DB_PASSWORD\n  value: …",
    '<input type="password" value="…">',
    '{"sql":"UPDATE u SET email=$1","parameters":["…"]}',
    '{"bindings":["…"],"query":"select * from `u` where `email` like ?"}',
    '{"call":["update u set email = ?",["…"]]}',
    '{"message":"execute a: select 1 from u where email = $1","detail":"Parameters: $1 = \'…\'"}',
    "LOG:  execute a: select 1 from u where email = $1\nDETAIL:  parameters: $1 = '…'",
    "==>  Preparing: update u set email = ?\n==> Parameters: …(String)",
    "==> Parameters: …(String)",
    "binding parameter [1] as [VARCHAR] - […]",
    'query failed: SELECT 1 FROM u WHERE email IN ($1) -- PARAMETERS: ["…"]',
    "(0.001) UPDATE u SET email = 'x' WHERE id = 1; args=('…', 1); alias=default",
    'User Load (0.3ms)  SELECT 1 FROM u WHERE (email LIKE $1)  [[nil, "…"]]',
    'User Load (0.3ms)  SELECT 1 FROM u WHERE email IN ($1)  [["email", "…"]]',
    "select 1 from u where lower(email) like '…'",
    '{:id 1, :user/email "…"}',
    '{:card\n {:number "…"}}',
    "rows:\n id | card\n----+------\n  1 | …\n(1 row)",
    "-[ RECORD 1 ]--\nid   | 1\ncard | …",
    "Key (email)=(…) already exists",
    "Failing row contains (7, …, null).",
    "Duplicate entry '…' for key 'users.users_email_unique'",
    "with unique index 'IX_Users_Email'. The duplicate key value is (…).",
    "Path `password` (`…`) is shorter than the minimum",
    "Field required [type=missing, input_value={'user': 'ann', 'pass...…'}, input_type=dict]",
  ])
    it(`hides the value in ${JSON.stringify(form)}`, () => assertHidden(form.replace("…", CANARY)));

  it("keeps ordinary data that looks similar", async () => {
    for (const text of [
      '{"type":"password_reset","data":{"user":7}}',
      '{"path":"/account/password","status":200}',
      '{"type":"card","amount":12}',
      "[1,72,85,90,66,78,81,69,77,88,73,75,80]",
      "https://x.test:8443/users/ann@shop",
      "hdfs://namenode:8020/user/ann@REALM",
      "bearer securities and basic training",
      "C:\\new\\table\\AbstractSingletonProxyFactoryBean.java",
      "Key (order_id)=(7) already exists",
      JSON.stringify(["Error: invalid token\n    at run (job.js:1)"]),
      `sent ${JSON.stringify({ subject: "Hello, password reset\nBye" })}`,
      '[{"id":1,"n":2},"card"]',
      '{"sql":"select id from u where id = ?","params":[7]}',
      "start\nINFO  sending email\nINFO  done",
      "start\n12:00 | INFO | email | sent\n12:01 | INFO | email | sent",
      'Traceback:\n  File "a.py", line 1\n    return token\n  File "b.py", line 2',
      "100% of a+b",
      "a".repeat(1_000),
    ])
      await assertKept(text);
    for (let at = 0; at < 200; at++)
      for (const encoding of ["hex", "base64url"] as const)
        await assertKept(createHash("sha256").update(`${at}`).digest(encoding));
  });
});
