import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { Binary, type Db, type Document, Long, MongoClient, ObjectId } from "mongodb";
import type { ClusterObserverApi } from "../../../src/api";
import { openObserver } from "../../../src/standalone";
import { compareRun, listChanges } from "../../support/marked";

const TOP = "cluster://p/mongodb";
const DB = `${TOP}/run`;

type Numbered = Document & { _id: number };

/** Tests marks and their changes. The server has the collection `names.types`, with an `_id` of every type. */
export function describeChanges(port: () => number): void {
  describe("with a mark", () => {
    let observer: ReturnType<typeof openObserver>;
    let api: ClusterObserverApi<string>;
    let client: MongoClient;
    let db: Db;
    const collection = (name: string) => db.collection<Numbered>(name);
    const listUris = async (uri: string) => (await api.list(uri, { limit: 100 })).nodes.map((node) => node.uri);

    before(async () => {
      const url = `mongodb://127.0.0.1:${port()}`;
      observer = openObserver({
        profiles: [{ name: "p", connections: [{ system: "mongodb", url }] }],
        timeoutMs: 120_000,
      });
      api = observer.api;
      client = await MongoClient.connect(url, { directConnection: true });
      db = client.db("run");
    });

    afterEach(() => db.dropDatabase());

    after(async () => {
      await observer?.close();
      await client?.close();
    });

    it("warns of BSON types as text, replacements, wrong dates and documents that were inserted twice", async () => {
      const create = (n: number) => ({
        orderId: n,
        customer: new ObjectId(),
        total: [n, n + 0.5, Long.fromNumber(n)][n % 3],
        at: new Date(),
      });
      const insert = (name: string, first: number, patch = {}) =>
        db.collection(name).insertMany([0, 1, 2, 3, 4, 5].map((n) => ({ ...create(first + n), ...patch })));
      for (const name of ["correct", "dates", "ids", "replaced"]) await insert(name, 0);
      const { id } = await api.mark(DB);
      await insert("correct", 10, { note: null });
      await insert("dates", 10, { at: new Date().toISOString() });
      await insert("ids", 10, { customer: new ObjectId().toHexString() });
      await insert("future", 0, { at: new Date(Date.now() * 1_000) });
      await insert("sums", 0, { total: Number.NaN });
      for (const first of [0, 4]) await insert("twice", first, { customer: 1 });
      await db.collection("replaced").replaceOne({ orderId: 1 }, { status: "paid" });
      assert.deepEqual(
        (await api.changes(id)).findings.map(({ rule, subject, uris }) => `${subject} ${rule} ${uris.length}`).sort(),
        [
          "dates changed-shape 6",
          "future wrong-unit 6",
          "ids changed-shape 6",
          "replaced changed-shape 1",
          "sums missing-value 6",
          "twice duplicate-record 2",
        ],
      );
    });

    it("lists the changes of a database, a collection and a document, without views and system collections", async () => {
      const packed = (n: number) => new Binary(gzipSync(JSON.stringify({ n })));
      await collection("orders").insertMany([1, 2, 3, 4].map((_id) => ({ _id, a: 1, b: { c: 2, d: packed(1) } })));
      await collection("dropped").insertOne({ _id: 1 });
      const watched = [...(await listUris(`${DB}/orders`)), `${DB}/dropped/1`];
      const places = [DB, `${DB}/orders`, `${DB}/orders/1`, `${DB}/orders/5`, `${DB}/new`];
      const reports = await compareRun(api, places, watched, async () => {
        await collection("orders").updateOne({ _id: 1 }, { $set: { "b.d": packed(2) } });
        await collection("orders").deleteOne({ _id: 2 });
        await collection("orders").replaceOne({ _id: 3 }, { a: 1, b: { c: 2, d: packed(1) } });
        await collection("orders").replaceOne({ _id: 4 }, { b: { d: packed(1), c: 2 }, a: 1 });
        await collection("orders").insertOne({ _id: 5 });
        await collection("dropped").drop();
        await collection("new").insertOne({ _id: 1 });
        await db.createCollection("view", { viewOn: "orders", pipeline: [] });
      });
      const orders = [
        "added orders/5",
        "changed orders/1",
        "changed orders/4 Only the order of its fields changed.",
        "deleted orders/2",
      ];
      assert.deepEqual(
        reports.map((report) => listChanges(report, DB)),
        [
          [...orders, "added new/1", "deleted dropped/1"].sort(),
          orders,
          ["changed orders/1"],
          ["added orders/5"],
          ["added new/1"],
        ],
      );
      const { id } = await api.mark(`${DB}/view`);
      await collection("orders").deleteOne({ _id: 5 });
      assert.deepEqual(listChanges(await api.changes(id), DB), ["deleted view/5"]);
    });

    it("finds a new database from the connection, and tells if a place never existed", async () => {
      const places = [TOP, DB, `${TOP}/never`, `${DB}/never`, `${DB}/new/2`];
      const [all, own, ...absent] = await compareRun(api, places, [], () => collection("new").insertOne({ _id: 1 }));
      assert.deepEqual([listChanges(all, DB), listChanges(own, DB)], [["added new/1"], ["added new/1"]]);
      for (const { why } of absent) assert.match(why ?? "", /there was nothing at the mark/);
    });

    it("gives an _id of every type the address that it has in the tree", async () => {
      await client
        .db("names")
        .collection("types")
        .aggregate([{ $out: { db: "run", coll: "types" } }])
        .toArray();
      const uris = await listUris(`${DB}/types`);
      assert.ok(uris.length > 15);
      const [report] = await compareRun(api, [DB], uris, () => collection("types").updateMany({}, { $inc: { n: 1 } }));
      assert.deepEqual(
        report?.changes.map(({ uri, kind }) => [uri, kind]),
        uris.map((uri) => [uri, "changed"]),
      );
    });

    it("reads many pages, compares a large document by its digest, and leaves no cursor", async () => {
      await collection("many").insertMany(Array.from({ length: 12_000 }, (_, _id) => ({ _id })));
      await collection("large").insertMany([1, 2, 3].map((_id) => ({ _id, text: "x".repeat(6e6), n: 1 })));
      const [report] = await compareRun(api, [DB], [`${DB}/many/11999`], async () => {
        await collection("many").deleteOne({ _id: 11_999 });
        await collection("large").updateOne({ _id: 3 }, { $inc: { n: 1 } });
      });
      assert.deepEqual(
        report?.changes.map(({ uri, kind, valueOmitted }) => [uri, kind, valueOmitted]),
        [
          [`${DB}/large/3`, "changed", true],
          [`${DB}/many/11999`, "deleted", undefined],
        ],
      );
      assert.equal(report?.coverage.read, 12_002);
      assert.equal((await db.admin().serverStatus()).metrics.cursor.open.total, 0);
    });

    it("lists only the new measurements of a time series, and what a capped collection pushed out", async () => {
      const at = new Date("2026-03-04");
      await db.createCollection("series", { timeseries: { timeField: "at" } });
      await db.createCollection("capped", { capped: true, size: 10_000, max: 2 });
      await collection("series").insertMany([5, 6, 6].map((_id) => ({ _id, at, v: 1 })));
      await collection("capped").insertMany([{ _id: 1 }, { _id: 2 }]);
      const [series, capped] = await compareRun(api, [`${DB}/series`, `${DB}/capped`], [`${DB}/capped/1`], async () => {
        await collection("series").insertMany([1, 6].map((_id) => ({ _id, at, v: 1 })));
        await collection("series").insertOne({ _id: 7, other: true, at, v: 1 });
        await collection("capped").insertOne({ _id: 3 });
      });
      assert.deepEqual(series?.changes.map(({ kind, after }) => `${kind} ${Object(after)._id}`).sort(), [
        "added 1",
        "added 6",
        "added 7",
      ]);
      assert.deepEqual(listChanges(capped, DB), ["added capped/3", "deleted capped/1"]);
    });

    it("says that a document expired only if its TTL index had made it due", async () => {
      const setMonitor = (ttlMonitorEnabled: boolean) => db.admin().command({ setParameter: 1, ttlMonitorEnabled });
      await setMonitor(false);
      await collection("visits").createIndex({ at: 1 }, { expireAfterSeconds: 3_600 });
      await collection("visits").insertMany([
        { _id: 1, at: new Date(0) },
        { _id: 2, at: new Date() },
      ]);
      const [report] = await compareRun(api, [DB], await listUris(`${DB}/visits`), () =>
        collection("visits").deleteMany(),
      );
      await setMonitor(true);
      assert.deepEqual(listChanges(report, DB), ["deleted visits/1 It expired on schedule.", "deleted visits/2"]);
    });
  });
}
