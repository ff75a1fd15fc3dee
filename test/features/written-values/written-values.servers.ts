// @needs own:redis own:memcached
// The questions of written-values.test.ts, through the API and on real servers, where a search also takes its shortcuts.
import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { memcached, stored, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { type Count, withCount } from "../../support/count";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import { type Ask, listFaults } from "./answers";
import { readSeries, type Series } from "./fixtures";

const askAt =
  (count: Count, path: string): Ask =>
  async (expression, measure) => {
    const {
      total,
      groups,
      why = "",
      hint = "",
    } = await count(path, { expression, measure, timeZone: expression ? "UTC" : undefined, allowTrace: true });
    return { total, sum: groups[0]?.sum, doubt: why + hint };
  };

const listSeries = (name: Series["writer"]) => readSeries().filter((series) => series.writer === name);

describe("a count of what real writers have stored in Redis", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });

  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const PLACES = [
    { name: "a string", root: "value", store: (key: string, bytes: Buffer) => client.set(key, bytes) },
    { name: "a hash", root: "value.cart", store: (key: string, bytes: Buffer) => client.hset(key, "cart", bytes) },
    { name: "a list", root: "value", store: (key: string, bytes: Buffer) => client.rpush(key, bytes) },
  ];

  for (const name of ["jdk", "jackson", "django", "php", "symfony", "go-redis"] as const)
    for (const place of PLACES)
      it(`gives the writer's answer, or says that it cannot: ${name} in ${place.name}`, () =>
        withCount([{ system: "redis", url: server.url }], async (count) => {
          const faults: string[] = [];
          for (const series of listSeries(name)) {
            await client.flushdb();
            await Promise.all(
              series.stored.map(({ bytes }, at) => place.store(`k${at}`, Buffer.from(bytes, "base64"))),
            );
            faults.push(...(await listFaults(series, place, askAt(count, "redis/0"))));
          }
          assert.deepEqual(faults, []);
        }));
});

describe("a count of what real writers have stored in Memcached", () => {
  let server: OwnNeighbour;

  before(async () => {
    server = await startOwn(memcached);
  });

  after(() => server?.stop());

  for (const name of ["spymemcached", "xmemcached", "django"] as const)
    it(`gives the writer's answer, or says that it cannot: ${name}`, async () => {
      const all = listSeries(name);
      // pymemcache marks a pickle with the flags 1.
      const lines = all.flatMap((series, nth) =>
        series.stored.flatMap(({ bytes, flags = 1 }, at) =>
          stored(`${name}${nth}:${at}`, Buffer.from(bytes, "base64"), { flags }),
        ),
      );
      await tellMemcached(server.port, lines);
      const faults: string[] = [];
      await withCount([{ system: "memcached", ...memcached.connection(server.port) }], async (count) => {
        const place = { name: "an item", root: "value" };
        for (const [nth, series] of all.entries())
          faults.push(...(await listFaults(series, place, askAt(count, `memcached/${name}${nth}:/`))));
      });
      assert.deepEqual(faults, []);
    });
});
