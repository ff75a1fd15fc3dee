import { cassandra, createCqlClient } from "../../../dev/servers/neighbours/cassandra";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { createReading, insertReadings, PARTITION_ROWS } from "../matrix/cassandra/readings";
import type { BenchOptions } from "../options";
import { compareLookups, type Lookup } from "./compare";

/** The same lookups in a table, and after it has grown tenfold. */
export async function measureCassandra({ smoke }: BenchOptions): Promise<object> {
  const server = await startOwn(cassandra);
  const client = createCqlClient(server.port);
  const connection = { system: "cassandra", servers: [`127.0.0.1:${server.port}`] };
  const figures: Record<string, object> = {};
  try {
    let count = 0;
    for (const size of smoke ? [5_000] : [50_000, 500_000]) {
      await insertReadings(client, count, size);
      count = size;
      const ask =
        (describe: (reading: ReturnType<typeof createReading>) => readonly [object, string, ...unknown[]]) =>
        (round: number): Lookup => {
          const partition = Math.floor(((size / PARTITION_ROWS) * (round + 1)) / 26);
          const [options, where, ...values] = describe(createReading(partition * PARTITION_ROWS + 60));
          const cql = `SELECT * FROM shop.readings WHERE ${where}`;
          return { options, driver: async () => (await client.execute(cql, values, { prepare: true })).rows };
        };
      const lookups = {
        partition: ask(({ device }) => [{ expression: `device = ${device}` }, "device = ?", device]),
        range: ask(({ device, at }) => [
          { expression: `device = ${device} and at >= ${at.toISOString()}` },
          "device = ? AND at >= ?",
          device,
          at,
        ]),
        absent: ask(({ device }) => [{ expression: `device = X${device}` }, "device = ?", `X${device}`]),
        query: ask(({ device }) => [
          { query: `SELECT * FROM readings WHERE device = '${device}'` },
          "device = ?",
          device,
        ]),
      };
      figures[size] = await compareLookups({ connection, path: "/shop/readings" }, lookups, smoke);
    }
    return figures;
  } finally {
    await client.shutdown();
    await server.stop();
  }
}
