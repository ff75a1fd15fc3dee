import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fillExamples } from "../../../dev/demo/examples";
import { archiveClasses } from "../../../dev/servers/class-archive";
import { KEEP_EXAMPLES, stopCluster } from "../../../dev/servers/cluster";
import { LIBS as libs } from "../../../dev/servers/folders";
import { startHdfs } from "../../../dev/servers/hdfs";
import { startKafka } from "../../../dev/servers/kafka";
import { freePort } from "../../../dev/servers/process";
import { startRedis } from "../../../dev/servers/redis";
import type { Servers, SharedServer } from "../../../dev/servers/shared";
import { getOrCreate } from "../../../src/core/collections/group-by";
import type { Batch, ClusterName } from "./batches";

const START: { readonly [Name in SharedServer]: (dir: string) => Promise<Servers[Name]> } = {
  redis: async (dir) => startRedis({ libs, dir, port: await freePort() }),
  kafka: async (dir) =>
    startKafka({ libs, dir, port: await freePort(), controllerPort: await freePort(), properties: KEEP_EXAMPLES }),
  hdfs: async (dir) => startHdfs({ libs, dir, httpPort: await freePort(), rpcPort: await freePort() }),
};

/** The clusters with example data. Each server starts when it is first requested. */
export class SharedServers {
  private readonly started = new Map<`${ClusterName} ${SharedServer}`, Promise<Partial<Servers>>>();
  private readonly lastStarts = new Map<SharedServer, Promise<unknown>>();
  private readonly folders = new Map<ClusterName, string>();

  /** @param scratch the folder in which the servers keep their data */
  constructor(private readonly scratch: string) {}

  async get({ cluster, servers }: Batch): Promise<Partial<Servers>> {
    return Object.assign({}, ...(await Promise.all(servers.map((name) => this.startOnce(cluster, name)))));
  }

  /** Stops a cluster that no batch needs any more. Idle, it would take about 4% of a core. */
  async release(cluster: ClusterName): Promise<void> {
    const folder = this.folders.get(cluster);
    // `stop` tries again, and reports a failure.
    if (folder) await stopCluster(folder).catch(() => {});
  }

  /** Stops the servers and deletes their data. */
  async stop(): Promise<void> {
    const folders = [...this.folders.values()];
    await Promise.all(folders.map((folder) => stopCluster(folder)));
    for (const folder of folders) rmSync(folder, { recursive: true, force: true });
    for (const map of [this.started, this.lastStarts, this.folders]) map.clear();
  }

  /** The second server of a system waits for the first, whose downloads and class archive it uses. */
  private startOnce(cluster: ClusterName, name: SharedServer): Promise<Partial<Servers>> {
    return getOrCreate(this.started, `${cluster} ${name}` as const, () => {
      const starting = Promise.resolve(this.lastStarts.get(name)).then(() => this.start(cluster, name));
      this.lastStarts.set(name, starting);
      return starting;
    });
  }

  private async start(cluster: ClusterName, name: SharedServer): Promise<Partial<Servers>> {
    const folder = getOrCreate(this.folders, cluster, () => mkdtempSync(join(this.scratch, "cluster-")));
    console.log(`Starting the shared ${name} for ${cluster}`);
    const server = await START[name](join(folder, name));
    const servers = { [name]: server };
    await fillExamples(servers, console.log);
    if ("classPath" in server) {
      // Not every Java can write an archive, and the tests only take longer without one.
      await archiveClasses(server.classPath).catch((error: unknown) => console.log(`No class archive: ${error}`));
    }
    return servers;
  }
}
