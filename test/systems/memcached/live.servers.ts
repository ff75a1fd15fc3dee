// @needs own:memcached

import assert from "node:assert/strict";
import { memcached as memcachedServer, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { root } from "../../../src/core/address";
import { memcached } from "../../../src/systems/memcached/system";
import { eventually } from "../../support/eventually";
import { FollowedLevels } from "../../support/followed-levels";
import { openSystem, say, using } from "../../support/session";

describe("a tree that follows Memcached", () => {
  let server: OwnNeighbour;

  before(async () => {
    server = await startOwn(memcachedServer);
  });

  after(() => server?.stop());

  it("shows replaced, touched and expired keys without a hit", () =>
    using(
      openSystem(memcached, "memcached", { server: `127.0.0.1:${server.port}` }, { timeout: 100_000 }),
      async (session) => {
        const tell = (...lines: string[]) => tellMemcached(server.port, lines);
        const tree = new FollowedLevels(session, [root("p", "memcached")]);
        await tell("set a:1 0 0 1\r\nx", "set b 0 0 1\r\nx");
        await tree.shows(["a: 1 key", "b"]);
        await tell("delete b", "set c 0 0 1\r\nx");
        await tree.shows(["a: 1 key", "c"]);
        assert.match(await tell("me c"), /fetch=no/);
        await tell("touch c 181800", "touch a:1 2");
        await tree.shows(["c"]);
        assert.equal(say(tree.pages[0]?.nodes.at(-1)?.detail?.[0]), "TTL 2 d 2 h");
        assert.match(await tell("stats"), /get_hits 0\s+STAT get_misses 0/);
        await eventually("a round that lists nothing", async () => {
          const [page] = tree.pages;
          await tree.round();
          return tree.pages[0] === page;
        });
      },
    ));
});
