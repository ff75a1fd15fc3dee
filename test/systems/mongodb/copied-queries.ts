import assert from "node:assert/strict";
import { inspect } from "node:util";
import { BSON, type Db, type Document, MongoClient } from "mongodb";
import { runJson, runMain } from "../../cli/run-main";

const createOrder = (n: number) => ({
  _id: BSON.ObjectId.createFromTime(1_770_000_000 + n),
  n,
  status: n % 2 ? "paid" : "open",
  note: n < 3 ? "A\nb" : "c",
  at: new Date(1_770_000_000_123 + n * 60_000),
  bytes: Buffer.of(n),
  long: BSON.Long.fromBigInt(-(2n ** 40n) - BigInt(n)),
});

/** Queries as code and logs have them, compared with what the driver finds. */
export function describeCopiedQueries(getPort: () => number): void {
  describe("a query from code or a log", () => {
    let client: MongoClient;
    let db: Db;
    const getUrl = () => `mongodb://127.0.0.1:${getPort()}/copied`;
    const search = (query: string) => ["search", `${getUrl()}/orders`, "--query", query];
    const print = (value: unknown) => inspect(value, { depth: null, maxArrayLength: null });

    async function assertFinds(query: string, expected: readonly Document[]): Promise<void> {
      const { rows, stderr } = await runJson(...search(query));
      assert.ok(expected.length, query);
      assert.deepEqual(
        rows.map(({ value }) => value.n),
        expected.map(({ n }) => n),
        `${query} ${stderr}`,
      );
    }

    async function readOutput(query: string): Promise<string> {
      const { stdout, stderr } = await runMain([...search(query), "--timeout", "5m"]);
      return stdout + stderr;
    }

    /** Runs a query, and returns it as the profiler and the server's log have it. */
    async function record(read: () => Promise<Document[]>) {
      const { slowms } = await db.command({ profile: 2, slowms: -1 });
      const found = await read().finally(() => db.command({ profile: 0, slowms }));
      const entry = await db.collection("system.profile").findOne({ ns: "copied.orders" }, { sort: { $natural: -1 } });
      const lines: readonly string[] = (await db.admin().command({ getLog: "global" })).log;
      const line = lines.findLast((logged) => JSON.parse(logged).attr?.ns === "copied.orders");
      assert.ok(entry && line);
      return { found, entry, line };
    }

    before(async () => {
      client = await MongoClient.connect(getUrl(), { serverSelectionTimeoutMS: 600_000, directConnection: true });
      db = client.db();
      await db.collection("orders").insertMany(Array.from({ length: 20 }, (_, n) => createOrder(n)));
    });

    after(async () => {
      await db?.dropDatabase();
      await client?.close();
    });

    it("finds what the same code finds with the driver", async () => {
      const ids = Array.from({ length: 300 }, (_, n) => createOrder(n)._id);
      for (const call of [
        "findOne({ status: 'paid' }, { sort: { n: -1 } })",
        "find({ status: 'paid' }, { sort: { n: -1 }, skip: 1, limit: 2, projection: { n: 1 } }).toArray()",
        "find({ absent: undefined }).sort({ status: 'ASC', n: 'desc' }).toArray()",
        "find({ note: /a.b/gi }).toArray()",
        `find(${print(ids[3])}).toArray()`,
        `find({ _id: { $in: ${print(ids)} } }).toArray()`,
      ]) {
        const code = `db.collection('orders').${call}`;
        await assertFinds(code, [await new Function("db", "ObjectId", `return ${code}`)(db, BSON.ObjectId)].flat());
      }
    });

    it("runs a line of the server's log, an entry of the profiler, and their command", async () => {
      const orders = db.collection("orders");
      const { at, bytes, _id } = createOrder(15);
      const filter = { status: /^P/i, at: { $lte: at }, bytes: { $ne: bytes }, _id: { $ne: _id } };
      for (const cursor of [
        orders.find(filter).sort({ n: -1 }).skip(1).limit(3),
        orders.find(filter).sort({ n: 1 }).batchSize(2),
        orders.aggregate([{ $match: filter }, { $sort: { n: -1 } }]),
      ]) {
        const { found, entry, line } = await record(() => cursor.toArray());
        const command = print(entry.originatingCommand ?? entry.command);
        for (const query of [line, print(entry), command, `db.runCommand(${command})`]) await assertFinds(query, found);
      }
    });

    it("stays a filter in a collection that has its fields, and only there", async () => {
      await db.collection("saved").insertMany([1, 2].map((n) => ({ filter: { n } })));
      const query = "{ filter: { n: 2 } }";
      for (const [command, flag] of [
        ["search", "--query"],
        ["list", "--filter"],
      ] as const) {
        assert.equal((await runJson(command, `${getUrl()}/saved`, flag, query)).rows.length, 1, command);
        const { stderr } = await runMain([command, `${getUrl()}/orders`, flag, query, "--timeout", "5m"]);
        assert.match(stderr, /seems to contain a filter/);
      }
    });

    it("refuses a command that the server has truncated", async () => {
      const filter = { n: { $in: Array.from({ length: 20_000 }, (_, n) => n).reverse() } };
      const { entry, line } = await record(() => db.collection("orders").find(filter).toArray());
      for (const query of [line, BSON.EJSON.stringify(entry)]) assert.match(await readOutput(query), /only a part/);
    });

    it("names the working form of a value that a log has changed", async () => {
      const order = createOrder(7);
      for (const [field, logged] of [
        ...(["at", "bytes", "long"] as const).map((name) => [name, JSON.stringify(order[name])]),
        ["at", `new Date("${order.at.toUTCString()}")`],
        ["bytes", `'BinData(0, "Bw==")'`],
        ["n", "{ gt: 6, lt: 8 }"],
      ]) {
        const [, form] = /Use (.*)\./.exec(await readOutput(`{ ${field}: ${logged} }`)) ?? [];
        await assertFinds(`{ ${field}: ${form} }`, [order]);
      }
      assert.match(await readOutput('{ n: "?number" }'), /placeholder/);
      assert.match(await readOutput("[{ $match: { n: { gt: 1 } } }, { $count: 'n' }]"), /Use \{ \$gt: 1/);
      assert.doesNotMatch(await readOutput('{ at: "1999-01-01" }'), /Use/);
    });

    it("runs a query of a million characters, and refuses a longer one without parsing it", async () => {
      await assertFinds(`{ _id: { $in: [${`${print(createOrder(7)._id)},`.repeat(24_000)}] } }`.padEnd(1_000_000), [
        createOrder(7),
      ]);
      assert.match(await readOutput("}".repeat(1_000_001)), /1,000,001 characters, but the limit is 1,000,000/);
    });
  });
}
