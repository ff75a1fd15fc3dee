// @needs own:redis @gate

import assert from "node:assert/strict";
import { Writable } from "node:stream";
import type { Redis } from "ioredis";
import type { ApiChanges } from "../../src/api";
import { EXIT } from "../../src/cli/exit-codes";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const KEYS = 300;
const VALUE = { note: "x".repeat(600) };

describe("changes that are printed in several parts", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });
  beforeEach(() => client.multi().flushall().set("cart:1", JSON.stringify(VALUE), "EX", 86_400).exec());
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  /** Writes all keys, which removes the time to live of the first. */
  const toArguments = (...flags: string[]): string[] =>
    toLuaArguments(`for n = 1, ${KEYS} do redis.call("set", "cart:" .. n, '${JSON.stringify(VALUE)}') end`, flags);

  /** @param db a test that needs no findings of earlier runs has its own */
  function toLuaArguments(lua: string, flags: readonly string[] = [], db = 0): string[] {
    const script = `const redis = new (require("ioredis"))(${server.port}, "127.0.0.1", { db: ${db} }); redis.eval(${JSON.stringify(lua)}, 0).then(() => redis.quit())`;
    return [
      "changes",
      `${server.url}/${db}`,
      "--allow-trace",
      "--timeout",
      "5m",
      ...flags,
      "--",
      process.execPath,
      "-e",
      script,
    ];
  }

  it("are one JSON document", async () => {
    const { code, stdout } = await runMain(toArguments("--json", "--limit", "250"));
    const { changes, total, findings }: ApiChanges<string> = JSON.parse(stdout);
    assert.deepEqual([code, total, findings[0]?.rule], [EXIT.partial, KEYS, "no-expiry"]);
    assert.deepEqual(
      changes.map(({ after }) => after),
      Array(250).fill(VALUE),
    );
  });

  it("are one sorted table", async () => {
    const { stdout } = await runMain(toArguments("--limit", "all"));
    assert.deepEqual(
      stdout.match(/(?<=^[+~] \S+cart:)\d+/gm),
      Array.from({ length: KEYS }, (_, at) => `${at + 1}`),
    );
  });

  it("are abridged without a limit, with the row of a finding first", async () => {
    const { code, stdout, stderr } = await runMain(toArguments());
    assert.equal(code, EXIT.complete);
    assert.match(stdout, /^no-expiry: /);
    assert.match(stdout, /cart:\/ {2}299 added, 1 changed\n {2}~ \S+cart:1 /);
    assert.match(stderr, /^300 changes, 1 finding\.\n.*abridged.*--limit all/);
    assert.ok(stdout.split("\n").length < 15, stdout);
  });

  it("are partial with a limit of the user's", async () => {
    const { code, stdout } = await runMain(toArguments("--limit", "150"));
    assert.deepEqual([code, stdout.match(/^[+~] /gm)?.length], [EXIT.partial, 150]);
  });

  it("pass a check if they are healthy, however many", async () => {
    const lua = `for n = 1, 10500 do redis.call("set", "order:" .. n, '{"id":' .. n .. '}') end`;
    const { code, stdout, stderr } = await runMain(toLuaArguments(lua, ["--check"], 1));
    assert.equal(code, EXIT.complete, stderr);
    assert.match(stdout, /10,500 added/);
    await client.flushall();
    assert.equal((await runMain(toLuaArguments(lua, ["--jsonl"], 1))).code, EXIT.complete);
  });

  it("fit in a log with hundreds of groups and findings, long values and a small deletion", async () => {
    await client.move("cart:1", 2);
    const lua = `
      redis.call("del", "cart:1")
      for group = 0, 449 do for n = 1, group == 0 and 2000 or 2 do
        local name = string.char(97 + group % 26, 97 + math.floor(group / 26)) .. "x:" .. n
        redis.call("set", name, group < 15 and "[object Object]" or string.rep("long ", 400))
      end end`;
    // A later server with this port must not inherit the findings.
    const io = { environment: { CLUSTER_OBSERVER_FINDINGS_FOLDER: server.dir } };
    const { code, stdout } = await runMain(toLuaArguments(lua, [], 2), io);
    const lines = stdout.split("\n");
    assert.equal(code, EXIT.complete);
    assert.ok(lines.length < 100 && lines.every(({ length }) => length < 500), stdout);
    assert.match(stdout, /^… and: 3 more undecodable$/m);
    assert.match(stdout, /cart:\/ {2}1 deleted$/m);
    assert.match(stdout, /^… and 862 changes in 431 more groups$/m);
    const next = await runMain(toLuaArguments(`for n = 1, 30 do redis.call("set", "next:" .. n, n) end`, [], 2), io);
    assert.match(next.stdout, /^ {2}… and \d{3,} more$/m);
    assert.equal(next.stdout.match(/^ {2}\+ /gm)?.length, 30);
  });

  it("name the members of a sorted set, and the type of an unusual key", async () => {
    await client.multi().zadd("z", 1, "a", 2, "b").move("z", 3).exec();
    const { stdout } = await runMain(
      toLuaArguments(
        `
        redis.call("zadd", "z", 3, "a", 4, "b")
        for _, name in ipairs({"a", "b", "c", "d"}) do redis.call("zadd", "chat:room:1:" .. name, 1, "a") end
        redis.call("hset", "chat:room:1", "a", 1)`,
        [],
        3,
      ),
    );
    assert.match(stdout, /\/z\n {4}\["a"\]\.score: 1 → 3\n {4}\["b"\]\.score: 2 → 4\n$/);
    assert.match(stdout, /^unusual: type: hash, but zset in 4 others \(\S+chat:room:1\)$/m);
  });

  it("have a line for failed commands, which fails no check", async () => {
    await client.move("cart:1", 4);
    const lua = `for n = 1, 3 do redis.pcall("lpush", "cart:1", n) end`;
    const { code, stdout } = await runMain(toLuaArguments(lua, ["--check"], 4));
    assert.equal(stdout, `errors: 3 LPUSH commands failed (WRONGTYPE), among all clients of ${server.url}\n`);
    assert.equal(code, EXIT.complete);
  });

  it("fail a check even if the reader leaves after the first", async () => {
    const closed = new AbortController();
    const stdout = new Writable({
      write(_chunk, _encoding, done) {
        closed.abort();
        done();
      },
    });
    const { code } = await runMain(toArguments("--check", "--jsonl"), { stdout, signal: closed.signal });
    assert.equal(code, EXIT.bad);
  });
});
