// @needs own:memcached

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { startMemcached, stored, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { running, signalGroup } from "../../../dev/servers/process";
import type { Session } from "../../../src/core/contract/system";
import { memcached } from "../../../src/systems/memcached/system";
import { healthOf } from "../../support/health";
import { openSystem, type SessionOptions, using } from "../../support/session";
import { eventually } from "../../workbench/eventually";

describe("the health of a real Memcached", () => {
  let server: OwnNeighbour;
  let session: Session;
  const sockets: Socket[] = [];

  const open = (options: SessionOptions = {}) =>
    openSystem(memcached, "memcached", { server: `127.0.0.1:${server.port}` }, options);
  const rules = async () => (await healthOf(session)).findings.map(({ rule }) => rule);

  async function start(...args: string[]): Promise<void> {
    server = await startOwn({ id: "memcached", start: (place) => startMemcached(place, args) });
    session = await open();
  }

  /** Returns the responses. */
  function write(prefix: string, length: number, bytes: number): Promise<string> {
    const values = Array.from({ length }, (_, index) => stored(`${prefix}:${index}`, "x".repeat(bytes)));
    return tellMemcached(server.port, values.flat());
  }

  /** Opens a connection and keeps it. Returns whether the server serves it. */
  async function addClient(): Promise<boolean> {
    const socket = connect(server.port, "127.0.0.1").on("error", () => {});
    sockets.push(socket);
    socket.write("version\r\n");
    const [response] = await once(socket, "data").catch(() => [""]);
    return `${response}`.startsWith("VERSION");
  }

  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await session?.close();
    await server?.stop();
  });

  it("is available, tolerates no failure, and only asks for statistics", async () => {
    await start();
    await write("key", 3, 10);
    const counters = async () => (await tellMemcached(server.port, ["stats"])).match(/STAT (cmd_\w+|total_items) \d+/g);
    const before = await counters();
    const { summary, critical, findings, missing } = await healthOf(session);
    assert.deepEqual(
      [summary, critical, findings, missing],
      ["Available, tolerates 0 failures", [`127.0.0.1:${server.port}`], [], []],
    );
    assert.deepEqual(await counters(), before);
    await server.stop();
    await assert.rejects(write("key", 1, 10), { code: "ECONNREFUSED" });
    await assert.rejects(healthOf(session), { name: "Failure", code: "refused" });
  });

  it("notes evictions while they happen", async () => {
    await start("-m", "2");
    await write("old", 300, 10_000);
    assert.deepEqual(await rules(), []);
    await write("new", 100, 10_000);
    const health = await healthOf(session);
    assert.equal(health.state, "available");
    assert.match(
      health.findings.find(({ rule }) => rule === "evictions")?.text ?? "",
      /^[\d,]+ keys? (was|were) evicted in /,
    );
    assert.deepEqual(await rules(), []);
  });

  it("is unavailable exactly while it refuses writes, with evictions off", async () => {
    await start("-m", "2", "-M");
    assert.doesNotMatch(await write("key", 10, 10_000), /out of memory/);
    assert.deepEqual(await rules(), []);
    assert.match(await write("key", 300, 10_000), /out of memory/);
    for (const health of [await healthOf(session), await healthOf(session), await using(open(), healthOf)]) {
      assert.equal(health.summary, "Unavailable: Memcached is out of memory and refuses writes");
      assert.match(health.findings[0]?.uri ?? "", /~slabs\/\d+$/);
    }
    await tellMemcached(server.port, ["delete key:0", "delete key:1"]);
    const health = await eventually(
      "free chunks",
      () => healthOf(session),
      ({ state }) => state === "available",
    );
    assert.deepEqual(
      health.findings.map(({ rule }) => rule),
      ["memory-allocated"],
    );
    assert.equal(await write("again", 1, 10_000), "STORED\r\n");
    await write("more", 5, 10_000);
    assert.equal((await healthOf(session)).state, "unavailable");
    await tellMemcached(server.port, ["flush_all"]);
    await eventually(
      "the flush",
      () => healthOf(session),
      ({ state }) => state === "available",
    );
    assert.equal(await write("again", 1, 10_000), "STORED\r\n");
  });

  it("warns before the connection limit, and is unavailable at it", async () => {
    await start("-c", "200");
    let wasWarned = false;
    while (await addClient()) wasWarned = (await rules()).includes("connection-limit");
    assert.ok(wasWarned);
    assert.equal((await healthOf(session)).summary, "Unavailable: Memcached refuses new connections");
    await assert.rejects(open(), { code: "unavailable", message: /has reached its connection limit/ });
    for (const socket of sockets) socket.destroy();
    await eventually("free connections", rules, (found) => !found.length);
  });

  it("is unavailable while it does not accept connections", async () => {
    await start("-c", "100", "-o", "no_maxconns_fast");
    for (let index = 0; index < 120; index++) void addClient();
    await eventually("the limit", rules, (found) => found.includes("not-accepting"));
    for (const socket of sockets) socket.destroy();
    await eventually("free connections", rules, (found) => !found.length);
  });

  it("times out while it is frozen, which is no proof of an outage", async () => {
    await start();
    const { pid } = running("memcached", server.dir) ?? assert.fail("not running");
    let timeout = 10_000;
    await using(open({ timeout: () => timeout }), async (own) => {
      timeout = 200;
      signalGroup(pid, "SIGSTOP");
      try {
        await eventually(
          "the freeze",
          () =>
            healthOf(own).then(
              () => "",
              ({ code }) => code,
            ),
          (code) => code === "timeout",
        );
      } finally {
        signalGroup(pid, "SIGCONT");
      }
    });
    assert.equal((await healthOf(session)).state, "available");
  });
});
