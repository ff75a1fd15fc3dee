import assert from "node:assert/strict";
import { withCql } from "../../../dev/servers/neighbours/cassandra";
import { child, root } from "../../../src/core/address";
import type { Session } from "../../../src/core/contract/system";
import { Counter, type CountQuery } from "../../../src/features/count/counter";
import { NEVER, say } from "../../support/session";
import { searchRows } from "./search-rows";

const TABLE = child(root("p", "cassandra"), "ordered", "all_types");
/** Their texts, their times and their signed bytes have different orders. */
const TIME_UUIDS =
  "f0554d6e-29bb-11e5-b345-feff819cdc9f|10554d6e-29bb-11e9-b345-feff819cdc9f|10554D6E-29BB-11E9-B345-0EFF819CDC9F";

/** Values in CQL by their type. A bar separates them. */
const ORDERED: Readonly<Record<string, string>> = {
  text: "'Z'|'a'|'é'|'\uffe5'|'😀'|'𠮷'",
  ascii: "'10.0.0.1'|'9.0.0.1'|'f0554d6e-29bb-11e5-b345-feff819cdc9f'|'10554d6e-29bb-11e9-b345-feff819cdc9f'",
  tinyint: "-128|9|10",
  smallint: "-300|9|10",
  int: "-1|9|10",
  bigint: "-1|9007199254740992|9007199254740993",
  varint: "-129|9|170141183460469231731687303715884105728",
  float: "0.1|-2.5|1e10|Infinity",
  double: "0.1|1e300|-Infinity|Infinity",
  decimal: "1.50|0.1|0.10000000000000000001|1e300",
  timestamp: "'2026-03-04T10:00:00Z'|'2026-03-04T10:00:00.999Z'|'1969-12-31T23:59:59.999Z'",
  date: "'2026-03-04'|'1969-12-31'|'0001-01-01'",
  time: "'09:30:00'|'09:30:00.000000001'|'18:00:00.5'",
  uuid: `${TIME_UUIDS}|02c36092-82a1-4a00-93d1-46196ee77204|e2c36092-82a1-4a00-93d1-46196ee77204|62c36092-82a1-3a00-93d1-46196ee77204`,
  timeuuid: TIME_UUIDS,
  boolean: "True|False",
  inet: "'10.0.0.1'|'9.0.0.1'|'192.168.0.1'|'::1'|'2001:db8::a'|'2001:DB8:0:0:0:0:0:10'|'fe80::'",
  blob: "0xff|0x00ff10|0xfe00ff",
};

/** Conditions, judged by the server's own operators. */
export function describeConditions(getPort: () => number, getSession: () => Session): void {
  describe("conditions", () => {
    before(() =>
      withCql(getPort(), async (client) => {
        const columns = Object.keys(ORDERED).map((type) => `of_${type} ${type}`);
        for (const statement of [
          "CREATE KEYSPACE ordered WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
          "CREATE TYPE ordered.hop (address inet)",
          `CREATE TABLE ordered.all_types (n int PRIMARY KEY, ${columns}, key text, value int,
            hops list<frozen<hop>>, pair tuple<int, text>, note blob, ratio double, pause duration)`,
          `INSERT INTO ordered.all_types (n, key, value, hops, pair, note, ratio, pause)
            VALUES (0, 'a', 40, [{address: '10.0.0.1'}], (1, 'b'), 0x746561, NaN, 10h)`,
          ...Object.entries(ORDERED).flatMap(([type, values]) =>
            values.split("|").map((value, n) => `UPDATE ordered.all_types SET of_${type} = ${value} WHERE n = ${n}`),
          ),
        ])
          await client.execute(statement);
      }),
    );

    async function count(expression: string, query: CountQuery = { by: [] }) {
      const sink = new Counter(query, { expression });
      const { gaps } = await searchRows(getSession(), TABLE, {}, { sink, filter: sink.filter, table: undefined });
      const { total } = await sink.groups.list(1, 1, NEVER);
      return { total, gaps, hint: say(sink.filter.explainAbsentFields?.(total > 0)) };
    }

    it("order each type as the server does", () =>
      withCql(getPort(), async (client) => {
        const listNumbers = ({ rows }: { rows: readonly Record<string, unknown>[] }) => rows.map(({ n }) => n).sort();
        for (const [type, values] of Object.entries(ORDERED))
          for (const expression of values
            .split("|")
            .flatMap((one) => [`of_${type} < ${one}`, `of_${type} >= ${one}`])) {
            const expected = await client.execute(
              `SELECT n FROM ordered.all_types WHERE ${expression} ALLOW FILTERING`,
            );
            const found = await searchRows(getSession(), TABLE, { expression });
            assert.deepEqual(
              [expression, listNumbers(found), found.gaps, (await count(expression)).total],
              [expression, listNumbers(expected), [], expected.rows.length],
            );
          }
      }));

    it("order addresses inside collections, and durations, which CQL cannot", async () => {
      assert.equal((await count("hops.address > 9.0.0.1 and hops[0].address < 100.0.0.1 and pause > 45m")).total, 1);
    });

    it("put NaN neither above nor below a number, as the manual says", async () => {
      assert.deepEqual([(await count("ratio > 5 or ratio <= 5")).total, (await count("ratio = NaN")).total], [0, 1]);
    });

    it("report the values that they cannot order", async () => {
      for (const expression of [`pair > "(2, 'a')"`, "note > 0x00", "of_timeuuid > 2019-01-01"])
        assert.match((await count(expression)).gaps.join(), /cannot be compared/, expression);
    });

    it("say in a count how to name a column called `key` or `value`", async () => {
      assert.match((await count("value > 39")).hint ?? "", /write “value\.value”/);
      assert.match((await count("key = a")).hint ?? "", /write “value\.key”/);
      assert.match((await count("", { by: ["key"] })).hint ?? "", /write “value\.key”/);
      assert.equal((await count("value.value > 39 and value.key = a")).total, 1);
    });
  });
}
