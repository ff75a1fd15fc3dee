// @needs own:redis @core
import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import type { Session } from "../../../../src/core/contract/system";
import { NEVER, say } from "../../../support/session";
import { planned, told } from "../edits/editing";
import { monitored } from "../monitored";
import { database, keyAt, opened, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { plan, readJson, respond, run } from "./typing";

describe("the Redis console", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;

  before(async () => {
    server = await ownServer(["--enable-debug-command", "local"]);
    client = writer(server);
    session = await opened({ url: server.url }, { access: "edit", timeout: 600_000 });
  });
  beforeEach(() => client.flushall());
  after(async () => {
    client.disconnect();
    await session.close();
    await server.stop();
  });

  const runCli = (script: string) => redisCli(server, [], script.replaceAll("; ", "\n"));

  it("decodes values, and keeps 64-bit integers", async () => {
    const packed = gzipSync('{"id":7}');
    const decoded = { "$gzip > json": { id: 7 } };
    await client
      .pipeline()
      .set("s", packed)
      .hset("h", "f", packed)
      .zadd("z", 2, packed)
      .xadd("x", "1-1", "f", packed)
      .exec();
    assert.deepEqual(await readJson(session, "MGET no s"), [null, decoded]);
    assert.deepEqual(await readJson(session, "HSCAN h 0"), ["0", { f: decoded }]);
    assert.deepEqual(await readJson(session, "ZRANGE z 0 9 WITHSCORES"), [{ member: decoded, score: 2 }]);
    assert.deepEqual(await readJson(session, "XRANGE x - +"), [{ id: "1-1", fields: { f: decoded } }]);
    await client.pexpireat("s", "9000000000000000001");
    assert.equal((await respond(session, "PEXPIRETIME s")).json, "9000000000000000001");
    await assert.rejects(run(session, "GET h"), /GET cannot read h, whose type is hash/);
  });

  it("links key names, and answers KEYS by SCAN", async () => {
    const names = ["", "0", "é", Buffer.of(0xff)];
    for (const name of names) await client.set(name, "v");
    const sent = await monitored(server, async () => {
      const { json, links, gaps } = await respond(session, "KEYS *");
      assert.deepEqual(
        links.map(({ address }) => address),
        names.map((name) => keyAt(0, name)),
      );
      assert.deepEqual(
        links.map(({ offset, length }) => JSON.parse(json.slice(offset, offset + length))),
        ["", "0", "é", { base64: "/w==" }],
      );
      assert.deepEqual(gaps, []);
    });
    assert.deepEqual(
      sent.map(([name]) => name).filter((name) => name === "SCAN" || name === "KEYS"),
      ["SCAN"],
    );
    const { json, links } = await respond(session, "SCAN 0 MATCH 0 COUNT 100");
    assert.equal(links[0]?.offset, json.lastIndexOf('"0"'));
    await client.call("DEBUG", "POPULATE", 10_001);
    const many = await respond(session, "KEYS key:*");
    assert.equal(many.links.length, 10_000);
    assert.match(say(many.gaps[0]?.why), /stopped early/);
  });

  it("offers pages instead of a huge read, but reads a part", async () => {
    await client.eval(
      `for n = 1, 10001 do
        redis.call('HSET', 'h', n, n) redis.call('RPUSH', 'l', n) redis.call('SADD', 't', n)
        redis.call('ZADD', 'z', n, n) redis.call('XADD', 'x', n, 'f', n)
      end
      redis.call('SADD', 'few', 1) redis.call('SETRANGE', 's', 9000000, 'x') redis.call('HSET', 'wide', 'f', string.rep('x', 9000000))`,
      0,
    );
    const huge = `HGETALL h; HKEYS h; HVALS wide; HGET wide f; LRANGE l 0 -1; LRANGE l -99999 99999; SMEMBERS t; SUNION t few; SDIFF t few
      ZRANGE z +inf 0 BYSCORE REV; ZRANGE z - + BYLEX; ZREVRANGEBYSCORE z +inf 0 LIMIT 0 1 LIMIT 0 -1; XRANGE x - +; GET s; MGET s no`;
    await client.config("RESETSTAT");
    for (const line of huge.split(/[;\n]\s*/)) {
      const [name = "", key = ""] = line.split(" ");
      const result = await run(session, line);
      assert.ok(result.kind === "tooLarge", line);
      assert.deepEqual([result.key, result.hasEntries], [keyAt(0, key), key !== "s"]);
      assert.ok(!(await client.info("commandstats")).includes(`cmdstat_${name.toLowerCase()}:`), line);
    }
    for (const line of ["XRANGE x 0 +", "XREAD COUNT 0 STREAMS x 0"])
      assert.equal((await run(session, line)).kind, "tooLarge");
    assert.equal(await readJson(session, "XRANGE x 7 7 COUNT 0"), null);
    const small = `LRANGE l -1 -1; SINTER t few; ZRANGEBYSCORE z 5 5; ZRANGE z 0 +inf BYSCORE LIMIT 9 1; XRANGE x 7 7
      XREVRANGE x + - COUNT 1; HKEYS wide; GETRANGE s -1 -1`;
    for (const line of small.split(/[;\n]\s*/)) assert.equal((await readJson(session, line)).length, 1, line);
  });

  it("says when a value is shortened", async () => {
    await client.rpush("l", "x".repeat(200_000));
    assert.match(say((await respond(session, "LINDEX l 0")).gaps[0]?.why), /left out/);
  });

  it("uses the database of the address, which SELECT only checks", async () => {
    await runCli("SET k zero; SELECT 2; SET k two");
    assert.equal(await readJson(session, "SELECT 2"), "OK");
    assert.deepEqual(
      [await readJson(session, "GET k"), await readJson(session, "GET k", database(2))],
      ["zero", "two"],
    );
    await assert.rejects(run(session, "SELECT 99"), /no database with this number/);
    const deletion = await plan(session, "DEL k", database(2));
    assert.match(planned(deletion), /Database 2/);
    await deletion.apply(() => {}, NEVER);
    assert.equal(await runCli("EXISTS k; SELECT 2; EXISTS k"), "1\nOK\n0\n");
  });

  it("logs in as the profile's user, who only needs +@read", async () => {
    await runCli("ACL SETUSER ann on >console-pw-71 ~app:* +@read; HSET app:h f v");
    await withSession({ url: server.url, user: "ann" }, { secrets: { password: "console-pw-71" } }, async (own) => {
      assert.deepEqual(await readJson(own, "HGETALL app:h"), { f: "v" });
      await assert.rejects(run(own, "GET other"), { code: "denied" });
    });
  });

  const EXISTING = "FLUSHALL; HSET h a 1 b 2; SET n 5 EX 360000; RPUSH l a; XADD x 1-1 f v";
  const readState = async () => [await client.call("DEBUG", "DIGEST"), Math.round((await client.ttl("h")) / 36_000)];

  it("writes what redis-cli writes, after naming each loss", async () => {
    for (const [script, confirmation] of Object.entries({
      "HSET new f v; HINCRBY new c 2; EXPIRE new 360000": /Adds 1 key/,
      "INCR new; INCR new": /Line 5: INCR new\nLine 6: INCR new\nAdds 1 key/,
      "SET h text": /Replaces 1 existing key: 0\/h/,
      "MSET n 1 new 2; INCR n": /Replaces 1 existing key: 0\/n.*not atomically/s,
      "DEL h; HSET h c 3": /Replaces 1 existing key: 0\/h/,
      "DEL h no; UNLINK l": /Deletes h .*Deletes l /s,
      "EXPIRE h 720000": /will delete the key/,
      "PERSIST n": /Remove the time to live of n/,
    })) {
      await runCli(`${EXISTING}; ${script}`);
      const expected = await readState();
      await runCli(EXISTING);
      const edit = await plan(session, script);
      assert.match(planned(edit), confirmation);
      assert.deepEqual((await edit.apply(() => {}, NEVER)).failed, []);
      assert.deepEqual(await readState(), expected, script);
    }
  });

  it("refuses writes that an import would get wrong, and names the edit to use", async () => {
    await runCli(EXISTING);
    for (const [script, reason] of Object.entries({
      "SET new 1; HSET h f v": /Line 6 .* key h.*Open Key as Table/,
      "LPUSHX l b": /Open Key as Table/,
      "INCR n": /Edit…/,
      "SET n 1 KEEPTTL": /Edit…/,
      "SET n 1 XX": /existing key n/,
      "MSETNX new 1 n 1": /existing key n/,
      "XGROUP CREATE x g 0 MKSTREAM": /redis-cli/,
      "EXPIRE n 9 GT": /Set Time to Live/,
      "DEL h; SET new 1": /DEL by itself/,
      "SET n 1 EXAT 1": /DEL by itself/,
      "DEL h # and l": /comment/,
      "SET new 1 XX": /no key/,
      "SET new a; INCR new": /Line 6/,
      "SELECT 1; SET n 1": /Line 5/,
    }))
      await assert.rejects(plan(session, script), reason, script);
  });

  it("keeps a key that another client creates before the confirmation", async () => {
    const edit = await plan(session, "HSET h ours 1");
    await client.hset("h", "theirs", 1);
    assert.match(told(await edit.apply(() => {}, NEVER)), /skipped/);
    assert.deepEqual(await client.hkeys("h"), ["theirs"]);
  });
});
