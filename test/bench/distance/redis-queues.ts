import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { fillBullQueue } from "../../support/bull-queue";
import { ownServer, writer } from "../../systems/redis/own-server";
import { type Stage, toApi, type Work } from "./compare";

const STREAMS = 5;

/** Five streams with a group, and a queue of BullMQ, among 500,000 keys. */
export async function setUpQueues({ link, smoke, onClose }: Stage): Promise<Work> {
  const server = await ownServer(["--enable-debug-command", "yes", "--save", ""]);
  const direct = writer(server);
  onClose(async () => {
    direct.disconnect();
    await server.stop();
  });
  await direct.call("DEBUG", "POPULATE", smoke ? 5_000 : 500_000, "session");
  for (let at = 0; at < STREAMS; at++) {
    await direct.xadd(`events:${at}`, "*", "kind", "paid");
    await direct.xgroup("CREATE", `events:${at}`, "billing", 0);
  }
  await fillBullQueue(server.port, { waiting: 3 });
  const port = await link.relay(server.port);
  return {
    connection: { system: "redis", url: `redis://127.0.0.1:${port}` },
    async ours(observer) {
      const { groups, jobQueues } = await toApi(observer).lag("cluster://p/redis");
      assert.deepEqual([groups.filter((one) => "stream" in one).length, jobQueues.length], [STREAMS, 1]);
    },
    async peer() {
      const client = new Redis({
        port,
        host: "127.0.0.1",
        protocol: 2,
        enableReadyCheck: false,
        disableClientInfo: true,
      });
      const scan = async (filter: object): Promise<string[]> =>
        (await client.scanStream({ count: 10_000, ...filter }).toArray()).flat();
      try {
        const [streams, queues] = await Promise.all([scan({ type: "stream" }), scan({ match: "bull:*:meta" })]);
        const groups = await Promise.all(streams.map((name) => client.xinfo("GROUPS", name)));
        assert.deepEqual([groups.flat().length, queues.length], [STREAMS, 1]);
      } finally {
        client.disconnect();
      }
    },
  };
}
