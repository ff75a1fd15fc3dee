import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import type { RedisServer } from "../../../../dev/servers/shared";
import { eventually } from "../../../support/eventually";
import { writer } from "../../../systems/redis/own-server";

/** `redis-cli monitor` on one server. It shows that a worker has begun to wait, which no library reports. */
export class Witness {
  private lines = 0;
  /** for each first argument, the number of the last line that had it */
  private readonly lastUses = new Map<string | undefined, number>();
  private readonly child;
  private readonly client;

  constructor(server: RedisServer) {
    this.client = writer(server);
    this.child = spawn("redis-cli", ["-h", "127.0.0.1", "-p", `${server.port}`, "monitor"]);
    createInterface({ input: this.child.stdout }).on("line", (line) => {
      const [, command, , key] = line.split('"', 4);
      // These are the reads of the recording, and no worker's attempt.
      if (!/^(?:PTTL|GETRANGE)$/i.test(command ?? "")) this.lastUses.set(key, ++this.lines);
    });
  }

  /** Returns a function that says whether a command has used the key since this call. */
  async watch(key: string): Promise<() => boolean> {
    await eventually("redis-cli monitors", () => this.lines > 0);
    const mark = await this.client.echo(randomUUID());
    return () => (this.lastUses.get(key) ?? 0) > (this.lastUses.get(mark) ?? Number.POSITIVE_INFINITY);
  }

  stop(): void {
    this.child.kill();
    this.client.disconnect();
  }
}
