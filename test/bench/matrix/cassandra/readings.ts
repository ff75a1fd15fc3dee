import { hash } from "node:crypto";
import type { Client } from "cassandra-driver";

export const PARTITION_ROWS = 100;

export const createReading = (id: number) => ({
  device: `D-${Math.floor(id / PARTITION_ROWS)}`,
  at: new Date(1_770_000_000_000 + id * 1_000),
  amount: (id * 7_919) % 10_000,
  city: `City ${id % 50}`,
  note: hash("sha512", `${id}`),
});

/** Writes the rows with these IDs to `shop.readings`, in whole partitions. */
export async function insertReadings(client: Client, from: number, to: number): Promise<void> {
  await client.execute(
    "CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
  );
  await client.execute(`CREATE TABLE IF NOT EXISTS shop.readings
    (device text, at timestamp, amount int, city text, note text, PRIMARY KEY (device, at))`);
  const query = "INSERT INTO shop.readings (device, at, amount, city, note) VALUES (?, ?, ?, ?, ?)";
  for (let first = from; first < to; first += PARTITION_ROWS) {
    const rows = Array.from({ length: PARTITION_ROWS }, (_, at) => ({ query, params: createReading(first + at) }));
    await client.batch(rows, { prepare: true, logged: false });
  }
}
