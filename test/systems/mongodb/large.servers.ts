// @needs own:mongodb

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import type { OwnNeighbour } from "../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session } from "../../../src/core/contract/system";
import { decodedLine } from "../../../src/core/values/decoded-json";
import { parseJson } from "../../../src/decoders/values/json";
import { compileFilter } from "../../../src/features/search/filter";
import { documentsIn, numberIn, valueAt } from "../../../src/systems/mongodb/bson/elements";
import { formatJson } from "../../../src/systems/mongodb/bson/json";
import { parseDocument } from "../../../src/systems/mongodb/bson/parse";
import { binaryValue } from "../../../src/systems/mongodb/bson/write";
import { mongodb } from "../../../src/systems/mongodb/system";
import { type Count, listGroups, withCount } from "../../support/count";
import { NEVER, openSystem, say } from "../../support/session";
import { describeMongodb, startReplicaSet } from "./own-server";

const DB = child(root("p", "mongodb"), "large");
const MANY = child(DB, "many");
const THOUSANDS = 50;
const COUNT = THOUSANDS * 1_000;

describeMongodb("many documents in a real MongoDB", () => {
  let server: OwnNeighbour;
  let session: Session;
  const sent = new SentLog();

  const tell = async (db: string, command: Parameters<typeof tellMongodb>[2]) => {
    const [answer] = await tellMongodb(server.port, db, command);
    assert.ok(answer);
    return answer;
  };

  before(async () => {
    // Sessions of clients would be written to the log every second.
    server = await startReplicaSet(
      "--setParameter",
      "logicalSessionRefreshMillis=1000",
      "--setParameter",
      "enableTestCommands=1",
    );
    await tell("large", {
      aggregate: 1,
      pipeline: [
        { $documents: [{ a: { $range: [0, THOUSANDS] } }] },
        { $unwind: "$a" },
        { $set: { b: { $range: [0, 1_000] } } },
        { $unwind: "$b" },
        { $project: { _id: { $add: [{ $multiply: ["$a", 1_000] }, "$b"] }, rest: { $mod: ["$b", 7] } } },
        { $out: "many" },
      ],
      cursor: {},
    });
    const timeseries = { timeField: "at" };
    await tell("large", { create: "measured", timeseries });
    session = await openSystem(mongodb, "mongodb", { url: `mongodb://127.0.0.1:${server.port}` }, { sent });
  });

  after(async () => {
    await session?.close();
    await server?.stop();
  });

  /** documents and index entries that the server has looked at for all queries */
  const looked = async (): Promise<number> => {
    const queries = valueAt(await tell("admin", { serverStatus: 1 }), "metrics", "queryExecutor")?.bytes;
    return (numberIn(valueAt(queries, "scanned")) ?? 0) + (numberIn(valueAt(queries, "scannedObjects")) ?? 0);
  };

  it("have their first page, and any later one, without a look at the others", async () => {
    const [row] = (await session.children(DB, { limit: 10, filter: "many" }, NEVER)).nodes;
    assert.equal(say(row?.detail?.[0]), "50,000 documents");
    const before = await looked();
    const first = await session.children(MANY, { limit: 500 }, NEVER);
    const cursor = Buffer.from([0x10, 0, 0, 0, 0]);
    cursor.writeInt32LE(COUNT - 700, 1);
    const deep = await session.children(MANY, { limit: 500, cursor: cursor.toString("base64") }, NEVER);
    const last = await session.children(MANY, { limit: 500, cursor: deep.next }, NEVER);
    assert.deepEqual(
      [first, deep, last].map(({ nodes }) => [nodes[0]?.label, nodes.length]),
      [
        ["0", 500],
        ["49301", 500],
        ["49801", 199],
      ],
    );
    assert.equal(last.next, undefined);
    assert.ok((await looked()) - before < 5_000);
  });

  it("are found by a query in MongoDB's own words, which names what is wrong with it", async () => {
    const page = (filter: string) => session.children(MANY, { limit: 3, filter }, NEVER);
    const found = await page("{ _id: { $gte: 20000 }, rest: 3 }");
    assert.deepEqual(
      found.nodes.map(({ label }) => label),
      ["20003", "20010", "20017"],
    );
    const next = await session.children(MANY, { limit: 3, filter: "{ rest: 3 }", cursor: found.next }, NEVER);
    assert.deepEqual(
      next.nodes.map(({ label }) => label),
      ["20024", "20031", "20038"],
    );
    assert.equal((await session.children(DB, { limit: 10, filter: "{ rest: 3 }" }, NEVER)).nodes.length, 4);
    await assert.rejects(page("{ rest: three }"), { code: "invalid", message: /column 9: three is not recognized/ });
    await assert.rejects(page("{ rest: { $near: 3, $foo: 1 } }"), { code: "invalid" });
    await assert.rejects(page("{ $where: 'while(true){}' }"), { code: "forbidden" });
  });

  it("are searched page by page, not one by one", async () => {
    const filter = compileFilter({ expression: "value._id = 1234" });
    const before = sent.total;
    let cursor: string | undefined;
    for (;;) {
      const step = await session.search?.search(MANY, { filter, limit: 1, cursor }, NEVER);
      assert.ok(step);
      if (step.hits.length) {
        assert.deepEqual(
          step.hits.map(({ address }) => address),
          [child(MANY, "1234")],
        );
        break;
      }
      assert.notEqual(step.state, "complete");
      cursor = step.cursor;
    }
    assert.ok(sent.total - before < 2 * THOUSANDS + 50);
  });

  it("are not searched for longer than a call may take", async () => {
    // The query stalls until its own time limit ends it, which must come before the timeout of the call.
    const configure = (name: string, mode: string) =>
      tell("admin", { configureFailPoint: name, mode, data: { shouldCheckForInterrupt: true } });
    // The second name is that of older servers.
    const stall = (mode: string) =>
      configure("shardWaitInFindBeforeMakingBatch", mode).catch(() => configure("waitInFindBeforeMakingBatch", mode));
    await stall("alwaysOn");
    const slow = session.children(MANY, { limit: 3, filter: "{ rest: 99 }" }, NEVER);
    await assert.rejects(slow, { code: "tooLarge", message: /took too long.*index/ }).finally(() => stall("off"));
  });

  it("are all listed where the largest ones do not fit into one answer, and without a cursor left open", async () => {
    const binary = (length: number) => binaryValue(Buffer.alloc(length));
    for (const [_id, length] of [9e6, 9e6, 10, 10].entries())
      await tell("large", { insert: "heavy", documents: [{ _id, data: binary(length) }] });
    const labels: string[] = [];
    let cursor: string | undefined;
    do {
      const page = await session.children(child(DB, "heavy"), { limit: 50, cursor }, NEVER);
      labels.push(...page.nodes.map(({ label }) => label));
      cursor = page.next;
    } while (cursor);
    assert.deepEqual(labels, ["0", "1", "2", "3"]);
    const status = await tell("admin", { serverStatus: 1 });
    assert.equal(numberIn(valueAt(status, "metrics", "cursor", "open", "total")), 0);
  });

  it("leave no cursor, no session and no write behind when somebody has looked at everything", async () => {
    const log = async () => {
      const answer = await tell("local", {
        find: "oplog.rs",
        filter: { op: { $ne: "n" } },
        sort: { $natural: -1 },
        limit: 1,
      });
      return documentsIn(valueAt(answer, "cursor", "firstBatch"))[0]?.toString("hex");
    };
    const before = await log();
    const looking = await openSystem(mongodb, "mongodb", { url: `mongodb://127.0.0.1:${server.port}` }, { sent });
    for (const address of [root("p", "mongodb"), DB, MANY, child(MANY, "5"), child(DB, "measured")]) {
      await looking.children(address, { limit: 10 }, NEVER);
      await looking.find(address, NEVER);
      await looking.describe(address, NEVER);
    }
    for (const address of [MANY, child(MANY, "5")]) await looking.read(address, { offset: 0, length: 100 }, NEVER);
    await looking.suggest?.("goToDocument", "lar", NEVER);
    // Twice the time after which the server writes its sessions.
    await sleep(2_000);
    const status = await tell("admin", { serverStatus: 1 });
    assert.equal(numberIn(valueAt(status, "metrics", "cursor", "open", "total")), 0);
    assert.equal(numberIn(valueAt(status, "logicalSessionRecordCache", "activeSessionsCount")), 0);
    assert.equal(await log(), before);
    await looking.close();
    const operations = new Set(sent.after(0).map(({ operation }) => operation.replace(/ ×\d+$/, "")));
    const names = new Set(mongodb.allowed[0]?.names);
    for (const operation of operations) assert.ok(names.has(operation), operation);
  });

  describe("in a count", () => {
    const inMongodb = (use: Parameters<typeof withCount>[1]) =>
      withCount([{ system: "mongodb", url: `mongodb://127.0.0.1:${server.port}` }], use);

    /** Compares a count with `$group`. */
    async function assertGrouped(count: Count, collection: string, by: string, measure: string) {
      const $group = { _id: `$${by}`, n: { $sum: 1 }, sum: { $sum: { $toDecimal: `$${measure}` } } };
      const pipeline = [{ $group }, { $set: { sum: { $toString: "$sum" } } }];
      const response = await tell("counted", { aggregate: collection, pipeline, cursor: {} });
      const expected = documentsIn(valueAt(response, "cursor", "firstBatch")).map((group) =>
        decodedLine([...Object(parseJson(formatJson(group))).values()]),
      );
      const groups = listGroups(await count(`mongodb/counted/${collection}`, { by: [by], measure }));
      const lines = groups.map(([value, n, sum = "0"]) => JSON.stringify([value, n, sum]));
      assert.deepEqual(lines.sort(), expected.sort(), `${collection} by ${by}`);
    }

    it("are grouped as by $group, in collections, time series and views", async () => {
      const documents = [
        'kind: "a", id: NumberLong("9007199254740993"), total: NumberDecimal("0.10"), items: [{ sku: "x" }]',
        'kind: "a", id: NumberLong("9007199254740992"), total: NumberDecimal("1234567890123456789012.20")',
        'kind: null, id: 5, total: NumberLong("9007199254740993"), items: [{ sku: "x" }, { sku: "y" }]',
        'id: NumberLong(5), total: 7, 状态: "新", items: [{ sku: "x" }]',
        'kind: ObjectId("0123456789abcdef01234567"), id: NumberDecimal("5.0")',
      ].map((fields, index) =>
        parseDocument(`{ _id: ${index}, at: ISODate("2026-01-0${1 + (index % 2)}"), ${fields} }`),
      );
      await tell("counted", { create: "series", timeseries: { timeField: "at" } });
      for (const insert of ["orders", "series"]) await tell("counted", { insert, documents });
      await tell("counted", { create: "view", viewOn: "orders", pipeline: [{ $project: { _id: 0 } }] });
      await inMongodb(async (count) => {
        for (const by of ["kind", "id", "at", "items.sku", "状态"]) await assertGrouped(count, "orders", by, "total");
        for (const collection of ["series", "view"]) await assertGrouped(count, collection, "kind", "total");
        assert.deepEqual(listGroups(await count("mongodb/counted/orders/3", { by: ["total"] })), [[7, 1]]);
        for (const options of [{ text: "新" }, { key: "3" }, { where: [{ field: "total", equals: 7 }] }])
          assert.deepEqual(listGroups(await count("mongodb/counted/orders", { by: ["key"], ...options })), [["3", 1]]);
        assert.match((await count("mongodb/counted/orders", { by: ["knid"] })).hint ?? "", /“value\.kind”/);
        await assert.rejects(count("mongodb/counted/missing"), { code: "notFound" });
      });
    });

    it("are grouped by what their binary fields mean, and are all that a database adds up", async () => {
      const documents = [1, 1, 2].map((n) => ({ body: binaryValue(gzipSync(`{"n":${n}}`)) }));
      for (const insert of ["one", "two"]) await tell("packed", { insert, documents });
      await inMongodb(async (count) => {
        assert.deepEqual(listGroups(await count("mongodb/packed", { by: ["body.n"] })), [
          [1, 4],
          [2, 2],
        ]);
      });
    });

    it("are read once, also through a view", async () => {
      await tell("large", { create: "viewed", viewOn: "many", pipeline: [{ $set: { _id: "$rest" } }] });
      await inMongodb(async (count) => {
        const before = await looked();
        const { groups, coverage } = await count("mongodb/large/many", { measure: "_id" });
        const sum = `${(COUNT * (COUNT - 1)) / 2}`;
        assert.deepEqual(groups, [
          { values: [], count: COUNT, sum, min: "0", max: `${COUNT - 1}`, mean: `${(COUNT - 1) / 2}` },
        ]);
        assert.equal(coverage.read, COUNT);
        // The server counts each document and its index entry, which is read once more to find the end of a range.
        assert.ok((await looked()) - before < 3.1 * COUNT);
        // Of the numbers below 1,000, 142 leave 6 when divided by 7, and 143 each other remainder.
        assert.deepEqual(
          listGroups(await count("mongodb/large/viewed", { by: ["rest"] })),
          [143, 143, 143, 143, 143, 143, 142].map((each, rest) => [rest, each * THOUSANDS]),
        );
      });
    });
  });
});
