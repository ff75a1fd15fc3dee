// @needs own:redis @core

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const DEV = "cluster://dev/redis/0";

describe("export and import on the command line", () => {
  let server: OwnServer;
  let redis: Redis;
  let folder: string;
  let carts: string;

  const run = (...args: string[]) => runMain([...args, "--timeout", "5m"]);
  const listKeys = async () => (await redis.keys("*")).sort();
  const exportKeys = async (path: string, ...flags: string[]) => {
    const { code, stdout, stderr } = await run("export", `${server.url}/${path}`, "--allow-trace", ...flags);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const importFile = (address: string, content: string | Buffer, ...flags: string[]) => {
    writeFileSync(join(folder, "input"), content);
    return run("import", address, join(folder, "input"), "--profiles", join(folder, "profiles.json"), ...flags);
  };
  const fill = async () => {
    await redis.set("cart:1", '{"status":"NEW"}', "EX", 86_400);
    await redis.hset("cart:2", "status", "PAID");
    await redis.set("user:1", "Ada");
  };

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    folder = mkdtempSync(join(tmpdir(), "transfer-"));
    const connections = [{ system: "redis", url: server.url }];
    const profiles = [
      { name: "dev", access: "edit", connections },
      { name: "live", access: "edit", production: true, connections },
      { name: "look", connections },
    ];
    writeFileSync(join(folder, "profiles.json"), JSON.stringify(profiles));
    await fill();
    carts = await exportKeys("0/cart:/");
  });

  beforeEach(() => redis.flushall());

  after(async () => {
    redis.disconnect();
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  it("evicts no other key without --allow-evictions", async () => {
    for (let key = 0; key < 1_000; key++) await redis.set(`old:${key}`, "v".repeat(1_000));
    const used = Number(/used_memory:(\d+)/.exec(await redis.info("memory"))?.[1]);
    await redis.config("SET", "maxmemory-policy", "allkeys-lru", "maxmemory", used + 482_000);
    try {
      const toLine = (_: unknown, key: number) =>
        JSON.stringify({ key: `new:${key}`, type: "string", value: "v".repeat(1_000) });
      const content = Array.from({ length: 1_100 }, toLine).join("\n");
      const refused = await importFile(DEV, content, "--yes");
      assert.notEqual(refused.code, 0);
      assert.match(refused.stderr, /other data would be lost.*--allow-evictions/s);
      assert.doesNotMatch(refused.stderr, /Nothing is deleted/);
      assert.deepEqual([await redis.dbsize(), (await redis.keys("old:*")).length], [1_000, 1_000]);
      const accepted = await importFile(DEV, content, "--yes", "--allow-evictions");
      assert.match(accepted.stderr, /The server evicted at least/);
    } finally {
      await redis.config("SET", "maxmemory", "0");
    }
  });

  it("writes only with --yes, and replaces only with --replace", async () => {
    await redis.set("cart:2", "mine");
    const planned = await importFile(DEV, carts, "--replace");
    assert.deepEqual([planned.code, await listKeys()], [0, ["cart:2"]]);
    assert.match(planned.stderr, /Nothing was written/);
    assert.match((await importFile(DEV, carts, "--yes")).stderr, /--replace/);
    assert.deepEqual(await redis.mget("cart:1", "cart:2", "user:1"), ['{"status":"NEW"}', "mine", null]);
    assert.ok((await redis.ttl("cart:1")) > 0);
    assert.equal((await importFile(DEV, carts, "--yes", "--replace")).code, 0);
    assert.deepEqual(await redis.hgetall("cart:2"), { status: "PAID" });
  });

  it("refuses a connection string, a read-only profile and production", async () => {
    for (const [address, reason] of [
      [`${server.url}/0`, /never to a connection string/],
      ["cluster://look/redis/0", /read-only/],
      ["cluster://live/redis/0", /production/],
    ] as const) {
      const { code, stderr } = await importFile(address, carts, "--yes");
      assert.match(stderr, reason);
      assert.deepEqual([code, await listKeys()], [2, []]);
    }
  });

  it("writes nothing of an export that is cut off or has a bad line", async () => {
    const lines = carts.trimEnd().split("\n");
    for (const [content, reason] of [
      [lines.slice(0, -1), /cut off/],
      [lines.with(2, "{oops"), /Line 3 /],
    ] as const) {
      const { code, stderr } = await importFile(DEV, content.join("\n"), "--yes");
      assert.match(stderr, reason);
      assert.deepEqual([code, await listKeys()], [2, []]);
    }
  });

  it("reads an export as PowerShell saves it", async () => {
    await importFile(DEV, Buffer.from(`\ufeff${carts.replaceAll("\n", "\r\n\r\n")}`, "utf16le"), "--yes");
    assert.deepEqual(await listKeys(), ["cart:1", "cart:2"]);
  });

  it("suggests the prefix that was meant, as a count does", async () => {
    await fill();
    for (const command of ["export", "count"]) {
      const { code, stderr } = await run(command, `${server.url}/0/crat:/`, "--allow-trace");
      assert.match(stderr.replace(/\s+/g, " "), /No key begins with this prefix\. Did you mean “cart:”\?/);
      assert.equal(code, 0);
    }
  });

  it("exports what a search would find", async () => {
    for (const [[path, ...flags], keys] of [
      [["0", "--where", "value.status=PAID"], ["cart:2"]],
      [["0", "--text", "ada"], ["user:1"]],
      [["0/*:1"], ["cart:1", "user:1"]],
      [
        ["0", "--key", "cart:*"],
        ["cart:1", "cart:2"],
      ],
    ] as const) {
      await fill();
      const exported = await exportKeys(path, ...flags);
      await redis.flushall();
      await importFile(DEV, exported, "--yes");
      assert.deepEqual(await listKeys(), keys);
    }
  });
});
