import type { Client } from "cassandra-driver";
import { child, root } from "../../../src/core/address";
import type { Session } from "../../../src/core/contract/system";
import { judgePaging, LIMITS, type PagedQuery } from "../../scenarios/paging";
import type { Random } from "../../support/random";

const COUNT = 4_000;
const address = child(root("p", "cassandra"), "paging", "events");
/** Partition 0 has 2,000 rows, 1 to 5 have 200 each, which is where a page can end, and 250 others have 4. */
const toPartition = (n: number) => (n < 2_000 ? 0 : n < 3_000 ? 1 + (n % 5) : 6 + (n % 250));
const toKey = (n: number) => `p = ${toPartition(n)} AND c = ${n % 700} AND n = ${n}`;

export async function judgeCassandraPaging(driver: Client, session: Session): Promise<void> {
  await driver.execute(
    "CREATE KEYSPACE paging WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
  );
  await driver.execute("CREATE TABLE paging.events (p int, c int, n int, v int, PRIMARY KEY (p, c, n))");
  const update = (n: number, v: number) => `UPDATE paging.events SET v = ${v} WHERE ${toKey(n)}`;
  for (let from = 0; from < COUNT; from += 100)
    await driver.batch(
      Array.from({ length: 100 }, (_, at) => update(from + at, at % 3)),
      { logged: false },
    );

  const toQuery = (statement: string): PagedQuery => ({
    address,
    statement,
    read: async () => (await driver.execute(statement, [], { fetchSize: 10 * COUNT })).rows,
    orderedBy: statement.includes("DISTINCT") ? "p" : "n",
    isRowwise: !/LIMIT|GROUP|DISTINCT/.test(statement),
  });

  function drawSearch(random: Random): PagedQuery {
    const expression = random.pick(["p = 0", "p = 0 and c >= 50", "p = 0 and v = 1", "v > 0", "c < 500"]);
    const sort = expression.startsWith("p") ? { field: "c", descending: random.chance(0.5) } : undefined;
    const order = sort?.descending ? "ORDER BY c DESC" : "";
    const query = toQuery(`SELECT * FROM paging.events WHERE ${expression} ${order} ALLOW FILTERING`);
    return { ...query, statement: undefined, expression, sort };
  }

  function drawStatement(random: Random): PagedQuery {
    const where = random.pick(["", "WHERE p = 0", "WHERE p IN (3, 0, 1, 9)", "WHERE p = 0 AND c > 9", "WHERE v > 0"]);
    const group = random.pick(["", "", "", "GROUP BY p", "GROUP BY p, c"]);
    const clauses = [
      `SELECT ${random.pick(group ? ["p, n", "p, n, sum(v) AS v"] : ["*", "n, v"])} FROM paging.events`,
      where,
      group,
      where.includes("p =") && random.chance(0.5) && "ORDER BY c DESC",
      group !== "GROUP BY p" && random.chance(0.3) && `PER PARTITION LIMIT ${random.pick([1, 3, 100, 150, 200])}`,
      random.chance(0.5) && `LIMIT ${random.pick(LIMITS)}`,
      "ALLOW FILTERING",
    ];
    return toQuery(clauses.filter(Boolean).join(" "));
  }

  await judgePaging(
    {
      session,
      examples: [
        ...LIMITS.map((limit) => `SELECT n FROM paging.events LIMIT ${limit}`),
        "SELECT DISTINCT p FROM paging.events LIMIT 200",
      ].map(toQuery),
      draw: (random) => (random.chance(0.2) ? drawSearch(random) : drawStatement(random)),
      async write(random) {
        const numbers = Array.from({ length: 20 }, () => random.below(COUNT + 500));
        const change = (n: number) =>
          random.chance(0.2) ? `DELETE FROM paging.events WHERE ${toKey(n)}` : update(n, random.below(3));
        await driver.batch(numbers.map(change), { logged: false });
        return numbers;
      },
    },
    60,
  );
}
