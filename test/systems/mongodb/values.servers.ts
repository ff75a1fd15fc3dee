// @needs own:mongodb python

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { mongodb, startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn, stopIn } from "../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../src/core/address";
import { parseDocument } from "../../../src/systems/mongodb/bson/parse";
import type { Fields } from "../../../src/systems/mongodb/bson/write";
import { unchanged } from "../../../src/systems/mongodb/edits/changes";
import { planned, told } from "../../support/editor";
import { facts, NEVER, readForEditor, say } from "../../support/session";
import { describeMongodb } from "./own-server";
import { apply, pymongo, type ShopEditor, shopEditors } from "./shop-editor";

describeMongodb("what MongoDB edits write and destroy", () => {
  let server: OwnNeighbour;
  let editor: ShopEditor;
  const open = shopEditors();
  const tell = (...commands: Fields[]) => tellMongodb(server.port, "shop", ...commands);
  const add = (insert: string, fields: string) => tell({ insert, documents: [parseDocument(`{ _id: 1, ${fields} }`)] });
  const read = (expression: string) => pymongo(server.port, expression);

  before(async () => {
    server = await startOwn(mongodb);
  });
  beforeEach(async () => {
    editor = await open(server.port, "", { rules: { "shop.packed.body": "gzip > json" } });
  });
  after(() => server?.stop());

  it("keeps number types in nested documents and shifted arrays, and names those that change", async () => {
    await add(
      "types",
      'a: 5.5, b: { c: 5000000000 }, d: NumberDecimal("1"), e: [1.5, 2], f: [{ n: 1 }, { n: 2.5 }], g: 1, h: 1.5',
    );
    const plan = await editor.save(
      "types",
      1,
      "a: 6, b: { c: 7 }, d: 0.10, e: [2], f: [{ n: 3 }, { n: 1 }], g: 5000000000, h: NumberInt(2)",
    );
    await apply(plan);
    const values = '[d["a"], d["b"]["c"], d["d"], d["e"][0], d["f"][0]["n"], d["f"][1]["n"], d["g"], d["h"]]';
    assert.equal(
      await read(
        `", ".join(f"{type(v).__name__} {json.dumps(v, default=str)}" for d in db.types.find() for v in ${values})`,
      ),
      'float 6.0, Int64 7, Decimal128 "0.10", int 2, float 3.0, int 1, Int64 5000000000, int 2',
    );
    assert.match(
      planned(plan),
      /2 of 4 array items in: e, f Types that change: g \(int32 → int64\), h \(double → int32\) New values: a: 6.0/,
    );
    assert.match(planned(await editor.save("types", 1, "a: 6")), /Deletes 6 of 8 fields: b.c, d, e, f, g, h/);
  });

  it("gives the editor the facts of a document, and lets it follow only one that an index finds", async () => {
    await add("visible", 'state: "new", total: 1.5');
    await tell({ create: "viewed", viewOn: "visible", pipeline: [] });
    const open = (name: string) => readForEditor(editor.session, child(root("p", "mongodb"), "shop", name, "1"));
    const bytes = await read('len(__import__("bson").encode(db.visible.find_one()))');
    const { header, rereading } = await open("visible");
    assert.deepEqual([header, rereading], [`shop.visible · ${bytes} B · 3 fields`, "noTrace"]);
    assert.equal((await open("viewed")).rereading, undefined);
  });

  it("gives a new document the number types of its neighbors, and names what else differs", async () => {
    const fields = '_class: "shop.Order", n: NumberLong(1), price: NumberDecimal("1.5"), at: new Date(), tags: ["a"]';
    await tell({ insert: "usual", documents: [1, 2, 3].map((id) => parseDocument(`{ _id: ${id}, ${fields} }`)) });
    const usual = await editor.insert(
      "usual",
      '{ _id: 4, _class: "shop.Order", n: 5, price: 0.10, at: null, tags: [], more: 1 }',
    );
    assert.deepEqual(usual.sideEffects, []);
    await apply(usual);
    assert.deepEqual(await read('[type(db.usual.find_one(4)[f]).__name__ for f in ("n", "price", "more")]'), [
      "Int64",
      "Decimal128",
      "int",
    ]);
    assert.match(
      planned(await editor.insert("usual", '{ n: 1, price: 1, at: "2026-01-02", tags: "a" }')),
      /other documents: _id \(int32 → objectId\), at \(date → string\), tags \(array → string\) It lacks .*: _class /,
    );
  });

  it("accepts a fraction among plain integers, and a document without the optional fields", async () => {
    const create = (insert: string, fields: (id: number) => string) =>
      tell({
        insert,
        documents: Array.from({ length: 15 }, (_, id) => parseDocument(`{ _id: ${id}, ${fields(id)} }`)),
      });
    const warnings = async (collection: string, fields: string) =>
      (await editor.insert(collection, `{ _id: 99, ${fields} }`)).sideEffects.map(say);
    await create("plain", (id) => `name: "a", price: 10, deletedAt: null, __v: 0${id > 2 ? ', coupon: "x"' : ""}`);
    assert.deepEqual(await warnings("plain", 'name: "b", price: 10.5'), []);
    assert.deepEqual(await warnings("plain", "price: 1"), ["It lacks fields that all checked documents have: name"]);
    await create("mapped", () => '_class: "A", n: 1');
    assert.match(`${await warnings("mapped", '_class: "A", n: 1.5')}`, /n \(int32 → double\)/);
  });

  it("refuses clear text in a field that is encrypted in this document or in others", async () => {
    const card = 'card: BinData(6, "AQIDBA==")';
    await add("secret", `name: "a", pay: { ${card} }`);
    await tell({ insert: "secret", documents: [{ _id: 2 }] });
    const refusal = { code: "invalid", message: /encrypted, .* clear text: pay\.card/ };
    await assert.rejects(editor.insert("secret", '{ pay: { card: "4222" } }'), refusal);
    for (const id of [1, 2]) await assert.rejects(editor.save("secret", id, 'pay: { card: "4222" }'), refusal);
    assert.deepEqual((await editor.save("secret", 1, `name: "b", pay: { ${card} }`)).sideEffects, []);
  });

  it("names the fields of object mappers that a save deletes or leaves behind", async () => {
    const warnings = async (collection: string, fields: string) =>
      (await editor.save(collection, 1, fields)).sideEffects.map(say).join("\n");
    await add("spring", '_class: "A", version: 3, n: 1');
    assert.match(await warnings("spring", '_class: "A", version: 3, n: 2'), /^version is not incremented/);
    assert.equal(await warnings("spring", '_class: "A", version: 4, n: 2'), "");
    assert.match(await warnings("spring", "n: 2"), /^Object mappers need .*: _class, version$/);
    await add("mongoose", "__v: 0, version: 1, n: 1, list: [1, 2]");
    assert.equal(await warnings("mongoose", "__v: 0, version: 1, n: 2, list: [1, 2]"), "");
    assert.match(await warnings("mongoose", "__v: 0, version: 1, n: 1, list: [2]"), /^__v is not incremented/);
  });

  it("shows the TTL and the cap that delete documents in the collection's tooltip", async () => {
    await tell(
      { createIndexes: "expiring", indexes: [{ name: "ttl", key: { at: 1 }, expireAfterSeconds: 7_200 }] },
      { create: "readings", timeseries: { timeField: "time" }, expireAfterSeconds: 60 },
      { create: "ring", capped: true, size: 4_096, max: 5 },
    );
    const tooltip = async (name: string) =>
      facts(await editor.session.describe(child(root("p", "mongodb"), "shop", name), NEVER));
    assert.equal((await tooltip("expiring"))["Time to live"], "2 h after at");
    assert.equal((await tooltip("readings"))["Time to live"], "1 min after time");
    assert.equal((await tooltip("ring"))["Capped at"], "4 KB or 5 documents");
  });

  it("warns before a chunk of GridFS or a data key is deleted", async () => {
    await add("fs.chunks", 'files_id: 7, n: 0, data: BinData(0, "YQ==")');
    await add("vault", 'keyMaterial: BinData(0, "YQ=="), masterKey: { provider: "local" }');
    assert.match(planned(await editor.delete("fs.chunks", 1)), /chunk of a GridFS file/);
    assert.match(planned(await editor.delete("vault", 1)), /This is a data key/);
  });

  it("writes the shell's forms as pymongo reads them", async () => {
    await apply(
      editor.insert(
        "forms",
        `{ now: new Date(), old: new Date(Date.now() - 3600*1000), r: RegExp("a", "i"),
      t: Timestamp({ t: 1, i: 2 }), b: Binary.createFromBase64("YQ=="), n: NumberLong(9007199254740993) }`,
      ),
    );
    assert.deepEqual(
      await read('[[d["old"] < d["now"], d["r"].pattern, d["t"], d["b"], str(int(d["n"]))] for d in db.forms.find()]'),
      [[true, "a", "Timestamp(1, 2)", "b'a'", "9007199254740993"]],
    );
  });

  it("refuses what would be read back as something else", async () => {
    for (const [document, message] of [
      ["{ a: new Date(2026, 2, 4) }", /Accepted forms/],
      ["{ a: [{ b: 1, b: 2 }] }", /occur twice.*a.b/],
      ['{ a: BinData(2, "YQ==") }', /wrong length/],
      [Buffer.from('{ a: "Zoë" }', "latin1"), /not UTF-8/],
      [`{ a: "${"x".repeat(2 ** 24)}" }`, /limit/],
    ] as const)
      await assert.rejects(apply(editor.insert("refused", document)), message);
    assert.equal(await read("db.refused.count_documents({})"), 0);
  });

  it("checks changed binary fields against their rule", async () => {
    await add("packed", 'body: BinData(0, "YQ==")');
    await apply(editor.save("packed", 1, 'body: BinData(0, "YQ=="), n: 1'));
    await assert.rejects(editor.save("packed", 1, 'body: BinData(0, "Yg==")'), /does not match the format/);
    await assert.rejects(editor.save("packed", 1, 'body: { "$gzip > json": {} }'), /decoded form/);
    await apply(editor.save("packed", 1, `body: BinData(0, "${gzipSync("[1]").toString("base64")}")`));
    assert.equal(await read('__import__("gzip").decompress(db.packed.find_one()["body"]).decode()'), "[1]");
  });

  it("announces what the server stores differently", async () => {
    await add("stamps", "n: 1");
    const plan = await editor.save(
      "stamps",
      1,
      't: Timestamp(0, 0), a: { t: Timestamp(0, 0) }, b: { $numberlong: "1" }',
    );
    assert.match(planned(plan), /current time in: t Stored as plain fields.*: b.\$numberlong/);
    await apply(plan);
    assert.deepEqual(await read('[[d["t"].time > 0, d["a"]["t"].time] for d in db.stamps.find()]'), [[true, 0]]);
  });

  it("states what a capped collection evicts, and refuses one that was capped after the plan", async () => {
    const early = await editor.insert("log", "{}");
    await tell({ create: "log", capped: true, size: 4096, max: 2 });
    await assert.rejects(apply(early), { code: "changed" });
    await add("log", "");
    for (const [id, loss] of [
      [2, /has room now/],
      [3, /oldest of 2 documents/],
    ] as const) {
      const plan = await editor.insert("log", `{ _id: ${id} }`);
      assert.match(planned(plan), loss);
      await apply(plan);
    }
    assert.deepEqual(await read('db.log.distinct("_id")'), [2, 3]);
  });

  it("states when a TTL deletes the document", async () => {
    await tell(
      { createIndexes: "ttl", indexes: [{ key: { "a.at": 1 }, name: "ttl", expireAfterSeconds: 60 }] },
      { create: "series", timeseries: { timeField: "at" }, expireAfterSeconds: 60 },
    );
    const [past, future] = ['{ at: ISODate("2001-01-01") }', '{ at: ISODate("2999-01-01") }'];
    await add("ttl", `a: ${future}`);
    assert.match(
      planned(await editor.insert("ttl", `{ a: ${future} }`)),
      /expires at 299[89]-\d\d-\d\d \d\d:\d[16]:00\.000 UTC/,
    );
    assert.match(planned(await editor.save("ttl", 1, `a: [${future}, ${past}]`)), /already expired/);
    assert.match(planned(await editor.insert("series", past)), /already expired/);
    assert.doesNotMatch(planned(await editor.save("ttl", 1, `a: ${future}, n: 1`)), /TTL/);
  });

  it("compares text exactly in a case-insensitive collection", async () => {
    await tell({ create: "names", collation: { locale: "en", strength: 1 } });
    await add("names", 'name: "ANN"');
    await tell({ delete: "names", deletes: [{ ...unchanged(parseDocument('{ _id: 1, name: "ann" }')), limit: 1 }] });
    await apply(editor.save("names", 1, 'name: "Ann"'));
    assert.deepEqual(await read('db.names.distinct("name")'), ["Ann"]);
  });

  // Last, because it turns on authentication.
  it("tells a restricted user what is unknown, and keeps values out of failures", async () => {
    const privileges = [{ resource: { db: "shop", collection: "own" }, actions: ["find", "insert"] }];
    const password = "a password";
    await tellMongodb(
      server.port,
      "admin",
      { createRole: "add", privileges, roles: [] },
      { createUser: "ann", pwd: password, roles: ["add"] },
    );
    await stopIn(server.dir);
    await startMongodb(server, ["--auth"]);
    const ann = await open(server.port, "", { user: "ann", secrets: { password } });
    const plan = await ann.insert("own", '{ _id: 1, card: "private", at: ISODate("2026-01-01") }');
    await apply(plan);
    const report = told(await apply(ann.delete("own", 1))).join();
    assert.match(report, /^Not deleted: 1. Your user is not authorized to/);
    assert.doesNotMatch(report, /private/);
    assert.match(planned(plan), /is not authorized to check whether this collection is capped.*whether a TTL index/);
  });
});
