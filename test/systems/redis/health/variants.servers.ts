// @needs own:redis java python twemproxy

import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { LIBS } from "../../../../dev/servers/folders";
import { embeddedRedis } from "../../../../dev/servers/redis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { eventually } from "../../../support/eventually";
import { type OwnServer, ownServer } from "../own-server";
import { startTwemproxy } from "../restricted/twemproxy";
import { fill, OUT_OF_MEMORY } from "./fill";
import { cli, hasRule, healthAt, idOf, rulesOf } from "./observer";

const PROGRAMS = { "Redis 6.2": () => embeddedRedis(LIBS), "Valkey 9": valkeyProgram };

for (const [name, program] of Object.entries(PROGRAMS)) {
  describe(`the health of ${name}`, () => {
    let server: OwnServer;
    const health = () => healthAt({ url: server.url });
    const write = () => cli(server, "SET", "probe", "1");

    beforeEach(async () => {
      server = await ownServer(["--appendonly", "no"], "variant", await program());
    });

    afterEach(() => server?.stop());

    it("is available until the memory is full", async () => {
      const empty = await health();
      assert.deepEqual([empty.summary, empty.findings, empty.missing], ["Available, tolerates 0 failures", [], []]);
      await cli(server, "CONFIG", "SET", "maxmemory", "4mb");
      assert.equal(await fill(server), "refused");
      assert.equal((await health()).summary, OUT_OF_MEMORY);
    });

    it("is unavailable after a failed snapshot", async () => {
      mkdirSync(join(server.dir, "dump.rdb"));
      await cli(server, "CONFIG", "SET", "save", "3600 1");
      await cli(server, "BGSAVE");
      assert.deepEqual(rulesOf(await eventually("the failure", health, hasRule("persistence-failed"))), [
        "error persistence-failed",
      ]);
      assert.match(await write(), /^MISCONF/);
      await cli(server, "CONFIG", "SET", "save", "");
    });

    it("is unavailable as a replica that refuses stale reads", async () => {
      const master = await ownServer([], "gone");
      await master.stop();
      await cli(server, "CONFIG", "SET", "replica-serve-stale-data", "no");
      await cli(server, "REPLICAOF", "127.0.0.1", `${master.port}`);
      assert.deepEqual(rulesOf(await health()), ["error replica-link-down", "info connected-to-replica"]);
    });
  });
}

describe("the health of a server that loads its data", () => {
  it("is unavailable, also for a new session", async () => {
    // Loading takes minutes, unless the delay is removed.
    const slowly = ["--key-load-delay", "100000", "--loading-process-events-interval-bytes", "1024"];
    const server = await ownServer(
      ["--appendonly", "no", "--rdbcompression", "no", ...slowly],
      "loading",
      await valkeyProgram(),
    );
    await fill(server);
    await cli(server, "SAVE");
    await server.end();
    const starting = server.start();
    try {
      const loading = await eventually("loading", () => healthAt({ url: server.url }), hasRule("loading"));
      assert.equal(loading.summary, "Unavailable: Redis is loading its data");
      assert.match(await cli(server, "SET", "probe", "1"), /^LOADING/);
    } finally {
      await cli(server, "CONFIG", "SET", "key-load-delay", "0");
      await starting.finally(() => server.stop());
    }
  });
});

describe("the health of Redis behind twemproxy", () => {
  it("is unknown, since the proxy hangs up on INFO", async () => {
    const server = await ownServer([], "proxied");
    const proxy = await startTwemproxy(server);
    try {
      const { summary } = await healthAt({ url: proxy.url });
      assert.equal(summary, `Unknown: The state of ${idOf(proxy)}: the server does not support INFO`);
    } finally {
      await proxy.stop();
      await server.stop();
    }
  });
});
