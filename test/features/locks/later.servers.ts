// @needs own:redis @gate

import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import { redlock5 } from "../../../dev/servers/locks/node";
import { eventually } from "../../support/eventually";
import { joinCluster } from "../../systems/redis/join-cluster";
import { masters, stopAll } from "../../systems/redis/locks/masters";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import { events, Watching } from "./watching";

/** What a panel shows that is open, and stays open. */
function panelOn({ monitor }: Watching) {
  monitor.subscribe({ intervalMs: 200, listener: () => {} });
  const shows = (name: string, state: string) =>
    eventually(`${name} is ${state}`, async () =>
      Boolean(monitor.last?.locks.some((lock) => Buffer.from(lock.name).toString() === name && lock.state === state)),
    );
  const history = () => monitor.last?.locks.map(events).join() ?? "";
  return {
    shows,
    history,
    read: () => eventually("it was read", async () => monitor.last?.coverage?.gaps.length === 0),
  };
}

describe("a lock that is taken while the panel is open", () => {
  it("is shown, and its end as well, on one server", async () => {
    const server = await ownServer();
    const client = writer(server);
    await client.set("visits", "12");
    const watching = await Watching.begin(server, {});
    const panel = panelOn(watching);
    await panel.read();
    assert.deepEqual(watching.monitor.last?.locks, []);
    const holder = redlock5([server]);
    const held = await holder.acquire("order:7", 600_000);
    await panel.shows("order:7", "held");
    await held.release();
    await panel.shows("order:7", "free");
    assert.match(panel.history(), /released$/);
    // Whoever holds it next is shown in the same row, with what happened before.
    await holder.acquire("order:7", 600_000);
    await panel.shows("order:7", "held");
    assert.match(panel.history(), /released acquired$/);
    holder.close();
    client.disconnect();
    await watching.end();
    await server.stop();
  });

  it("is shown when a person asks for a key of another database", async () => {
    const server = await ownServer();
    const [home, other] = [writer(server), writer(server, 3)];
    await home.set("order:7", "paid");
    await other.set("order:7", "a6bc18c6a3c62ca8dd9ae91c1c74e3b5", "PX", 600_000);
    const watching = await Watching.begin(server, {});
    watching.monitor.follow(Buffer.from("order:7"), "key", "3");
    const seen = async () =>
      (await watching.all()).locks.map(({ id, state, release }) => [id, state, release?.database]);
    assert.deepEqual(await seen(), [["3/order:7", "held", "3"]]);
    await other.del("order:7");
    assert.deepEqual(await seen(), [["3/order:7", "free", undefined]]);
    watching.monitor.unfollow(Buffer.from("order:7"), "3");
    assert.deepEqual(await seen(), []);
    for (const client of [home, other]) client.disconnect();
    await watching.end();
    await server.stop();
  });

  it("is shown with its quorum over several masters, which know nothing of it by the profile", async () => {
    const three = await masters(3);
    const watching = await Watching.begin(three[0], { "locks.masters": three.map(({ url }) => url) });
    const panel = panelOn(watching);
    await panel.read();
    const holder = redlock5(three);
    await holder.acquire("order:7", 600_000);
    await panel.shows("order:7", "held");
    assert.deepEqual(watching.monitor.last?.locks[0]?.quorum?.have, 3);
    holder.close();
    await watching.end();
    await stopAll(three);
  });

  it("is shown in a cluster, whichever node has it", async () => {
    const nodes: readonly OwnServer[] = await Promise.all(
      [1, 2, 3].map((n) => ownServer(["--cluster-enabled", "yes"], `later-cluster${n}`)),
    );
    const first = await joinCluster(nodes);
    const watching = await Watching.begin(first, {});
    const panel = panelOn(watching);
    await panel.read();
    const client = new Cluster(nodes.map(({ port }) => ({ host: "127.0.0.1", port })));
    for (const name of ["lock:a", "lock:b", "lock:c", "lock:d"]) {
      await client.set(name, "0123456789abcdef", "PX", 600_000);
      await panel.shows(name, "held");
    }
    client.disconnect();
    await watching.end();
    await stopAll(nodes);
  });
});
