import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import { pendingGap } from "../../../src/core/coverage";
import { memcached } from "../../../src/systems/memcached/system";
import { NEVER, openSystem, using } from "../../support/session";
import { alternate, measureCall } from "../rounds";
import { bareDump } from "./bare";

const list = (port: number) =>
  using(
    openSystem(memcached, "memcached", { server: `127.0.0.1:${port}` }, { sent: new SentLog() }),
    async (session) => {
      const top = root("p", "memcached");
      let page = await session.children(top, { limit: 500 }, NEVER);
      while (pendingGap(page.coverage)) page = await session.children(top, { limit: 500, resume: true }, NEVER);
      assert.ok(page.nodes.length > 500);
    },
  );

const dump = async (port: number) => assert.ok(await bareDump(port));

/** Runs both clients in turn, each on a new connection, and prints the medians in milliseconds. */
async function main([port, count]: readonly string[]): Promise<void> {
  const measure = (client: (port: number) => Promise<void>) => () => measureCall(() => client(Number(port)));
  const sides = { ours: measure(list), bareSocket: measure(dump) };
  console.log(JSON.stringify(await alternate(sides, { rounds: Number(count), warmUp: 1 })));
}

// The sorting thread keeps no process alive.
const alive = setInterval(() => {}, 1_000);
void main(process.argv.slice(2)).finally(() => clearInterval(alive));
