import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePort, launch, stop, waitUntil } from "../../dev/servers/process";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

/** A real master with a replica, and a Sentinel that makes the one the other when it is gone. */
export interface WatchedMaster {
  readonly master: OwnServer;
  readonly replica: OwnServer;
  /** of the Sentinel */
  readonly port: number;
  /** Until this is called, the Sentinel does not notice that the master is gone. */
  allowFailover(): Promise<unknown>;
  stop(): Promise<void>;
}

export async function watchedMaster(): Promise<WatchedMaster> {
  const dir = mkdtempSync(join(tmpdir(), "observer-faults-"));
  const master = await ownServer(["--repl-diskless-sync-delay", "0"], "faults");
  const replica = await ownServer(["--replicaof", `127.0.0.1 ${master.port}`], "faults");
  const client = writer(master);
  await client.set("kept", "1");
  // A replica that has not come up to date is never promoted.
  while (!/slave0:.*state=online/.test(await client.info("replication")))
    await new Promise((go) => setTimeout(go, 100));
  await client.wait(1, 0);
  client.disconnect();
  const port = await freePort();
  const file = join(dir, "sentinel.conf");
  const lines = [
    `port ${port}`,
    "bind 127.0.0.1",
    `sentinel monitor main 127.0.0.1 ${master.port} 1`,
    "sentinel down-after-milliseconds main 3600000",
    "sentinel failover-timeout main 5000",
  ];
  writeFileSync(file, `${lines.join("\n")}\n`);
  const sentinel = await launch({ name: "sentinel", dir, command: "redis-server", args: [file, "--sentinel"] });
  const ask = async (...args: string[]) =>
    (await promisify(execFile)("redis-cli", ["-p", `${port}`, "SENTINEL", ...args])).stdout;
  await waitUntil(sentinel, async () => /master-link-status\nok/.test(await ask("REPLICAS", "main")));
  return {
    master,
    replica,
    port,
    allowFailover: () => ask("SET", "main", "down-after-milliseconds", "2000"),
    stop: async () => {
      await stop(sentinel);
      await Promise.all([master.stop(), replica.stop()]);
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
