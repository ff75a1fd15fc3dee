import assert from "node:assert/strict";
import { type Decoded, Tagged } from "../../../src/core/values/decoded";
import { plainValue } from "../../../src/core/values/plain-value";
import { parseJson } from "../../../src/decoders/values/json";
import { compileMask } from "../../../src/features/masking/mask";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import { maskText, maskValue } from "./anonymous";

const mask = compileMask({ mask: ["card", "*.email", "customer.phone", "iban*", "手机号"] }, decodeEmbedded);
const masked = async (value: unknown) => plainValue(await maskValue(parseJson(JSON.stringify(value)), mask));
const quoted = JSON.stringify;

describe("masking", () => {
  it("masks secrets in their usual spellings, but not facts about them", () => {
    const secrets = `password db_password DBPASSWORD accessToken x-api-key APIKey api.key Authorization client_secret
      password_hash pwd db_pass Set-Cookie aws_secret_access_key privateKey tokens app:password token2 pAssWord`;
    const others =
      "tokens_used max_tokens token_type passwordChangedAt bypass key secretary author pass_rate tokenizer";
    for (const name of secrets.split(/\s+/)) assert.ok(mask.hides(name), name);
    for (const name of others.split(" ")) assert.ok(!mask.hides(name), name);
  });

  it("matches names at any depth, and paths with any levels between their names", () => {
    const hidden =
      "CARD a.b.card card.number email a.Email customer.phone a.customer.0.home.phone customer_phone ibanNo";
    for (const path of hidden.split(" ")) assert.ok(mask.hides(path), path);
    for (const path of ["discard", "phone", "shop.phone", "customer"]) assert.ok(!mask.hides(path), path);
    assert.ok(compileMask({ mask: ["value.items[0].sku"] }, decodeEmbedded).hides("items.sku"));
  });

  it("exempts the listed names, but not the fields below them", () => {
    const except = ["password-reset", "bull:email:*", "*PageToken", "customer", "*"];
    const own = compileMask({ mask: ["email", "customer.phone"], except }, decodeEmbedded);
    for (const name of ["bull:password-reset:id", "bull:email:7", "nextPageToken"]) assert.ok(!own.hides(name), name);
    for (const name of ["password", "password-reset:token", "email", "bull:a:email", "customer.phone"])
      assert.ok(own.hides(name), name);
    assert.ok(own.enter("bull:email:7").hides("email"));
  });

  it("masks maps, pairs and lists of names and values", async () => {
    assert.deepEqual(
      await masked({
        card: { n: 1 },
        customer: [{ phone: 2 }],
        phone: 3,
        a: [{ value: 4, name: "Token" }, ["email", 5, 6]],
      }),
      {
        card: "[masked]",
        customer: [{ phone: "[masked]" }],
        phone: 3,
        a: [{ value: "[masked]", name: "Token" }, ["email", "[masked]", 6]],
      },
    );
  });

  it("withholds binary data, and ends on values that share parts or contain themselves", async () => {
    assert.equal(await maskValue(Uint8Array.of(10, 2, 0, 255), mask), "[withheld]");
    const cycle = new Map<Decoded, Decoded>([[new Tagged("symbol", "card"), "CANARY"]]);
    let shared: Decoded = cycle.set("self", cycle);
    for (let level = 0; level < 100; level++) shared = [shared, shared];
    assert.doesNotMatch(quoted(plainValue(await maskValue(shared, mask), 1_000)), /CANARY/);
  });

  it("keeps the rest of a text", async () => {
    for (const [given, expected] of [
      ['{"card":{"a":"}"},"n":1,"pwd":12,"b":2}', '{"card":"[masked]","n":1,"pwd":"[masked]","b":2}'],
      [quoted(quoted({ card: 'a"\\', n: 1 })), quoted(quoted({ card: "[masked]", n: 1 }))],
      ["user=bob password=a b\nport=1", "user=bob password=[masked]\nport=1"],
      ["<a><card>1</card><b>2</b></a>", "<a><card>[masked]</card><b>2</b></a>"],
      ["redis://bob:abc@host/0", "redis://bob:[masked]@host/0"],
      ["redis://bob:a%40c@host/0", "redis://bob:[masked]@host/0"],
      ["q=green%20tea%2C%20hot&user%5Bemail%5D=a", "q=green%20tea%2C%20hot&user%5Bemail%5D=[masked]"],
      ["INSERT INTO t (id, n) VALUES (1, 2)", "INSERT INTO t (id, n) VALUES (1, 2)"],
      ["The password was wrong at 12:30", "The password was wrong at 12:30"],
    ] as const)
      assert.equal(await maskText(given, mask), expected);
  });

  for (const [form, given] of Object.entries({
    "a form's body": new URLSearchParams({ "user[password]": "CANARY" }).toString(),
    "a form with a Chinese name": new URLSearchParams({ 手机号: "CANARY" }).toString(),
    "a query with punctuation": `q=${encodeURIComponent(quoted({ password: "a!(CANARY" }))}`,
    "an encoded URL": encodeURI(`/find?q=${quoted({ card: "CANARY" })}`),
    "a colored log": "INFO \x1b[36memail\x1b[0m=CANARY",
    "Chinese text": "手机号：CANARY",
    "a Scala map": "Map(card -> CANARY)",
    "JSON in HTML": "{&quot;card&quot;:&quot;CANARY&quot;}",
    "an INSERT": "insert into users (id, `email`) values (1, 'CANARY')",
    "a table of pandas": { columns: ["id", "card"], index: [0], data: [[1, "CANARY"]] },
    "a change of wal2json": { columnnames: ["id", "email"], columnvalues: [1, "CANARY"] },
    "a JSON Patch": [{ op: "replace", path: "/email", value: "CANARY" }],
    "a JSON Patch in a string": quoted([{ op: "replace", path: "/email", value: "CANARY" }]),
  }))
    it(`masks a field of ${form}`, async () => assert.doesNotMatch(quoted(await masked(given)), /CANARY/));

  it("withholds Base64 with a masked name that is not ASCII", async () => {
    assert.equal(await masked(Buffer.from(quoted({ 手机号: "CANARY" })).toString("base64")), "[withheld]");
  });

  it("leaves no masked value in any form of text", async () => {
    const json = quoted({ id: 1, card: 'x" CANARY' });
    for (const given of [
      `INFO got ${quoted(quoted(json))} ok`,
      '{"c\\u0061rd" :\n "CANARY"}',
      '{"card": "cut CANARY',
      '{"a":"pwd=x","card":{\n"n":"CANARY"}}',
      "{'card': 'it''s CANARY'}",
      "card:\n  number: CANARY\nb: 1",
      "card:\n- a\n- CANARY",
      "User(id=1, password=a, CANARY)",
      "API key: CANARY",
      "/login?user[email]=CANARY",
      '<x:card n="CANARY"/>',
      "<card><card>1</card>CANARY</card>",
      "<name>db.password</name><value>CANARY</value>",
      '[{"value":"CANARY","name":"token"}]',
      '[["card","CANARY"]]',
      'a:1:{s:4:"card";s:6:"CANARY";}',
      "id,card\n1,CANARY",
      "run --password 'a CANARY'",
      `q=${encodeURIComponent(json)}`,
    ])
      assert.doesNotMatch(await maskText(given, mask), /CANARY/, given);
    for (const encoding of ["base64", "hex"] as const)
      assert.equal(await maskText(Buffer.from(json).toString(encoding), mask), "[withheld]");
  });
});
