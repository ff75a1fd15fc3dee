// @needs own:memcached own:mongodb own:zookeeper @reuse:mongodb

// Systems without an order of arrival are searched again, so no cache may hide what was written meanwhile.
import assert from "node:assert/strict";
import { MongoClient } from "mongodb";
import { memcached, stored, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { mongodb } from "../../../dev/servers/neighbours/mongodb";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { curatorHolder, zookeeper } from "../../../dev/servers/neighbours/zookeeper";
import { runOperation } from "../../../src/observer/operations/run";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../src/observer/plain-host";
import { reuseServer } from "../../support/reused-servers";

interface Store {
  readonly connection: object;
  readonly path: string;
  write(name: string, status: string): Promise<unknown>;
}

const STORES: Readonly<Record<string, (onEnd: (end: () => unknown) => void) => Promise<Store>>> = {
  async memcached(onEnd) {
    const server = await startOwn(memcached);
    onEnd(() => server.stop());
    return {
      connection: memcached.connection(server.port),
      path: "",
      write: (name, status) => tellMemcached(server.port, stored(name, JSON.stringify({ status }))),
    };
  },
  async mongodb(onEnd) {
    const server = await reuseServer("mongodb");
    onEnd(() => server.stop());
    const connection = mongodb.connection(server.port);
    const driver = await MongoClient.connect(`${connection.url}`, { serverSelectionTimeoutMS: 600_000 });
    onEnd(() => driver.close());
    const orders = driver.db("shop").collection<{ _id: string; status: string }>("orders");
    return { connection, path: "shop/orders", write: (name, status) => orders.insertOne({ _id: name, status }) };
  },
  async zookeeper(onEnd) {
    const server = await startOwn(zookeeper);
    onEnd(() => server.stop());
    const curator = await curatorHolder(server);
    onEnd(() => curator.kill());
    return {
      connection: zookeeper.connection(server.port),
      path: "orders",
      write: (name, status) =>
        curator.ask("fill", "create", `/orders/${name}`, "PERSISTENT", btoa(JSON.stringify({ status }))),
    };
  },
};

describe("a search that waits", () => {
  const ends: (() => unknown)[] = [];
  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });

  for (const [system, prepare] of Object.entries(STORES))
    it(`finds what is written meanwhile in ${system}`, async () => {
      const { connection, path, write } = await prepare((end) => ends.unshift(end));
      const profiles = [{ name: "ci", connections: [{ ...connection, system }] }];
      const observer = createPlainObserver({ profiles, timeoutMs: 300_000 });
      ends.unshift(() => observer.dispose());
      await write("first", "new");
      let steps = 0;
      let written: Promise<unknown> | undefined;
      const onProgress = () => {
        if (++steps >= 4) written ??= write("second", "paid");
      };
      const options = { expression: "value.status = paid", allowTrace: true, wait: "10m" };
      const address = `cluster://ci/${system}/${path}`.replace(/\/$/, "");
      const { hits } = await runOperation(observer, { ...TEXT_ADDRESSES, onProgress }, "search", address, options);
      await written;
      assert.match(hits[0]?.uri ?? "", /second/);
    });
});
