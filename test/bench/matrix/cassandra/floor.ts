// node floor.cjs <port>: prints the rows with `amount < 1` without ALLOW FILTERING, which we never send unasked.
// The official driver then has to fetch all rows, as we do.
import { Client } from "cassandra-driver";

async function main(port: number): Promise<void> {
  const client = new Client({
    contactPoints: [`127.0.0.1:${port}`],
    localDataCenter: "datacenter1",
    isMetadataSyncEnabled: false,
  });
  let pageState: string | undefined;
  do {
    const { rows, pageState: next } = await client.execute("SELECT * FROM shop.readings", [], { pageState });
    for (const row of rows) if (row.amount < 1) process.stdout.write(`${JSON.stringify(row)}\n`);
    pageState = next;
  } while (pageState);
  await client.shutdown();
}

void main(Number(process.argv[2]));
