// @needs own:redis @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { formatAddress, splitUri } from "../../src/core/address";
import { createApi } from "../../src/observer/create-api";
import { createPlainObserver } from "../../src/observer/plain-host";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const DATABASE = "cluster://p/redis/0";
const TOKEN = "0123456789abcdef0123456789abcdef";
const HOLDER = "7f3c1a52-9d1e-4c56-8a0b-2f6e4d9b1c77:1";
const CACHED = [
  ...Array.from({ length: 50 }, (_, at) => [`page:${at}`, `cart:${at}`]).flat(),
  "block:7",
  "release:2",
].concat("rate:7");
const LOCKS = ["job-lock:default:report", "lock:report", "locks:account:7", "orderLock:7", "scheduler:leader"];

describe("a cache that evicts keys by their use", () => {
  let server: OwnServer;
  let redis: Redis;

  before(async () => {
    server = await ownServer(["--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru"]);
    redis = writer(server);
  });
  after(async () => {
    redis?.disconnect();
    await server?.stop();
  });

  beforeEach(async () => {
    await redis.flushall();
    await redis.config("SET", "maxmemory-policy", "allkeys-lru");
    for (const key of [...CACHED, ...LOCKS]) {
      if (/^cart|Lock/.test(key)) await redis.hset(key, HOLDER, "1");
      else if (key === "rate:7") await redis.zadd(key, 1, TOKEN);
      else await redis.set(key, TOKEN);
      await makeIdle(key, 1_800_000);
    }
  });

  const makeIdle = async (key: string, ttl: number) =>
    redis.restore(key, ttl, await redis.dumpBuffer(key), "REPLACE", "IDLETIME", 5_000);

  async function countUsed(keys = CACHED) {
    const idleTimes = await Promise.all(keys.map((key) => redis.object("IDLETIME", key)));
    return idleTimes.filter((seconds) => Number(seconds) < 5_000).length;
  }

  async function use<T>(
    fields: object,
    isAgent: boolean,
    call: (api: ReturnType<typeof createApi<string>>) => Promise<T>,
  ) {
    const connections = [{ system: "redis", url: server.url, ...fields }];
    const observer = createPlainObserver({ profiles: [{ name: "p", agents: true, connections }], timeoutMs: 120_000 });
    try {
      return await call(createApi(observer, { toLink: formatAddress, toParts: splitUri, isAgent }));
    } finally {
      await observer.dispose();
    }
  }

  it("shows the locks whose names suggest one, reads no other key, and says so", async () => {
    const { locks, complete, why } = await use({}, false, (api) => api.locks(DATABASE));
    assert.deepEqual(locks.map(({ name }) => name).sort(), LOCKS);
    assert.equal(await countUsed(), 0);
    assert.equal(complete, false);
    assert.match(why ?? "", /whose names do not suggest a lock.*evicts.*allowTrace/);
  });

  it("leaves nothing out if no other key could be a lock", async () => {
    for (const key of CACHED) await redis.persist(key);
    await redis.del("block:7", "release:2");
    assert.equal((await use({}, false, (api) => api.locks(DATABASE))).complete, true);
  });

  it("finds locks of any name if the connection allows it, or if their use does not matter", async () => {
    const findCart = async (fields: object) =>
      (await use(fields, false, (api) => api.locks(DATABASE))).locks.some(({ name }) => name === "cart:7");
    assert.ok(await findCart({ allowTrace: true }));
    await redis.config("SET", "maxmemory-policy", "allkeys-random");
    assert.ok(await findCart({}));
  });

  it("reads no sorted set of another name for a job without a queue, and says so", async () => {
    await redis.set("arq:job:orphan", "x");
    await redis.zadd("scores", 1, "ada");
    await makeIdle("scores", 0);
    const { unchecked } = await use({}, false, (api) => api.lag(DATABASE));
    assert.equal(await countUsed(["scores"]), 0);
    assert.match(unchecked.join(), /names suggest no queue/);
  });

  it("does not let an agent allow a trace", async () => {
    await use({}, true, async (api) => {
      const found = await api.search(DATABASE, { text: "0123", allowTrace: true });
      assert.match(found.why ?? "", /only the user can allow that/);
      assert.equal((await api.count(DATABASE, { by: ["value"], allowTrace: true })).complete, false);
      await assert.rejects(api.decode(`${DATABASE}/page:3`), /Only the user can allow that/);
      assert.equal((await api.mark(DATABASE, { allowTrace: true })).complete, false);
    });
    assert.equal(await countUsed(), 0);
  });

  it("lets an agent read values if the connection allows it, or if their use does not matter", async () => {
    const isComplete = (fields: object) =>
      use(fields, true, async (api) => (await api.search(DATABASE, { text: "none", allowTrace: true })).complete);
    assert.ok(await isComplete({ allowTrace: true }));
    await redis.config("SET", "maxmemory-policy", "noeviction");
    assert.ok(await isComplete({}));
  });
});
