// node peer.cjs <PeerTask as JSON>: does an operation with the official driver, and prints JSON lines.
import { execFileSync } from "node:child_process";
import { BSON, type Collection, type Document, type FindOptions, MongoClient } from "mongodb";

export interface PeerTask {
  readonly url: string;
  readonly collection: string;
  readonly operation: "text" | "condition" | "count" | "print" | "changes";
  /** The condition of a count, for us and for the driver. */
  readonly where?: { readonly expression: string; readonly filter: Document };
  readonly text: string;
  readonly command: readonly [string, ...string[]];
}

/** The bytes of an ObjectId that is the first field of its document. */
const ID_BYTES = [9, 21] as const;

function print(rows: readonly unknown[]): void {
  if (rows.length) process.stdout.write(`${rows.map((row) => JSON.stringify(row)).join("\n")}\n`);
}

/** Whole batches, which saves a promise for each document. */
async function* readBatches<Item = Document>(
  orders: Collection,
  options: FindOptions,
  filter = {},
): AsyncGenerator<Item[]> {
  const cursor = orders.find(filter, { batchSize: 2_000, enableUtf8Validation: false, ...options });
  while (await cursor.hasNext()) yield cursor.readBufferedDocuments() as Item[];
}

async function printChanges(orders: Collection, [program, ...args]: PeerTask["command"]): Promise<void> {
  const before = new Map<string, Buffer>();
  for await (const batch of readBatches<Buffer>(orders, { raw: true }))
    for (const bytes of batch) before.set(bytes.toString("hex", ...ID_BYTES), bytes);
  execFileSync(program, args);
  for await (const batch of readBatches<Buffer>(orders, { raw: true }))
    for (const bytes of batch) {
      const _id = bytes.toString("hex", ...ID_BYTES);
      if (!before.get(_id)?.equals(bytes)) print([{ _id }]);
      before.delete(_id);
    }
  print([...before.keys()].map((_id) => ({ _id })));
}

async function main({ url, collection, operation, text, where, command }: PeerTask): Promise<void> {
  const client = new MongoClient(url);
  const orders = client.db().collection(collection);
  if (operation === "changes") await printChanges(orders, command);
  else if (operation === "print") for await (const batch of readBatches(orders, {})) print(batch);
  else if (operation === "text") {
    const pattern = new RegExp(text, "i");
    for await (const batch of readBatches<Buffer>(orders, { raw: true }))
      print(batch.filter((bytes) => pattern.test(bytes.toString("latin1"))).map((bytes) => BSON.deserialize(bytes)));
  } else if (operation === "condition") {
    for await (const batch of readBatches(orders, { projection: { _id: 1 } }, { amount: { $lt: 1 } })) print(batch);
  } else {
    const groups = await orders.aggregate([{ $match: where?.filter ?? {} }, { $sortByCount: "$home.city" }]).toArray();
    print(groups.map(({ _id, count }) => ({ values: [_id], count })));
  }
  await client.close();
}

void main(JSON.parse(process.argv[2] ?? ""));
