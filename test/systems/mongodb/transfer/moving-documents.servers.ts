// @needs own:mongodb

import assert from "node:assert/strict";
import { type Db, type Document, MongoClient, ObjectId } from "mongodb";
import { startMongodb, tellMongodb } from "../../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn } from "../../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../../src/core/address";
import { mongodb } from "../../../../src/systems/mongodb/system";
import { withCount } from "../../../support/count";
import { eventually } from "../../../support/eventually";
import { NEVER, openSystem, say, using } from "../../../support/session";
import { describeMongodb, MEMBER } from "../own-server";

/** More than the first batch of an export. */
const COUNT = 11_000;
const NUMBERS = Array.from({ length: COUNT }, (_, n) => n);
const REPLICATED = { writeConcern: { w: 2 } };

describeMongodb("an export of documents that other clients write to", () => {
  const servers: OwnNeighbour[] = [];
  const hosts: string[] = [];
  let driver: MongoClient;
  let db: Db;
  const collection = (name: string) => db.collection<Document & { _id?: number | string | ObjectId }>(name);

  before(async () => {
    for (let index = 0; index < 2; index++)
      servers.push(await startOwn({ id: "mongodb", start: (place) => startMongodb(place, MEMBER) }));
    hosts.push(...servers.map(({ port }) => `127.0.0.1:${port}`));
    const members = hosts.map((host, _id) => ({ _id, host, ...(_id > 0 && { priority: 0, votes: 0 }) }));
    await tellMongodb(servers[0]?.port ?? 0, "admin", { replSetInitiate: { _id: "rs0", members } });
    driver = await MongoClient.connect(`mongodb://${hosts[0]}/?replicaSet=rs0`, { serverSelectionTimeoutMS: 600_000 });
    db = driver.db("shop");
  });

  after(async () => {
    await driver?.close();
    for (const server of servers) await server.stop();
  });

  /** Returns the field `n` of each document, in ascending order. @param change runs after the first page */
  const exportFrom = (address: string | undefined, name: string, change?: () => Promise<unknown>) =>
    using(openSystem(mongodb, "mongodb", { url: `mongodb://${address}` }, { timeout: 120_000 }), async (session) => {
      const [numbers, gaps]: [number[], string[]] = [[], []];
      const places = [child(root("p", "mongodb"), "shop", name)];
      for await (const page of session.exports?.read({ places }, NEVER) ?? []) {
        if (!numbers.length) await change?.();
        numbers.push(...page.lines.flatMap((line) => JSON.parse(`${line}`).document?.n ?? []));
        gaps.push(...(page.gaps ?? []).map(({ why }) => say(why)));
      }
      return { numbers: numbers.sort((one, other) => one - other), gaps };
    });

  const kinds: Readonly<Record<string, () => Promise<unknown>>> = {
    "a collection with several types of _id": () => db.createCollection("items"),
    "a clustered collection": () => db.createCollection("items", { clusteredIndex: { key: { _id: 1 }, unique: true } }),
    "a capped collection": () => db.createCollection("items", { capped: true, size: 1e8 }),
    "a time series": () => db.createCollection("items", { timeseries: { timeField: "at", metaField: "isBusy" } }),
  };
  for (const [kind, create] of Object.entries(kinds))
    it(`has each untouched document of ${kind} once`, async () => {
      const toId = (n: number) => [n, `${n}`, new ObjectId()][Math.abs(n) % 3];
      const toDocument = (n: number) => ({ _id: toId(n), n, at: new Date(1e12 + Math.abs(n >> 3)), isBusy: n < 0 });
      const busy = (from: number) => NUMBERS.slice(0, 300).map((n) => toDocument(-from - n * 36));
      await collection("items").drop();
      await create();
      await collection("items").insertMany([...busy(1), ...NUMBERS.map(toDocument)]);
      const { numbers, gaps } = await exportFrom(hosts[0], "items", async () => {
        await collection("items").deleteMany({ isBusy: true });
        await collection("items").insertMany(busy(2).slice(100));
      });
      assert.deepEqual([numbers.filter((n) => n >= 0), gaps], [NUMBERS, []]);
    });

  it("has a gap if the documents of a view without _id move up, even where neighbors are equal", async () => {
    await collection("base").insertMany(
      Array.from({ length: 60_000 }, (_, _id) => ({ _id, n: Math.floor((_id + 3) / 7) })),
    );
    await db.createCollection("bare", { viewOn: "base", pipeline: [{ $sort: { _id: 1 } }, { $unset: "_id" }] });
    const atRest = await exportFrom(hosts[0], "bare");
    assert.deepEqual([atRest.numbers.length, atRest.gaps], [60_000, []]);
    const { gaps } = await exportFrom(hosts[0], "bare", () => collection("base").deleteOne({ _id: 0 }));
    assert.match(gaps.join(), /some may be missing or repeated/);
  });

  it("has a gap if it reads a secondary that lags, and none once that has caught up", async () => {
    const [preferring, direct] = [`${hosts[0]}/?readPreference=secondary`, `${hosts[1]}/?directConnection=true`];
    const countAt = (place: string) =>
      withCount([{ system: "mongodb", url: `mongodb://${place}` }], async (count) => {
        const { total, complete } = await count(`mongodb/${db.databaseName}/orders`, {});
        return [total, complete];
      });
    await collection("orders").insertOne({ n: 1 }, REPLICATED);
    await tellMongodb(servers[1]?.port ?? 0, "admin", { fsync: 1, lock: true });
    try {
      await collection("orders").insertOne({ n: 2 });
      const { numbers, gaps } = await exportFrom(preferring, "orders");
      assert.deepEqual(numbers, [1]);
      assert.match(gaps.join(), /lags behind the primary/);
      assert.match((await exportFrom(direct, "orders")).gaps.join(), /is a secondary/);
      assert.deepEqual(await countAt(preferring), [1, false]);
      assert.deepEqual(await countAt(direct), [1, false]);
    } finally {
      await tellMongodb(servers[1]?.port ?? 0, "admin", { fsyncUnlock: 1 });
    }
    await eventually(async () =>
      assert.deepEqual(await exportFrom(preferring, "orders"), { numbers: [1, 2], gaps: [] }),
    );
    assert.deepEqual(await countAt(preferring), [2, true]);
  });
});
