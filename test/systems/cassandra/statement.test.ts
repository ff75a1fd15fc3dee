import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { child, root } from "../../../src/core/address";
import { isFailure } from "../../../src/core/failure";
import { LOCAL_QUORUM, requireAllowedOperation } from "../../../src/systems/cassandra/allowed";
import type { Querier } from "../../../src/systems/cassandra/client/client";
import { queryFrame } from "../../../src/systems/cassandra/client/frames";
import { Schema } from "../../../src/systems/cassandra/client/schema";
import { describePlace } from "../../../src/systems/cassandra/page/offer";
import { parseStatement } from "../../../src/systems/cassandra/search/statement";
import { readStatementRows } from "../../../src/systems/cassandra/search/statement-rows";
import { NEVER, say } from "../../support/session";

const ORDERS = { keyspace: "shop", table: "orders" };
const REFUSED = [
  "INSERT INTO orders (id) VALUES (1)",
  "update shop.orders set n = 1 where id = 1",
  "DELETE FROM orders WHERE id = 1",
  "DELETE n FROM orders WHERE id = 1",
  "TRUNCATE orders",
  "DROP TABLE orders",
  "BEGIN UNLOGGED BATCH DELETE FROM orders WHERE id = 1 APPLY BATCH",
  "/* SELECT */ TRUNCATE orders;",
  "-- SELECT\rTRUNCATE orders",
  "SELECT * FROM orders; TRUNCATE orders",
  "SELECT * FROM orders WHERE a = 'it''s'; TRUNCATE orders",
  "SELECT * FROM orders WHERE a = 'open",
  "SELECT * FROM orders -- pasted into one line WHERE id = 1;",
  "-- pasted into one line SELECT * FROM orders;",
  "USE shop;",
  "DESCRIBE TABLE orders",
  "COPY orders TO 'orders.csv'",
];

describe("a CQL statement", () => {
  const isQuery = (typed: string) =>
    describePlace(child(root("p", "c"), "shop", "orders"))?.language?.start.test(typed);
  const send = (statement: string, consistency?: number) =>
    requireAllowedOperation(queryFrame({ statement, limit: 1, isTyped: true, consistency }));

  it("loses its prompt, comments and semicolon, and gets its keyspace", () => {
    const typed = `cqlsh:shop> /* from */ select "from" FROM Orders // why\n   ... WHERE a>=-1.5e-3 AND b = ';  --' ; -- end`;
    const { cql } = parseStatement(typed, ORDERS);
    assert.equal(cql, `SELECT "from" FROM "shop"."orders" WHERE a>=-1.5e-3 AND b = ';  --'`);
    assert.deepEqual([isQuery(typed), send(cql)], [true, "QUERY SELECT"]);
    assert.throws(() => send(cql, LOCAL_QUORUM), { code: "forbidden" });
  });

  it("is recognized and refused unless it is one SELECT, and cannot reach the socket either", () => {
    for (const typed of REFUSED) {
      assert.ok(isQuery(typed), typed);
      assert.throws(() => parseStatement(typed, ORDERS), { code: "invalid" }, typed);
      assert.throws(() => send(typed), { code: "forbidden" }, typed);
    }
  });

  it("has to read the table and the partition of its address", () => {
    for (const table of ["users", "other.orders", '"Orders"'])
      assert.throws(() => parseStatement(`SELECT * FROM ${table}`, ORDERS), /but this is the table shop\.orders/);
    for (const typed of ["SELECT * FORM orders", "SELECT * FROM", "SELECT * FROM shop."])
      assert.throws(() => parseStatement(typed, ORDERS), /names no table/);
    assert.throws(() => parseStatement("SELECT * FROM orders WHERE id = 2", ORDERS, ["id"]), /within one partition/);
  });

  it("is refused with advice that fits its mistake", () => {
    for (const [typed, advice] of Object.entries({
      "SELCT * FROM orders": /Begin the query with SELECT/,
      "USE shop; SELECT * FROM orders": /not USE\..*Remove it.* FROM shop\.orders/,
      "use shop;": /not USE\..* FROM shop\.orders/,
      "CONSISTENCY QUORUM; SELECT * FROM orders": /not CONSISTENCY\..*command of cqlsh/,
      "TRACING ON; SELECT * FROM orders": /not TRACING\..*command of cqlsh/,
      "DESC orders; SELECT * FROM orders": /not DESC\..*Definition tab/,
      "TRUNCATE orders; SELECT * FROM orders": /not TRUNCATE\..*read-only/,
      '"SELECT * FROM orders"': /around the SELECT/,
      "Executing CQL statement [SELECT * FROM orders]": /around the SELECT/,
      "COPY orders FROM 'orders.csv'": /read-only/,
      "SELECT * FROM `orders`": /in double quotes/,
      "SELECT * FROM WHERE id = 1": /names no table/,
      "app-user@cqlsh> SELECT * FROM orders WHERE n = 1; ALLOW FILTERING": /Remove the semicolon/,
      "SELECT * FROM orders WHERE a = 'it\\'s'": /write a quote twice/,
      "SELECT * FROM orders WHERE id = ?": /placeholder “\?”/,
      "SELECT * FROM orders WHERE id IN (:id)": /placeholder “:id”/,
    })) {
      assert.ok(isQuery(typed), typed);
      assert.throws(
        () => parseStatement(typed, ORDERS),
        (error) => isFailure(error) && advice.test(say(error.what) + say(error.fix)),
        typed,
      );
    }
    parseStatement("SELECT n % 2 FROM orders WHERE m = {'?': 1}", ORDERS);
  });

  it("ends at its time limit, without blaming the connection", async () => {
    const silent: Querier = {
      query: (_query, _columns, signal) => setTimeout(600_000, { rows: [], bytes: 0 }, { signal }),
    };
    const schema = new Schema(silent);
    schema.columns = async () => ({ partition: [], clustering: [], fixed: [], regular: [], own: new Map() });
    const place = { view: { top: root("p", "c"), client: silent, schema }, target: ORDERS, decoder: undefined };
    await assert.rejects(
      readStatementRows(place, "SELECT count(*) FROM orders", () => 10, NEVER),
      /no result within/,
    );
  });

  it("is not seen in a text or a condition", () => {
    for (const typed of ["selected", "select", "update failed", "delete = true", "use case", "desc = tea", "drop off"])
      assert.equal(isQuery(typed), false, typed);
  });
});
