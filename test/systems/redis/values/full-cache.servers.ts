// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { withApi } from "../../../support/change-lines";
import { searchAll } from "../../kit/search/search-all";
import { database, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { at, Transfers } from "../transfer/transfers";

const FREE_BYTES = 300_000;
const VALUE = "x".repeat(5_000);

describe("a Redis cache that is almost full", () => {
  let server: OwnServer;
  let client: Redis;
  let keys: number;

  const readFigure = async (name: string) => Number(new RegExp(`^${name}:(\\d+)`, "m").exec(await client.info())?.[1]);

  before(async () => {
    // The first use of each command would allocate a histogram of its latency.
    server = await ownServer(["--maxmemory-policy", "allkeys-lru", "--latency-tracking", "no"]);
    client = writer(server);
  });
  beforeEach(async () => {
    await client.config("SET", "maxmemory", "0");
    const filler = writer(server);
    const writes = filler.pipeline().flushall().set("long", VALUE.repeat(180));
    for (let n = 0; n < 2_000; n++) writes.set(`string:${n}`, VALUE).hset(`hash:${n}`, "f", VALUE);
    await writes.exec();
    await filler.quit();
    keys = await client.dbsize();
    await client.config("RESETSTAT");
    await client.config("SET", "maxmemory", `${(await readFigure("used_memory")) + FREE_BYTES}`);
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  async function exportAll(onPage?: () => unknown) {
    const transfers = new Transfers({ p: { url: server.url } });
    const content = await transfers.export(at("p", "0"), {}, onPage).finally(() => transfers.close());
    const lines = content
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    return { keys: new Set(lines.flatMap(({ key }) => key ?? [])).size, gaps: `${lines.at(-1).gaps ?? ""}` };
  }

  it("loses no key to an export", async () => {
    assert.deepEqual([await exportAll(), await readFigure("evicted_keys")], [{ keys, gaps: "" }, 0]);
  });

  it("loses no key to a search", async () => {
    await client.del("long");
    await client.config("SET", "maxmemory", `${(await readFigure("used_memory")) + FREE_BYTES}`);
    const { names } = await withSession({ url: server.url }, {}, ({ search }) =>
      searchAll(search, database(0), { text: "xxx" }, { limit: 10_000 }),
    );
    assert.deepEqual([names.length, await readFigure("evicted_keys")], [keys - 1, 0]);
  });

  it("loses no key to a mark", async () => {
    const { complete } = await withApi({ system: "redis", url: server.url }, (api) =>
      api.mark("cluster://p/redis/0", { allowTrace: true }),
    );
    assert.deepEqual([complete, await readFigure("evicted_keys")], [true, 0]);
  });

  it("gives an export a gap if other clients make it evict keys", async () => {
    let pages = 0;
    const { gaps } = await exportAll(() => ++pages === 2 && client.setrange("new", 2 * FREE_BYTES, "x"));
    assert.match(gaps, new RegExp(`The server evicted ${await readFigure("evicted_keys")} keys meanwhile`));
  });
});
