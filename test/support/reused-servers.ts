// Servers that the test files of one process use one after another. Each file finds its server empty and has it for
// itself, so it may use any names, but must not kill or reconfigure it.
import { MongoClient } from "mongodb";
import { startCassandra, withCql } from "../../dev/servers/neighbours/cassandra";
import { startMongodb } from "../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn } from "../../dev/servers/neighbours/neighbour";
import { startRabbit } from "../../dev/servers/neighbours/rabbitmq";
import { callManagement } from "../../dev/servers/neighbours/rabbitmq-shop";

const REUSED = {
  cassandra: { start: startCassandra, clear: dropKeyspaces },
  mongodb: { start: startMongodb, clear: dropDatabases },
  rabbitmq: { start: startRabbit, clear: resetVirtualHosts },
};
type ReusedId = keyof typeof REUSED;

const started: OwnNeighbour[] = [];
const idle = new Map<ReusedId, OwnNeighbour>();

export const isReused = (id: string): id is ReusedId => Object.hasOwn(REUSED, id);

/** Returns an empty server with default settings. Its `stop` leaves it running for the next file. */
export async function reuseServer(id: ReusedId): Promise<OwnNeighbour> {
  const { start, clear } = REUSED[id];
  const used = idle.get(id);
  idle.delete(id);
  const server = used ?? (await startOwn({ id, start }));
  if (used) await clear(server.port);
  else started.push(server);
  return { ...server, stop: async () => void idle.set(id, server) };
}

function dropKeyspaces(port: number): Promise<void> {
  return withCql(port, async (client) => {
    const { rows } = await client.execute("SELECT keyspace_name AS name FROM system_schema.keyspaces");
    for (const { name } of rows) if (!name.startsWith("system")) await client.execute(`DROP KEYSPACE "${name}"`);
  });
}

async function dropDatabases(port: number): Promise<void> {
  const client = new MongoClient(`mongodb://127.0.0.1:${port}`, { serverSelectionTimeoutMS: 600_000 });
  try {
    for (const { name } of (await client.db().admin().listDatabases()).databases)
      if (!["admin", "config", "local"].includes(name)) await client.db(name).dropDatabase();
  } finally {
    await client.close();
  }
}

async function resetVirtualHosts(port: number): Promise<void> {
  for (const { name } of (await callManagement(port, "GET", "vhosts")) as { name: string }[])
    await callManagement(port, "DELETE", `vhosts/${encodeURIComponent(name)}`);
  // The user who creates a virtual host gets all permissions in it.
  await callManagement(port, "PUT", "vhosts/%2F", {});
}

// A hook of Mocha's root suite, since test files import this module while they are loaded.
after(() => Promise.all(started.map((server) => server.stop())));
