import { createServer } from "node:http";
import { type Collection, MongoClient, ObjectId } from "mongodb";
import { mongodb } from "../../../../dev/servers/neighbours/mongodb";
import { startOwn } from "../../../../dev/servers/neighbours/neighbour";
import { freePort } from "../../../../dev/servers/process";
import { bundle } from "../../bundle";
import type { Cell, Family } from "../cell";
import { once, parseLines, toCli, toFloor } from "../contenders";
import { createRow } from "../redis/data";
import type { PeerTask } from "./peer";

type Operation = PeerTask["operation"];

const OPERATIONS: readonly Operation[] = ["text", "condition", "count", "print", "changes"];
const DOCUMENTS = 200_000;
const INSERTED_AT_ONCE = 10_000;

function createDocument(id: number) {
  const row = createRow(id);
  return { _id: ObjectId.createFromTime(1_770_000_000 + id), ...row, day: new Date(row.day) };
}

export async function insertDocuments(orders: Collection, count: number): Promise<void> {
  for (let first = 0; first < count; first += INSERTED_AT_ONCE) {
    const length = Math.min(INSERTED_AT_ONCE, count - first);
    await orders.insertMany(Array.from({ length }, (_, at) => createDocument(first + at)));
  }
}

function describeLine(operation: Operation, line: Readonly<Record<string, unknown>>): string {
  if (operation === "count") return `${line.values} ${line.count}`;
  if (operation !== "print") return `${line._id ?? line.uri}`.slice(-24);
  return JSON.stringify(line.value ?? line).replace(/\{"\$(?:oid|date)":("[^"]*")\}/g, "$1");
}

function toArguments({ url, collection, operation, text, where, command }: PeerTask): readonly string[] {
  // On a busy machine, the default timeout would make a count give up its grouping.
  const common = [`${url}/${collection}`, "--jsonl", "--timeout", "10m"];
  return {
    text: ["search", ...common, "--text", text],
    condition: ["search", ...common, "--expression", "value.amount < 1"],
    count: ["count", ...common, "--by", "value.home.city", ...(where ? ["--expression", where.expression] : [])],
    print: ["search", ...common, "--values"],
    changes: ["changes", ...common, "--", ...command],
  }[operation];
}

/** One collection, against a script with the official driver, which lets the server filter and group. */
export const listMongodbCells: Family = ({ folder, scale, onClose }) => {
  const start = once(async () => {
    const server = await startOwn(mongodb);
    onClose(server.stop);
    const url = `mongodb://127.0.0.1:${server.port}/shop`;
    const client = new MongoClient(url);
    onClose(() => client.close());
    const orders = client.db().collection("orders");
    await insertDocuments(orders, scale(DOCUMENTS));
    await orders.aggregate([{ $out: "indexed" }]).toArray();
    await client.db().collection("indexed").createIndex({ amount: 1 });
    await client.db().createCollection("view", { viewOn: "orders", pipeline: [{ $set: { currency: "EUR" } }] });
    // This process writes on request, since the start of another driver would count for both sides.
    const port = await freePort();
    const writer = createServer(async (_request, response) => {
      await orders.updateOne({ id: 1 }, { $inc: { amount: 1 } });
      response.end();
    }).listen(port, "127.0.0.1");
    onClose(async () => writer.close());
    const command = ["curl", "-sS", "--noproxy", "*", `http://127.0.0.1:${port}`] as const;
    return { url, command, peer: await bundle("test/bench/matrix/mongodb/peer.ts", folder) };
  });

  async function provide(collection: string, operation: Operation, where?: PeerTask["where"]): Promise<Cell> {
    const { url, command, peer } = await start();
    const task: PeerTask = { url, collection, operation, where, command, text: createRow(scale(DOCUMENTS) - 1).token };
    const parse = (output: Buffer) =>
      parseLines<Record<string, unknown>>(output)
        .map((line) => describeLine(operation, line))
        .sort();
    return {
      ours: toCli(toArguments(task), parse),
      peers: { driver: { command: process.execPath, args: [peer, JSON.stringify(task)], parse } },
    };
  }

  return {
    ...Object.fromEntries(OPERATIONS.map((one) => [`mongodb.collection.${one}`, () => provide("orders", one)])),
    "mongodb.indexed.condition": () => provide("indexed", "condition"),
    "mongodb.view.count": () => provide("view", "count"),
    "mongodb.range.count": () =>
      provide("orders", "count", { expression: "amount > 50", filter: { amount: { $gt: 50 } } }),
    // The server cannot group this one for us, since each document has another token.
    "mongodb.contains.count": async () => {
      const filter = { token: { $regex: "a", $options: "i" } };
      const cell = await provide("orders", "count", { expression: "token contains a", filter });
      return { ...cell, floor: await toFloor("mongodb", folder, [(await start()).url], cell.ours.parse) };
    },
  };
};
