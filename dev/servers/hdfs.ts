import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { promisify } from "node:util";
import { classPathOptions } from "./class-archive";
import { DEFAULT_USER, type HdfsPorts, SUPERUSER, writeConfiguration } from "./hdfs-configuration";
import { chooseJava, countedJava } from "./java";
import { buildJavaEnvironment } from "./java-environment";
import { fetchLibrary, type Library, QUICK_JVM } from "./maven";
import { type Daemon, freePort, isListening, launch, running, stop, waitUntil } from "./process";
import type { HdfsServer } from "./shared";

const run = promisify(execFile);

const VERSION = "3.4.3";
const library = (version: string): Library => ({
  name: `hadoop-${version}`,
  artifacts: [
    `org.apache.hadoop:hadoop-common:${version}`,
    `org.apache.hadoop:hadoop-hdfs:${version}`,
    `org.apache.hadoop:hadoop-hdfs-client:${version}`,
  ],
});

export interface HdfsStart {
  /** folder for jars, kept between runs: `.local/lib` */
  readonly libs: string;
  /** the folder with data, configuration, logs and pid files; data are kept between runs */
  readonly dir: string;
  readonly httpPort: number;
  readonly rpcPort: number;
  /** default: the newest. Example: `3.3.6` */
  readonly version?: string;
  /** of the NameNode, as Java's -Xmx takes it */
  readonly heap?: string;
  /** added to hdfs-site.xml */
  readonly settings?: Readonly<Record<string, string>>;
  readonly log?: (line: string) => void;
}

/**
 * Starts a NameNode and a DataNode on localhost, or finds those running in `dir`. Resolves when both can be read and
 * written.
 */
export async function startHdfs(start: HdfsStart): Promise<HdfsServer> {
  const { heap = "384m", log } = start;
  const dir = resolve(start.dir);
  const { server, ports } = await prepareHdfs(start);
  const { classPath } = server;
  if (!running("namenode", dir)) log?.("Starting the NameNode and the DataNode");
  const namenode = await daemon("namenode", dir, [...javaOptions(heap), ...classPathOptions(classPath), NAMENODE]);
  const datanode = await daemon("datanode", dir, [...javaOptions("256m"), ...classPathOptions(classPath), DATANODE]);
  await waitUntil(datanode, async () => (await isListening(ports.dataHttp)) && isReady(server), [namenode]);
  await makeHomes(server);
  return server;
}

/** Prepares a start: jars, ports, configuration and a formatted file system. */
export async function prepareHdfs(start: HdfsStart): Promise<{ server: HdfsServer; ports: HdfsPorts }> {
  const { httpPort, rpcPort, version = VERSION, log } = start;
  const [libs, dir] = [resolve(start.libs), resolve(start.dir)];
  if (!existsSync(join(libs, library(version).name))) log?.(`Fetching Hadoop ${version} from Maven Central`);
  const jars = await fetchLibrary(libs, library(version));
  const ports = await choosePorts(dir, httpPort, rpcPort);
  writeConfiguration(dir, ports, start.settings);
  const server: HdfsServer = {
    url: `http://localhost:${ports.http}`,
    fs: `hdfs://localhost:${ports.rpc}`,
    dir,
    classPath: buildClassPath(jars, dir),
  };
  if (running("namenode", dir)) return { server, ports };
  if (await isListening(ports.http)) throw new Error(`Port ${ports.http} is in use: HDFS cannot start there.`);
  if (await isListening(ports.rpc)) throw new Error(`Port ${ports.rpc} is in use: HDFS cannot start there.`);
  if (!existsSync(join(dir, "name", "current", "VERSION"))) {
    log?.("Formatting a new file system");
    await runHadoop(server, NAMENODE, ["-format", "-nonInteractive"]);
  }
  return { server, ports };
}

/** The class path of the cluster in `dir`. The jars come first, as `classPathOptions` requires. */
export const buildClassPath = (jars: string, dir: string): string =>
  [join(jars, "*"), join(dir, "conf")].join(delimiter);

/** The folder with Hadoop's jars, downloaded the first time. */
export const hadoopJars = (libs: string): Promise<string> => fetchLibrary(resolve(libs), library(VERSION));

/** Stops the servers. Their data stay. */
export async function stopHdfs(dir: string): Promise<void> {
  for (const name of ["httpfs", "observer", "standby", "datanode", "namenode"]) {
    const found = running(name, dir);
    if (found) await stop(found);
  }
}

/** Runs the real `hdfs dfs <args>` as the superuser or as `user` and returns its output. Rejects if it fails. */
export function hdfsDfs(server: HdfsServer, args: readonly string[], user = SUPERUSER): Promise<string> {
  // Uses Java's default options, as a user does, because benchmarks compare with it. A million entries need 2 GB.
  const options = ["-Xmx4g", ...ENCODING];
  return runHadoop(server, "org.apache.hadoop.fs.FsShell", ["-fs", server.fs, ...args], { options, user });
}

interface HadoopRun {
  /** of the JVM */
  readonly options?: readonly string[];
  readonly user?: string;
  /** added to the environment */
  readonly variables?: NodeJS.ProcessEnv;
}

/** Runs one of Hadoop's programs and returns its output. */
export async function runHadoop(
  { classPath }: HdfsServer,
  program: string,
  args: readonly string[],
  { options = javaOptions("256m"), user = SUPERUSER, variables }: HadoopRun = {},
): Promise<string> {
  const { stdout } = await run(
    countedJava(chooseJava([classPath])),
    [...options, ...classPathOptions(classPath), program, ...args],
    {
      env: buildJavaEnvironment({ ...variables, HADOOP_USER_NAME: user }),
      maxBuffer: 1024 ** 3,
    },
  );
  return stdout;
}

export const NAMENODE = "org.apache.hadoop.hdfs.server.namenode.NameNode";
export const DATANODE = "org.apache.hadoop.hdfs.server.datanode.DataNode";

const ENCODING = ["-Dfile.encoding=UTF-8"];

/** Java options for a fast start and little memory. */
export const javaOptions = (heap: string): string[] => [
  `-Xmx${heap}`,
  ...QUICK_JVM,
  ...ENCODING,
  "-Djava.net.preferIPv4Stack=true",
  // Hadoop's own scripts set this on Java 17. Without it, REST requests fail with 500.
  "--add-opens=java.base/java.lang=ALL-UNNAMED",
];

export async function daemon(name: string, dir: string, args: readonly string[]): Promise<Daemon> {
  // Jetty would leave a folder in the system's temporary directory each time the server is killed.
  const temporary = `-Djava.io.tmpdir=${resolve(dir)}`;
  return (
    running(name, dir) ??
    (await launch({
      name,
      dir,
      command: countedJava(chooseJava(args)),
      args: [temporary, ...args],
      env: buildJavaEnvironment({ HADOOP_USER_NAME: SUPERUSER }),
      cwd: dir,
    }))
  );
}

/** The DataNode gets free ports, chosen once. A running NameNode keeps its ports. */
async function choosePorts(dir: string, http: number, rpc: number): Promise<HdfsPorts> {
  mkdirSync(dir, { recursive: true });
  const file = join(dir, "ports.json");
  const known = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as HdfsPorts) : undefined;
  if (known && running("namenode", dir)) return known;
  const keep = async (port: number | undefined) => (port && !(await isListening(port)) ? port : freePort());
  const inUse = running("datanode", dir) !== undefined;
  const ports: HdfsPorts = {
    http,
    rpc,
    data: inUse && known ? known.data : await keep(known?.data),
    dataHttp: inUse && known ? known.dataHttp : await keep(known?.dataHttp),
    dataIpc: inUse && known ? known.dataIpc : await keep(known?.dataIpc),
  };
  writeFileSync(file, `${JSON.stringify(ports)}\n`);
  return ports;
}

/** Waits until a DataNode has reported and the NameNode has left safe mode: an open port is not enough. */
async function isReady({ url }: HdfsServer): Promise<boolean> {
  const response = await fetch(`${url}/jmx?qry=Hadoop:service=NameNode,name=FSNamesystemState`, {
    signal: AbortSignal.timeout(5_000),
  });
  const { beans } = (await response.json()) as { beans: { NumLiveDataNodes: number; FSState: string }[] };
  return beans[0]?.FSState === "Operational" && beans[0].NumLiveDataNodes > 0;
}

/** Creates `/tmp` for everybody and a home for clients that send no user name. */
async function makeHomes(server: HdfsServer): Promise<void> {
  const home = `/user/${DEFAULT_USER}`;
  await put(server, home, "MKDIRS");
  await put(server, home, "SETOWNER", { owner: DEFAULT_USER, group: DEFAULT_USER });
  await put(server, "/tmp", "MKDIRS");
  await put(server, "/tmp", "SETPERMISSION", { permission: "1777" });
}

async function put({ url }: HdfsServer, path: string, op: string, more: Record<string, string> = {}): Promise<void> {
  const query = new URLSearchParams({ op, "user.name": SUPERUSER, ...more });
  const response = await fetch(`${url}/webhdfs/v1${path}?${query}`, { method: "PUT" });
  if (!response.ok) throw new Error(`${op} ${path}: ${response.status} ${await response.text()}`);
}
