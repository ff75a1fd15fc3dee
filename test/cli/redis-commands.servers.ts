// @needs own:redis @gate

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { Queue } from "bullmq";
import type { Redis } from "ioredis";
import type { ApiLag } from "../../src/api";
import { eventually } from "../support/eventually";
import { countCalls } from "../systems/redis/count-calls";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

describe("the commands that a question costs Redis", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });
  beforeEach(() => client.flushall());
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const run = (command: string, ...flags: string[]) => runMain([command, server.url, ...flags]);

  async function addQueues(from: number, to: number): Promise<void> {
    for (let number = from; number < to; number++) {
      const queue = new Queue(`shop${number}`, { connection: { host: "127.0.0.1", port: server.port } });
      await queue.add("charge", { number }).finally(() => queue.close());
    }
  }

  it("read the figures of a named queue, and not those of the others", async () => {
    const countBoth = async () => [
      await countCalls(client, async () => assert.match((await run("jobs", "--queue", "shop1")).stdout, /charge/)),
      await countCalls(client, async () => {
        const lag: ApiLag = JSON.parse((await run("lag", "--groups", "shop1", "--json")).stdout);
        assert.deepEqual([lag.jobQueues.map(({ lag }) => lag), lag.unchecked, lag.complete], [["1"], [], true]);
      }),
    ];
    await addQueues(0, 4);
    const few = await countBoth();
    await addQueues(4, 44);
    for (const [at, many] of (await countBoth()).entries()) {
      const { all = 0, llen } = few[at] ?? {};
      assert.equal(many.llen, llen);
      // The scan confirms each queue with four commands, and lag asks for the groups of its stream of events.
      assert.ok(Number(many.all) <= all + 6 * 40, `${all} and ${many.all}`);
    }
  });

  it("still offer the names of the other queues for a mistyped one", async () => {
    await addQueues(0, 2);
    assert.match((await run("jobs", "--queue", "shopp1")).stderr, /Name one of these queues: shop0, shop1/);
    assert.match((await run("lag", "--groups", "shopp1")).stderr, /Did you mean .?shop1/);
  });

  it("ask once for the type and the memory of a lock", async () => {
    const names = ["lock:order:1", "lock:order:2", "lock:cart:1"] as const;
    for (const name of names.slice(0, 2)) await client.set(name, randomUUID(), "EX", 600);
    await client.multi().hset(names[2], `${randomUUID()}:1`, 1).expire(names[2], 600).exec();
    const lines: string[] = [];
    const monitor = await client.monitor();
    monitor.on("monitor", (_, args: string[]) => lines.push(args.join(" ")));
    try {
      assert.equal(JSON.parse((await run("locks", "--json")).stdout).locks.length, names.length);
      await client.echo("end");
      await eventually(
        "the last command",
        async () => lines.at(-1),
        (line) => line === "echo end",
      );
    } finally {
      monitor.disconnect();
    }
    for (const name of names)
      for (const line of [`TYPE ${name}`, `MEMORY USAGE ${name}`])
        assert.equal(lines.filter((one) => one === line).length, 1, line);
  });
});
