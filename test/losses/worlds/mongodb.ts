import { hash } from "node:crypto";
import { BSON, type Db, MongoClient, MongoServerError } from "mongodb";
import { mongodb } from "../../../dev/servers/neighbours/mongodb";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { CutProxy } from "../../support/cut-proxy";
import type { Random } from "../../support/random";
import { sample } from "../../support/sample";
import { anyDocument } from "../../systems/mongodb/transfer/documents";
import { BUSY, type Elements, QUIET } from "../snapshot";
import type { World } from "../world";

interface Stored {
  _id: number | string | BSON.ObjectId | BSON.Binary | { readonly part: number };
  [field: string]: unknown;
}

const ORDERS = 2_500;
const RANKS = 8;
const VALIDATION_FAILED = 121;
const DUPLICATE_KEY = 11_000;

export async function startMongodbWorld(): Promise<World> {
  const server = await startOwn(mongodb);
  const proxy = await new CutProxy(server.port).start();
  const driver = await MongoClient.connect(`mongodb://127.0.0.1:${server.port}`, { serverSelectionTimeoutMS: 600_000 });
  const main = driver.db("main");

  async function setValidator(validator: object): Promise<void> {
    for (const db of [main, driver.db("copy")])
      for (const { collectionName } of await db.collections()) await db.command({ collMod: collectionName, validator });
  }

  return {
    system: "mongodb",
    kind: "items",
    connection: { url: `mongodb://127.0.0.1:${proxy.port}` },
    proxy,
    faults: {
      async denied(random) {
        await setValidator({ [random.pick(["a", "b", "padding", "position"])]: { $exists: false } });
        return () => setValidator({});
      },
    },
    locate: (area) => [area],
    locateGroup: (name) => ["main", name],
    async fill(random) {
      for (const area of ["main", "copy"]) await driver.db(area).dropDatabase();
      await main.collection<Stored>("orders").insertMany(makeDocuments(random, ORDERS, (at) => makeId(random, at)));
      await main.collection<Stored>("notes").insertMany(makeDocuments(random, 5, (at) => at));
      await main.collection<Stored>(QUIET).insertOne({ _id: 0 });
      await main.collection("ranks").createIndex({ position: 1 }, { unique: true });
      await main
        .collection<Stored>("ranks")
        .insertMany(Array.from({ length: RANKS }, (_, _id) => ({ _id, position: _id })));
    },
    async change(random) {
      // A restore creates a collection with the validator that it had when it was saved.
      await setValidator({});
      await changeDocuments(random, main);
    },
    async writeBusy(random, activity) {
      for (const name of activity === "beside" ? [BUSY] : [BUSY, "orders"]) {
        // These IDs are sorted between the untouched ones.
        const pickId = () => ({ _id: `${random.below(50) * 50}-${BUSY}` });
        const collection = main.collection<Stored>(name);
        await collection.updateOne(pickId(), { $set: { at: random.seed() } }, { upsert: true }).catch(ignoreRejection);
        await collection.deleteOne(pickId());
      }
    },
    async read(area) {
      const items = new Map<string, Elements>();
      for (const collection of await driver.db(area).collections())
        for (const raw of await collection.find({}, { raw: true }).toArray()) {
          const bytes = raw as unknown as Uint8Array;
          const { _id } = BSON.deserialize(bytes, { bsonRegExp: true });
          items.set(`${collection.collectionName}/${BSON.EJSON.stringify(_id)}`, [hash("sha1", bytes)]);
        }
      return items;
    },
    async remove(area) {
      await driver.db(area).dropDatabase();
    },
    async stop() {
      await driver.close();
      await proxy.stop();
      await server.stop();
    },
  };
}

/** A validator may reject the second client too, and a restore may add the document that it is adding. */
function ignoreRejection(error: unknown): void {
  if (!(error instanceof MongoServerError && (error.code === VALIDATION_FAILED || error.code === DUPLICATE_KEY)))
    throw error;
}

const makeId = (random: Random, at: number): Stored["_id"] =>
  random.pick([
    at,
    `${at}`,
    `${at}`,
    new BSON.ObjectId(random.bytes(12)),
    new BSON.Binary(random.bytes(9)),
    { part: at },
  ]);

const makeDocuments = (random: Random, count: number, toId: (index: number) => Stored["_id"]): Stored[] =>
  sample(anyDocument, { seed: random.seed(), numRuns: count }).map((fields, at) => ({
    _id: toId(at),
    ...fields,
    ...(random.chance(0.3) && { padding: "x".repeat(random.spread(30_000)) }),
  }));

async function changeDocuments(random: Random, db: Db): Promise<void> {
  const orders = db.collection<Stored>("orders");
  const stored = await orders
    .find({}, { projection: { _id: 1 } })
    .sort("_id")
    .toArray();
  const ids = stored.map(({ _id }) => _id).filter((id) => !`${id}`.includes(BUSY));
  const choose = () => ({ _id: { $in: random.sample(ids, 1 + random.spread(1_200)) } });
  await orders.updateMany(choose(), { $set: { a: random.seed() } });
  // The same number in another type is a change too.
  await orders.updateMany(choose(), {
    $set: { b: random.pick([new BSON.Int32(1), new BSON.Double(1), BSON.Long.ONE]) },
  });
  await orders.deleteMany({ _id: { $in: random.sample(ids, random.spread(300)) } });
  const added = `added-${random.seed()}`;
  await db
    .collection<Stored>(random.pick(["orders", "orders", "notes", added]))
    .insertMany(makeDocuments(random, 1 + random.spread(300), (at) => `${added}-${at}`));
  await db.collection<Stored>(QUIET).updateMany({}, { $set: { run: added } });
  await db.collection<Stored>(QUIET).updateOne({ _id: added }, { $set: { run: added } }, { upsert: true });
  if (random.chance(0.2)) await db.collection("notes").drop();
  if (random.chance(0.3)) await shiftRanks(random, db);
}

/** Gives each document the unique value of its neighbor, so that they can be written back only in one order. */
async function shiftRanks(random: Random, db: Db): Promise<void> {
  const ranks = db.collection<{ _id: number; position: number }>("ranks");
  const direction = random.pick([1, -1]);
  for (const { _id } of await ranks.find().sort("position", direction).toArray())
    await ranks.updateOne({ _id }, { $inc: { position: -direction } });
}
