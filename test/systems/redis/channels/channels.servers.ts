// @needs own:redis

import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { Redis } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import { type Address, child, formatAddress } from "../../../../src/core/address";
import { SentLog } from "../../../../src/core/contract/sent";
import type { Session } from "../../../../src/core/contract/system";
import { compileFilter } from "../../../../src/features/search/filter";
import { MAX_BYTES, MessageLog } from "../../../../src/systems/redis/channels/message-log";
import { channelAddress } from "../../../../src/systems/redis/channels/target";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { joinCluster } from "../join-cluster";
import { allRows, opened, ROOT, rowsOf, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { Listener } from "./listener";

const CHANNELS = child(ROOT, "channels");
const NEWS = channelAddress(ROOT, "channel", "news");

/** Waits until the servers have this many subscribed connections. */
const subscribers = (wanted: number, ...servers: readonly OwnServer[]) =>
  eventually(
    `${wanted} subscribers`,
    async () => (await Promise.all(servers.map((server) => redisCli(server, ["CLIENT", "LIST"])))).join(),
    (clients) => (clients.match(/ [ps]?sub=[1-9]/g) ?? []).length === wanted,
  );

describe("the channels of a Redis server", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;
  const listeners: Listener[] = [];
  const listen = (address: Address, on = session, choices = {}) => {
    const listener = new Listener(on, address, choices);
    listeners.push(listener);
    return listener;
  };

  before(async () => {
    server = await ownServer();
    client = writer(server);
    session = await opened({ url: server.url }, { rules: { "packed.*": "msgpack" } });
  });
  afterEach(async () => {
    for (const { panel } of listeners.splice(0)) panel.dispose();
    await subscribers(0, server);
  });
  after(async () => {
    client?.disconnect();
    await session?.close();
    await server?.stop();
  });

  it("are listed with their subscribers, by page and by filter", async () => {
    const [one, two] = [writer(server), writer(server)];
    try {
      await one.subscribe("news", "alerts", Buffer.of(0xff));
      await two.subscribe("news");
      await two.ssubscribe("news");
      const expected = [
        "alerts: 1 subscriber",
        "news: 2 subscribers",
        "news: 1 subscriber · Sharded channel",
        "\\xff: 1 subscriber",
      ];
      for (const limit of [1, 10]) assert.deepEqual(rowsOf(await allRows(session, CHANNELS, { limit })), expected);
      const [row, ...others] = await allRows(session, CHANNELS, { filter: "ALE" });
      assert.ok(row && !others.length);
      assert.deepEqual(await session.find(row.address, NEVER), row);
    } finally {
      one.disconnect();
      two.disconnect();
    }
  });

  it("are never subscribed to by a search that is not their own live panel", async () => {
    const sent = new SentLog(1_000);
    await withSession({ url: server.url }, { sent }, async (own) => {
      await allRows(own, CHANNELS);
      for (const address of [CHANNELS, NEWS]) {
        const step = await own.search?.search(address, { filter: compileFilter({}), limit: 10, follow: true }, NEVER);
        assert.match(say(step?.why), /does not store messages/);
      }
      const places = [ROOT, NEWS].map(formatAddress);
      await listen({ ...ROOT, connection: "" }, own, { places, text: "x" }).says(/does not store messages/);
      await listen(NEWS, own, { live: false }).says(/does not store messages/);
    });
    assert.match(JSON.stringify(sent.after(0)), /PUBSUB CHANNELS/);
    assert.doesNotMatch(JSON.stringify(sent.after(0)), /SUBSCRIBE/i);
  });

  it("decodes messages, filters them again without a new subscription, and opens one", async () => {
    const listener = listen(channelAddress(ROOT, "pattern", "*"));
    await subscribers(1, server);
    const subscriber = await redisCli(server, ["CLIENT", "LIST", "TYPE", "pubsub"]);
    assert.equal(await client.publish("packed.a", Buffer.from("81a16ecf0020000000000001", "hex")), 1);
    await client.publish("news", '{"n":1}');
    await client.publish("news", '{"n":1}');
    const all = ['news {"n":1}', 'news {"n":1}', 'packed.a {"n":9007199254740993}'];
    await listener.hears(...all);
    listener.search({ conditions: ["value.n > 9007199254740992"] });
    await listener.hears(...all.slice(2));
    listener.search({ conditions: ['key = "news"'] });
    await listener.hears(...all.slice(0, 2));
    assert.equal(
      (await redisCli(server, ["CLIENT", "LIST", "TYPE", "pubsub"])).split(" ")[0],
      subscriber.split(" ")[0],
    );
    const { address } = listener.panel.state.snapshot?.hits[0] ?? assert.fail();
    assert.equal(
      String(Buffer.from((await session.read(address, { offset: 0, length: 100 }, NEVER)).bytes)),
      '{"n":1}',
    );
    await assert.rejects(session.read(child(NEWS, "1-1"), { offset: 0, length: 100 }, NEVER), { code: "notFound" });
    listener.search({ live: false });
    await subscribers(0, server);
    await listener.hears(...all);
    listener.search({ live: false, to: { kind: "time", at: "2020-01-01" } });
    await eventually(
      "the end",
      async () => listener.panel.state.snapshot,
      (found) => !found?.hits.length && found?.places[0]?.state === "paused",
    );
  });

  it("stays subscribed while hidden, not while paused, and names the gap", async () => {
    const listener = listen(NEWS);
    await subscribers(1, server);
    listener.panel.set({ paused: true, isHidden: true });
    await client.publish("news", "hidden");
    listener.panel.set({ paused: false });
    await listener.hears("news hidden");
    listener.panel.set({ paused: true });
    await subscribers(0, server);
    assert.equal(await client.publish("news", "paused"), 0);
    listener.panel.set({ paused: false });
    await listener.says(/Messages between .* may be missing/);
    await client.publish("news", "resumed");
    await listener.hears("news hidden", "news resumed");
  });

  it("counts the messages that it had no room for", async () => {
    const listener = listen(NEWS);
    await subscribers(1, server);
    listener.panel.set({ paused: true, isHidden: true });
    const burst = client.pipeline();
    for (let n = 0; n < 10_500; n++) burst.publish("news", String(n).padStart(5, "0"));
    await burst.exec();
    // Its next PING follows the messages, so all of them have been received once a second one is sent.
    const pings = async () => Number(/cmdstat_ping:calls=(\d+)/.exec(await client.info("commandstats"))?.[1] ?? 0);
    const before = await pings();
    await eventually("two pings", pings, (calls) => calls >= before + 2);
    listener.panel.set({ paused: false });
    await listener.says(/500 \w+ were skipped\. They were dropped/);
    const messages = await eventually(
      "all others",
      () => listener.messages(),
      ({ length }) => length === 10_000,
    );
    assert.deepEqual([messages[0], messages.at(-1)], ["news 00500", "news 10499"]);

    const log = new MessageLog();
    for (let n = 0; n < 3; n++) log.add(Buffer.from("c"), Buffer.alloc(MAX_BYTES / 2 - 1), 0);
    assert.deepEqual([log.first, log.end, log.at(0)], [1, 3, undefined]);
  });

  it("subscribes again after its connection or its session has ended, and names both gaps", async () => {
    const listener = listen(NEWS, await opened({ url: server.url }));
    await subscribers(1, server);
    await client.publish("news", "1");
    await listener.hears("news 1");
    await client.client("KILL", "TYPE", "PUBSUB");
    await listener.says(/may be missing\. Redis at .* closed/);
    await client.publish("news", "2");
    await listener.hears("news 1", "news 2");
    const ended = listener.session;
    listener.session = session;
    await ended.close();
    await listener.says(/may be missing.* may be missing\. The connection was closed/);
    await subscribers(1, server);
    await client.publish("news", "3");
    await listener.hears("news 1", "news 2", "news 3");
  });

  it("notices a connection that has gone silent", async () => {
    const sockets: Socket[] = [];
    const proxy = createServer((socket) => {
      const upstream = connect(server.port, "127.0.0.1");
      for (const one of [socket, upstream]) sockets.push(one.on("error", () => {}));
      socket.pipe(upstream).pipe(socket);
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    let timeout = 60_000;
    const own = await opened(
      { url: `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}` },
      { timeout: () => timeout },
    );
    try {
      const listener = listen(NEWS, own);
      await subscribers(1, server);
      await client.publish("news", "1");
      await listener.hears("news 1");
      for (const socket of sockets) socket.unpipe();
      timeout = 500;
      await listener.says(/did not respond/);
      timeout = 60_000;
      await listener.says(/may be missing\. Redis at .* did not respond/);
    } finally {
      await own.close();
      for (const socket of sockets) socket.destroy();
      proxy.close();
    }
  });

  it("tells a restricted user which right is missing, also when it is revoked", async () => {
    await client.acl(
      "SETUSER",
      "limited",
      "on",
      ">pw",
      "~*",
      "+@all",
      "-pubsub",
      "-ssubscribe",
      "resetchannels",
      "&news",
    );
    await withSession({ url: server.url, user: "limited" }, { secrets: { password: "pw" } }, async (own) => {
      await assert.rejects(allRows(own, CHANNELS), {
        code: "denied",
        message: /not authorized to run PUBSUB CHANNELS/,
      });
      await listen(channelAddress(ROOT, "channel", "other"), own).says(/not authorized to subscribe to other.* &other/);
      await listen(channelAddress(ROOT, "pattern", "n*"), own).says(/exactly as typed/);
      await listen(channelAddress(ROOT, "sharded", "news"), own).says(/not authorized to run SSUBSCRIBE/);
      const allowed = listen(NEWS, own);
      await subscribers(1, server);
      await client.publish("news", "yes");
      await allowed.hears("news yes");
      await client.acl("SETUSER", "limited", "resetchannels");
      await allowed.says(/not authorized to subscribe to news/);
    });
  });
});

describe("the channels of a Redis Cluster", () => {
  let nodes: OwnServer[] = [];
  let session: Session;
  let listener: Listener | undefined;
  const cli = async (index: number, ...args: string[]) => (await redisCli(nodes[index] ?? assert.fail(), args)).trim();

  before(async () => {
    const args = ["--cluster-enabled", "yes", "--notify-keyspace-events", "E$"];
    nodes = await Promise.all([1, 2, 3].map((n) => ownServer(args, `channels${n}`)));
    session = await opened({ url: (await joinCluster(nodes)).url });
  });
  afterEach(async () => {
    listener?.panel.dispose();
    await subscribers(0, ...nodes);
  });
  after(async () => {
    await session?.close();
    await Promise.all(nodes.map((node) => node.stop()));
  });

  it("hears each node's messages once, and adds up the subscribers of all nodes", async () => {
    listener = new Listener(session, NEWS);
    await subscribers(1, ...nodes);
    for (const index of [0, 1, 2]) await cli(index, "PUBLISH", "news", `${index}`);
    await listener.hears("news 0", "news 1", "news 2");
    const application = writer(nodes[2] ?? assert.fail());
    try {
      await application.subscribe("news");
      assert.deepEqual(rowsOf(await allRows(session, CHANNELS)), ["news: 2 subscribers"]);
    } finally {
      application.disconnect();
    }
  });

  it("hears keyspace notifications, which are not forwarded, on every master", async () => {
    listener = new Listener(session, channelAddress(ROOT, "channel", "__keyevent@0__:set"));
    await subscribers(3, ...nodes);
    // One key on each master.
    for (const key of ["a", "b", "c"]) await cli(0, "-c", "SET", key, "1");
    await listener.hears(...["a", "b", "c"].map((key) => `__keyevent@0__:set ${key}`));
  });

  it("follows a sharded channel to the new master of its slot, and names the gap", async () => {
    const slot = await cli(0, "CLUSTER", "KEYSLOT", "foo");
    listener = new Listener(session, channelAddress(ROOT, "sharded", "foo"));
    await subscribers(1, ...nodes.slice(2));
    await cli(2, "SPUBLISH", "foo", "before");
    await listener.hears("foo before");
    const target = await cli(1, "CLUSTER", "MYID");
    await cli(1, "CLUSTER", "SETSLOT", slot, "IMPORTING", await cli(2, "CLUSTER", "MYID"));
    for (const index of [1, 2, 0]) await cli(index, "CLUSTER", "SETSLOT", slot, "NODE", target);
    await listener.says(/may be missing\. The channel has moved/);
    await subscribers(1, ...nodes.slice(1, 2));
    await cli(1, "SPUBLISH", "foo", "after");
    await listener.hears("foo after", "foo before");
  });
});
