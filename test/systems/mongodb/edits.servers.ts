// @needs own:mongodb python @gate

import assert from "node:assert/strict";
import { tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../src/core/address";
import type { EditPlan } from "../../../src/core/contract/edit";
import type { Session } from "../../../src/core/contract/system";
import { documentsIn, valueAt } from "../../../src/systems/mongodb/bson/elements";
import { formatJson } from "../../../src/systems/mongodb/bson/json";
import { parseDocument } from "../../../src/systems/mongodb/bson/parse";
import { mongodb } from "../../../src/systems/mongodb/system";
import { planned } from "../../support/editor";
import { NEVER, openSystem, say } from "../../support/session";
import { describeMongodb, startReplicaSet } from "./own-server";
import { pymongo } from "./shop-editor";

const ITEMS = child(root("p", "mongodb"), "edits", "items");

describeMongodb("changes of a real MongoDB", () => {
  let server: OwnNeighbour;
  let session: Session;

  before(async () => {
    server = await startReplicaSet();
    const values = { url: `mongodb://127.0.0.1:${server.port}` };
    session = await openSystem(mongodb, "mongodb", values, { access: "edit" });
  });

  beforeEach(async () => {
    const documents = ['{ _id: 1, name: "one", n: NumberLong(5), z: 1.0, 10: "x", a: 1 }', "{ _id: 2 }"].map(
      parseDocument,
    );
    await tellMongodb(
      server.port,
      "edits",
      { delete: "items", deletes: [{ q: {}, limit: 0 }] },
      { insert: "items", documents },
    );
  });

  after(async () => {
    await session?.close();
    await server?.stop();
  });

  const items = async (): Promise<readonly string[]> => {
    const [answer] = await tellMongodb(server.port, "edits", { find: "items", sort: { _id: 1 } });
    return documentsIn(valueAt(answer, "cursor", "firstBatch")).map(formatJson);
  };
  const tell = (written: string) =>
    tellMongodb(server.port, "edits", { update: "items", updates: [{ q: { _id: 1 }, u: parseDocument(written) }] });
  const load = async (id: string) => session.read(child(ITEMS, id), { offset: 0, length: 1e6 }, NEVER);
  const save = (id: string, content: string, loaded: Uint8Array): Promise<EditPlan> => {
    const plan = session.edits?.write?.(child(ITEMS, id), Buffer.from(content), loaded, NEVER);
    assert.ok(plan);
    return plan;
  };
  const plan = (id: string, targets: Parameters<NonNullable<Session["edits"]>["plan"]>[1], answers = {}) => {
    assert.ok(session.edits);
    return session.edits.plan(id, targets, answers, NEVER);
  };

  it("saves a document with the order and the types of its fields", async () => {
    const { bytes, writable } = await load("1");
    assert.equal(writable, true);
    const text = Buffer.from(bytes).toString();
    const saving = await save("1", text.replace('"one"', '"壹"').replace("1.0", "NumberDecimal('1.50')"), bytes);
    assert.equal(say(saving.question), "Save the document 1?");
    assert.match(planned(saving), /Overwrites 2 of 6 fields: name, z Types that change: z \(double → decimal\)/);
    assert.equal((await items())[0]?.includes("壹"), false);
    const { done, failed } = await saving.apply(() => {}, NEVER);
    assert.deepEqual([done.map(say), failed], [["The document 1 was saved."], []]);
    const expected = '{"_id":1,"name":"壹","n":{"$numberLong":"5"},"z":{"$numberDecimal":"1.50"},"10":"x","a":1}';
    assert.deepEqual(await items(), [expected, '{"_id":2}']);
    await assert.rejects(
      saving.apply(() => {}, NEVER),
      { code: "invalid" },
    );
  });

  it("never writes over what somebody else has changed, before the question or after it", async () => {
    const { bytes } = await load("1");
    const saving = await save("1", '{ "_id": 1, "name": "mine" }', bytes);
    await tell('{ name: "ONE", n: NumberLong(5), z: 1.0, 10: "x", a: 1 }');
    await assert.rejects(
      saving.apply(() => {}, NEVER),
      { code: "changed" },
    );
    await assert.rejects(save("1", '{ "_id": 1, "name": "mine" }', bytes), { code: "changed" });
    await assert.rejects(save("3", "{}", bytes), { code: "changed" });
    assert.match((await items())[0] ?? "", /"ONE"/);
  });

  it("notices another type of an equal number, and a change behind a repeated name", async () => {
    for (const [one, other] of [
      ["{ _id: 1, n: 5 }", "{ _id: 1, n: 5.0 }"],
      ["{ _id: 1, n: 5, n: 6 }", "{ _id: 1, n: 5, n: 7 }"],
    ]) {
      await tell(one ?? "");
      const { bytes } = await load("1");
      const saving = await save("1", "{ _id: 1 }", bytes);
      const deleting = await plan("deleteDocument", [child(ITEMS, "1")]);
      await tell(other ?? "");
      await assert.rejects(
        saving.apply(() => {}, NEVER),
        { code: "changed" },
      );
      const { failed } = await deleting.apply(() => {}, NEVER);
      assert.deepEqual(
        failed.map(({ code }) => code),
        ["changed"],
      );
    }
  });

  it("refuses another _id, operators, and what is no document", async () => {
    const { bytes } = await load("1");
    for (const wrong of [
      "{ _id: 3 }",
      "{ name: 1 }",
      '{ _id: "1" }',
      "{ $set: { a: 1 } }",
      "{ _id: 1, $inc: { a: 1 } }",
      "[]",
      "{",
    ])
      await assert.rejects(save("1", wrong, bytes), { name: "Failure", code: "invalid" }, wrong);
  });

  it("clones a document with a new _id and its own types, and starts a new one from the fields of the newest", async () => {
    const bson = '__import__("bson")';
    await pymongo(
      server.port,
      `db.clones.insert_many([{"_id": 0, "n": 5, "long": ${bson}.Int64(5), "double": 5.0, "fee": ${bson}.Decimal128("4.90"),
        "at": ${bson}.DatetimeMS(-1), "uuid": ${bson}.Binary(bytes(16), 3), "mixed": [1, 1.0, {"_id": ${bson}.ObjectId()}]}]
        + [{"_id": id, "n": ${bson}.Int64(id), "name": "Kim"} for id in range(1, 12)])`,
    );
    const clones = { ...ITEMS, path: ["shop", "clones"] };
    const readDraft = async (address: typeof ITEMS) => (await session.edits?.template?.(address, NEVER))?.content ?? "";
    assert.deepEqual(JSON.parse(await readDraft(clones)), { n: { $numberLong: "0" }, name: "" });
    const original = child(clones, "0");
    const document = Buffer.from(`// a comment\n${await readDraft(original)}`);
    for (const _ of [1, 2]) await (await plan("cloneDocument", [original], { document })).apply(() => {}, NEVER);
    const copies = `[${bson}.encode(one) for one in db.clones.find({"double": 5}, {"_id": 0})]`;
    assert.deepEqual(await pymongo(server.port, `[len(${copies}), len(set(${copies}))]`), [3, 1]);
    assert.equal((await session.edits?.validate?.(clones, "{ a: paid }", NEVER))?.[0]?.offset, 5);
  });

  it("inserts a document, with an _id of its own or a new one", async () => {
    const document = Buffer.from("{ at: ISODate('2026-01-02'), 名称: '茶' }");
    const { reveal, failed } = await (await plan("insertDocument", [ITEMS], { document })).apply(() => {}, NEVER);
    assert.deepEqual(failed, []);
    assert.ok(reveal);
    assert.equal((await session.find(reveal, NEVER))?.kind, "mongodb.document");
    const again = await plan("insertDocument", [ITEMS], { document: Buffer.from("{ _id: 3 }") });
    assert.deepEqual(again.detail.map(say), ["Its _id: 3", "It has 1 field."]);
    await tellMongodb(server.port, "edits", { insert: "items", documents: [{ _id: 3 }] });
    await assert.rejects(
      again.apply(() => {}, NEVER),
      { code: "invalid", message: /unique index/ },
    );
    assert.equal((await items()).length, 4);
  });

  it("deletes the chosen documents, apart from those that have changed meanwhile", async () => {
    const deleting = await plan("deleteDocument", [child(ITEMS, "1"), child(ITEMS, "2")]);
    assert.equal(say(deleting.question), "Delete 2 documents?");
    await tell("{ other: 1 }");
    const { done, failed } = await deleting.apply(() => {}, NEVER);
    assert.deepEqual([done.map(say), failed.map(({ code }) => code)], [["1 document was deleted."], ["changed"]]);
    assert.deepEqual(await items(), ['{"_id":1,"other":1}']);
  });

  it("explains a validator, and changes nothing in a profile that observes", async () => {
    const validator = { $jsonSchema: { required: ["name"] } };
    await tellMongodb(server.port, "edits", { create: "strict", validator });
    const strict = child(root("p", "mongodb"), "edits", "strict");
    const inserting = await plan("insertDocument", [strict], { document: Buffer.from("{ a: 1 }") });
    await assert.rejects(
      inserting.apply(() => {}, NEVER),
      { code: "invalid", message: /validator/ },
    );
    const observing = await openSystem(mongodb, "mongodb", { url: `mongodb://127.0.0.1:${server.port}` }, {});
    await assert.rejects(async () => observing.edits?.plan("deleteDocument", [child(ITEMS, "1")], {}, NEVER), {
      code: "forbidden",
    });
    assert.equal((await observing.read(child(ITEMS, "1"), { offset: 0, length: 1e6 }, NEVER)).writable, undefined);
    await observing.close();
  });
});
