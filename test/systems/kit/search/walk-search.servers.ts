// @needs hdfs own:redis python @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../../../dev/servers/shared";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import type { Address } from "../../../../src/core/address";
import type { SearchHit, SearchQuery, SearchStep } from "../../../../src/core/contract/search";
import type { Session } from "../../../../src/core/contract/system";
import { compileFilter } from "../../../../src/features/search/filter";
import { NEVER, say } from "../../../support/session";
import { Files } from "../../hdfs/files";
import { at, opened as openedHdfs } from "../../hdfs/opened";
import { below, database, opened as openedRedis, ROOT } from "../../redis/opened";
import { type OwnServer, ownServer, writer } from "../../redis/own-server";

const TOP = "walk-search.servers";
const NEEDLE = "O-700596";
const { hdfs } = servers();

/** Searches to the end, also where it asks first. */
async function findAll(session: Session, address: Address, query: SearchQuery) {
  const hits: SearchHit[] = [];
  const filter = compileFilter(query);
  let step: SearchStep | undefined;
  do {
    step = await session.search?.search(address, { filter, limit: 50, cursor: step?.cursor }, NEVER);
    hits.push(...(step?.hits ?? []));
  } while (step?.cursor !== undefined);
  const names = hits.map((hit) => decodeURIComponent(hit.address.path.at(-1) ?? "")).sort();
  return {
    names,
    hits,
    state: step?.state,
    progress: say(step?.progress),
    searched: step?.searched,
    read: step?.coverage.read,
  };
}

describe("a search through names and contents", () => {
  let server: OwnServer;
  let client: Redis;
  let redis: Session;
  let files: Session;
  const written = new Files(hdfs);

  before(async () => {
    server = await ownServer();
    client = writer(server);
    const writes = client.pipeline();
    for (let n = 0; n < 3_000; n++) writes.set(`hay:${n}`, `straw ${n}`);
    writes.set(`order:${NEEDLE}`, "by name").set("other", "x".repeat(2_000_000) + NEEDLE);
    writes.hset("hash", { order: NEEDLE }).rpush("list", ...Array.from({ length: 3_000 }, (_, n) => `${n}`), NEEDLE);
    await writes.exec();
    redis = await openedRedis({ url: server.url });
    files = await openedHdfs({ url: hdfs.url, user: "hdfs" });
    await written.write([TOP, "day=1", "log.txt"], Buffer.from(`${"line\n".repeat(500_000)}order ${NEEDLE} paid\n`));
    await written.write([TOP, "day=2", "orders.csv"], Buffer.from(`id,amount\nO-1,5\n${NEEDLE},7\n`));
    await written.write([TOP, "day=2", "nothing.txt"], Buffer.from("nothing"));
    await written.mkdir(TOP, `of ${NEEDLE}`);
  });

  after(async () => {
    await Promise.all([redis?.close(), files?.close()]);
    await written.remove(TOP);
    client?.disconnect();
    await server?.stop();
  });

  it("finds keys by their names, and by whatever stands in them, however far behind", async () => {
    const { names, state } = await findAll(redis, database(0), { text: NEEDLE.toLowerCase() });
    assert.deepEqual(names, ["hash", "list", `order:${NEEDLE}`, "other"]);
    assert.equal(state, "complete");
  });

  it("looks below a prefix only, and says how much that was", async () => {
    const { names, progress } = await findAll(redis, below(0, "hay:"), { text: "straw 2999" });
    assert.deepEqual(names, ["hay:2999"]);
    assert.equal(progress, "Searched 3,000 keys");
  });

  it("counts the keys of a connection as read, and not its databases", async () => {
    assert.equal((await findAll(redis, ROOT, { key: "hash" })).read, await client.dbsize());
  });

  it("takes an exact key from the names alone", async () => {
    assert.deepEqual((await findAll(redis, database(0), { key: "other" })).names, ["other"]);
  });

  it("does not count a database as the name of a key", async () => {
    const { progress } = await findAll(redis, { ...database(0), path: [] }, { key: "other" });
    assert.equal(progress, "Searched 3,004 names");
  });

  it("finds directories, lines of large files, and rows of tables by their columns", async () => {
    const { names, state, hits } = await findAll(files, at(TOP), { text: NEEDLE });
    assert.deepEqual(names, ["log.txt", `of ${NEEDLE}`, "orders.csv"]);
    assert.equal(state, "complete");
    assert.ok(hits.every(({ time = 0 }) => Date.now() - time < 600_000));
    const rows = await findAll(files, at(TOP), { where: [{ field: "value.id", equals: NEEDLE }] });
    assert.deepEqual(rows.names, ["orders.csv"]);
  });

  it("asks first where it would read much, or where reading counts as a use, and goes on when it is told to", async () => {
    const valkey = await ownServer([], "valkey", await valkeyProgram());
    const quiet = await openedRedis({ url: valkey.url });
    const writes = writer(valkey);
    try {
      await writes.eval("for i=1,60000 do redis.call('set', 'many:'..i, 'straw '..i) end", 0);
      for (const [session, asked] of [
        [redis, /^Searched key names only. Searching 3,00\d values resets their idle time/],
        [quiet, /^The contents of 60,000 items would be read\.$/],
      ] as const) {
        const request = { filter: compileFilter({ text: "straw 7" }), limit: 5, asksFirst: true };
        let step: SearchStep | undefined;
        const go = async () => {
          do step = await session.search?.search(database(0), { ...request, cursor: step?.cursor }, NEVER);
          while (step?.state === "searching" && !step.hits.length);
        };
        await go();
        assert.deepEqual([step?.state, step?.hits], ["paused", []]);
        assert.match(say(step?.why), asked);
        await go();
        assert.equal(step?.hits.length, 5);
      }
    } finally {
      writes.disconnect();
      await quiet.close();
      await valkey.stop();
    }
  });
});
