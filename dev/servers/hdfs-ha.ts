import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { classPathOptions } from "./class-archive";
import { LIBS } from "./folders";
import { buildClassPath, DATANODE, daemon, hadoopJars, javaOptions, NAMENODE, runHadoop } from "./hdfs";
import { writeConfiguration } from "./hdfs-configuration";
import { daemonsIn, freePort, isListening, kill, running, signalGroup, waitUntil } from "./process";
import type { HdfsServer } from "./shared";
import { dfsAdmin, haAdmin } from "./toolbox/toolbox";

const JOURNALNODE = "org.apache.hadoop.hdfs.qjournal.server.JournalNode";
const NAMESERVICE = "ha";

export const NAMENODES = ["nn1", "nn2"] as const;
export const JOURNALNODES = ["jn1", "jn2", "jn3"] as const;
export const DATANODES = ["dn1", "dn2", "dn3"] as const;
export type HaNode = (typeof NAMENODES | typeof JOURNALNODES | typeof DATANODES)[number];

/** `data` is only used by DataNodes. */
type Ports = Readonly<Record<"http" | "rpc" | "data", number>>;

/** Two NameNodes with manual failover, three JournalNodes and three DataNodes. Files have three replicas. */
export class HaHdfs {
  private constructor(
    readonly server: HdfsServer,
    readonly ports: Readonly<Record<HaNode, Ports>>,
  ) {}

  /** Writes the configuration; `settings` are added to hdfs-site.xml. */
  static async prepare(dir: string, settings: Readonly<Record<string, string>> = {}): Promise<HaHdfs> {
    const ports = {} as Record<HaNode, Ports>;
    for (const node of [...NAMENODES, ...JOURNALNODES, ...DATANODES])
      ports[node] = { http: await freePort(), rpc: await freePort(), data: await freePort() };
    const fs = `hdfs://${NAMESERVICE}`;
    const first = { ...ports.nn1, data: ports.dn1.data, dataHttp: ports.dn1.http, dataIpc: ports.dn1.rpc };
    writeConfiguration(dir, first, { ...haSettings(dir, ports), ...settings }, { "fs.defaultFS": fs });
    mkdirSync(join(dir, "conf", "webapps", "journal", "WEB-INF"), { recursive: true });
    const classPath = buildClassPath(await hadoopJars(LIBS), dir);
    return new HaHdfs({ url: `http://localhost:${ports.nn1.http}`, fs, dir, classPath }, ports);
  }

  /** Formats the file system and starts all nodes, with nn1 as the active NameNode. */
  async startAll(): Promise<void> {
    const { dir } = this.server;
    await this.start(...JOURNALNODES);
    await runHadoop(this.server, NAMENODE, ["-D", "dfs.ha.namenode.id=nn1", "-format", "-nonInteractive"]);
    // Saves the JVM of -bootstrapStandby.
    cpSync(join(dir, "nn1"), join(dir, "nn2"), { recursive: true });
    await this.start(...NAMENODES, ...DATANODES);
    await this.haAdmin("-transitionToActive", "nn1");
  }

  /** Starts those that are not running. A NameNode starts as a standby. */
  async start(...nodes: readonly HaNode[]): Promise<void> {
    const { dir, classPath } = this.server;
    const startOne = async (node: HaNode) => {
      const started = await daemon(node, dir, [
        ...javaOptions("160m"),
        ...classPathOptions(classPath),
        ...this.programOf(node),
      ]);
      await waitUntil(started, () => isListening(this.ports[node].rpc));
    };
    await Promise.all(nodes.map(startOne));
  }

  /** Ends nodes as a crash does. */
  async kill(...nodes: readonly HaNode[]): Promise<void> {
    const found = nodes.flatMap((node) => running(node, this.server.dir) ?? []);
    await Promise.all(found.map(kill));
  }

  signal(node: HaNode, signal: NodeJS.Signals): void {
    const found = running(node, this.server.dir);
    if (found) signalGroup(found.pid, signal);
  }

  async stopAll(): Promise<void> {
    await Promise.all(daemonsIn(this.server.dir).map(kill));
  }

  haAdmin(...args: readonly string[]): Promise<string> {
    return haAdmin(this.server, ...args);
  }

  dfsAdmin(...args: readonly string[]): Promise<string> {
    return dfsAdmin(this.server, ...args);
  }

  private programOf(node: HaNode): string[] {
    const { http, rpc, data } = this.ports[node];
    const folder = join(this.server.dir, node);
    const run = (program: string, ...settings: string[]) => [program, ...settings.flatMap((one) => ["-D", one])];
    if (node.startsWith("nn")) return run(NAMENODE, `dfs.ha.namenode.id=${node}`);
    if (node.startsWith("jn")) {
      return run(
        JOURNALNODE,
        `dfs.journalnode.edits.dir=${folder}`,
        `dfs.journalnode.rpc-address=127.0.0.1:${rpc}`,
        `dfs.journalnode.http-address=127.0.0.1:${http}`,
      );
    }
    return run(
      DATANODE,
      `dfs.datanode.data.dir=${folder}`,
      `dfs.datanode.address=127.0.0.1:${data}`,
      `dfs.datanode.http.address=127.0.0.1:${http}`,
      `dfs.datanode.ipc.address=127.0.0.1:${rpc}`,
    );
  }
}

function haSettings(dir: string, ports: Readonly<Record<HaNode, Ports>>): Record<string, string> {
  const journals = JOURNALNODES.map((node) => `localhost:${ports[node].rpc}`).join(";");
  return {
    "dfs.replication": "3",
    "dfs.nameservices": NAMESERVICE,
    [`dfs.ha.namenodes.${NAMESERVICE}`]: NAMENODES.join(","),
    "dfs.ha.fencing.methods": "shell(true)",
    // Each JournalNode overrides it with its own port.
    "dfs.journalnode.http-address": `127.0.0.1:${ports.jn1.http}`,
    "dfs.namenode.shared.edits.dir": `qjournal://${journals}/${NAMESERVICE}`,
    [`dfs.client.failover.proxy.provider.${NAMESERVICE}`]:
      "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider",
    ...Object.fromEntries(
      NAMENODES.flatMap((node) => [
        [`dfs.namenode.rpc-address.${NAMESERVICE}.${node}`, `localhost:${ports[node].rpc}`],
        [`dfs.namenode.http-address.${NAMESERVICE}.${node}`, `localhost:${ports[node].http}`],
        [`dfs.namenode.name.dir.${NAMESERVICE}.${node}`, pathToFileURL(join(dir, node)).href],
      ]),
    ),
  };
}
