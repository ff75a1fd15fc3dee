import { mkdirSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { delimiter, join } from "node:path";
import { connect as connectWithTls } from "node:tls";
import { CUSTOMERS, PRODUCTS } from "../../shop/catalogue";
import { compileJava, countedJava, escapeProperty } from "../java";
import { Holder } from "../locks/holder";
import { fetchLibrary, QUICK_JVM } from "../maven";
import { launch, running, waitUntil } from "../process";
import type { Neighbour, Place } from "./neighbour";

const NAME = "zookeeper";

/** The server, its tools, and Curator's recipes. */
const LIBRARY = {
  name: "zookeeper-3.9.4-curator-5.9.0",
  artifacts: [
    "org.apache.zookeeper:zookeeper:3.9.4",
    "org.apache.curator:curator-recipes:5.9.0",
    "commons-cli:commons-cli:1.9.0",
    "io.dropwizard.metrics:metrics-core:4.2.30",
    "org.xerial.snappy:snappy-java:1.1.10.7",
    "org.slf4j:slf4j-simple:2.0.17",
  ],
} as const;

export const zookeeper: Neighbour = {
  id: NAME,
  title: "ZooKeeper",
  port: 2181,

  start: (place) => startZooKeeper(place),

  async fill(place) {
    const holder = await curatorHolder(place);
    try {
      for (const [path, content] of EXAMPLES)
        await holder.ask("fill", "create", path, "PERSISTENT", Buffer.from(content).toString("base64"));
    } finally {
      await holder.kill();
    }
  },

  async live(place) {
    const dir = join(place.dir, "living");
    if (running("order-services", dir)) return;
    mkdirSync(dir, { recursive: true });
    const commands = join(dir, "commands");
    writeFileSync(commands, LIVING.map((words, index) => [index + 1, ...words].join("\t")).join("\n"));
    const { command, args } = await curator(place, SESSION, commands);
    await launch({ name: "order-services", dir, command, args });
  },

  connection: (port) => ({ servers: [`localhost:${port}`] }),
};

/** milliseconds */
const SESSION = 10_000;

/** Configuration and reference data of the shop. */
const EXAMPLES: readonly (readonly [path: string, content: string | Uint8Array])[] = [
  ["/shop/config/payment", '{\n  "provider": "alipay",\n  "currency": "CNY",\n  "retries": 3\n}\n'],
  ["/shop/config/features", "checkout.v2=true\nsearch.suggestions=false\n"],
  ["/shop/config/区域/华东", '{ "仓库": "上海", "配送": "次日达" }\n'],
  ["/shop/config/区域/华北", '{ "仓库": "北京", "配送": "两日达" }\n'],
  ["/shop/config/session key", Uint8Array.from({ length: 32 }, (_, index) => (index * 73 + 11) % 256)],
  ...PRODUCTS.map(({ id, name, price }) => [`/shop/prices/${id}`, JSON.stringify({ name, price })] as const),
  ...CUSTOMERS.slice(0, 3).map((id) => [`/shop/blocked/${id}`, ""] as const),
];

/** Three order services: one of them leads, and they take turns at the payments. */
const LIVING = ["orders-1", "orders-2", "orders-3"].flatMap((worker) => [
  [worker, "latch", "/shop/leader", worker],
  [worker, "work", "/shop/locks/payments", 20_000],
]);

export interface ZooKeeperOptions {
  /** a name for its folder and log, where there are several */
  readonly name?: string;
  /** further lines of its configuration */
  readonly lines?: readonly string[];
  readonly jvm?: readonly string[];
  /** the folder with the jars of another version */
  readonly jars?: string;
  /** what it answers to `srvr` when it is ready */
  readonly ready?: RegExp;
  /** a second port for clients, with the authority of its certificate for `localhost` */
  readonly tls?: { readonly port: number; readonly ca: Buffer };
}

export async function startZooKeeper({ dir, libs, port }: Place, options: ZooKeeperOptions = {}): Promise<void> {
  const {
    name = NAME,
    lines = [],
    jvm = [],
    ready = /^Zookeeper version/,
    jars = await fetchLibrary(libs, LIBRARY),
    tls,
  } = options;
  const data = join(dir, name);
  mkdirSync(data, { recursive: true });
  const configuration = join(data, "zoo.cfg");
  const common = [
    `dataDir=${escapeProperty(data)}`,
    `clientPort=${port}`,
    "clientPortAddress=127.0.0.1",
    "admin.enableServer=false",
    ...(tls ? [`secureClientPort=${tls.port}`] : []),
  ];
  writeFileSync(configuration, [...common, "tickTime=1000", "maxClientCnxns=0", ...lines, ""].join("\n"));
  const args = [
    ...JVM,
    "-Dzookeeper.extendedTypesEnabled=true",
    "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
    ...jvm,
    ...["-cp", join(jars, "*"), "org.apache.zookeeper.server.quorum.QuorumPeerMain", configuration],
  ];
  const daemon = running(name, dir) ?? (await launch({ name, dir, command: countedJava(), args }));
  // The port is open before the server serves.
  await waitUntil(daemon, async () => ready.test(await tellZooKeeper(port, "srvr")));
  // The second port opens only after the first one serves.
  if (tls) await waitUntil(daemon, async () => ready.test(await tellZooKeeper(tls.port, "srvr", tls.ca)));
}

/** The answer to a command of four letters. With `ca`, it is sent with TLS. */
export async function tellZooKeeper(port: number, command: string, ca?: Buffer): Promise<string> {
  const address = { port, host: "127.0.0.1" };
  const socket = ca ? connectWithTls({ ...address, ca, servername: "localhost" }) : connect(address);
  // A server that is still starting may accept a connection and forget it.
  socket.setTimeout(2_000, () => socket.destroy(new Error("no answer")));
  socket.write(command);
  return Buffer.concat(await socket.toArray()).toString();
}

const JVM = ["-Xmx160m", ...QUICK_JVM, "-Dfile.encoding=UTF-8"];

/** Starts a program that holds locks with Curator. @param session timeout of its sessions in milliseconds */
export async function curatorHolder(place: Pick<Place, "libs" | "port">, session = SESSION): Promise<Holder> {
  const { command, args } = await curator(place, session);
  return Holder.start(command, args);
}

async function curator({ libs, port }: Pick<Place, "libs" | "port">, session: number, ...more: readonly string[]) {
  const jars = await fetchLibrary(libs, LIBRARY);
  const folder = join(__dirname, "..", "locks", "curator");
  const classes = await compileJava(libs, { name: "curator-holder", folder, jars: [jars] });
  const path = [classes, join(jars, "*")].join(delimiter);
  const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=error";
  return {
    command: countedJava(),
    args: [...JVM, quiet, "-cp", path, "CuratorHolder", `${port}`, `${session}`, ...more],
  };
}

/** The command of one of ZooKeeper's own programs: `org.apache.zookeeper.ZooKeeperMain`. */
export async function zooKeeperTool(libs: string, program: string, ...args: readonly string[]) {
  const jars = await fetchLibrary(libs, LIBRARY);
  const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=error";
  return { command: countedJava(), args: [...JVM, quiet, "-cp", join(jars, "*"), program, ...args] };
}
