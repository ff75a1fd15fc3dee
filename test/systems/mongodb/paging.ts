import assert from "node:assert/strict";
import { type Db, type Document, MongoClient } from "mongodb";
import { child, root } from "../../../src/core/address";
import type { Session } from "../../../src/core/contract/system";
import { mongodb } from "../../../src/systems/mongodb/system";
import { judgePaging, LIMITS, type PagedQuery } from "../../scenarios/paging";
import type { Random } from "../../support/random";
import { openSystem, using } from "../../support/session";

/** More than the first run of a sort selects. */
const COUNT = 12_000;
const CONDITIONS: readonly (readonly [string, Document])[] = [
  ["", {}],
  ["shop = S-3", { shop: "S-3" }],
  ["status = paid", { status: "paid" }],
  ["updated >= 500", { updated: { $gte: 500 } }],
];

export const inPaging = (collection: string) => child(root("p", "mongodb"), "paging", collection);

export const createOrder = (n: number) => ({
  _id: n,
  n,
  shop: `S-${n % 10}`,
  status: ["new", "paid", "sent"][(n % 7) % 3],
  updated: n,
  size: n % 4,
});
export type Order = ReturnType<typeof createOrder>;

/** The open cursors on the database, at the server that the driver talks to. */
export const listCursors = (db: Db): Promise<Document[]> =>
  db.client
    .db("admin")
    .aggregate([
      { $currentOp: { idleCursors: true, localOps: true } },
      { $match: { type: "idleCursor", ns: /^paging\./ } },
    ])
    .toArray();

export async function killCursors(db: Db): Promise<void> {
  for (const { ns, cursor } of await listCursors(db))
    await db.command(
      { killCursors: ns.split(".")[1], cursors: [cursor.cursorId] },
      { readPreference: db.readPreference },
    );
}

/** Fills `paging.orders`, and runs the scenario on it and on a view of it. */
export async function judgeMongodbPaging(url: string, rounds: number, { isSharded = false } = {}): Promise<void> {
  const client = await MongoClient.connect(url, { serverSelectionTimeoutMS: 600_000 });
  try {
    await using(openSystem(mongodb, "mongodb", { url }, { timeout: 600_000 }), (session) =>
      judge(client.db("paging"), session, rounds, isSharded),
    );
    assert.deepEqual(await listCursors(client.db("paging")), []);
  } finally {
    await client.close();
  }
}

async function judge(db: Db, session: Session, rounds: number, isSharded: boolean): Promise<void> {
  const orders = db.collection<Order>("orders");
  await orders.createIndexes([{ key: { shop: 1 } }, { key: { status: 1 } }, { key: { updated: 1 } }]);
  await db.createCollection("small", { viewOn: "orders", pipeline: [{ $match: { size: { $lt: 3 } } }] });
  await orders.insertMany(Array.from({ length: COUNT }, (_, n) => createOrder(n)));
  let written = COUNT;

  function draw(random: Random): PagedQuery {
    const name = random.pick(["orders", "orders", "orders", "small"]);
    const [expression, filter] = random.pick(CONDITIONS);
    const field = random.chance(0.15) ? undefined : random.pick(["status", "status", "updated", "size", "_id"]);
    const descending = random.chance(0.5);
    const order = field && { [field]: descending ? -1 : 1 };
    const toRead = (stages: Document[]) => () => db.collection(name).aggregate(stages).toArray();
    const stages: Document[] = [{ $match: filter }, ...(order ? [{ $sort: order }] : [])];
    const base = { address: inPaging(name), orderedBy: field, allowsGap: isSharded || name === "small" };
    const form = random.pick(["header", "header", "find", "find", "pipeline", "groups"]);
    if (form === "header")
      return { ...base, expression, sort: field && { field, descending }, read: toRead(stages), isRowwise: true };
    if (form === "groups") {
      const pipeline = [{ $match: filter }, { $group: { _id: "$updated", size: { $sum: "$size" } } }];
      const sort = { field: "size", descending };
      const read = toRead([...pipeline, { $sort: { size: descending ? -1 : 1 } }]);
      return { ...base, statement: JSON.stringify(pipeline), sort, orderedBy: "size", read, isRowwise: false };
    }
    // The projection makes thousands of results equal.
    const project = random.chance(0.25) ? { _id: 0, status: 1, size: 1 } : undefined;
    const skip = random.chance(0.2) ? random.pick(LIMITS) : undefined;
    const limit = random.chance(0.3) ? random.pick([...LIMITS, 11_000]) : undefined;
    const calls = Object.entries({ sort: order, project, skip, limit }).filter(([, value]) => value);
    const pipeline = [{ $match: filter }, ...calls.map(([call, value]) => ({ [`$${call}`]: value }))];
    const chain = [["find", filter], ...calls].map(([call, value]) => `${call}(${JSON.stringify(value)})`);
    return {
      ...base,
      statement: form === "find" ? chain.join(".") : JSON.stringify(pipeline),
      read: toRead(pipeline),
      readCandidates: skip || limit ? toRead([...stages, ...(project ? [{ $project: project }] : [])]) : undefined,
      isRowwise: !project && !skip && !limit,
    };
  }

  await judgePaging(
    {
      session,
      draw,
      // The server takes the index of the condition, and sorts the ties in memory.
      examples: [
        {
          address: inPaging("orders"),
          expression: "shop = S-3",
          sort: { field: "status", descending: false },
          read: () => orders.find({ shop: "S-3" }).sort({ status: 1 }).toArray(),
          orderedBy: "status",
          isRowwise: true,
        },
      ],
      forget: () => killCursors(db),
      // As a worker does, it moves neighbors together from one end of the order to the other.
      async write(random) {
        const direction = random.pick([1, -1]);
        const moved = await orders
          .find()
          .sort({ updated: direction })
          .limit(1 + random.spread(600))
          .toArray();
        const ids = moved.map(({ _id }) => _id);
        const change = { $inc: { updated: direction * COUNT }, $set: { status: random.pick(["new", "paid", "sent"]) } };
        await orders.updateMany({ _id: { $in: ids } }, change);
        const [deleted, added] = [random.below(written), written++];
        await orders.deleteMany({ _id: deleted });
        await orders.insertOne(createOrder(added));
        return [...ids, deleted, added];
      },
    },
    rounds,
  );
}
