// node peer.cjs <PeerTask as JSON>: runs a SELECT with the official driver, and prints JSON lines.
import { Client } from "cassandra-driver";

export interface PeerTask {
  readonly port: number;
  readonly cql: string;
  /** CQL can neither find a text in any column nor group by a regular one, so the client does these. */
  readonly text?: string;
  readonly by?: string;
}

function print(rows: readonly unknown[]): void {
  if (rows.length) process.stdout.write(`${rows.map((row) => JSON.stringify(row)).join("\n")}\n`);
}

async function main({ port, cql, text, by }: PeerTask): Promise<void> {
  const client = new Client({
    contactPoints: [`127.0.0.1:${port}`],
    localDataCenter: "datacenter1",
    isMetadataSyncEnabled: false,
  });
  const pattern = text && new RegExp(text, "i");
  const counts = new Map<string, number>();
  let pageState: string | undefined;
  do {
    const { rows, pageState: next } = await client.execute(cql, [], { pageState });
    if (by) for (const row of rows) counts.set(row[by], (counts.get(row[by]) ?? 0) + 1);
    else print(pattern ? rows.filter(({ device, city, note }) => pattern.test(`${device} ${city} ${note}`)) : rows);
    pageState = next;
  } while (pageState);
  print([...counts].map(([value, count]) => ({ values: [value], count })));
  await client.shutdown();
}

void main(JSON.parse(process.argv[2] ?? ""));
