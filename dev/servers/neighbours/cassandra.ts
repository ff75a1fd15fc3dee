import { execFile } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { Client, types } from "cassandra-driver";
import { findOlderJava } from "../../../scripts/programs.mjs";
import { DAY, numbers, ordersUntil, PRODUCTS, pick } from "../../shop/catalogue";
import { countedJava } from "../java";
import { type Coordinate, fetchLibrary, QUICK_JVM } from "../maven";
import { freePort, isListening, launch, running, waitUntil } from "../process";
import type { Neighbour, Place } from "./neighbour";

const NAME = "cassandra";
const LATEST = "5.0.6";

export const cassandra: Neighbour = {
  id: NAME,
  title: "Cassandra",
  port: 9042,
  start: (place) => startCassandra(place, { isDurable: true }),
  fill: ({ port }) => withCql(port, fillShop),
  connection: (port) => ({
    servers: [`localhost:${port}`],
    "locks.conventions": { "shop.leases/*": "hash holder:owner fencing:version" },
  }),
};

export interface CassandraStart {
  readonly version?: string;
  /** further lines of its `cassandra.yaml` */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** further options of its JVM */
  readonly jvm?: readonly string[];
  /** false: it is ready when it listens, for a node that may be unable to check a login yet */
  readonly awaitsLogin?: boolean;
  /** true: it can be started again with its data. Otherwise, its start and its schema changes are faster. */
  readonly isDurable?: boolean;
}

/** Starts one node, as small as it can be. */
export async function startCassandra(
  { dir, libs, port, log }: Place,
  { version = LATEST, settings, jvm = [], awaitsLogin = true, isDurable = false }: CassandraStart = {},
): Promise<void> {
  let daemon = running(NAME, dir);
  if (!daemon) {
    const command = requireJava();
    const artifact: Coordinate = `org.apache.cassandra:cassandra-all:${version}`;
    const name = `cassandra-${version}`;
    if (!existsSync(join(libs, name))) log?.("downloading (66 MB)");
    const jars = await fetchLibrary(libs, { name, artifacts: [artifact] });
    mkdirSync(dir, { recursive: true });
    const configuration = join(dir, "cassandra.yaml");
    const values = { ...configurationOf(dir, port, await freePort()), ...settings };
    // JSON is YAML.
    writeFileSync(configuration, JSON.stringify(values, null, 2));
    writeFileSync(join(dir, "logback.xml"), LOGGING);
    const options = [
      `-Dcassandra.config=file://${configuration}`,
      `-Dlogback.configurationFile=${join(dir, "logback.xml")}`,
      `-Dcassandra.storagedir=${dir}`,
    ];
    const args = [
      ...OPTIONS,
      "-Djava.security.manager=allow",
      ...options,
      ...(isDurable ? [] : NO_FLUSHES),
      ...jvm,
      "-cp",
      join(jars, "*"),
      "org.apache.cassandra.service.CassandraDaemon",
    ];
    daemon = await launch({ name: NAME, dir, command, args, cwd: dir });
  }
  // The first login is possible a moment later.
  const isReady = async () => (await isListening(port)) && (!awaitsLogin || withCql(port, async () => true));
  await waitUntil(daemon, isReady);
}

/** Runs `nodetool` against a node that was started with `-Dcassandra.jmx.local.port`. Returns its output. */
export async function nodetool({ libs, dir }: Place, jmxPort: number, ...args: readonly string[]): Promise<string> {
  const tool = ["-cp", join(libs, `cassandra-${LATEST}`, "*"), "org.apache.cassandra.tools.NodeTool"];
  const node = ["-h", "127.0.0.1", "-p", `${jmxPort}`];
  // It formats numbers by the locale, and keeps a history in the home folder.
  const options = ["-Duser.language=en", "-Duser.country=US", `-Duser.home=${dir}`];
  return (await promisify(execFile)(requireJava(), [...OPTIONS, ...options, ...tool, ...node, ...args])).stdout;
}

const NO_JAVA = "Cassandra runs on Java 17 to 23. Install one of them beside the newer one, or set JAVA_HOME to it.";

/** Why Cassandra does not run here; undefined if it does. */
export const cassandraProblem = (): string | undefined => (findOlderJava() ? undefined : NO_JAVA);

function requireJava(): string {
  const command = findOlderJava();
  if (!command) throw new Error(NO_JAVA);
  return countedJava(command);
}

const opened = (option: string, module: string, packages: readonly string[]): readonly string[] =>
  packages.flatMap((name) => [`--add-${option}`, `${module}/${name}=ALL-UNNAMED`]);

const OPTIONS: readonly string[] = [
  "-Xmx256m",
  ...QUICK_JVM,
  "-XX:ReservedCodeCacheSize=48m",
  "-XX:MaxDirectMemorySize=64m",
  "-Dcassandra-foreground=yes",
  // One node has nobody to wait for.
  "-Dcassandra.ring_delay_ms=0",
  "-Dcassandra.skip_wait_for_gossip_to_settle=0",
  "-Dcassandra.superuser_setup_delay_ms=0",
  // Otherwise each login takes a tenth of a second.
  "-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4",
  ...opened("exports", "java.base", ["jdk.internal.misc", "jdk.internal.ref", "sun.nio.ch"]),
  ...opened("exports", "java.management.rmi", ["com.sun.jmx.remote.internal.rmi"]),
  ...opened("exports", "java.rmi", ["sun.rmi.registry", "sun.rmi.server"]),
  ...opened("opens", "java.base", ["java.io", "java.lang", "java.nio", "java.util", "sun.nio.ch"]),
  ...opened("opens", "java.base", ["jdk.internal.module", "jdk.internal.ref", "jdk.internal.reflect"]),
];

/** System tables and schema changes are not flushed to the disk. */
const NO_FLUSHES = ["-Dcassandra.unsafesystem=true", "-Dcassandra.test.flush_local_schema_changes=false"];

const configurationOf = (dir: string, port: number, storagePort: number): Readonly<Record<string, unknown>> => ({
  cluster_name: "Cluster Observer",
  num_tokens: 4,
  partitioner: "org.apache.cassandra.dht.Murmur3Partitioner",
  endpoint_snitch: "SimpleSnitch",
  listen_address: "127.0.0.1",
  storage_port: storagePort,
  rpc_address: "127.0.0.1",
  native_transport_port: port,
  seed_provider: [
    {
      class_name: "org.apache.cassandra.locator.SimpleSeedProvider",
      parameters: [{ seeds: `127.0.0.1:${storagePort}` }],
    },
  ],
  data_file_directories: [join(dir, "data")],
  commitlog_directory: join(dir, "commitlog"),
  commitlog_sync: "periodic",
  commitlog_sync_period: "10s",
  commitlog_segment_size: "8MiB",
  memtable_heap_space: "32MiB",
  memtable_offheap_space: "32MiB",
  file_cache_size: "16MiB",
  key_cache_size: "4MiB",
  counter_cache_size: "4MiB",
  concurrent_reads: 4,
  concurrent_writes: 4,
  concurrent_counter_writes: 4,
  materialized_views_enabled: true,
  // A busy machine exceeds the defaults of 2 and 5 seconds.
  write_request_timeout: "30s",
  counter_write_request_timeout: "30s",
});

const LOGGING = `<configuration>
<appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
<encoder><pattern>%-5level %d{HH:mm:ss.SSS} %logger{0} %msg%n</pattern></encoder>
</appender>
<root level="INFO"><appender-ref ref="OUT"/></root>
</configuration>
`;

/** A client as any program would have it, with the login that a new server has. It connects at its first query. */
export const createCqlClient = (port: number): Client =>
  new Client({
    contactPoints: [`127.0.0.1:${port}`],
    localDataCenter: "datacenter1",
    credentials: { username: "cassandra", password: "cassandra" },
    socketOptions: { readTimeout: 60_000, connectTimeout: 60_000 },
  });

/** Connects for one task. */
export async function withCql<T>(port: number, use: (client: Client) => Promise<T>): Promise<T> {
  const client = createCqlClient(port);
  try {
    await client.connect();
    return await use(client);
  } finally {
    await client.shutdown();
  }
}

const SCHEMA = [
  // It may have been filled in part.
  "DROP KEYSPACE IF EXISTS shop",
  "CREATE KEYSPACE shop WITH replication = { 'class': 'SimpleStrategy', 'replication_factor': 1 }",
  "CREATE TYPE shop.order_line (product text, name text, quantity int)",
  `CREATE TABLE shop.orders (customer text, at timestamp, id text, city text, channel text, total decimal,
    lines frozen<list<order_line>>, PRIMARY KEY (customer, at, id))
    WITH CLUSTERING ORDER BY (at DESC, id ASC) AND comment = 'orders by customer, newest first'`,
  `CREATE MATERIALIZED VIEW shop.orders_by_city AS SELECT city, at, id, customer, total FROM shop.orders
    WHERE city IS NOT NULL AND customer IS NOT NULL AND at IS NOT NULL AND id IS NOT NULL
    PRIMARY KEY (city, at, id, customer)`,
  "CREATE TABLE shop.products (id text PRIMARY KEY, name text, price decimal, details blob)",
  "CREATE TABLE shop.stock (product text PRIMARY KEY, available counter, sold counter)",
  "CREATE TABLE shop.leases (name text PRIMARY KEY, owner text, version bigint)",
  `CREATE TABLE shop.readings (sensor text, day date, at timestamp, place text static, celsius double,
    PRIMARY KEY ((sensor, day), at)) WITH default_time_to_live = 604800`,
];

async function fillShop(client: Client): Promise<void> {
  for (const statement of SCHEMA) await client.execute(statement);
  const now = Date.now();
  const writes: [statement: string, values: unknown[]][] = [];
  for (const { id, customer, at, city, channel, total, lines } of ordersUntil(now)) {
    const values = [customer, new Date(at), id, city, channel, decimal(total), lines];
    writes.push([
      "INSERT INTO shop.orders (customer, at, id, city, channel, total, lines) VALUES (?, ?, ?, ?, ?, ?, ?)",
      values,
    ]);
  }
  const random = numbers(9_042);
  for (const { id, name, price } of PRODUCTS) {
    const details = gzipSync(JSON.stringify({ id, name, weight: 100 + Math.floor(random() * 900) }));
    writes.push(
      ["INSERT INTO shop.products (id, name, price, details) VALUES (?, ?, ?, ?)", [id, name, decimal(price), details]],
      [
        "UPDATE shop.stock SET available = available + ?, sold = sold + ? WHERE product = ?",
        [types.Long.fromNumber(Math.floor(random() * 500)), types.Long.fromNumber(Math.floor(random() * 90)), id],
      ],
    );
  }
  for (let hour = 0; hour < 48; hour++) {
    const at = new Date(now - hour * 3_600_000);
    const sensor = pick(["cellar", "仓库"], random);
    const day = types.LocalDate.fromDate(at);
    writes.push([
      "INSERT INTO shop.readings (sensor, day, at, place, celsius) VALUES (?, ?, ?, ?, ?)",
      [sensor, day, at, "Berlin", 11 + random() * 3],
    ]);
  }
  for (let begin = 0; begin < writes.length; begin += 100) {
    const some = writes.slice(begin, begin + 100);
    await Promise.all(some.map(([statement, values]) => client.execute(statement, values, { prepare: true })));
  }
  for (const [name, owner] of [
    ["nightly-report", "worker-2"],
    ["价格更新", "worker-1"],
  ]) {
    const lease = "INSERT INTO shop.leases (name, owner, version) VALUES (?, ?, 1) IF NOT EXISTS USING TTL ?";
    await client.execute(lease, [name, owner, DAY / 1_000], { prepare: true });
  }
}

/** @param cents of a price */
const decimal = (cents: number): types.BigDecimal => types.BigDecimal.fromString((cents / 100).toFixed(2));
