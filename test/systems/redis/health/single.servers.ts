// @needs own:redis @core

import assert from "node:assert/strict";
import { mkdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/eventually";
import { monitored } from "../monitored";
import { type OwnServer, ownServer, writer } from "../own-server";
import { fill, OUT_OF_MEMORY } from "./fill";
import { cli, hasRule, healthAt, idOf, type Observer, observe, rulesOf, signal } from "./observer";

describe("the health of a single Redis", () => {
  let server: OwnServer;
  let observer: Observer;
  const configure = async (name: string, value: string) =>
    assert.equal(await cli(server, "CONFIG", "SET", name, value), "OK");
  const write = () => cli(server, "SET", "probe", "1");

  beforeEach(async () => {
    server = await ownServer(["--appendonly", "no", "--lua-time-limit", "10"], "health");
    observer = await observe({ url: server.url });
  });

  afterEach(async () => {
    await observer?.close();
    await server?.stop();
  });

  it("is available without an alarm, and tolerates no failure", async () => {
    const { takenAt: _, ...health } = await observer.now();
    const id = idOf(server);
    const members = [{ id, role: "master", up: true }];
    assert.deepEqual(health, {
      state: "available",
      tolerates: 0,
      critical: [id],
      summary: "Available, tolerates 0 failures",
      quorums: [{ name: "replication", protocol: "Redis replication", leader: id, members }],
      findings: [],
      balance: [],
      missing: [],
      complete: true,
    });
  });

  it("is read with INFO and PING over one connection, which closing ends", async () => {
    await observer.now();
    const sent = await monitored(server, async () => void [await observer.now(), await observer.now()]);
    // The helper's own client sends lower case.
    assert.deepEqual(
      sent.filter(([name]) => name !== "hello" && name !== "info"),
      [["INFO"], ["PING"], ["INFO"], ["PING"]],
    );
    await observer.close();
    await eventually(
      "no client",
      () => cli(server, "CLIENT", "LIST"),
      (list) => !list.includes("cluster-observer"),
    );
  });

  it("is unavailable while it refuses writes for lack of memory", async () => {
    await configure("maxmemory", "4mb");
    await fill(server);
    const health = await healthAt({ url: server.url });
    assert.equal(health.summary, OUT_OF_MEMORY);
    assert.deepEqual(rulesOf(health), ["error out-of-memory"]);
    assert.match(health.findings[0]?.text ?? "", /of its 4 MB, with the policy noeviction/);
    assert.match(health.findings[0]?.uri ?? "", /\/redis\/info$/);

    const used = Number(/used_memory:(\d+)/.exec(await cli(server, "INFO", "memory"))?.[1]);
    await configure("maxmemory", `${used + 350_000}`);
    assert.deepEqual(rulesOf(await observer.now()), ["warning memory-near-limit"]);
    assert.equal(await write(), "OK");
    await configure("maxmemory", "3mb");
    assert.match(await write(), /^OOM/);
    assert.equal((await observer.now()).summary, OUT_OF_MEMORY);
    await cli(server, "FLUSHALL");
    assert.deepEqual(rulesOf(await observer.now()), []);
    assert.equal(await write(), "OK");
  });

  it("is out of memory when it refuses large values, although it is just below its limit", async () => {
    await configure("maxmemory", "4mb");
    const client = writer(server);
    const writeLarge = (key: string) => client.set(key, "x".repeat(100_000));
    try {
      await assert.rejects(async () => {
        for (let n = 0; n < 100; n++) await writeLarge(`key:${n}`);
      }, /OOM/);
      assert.equal((await observer.now()).summary, OUT_OF_MEMORY);
      await configure("maxmemory", "5mb");
      assert.equal((await observer.now()).state, "available");
      assert.equal(await writeLarge("more"), "OK");
    } finally {
      client.disconnect();
    }
  });

  it("is out of memory under a volatile policy only if no key can be evicted", async () => {
    await configure("maxmemory", "4mb");
    await configure("maxmemory-policy", "volatile-lru");
    await observer.now();
    assert.equal(await fill(server, { ttl: 3_600 }), "accepted");
    const evicting = await observer.now();
    assert.equal(evicting.state, "available");
    assert.deepEqual(rulesOf(evicting), ["warning memory-near-limit", "warning evictions"]);
    assert.equal(await write(), "OK");

    assert.equal(await fill(server), "refused");
    await configure("maxmemory", "1mb");
    await eventually("a refusal", write, (reply) => reply.startsWith("OOM"));
    await eventually(
      "the outage",
      () => healthAt({ url: server.url }),
      ({ summary }) => summary === OUT_OF_MEMORY,
    );
  });

  it("is available as a full cache", async () => {
    await configure("maxmemory", "4mb");
    await configure("maxmemory-policy", "allkeys-lru");
    assert.equal(await fill(server), "accepted");
    const health = await observer.now();
    assert.equal(health.state, "available");
    assert.deepEqual(rulesOf(health), ["info memory-near-limit"]);
  });

  it("is unavailable after a failed snapshot only if that stops writes", async () => {
    const obstacle = join(server.dir, "dump.rdb");
    mkdirSync(obstacle);
    await cli(server, "BGSAVE");
    const failed = await observer.until("the failed snapshot", hasRule("persistence-failed"));
    assert.deepEqual([failed.state, await write()], ["available", "OK"]);

    await configure("save", "3600 1");
    assert.equal((await observer.now()).summary, "Unavailable: Redis cannot save its data and refuses writes");
    assert.match(await write(), /^MISCONF/);

    await configure("stop-writes-on-bgsave-error", "no");
    assert.deepEqual([rulesOf(await observer.now()), await write()], [["warning persistence-failed"], "OK"]);
    rmdirSync(obstacle);
    await cli(server, "SAVE");
    assert.deepEqual(rulesOf(await observer.now()), []);
  });

  it("is unavailable during a long script", async () => {
    await observer.now();
    const script = cli(server, "EVAL", "while true do end", "0");
    try {
      const health = await observer.until("the script", hasRule("busy-script"));
      assert.equal(health.summary, "Unavailable: Redis is busy with a script");
      assert.match(await write(), /^BUSY/);
    } finally {
      await cli(server, "SCRIPT", "KILL");
      await script;
    }
  });

  it("is unavailable when it accepts no more clients", async () => {
    await observer.now();
    const clients = Array.from({ length: 7 }, () => writer(server));
    const late = await observe({ url: server.url });
    try {
      await Promise.all(clients.map((client) => client.ping()));
      await clients[0]?.config("SET", "maxclients", "11");
      assert.deepEqual(rulesOf(await observer.now()), ["warning clients-near-limit"]);
      await clients[0]?.config("SET", "maxclients", "10");
      for (const one of [observer, late])
        assert.equal((await one.now()).summary, "Unavailable: Redis refuses new connections");
      assert.notEqual(await write(), "OK");
    } finally {
      for (const client of clients) client.disconnect();
      await late.close();
    }
  });

  it("is unknown to a user without INFO, who tries it no more", async () => {
    await cli(server, "ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-@dangerous");
    const restricted = await observe({ url: server.url, user: "app" }, { secrets: { password: "secret" } });
    try {
      const health = await restricted.now();
      assert.equal(health.summary, `Unknown: The state of ${idOf(server)}: your user is not authorized to run INFO`);
      assert.deepEqual([health.tolerates, health.findings], [null, []]);
      await cli(server, "ACL", "LOG", "RESET");
      assert.equal((await restricted.now()).summary, health.summary);
      assert.equal(await cli(server, "ACL", "LOG"), "");
    } finally {
      await restricted.close();
    }
  });

  it("is not judged while it is frozen or stopped", async () => {
    let timeout = 10_000;
    const impatient = await observe({ url: server.url }, { timeout: () => timeout });
    signal(server, "SIGSTOP");
    try {
      timeout = 400;
      await assert.rejects(impatient.now(), { code: "timeout" });
    } finally {
      signal(server, "SIGCONT");
      await impatient.close();
    }
    await server.end();
    await assert.rejects(observer.now(), { code: "refused" });
    await server.start();
    assert.equal((await observer.now()).state, "available");
  });
});
