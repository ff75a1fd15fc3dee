// @needs own:redis @core

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import type { Session } from "../../../../src/core/contract/system";
import { isFailure, orUnknown } from "../../../../src/core/failure";
import { CutProxy } from "../../../support/cut-proxy";
import { NEVER, say } from "../../../support/session";
import { planned } from "../edits/editing";
import { monitored } from "../monitored";
import { database, keyAt, opened, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { plan, readJson, respond, run, toPrinted, write } from "./typing";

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
    assert.match(planned(deletion), /in db2\?\nThis cannot be undone\. The console .*\nDeletes k \(string, 3 B: two\)/);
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

  const EXISTING = `FLUSHALL; HSET h a 1 b 2; SET n 5 EX 360000; RPUSH l a b; SADD t a b; ZADD z 1 a 2 b; XADD x 1-1 f v; XADD x 2-1 f v; XADD one 1-1 f v`;

  it("names each whole key that the lines destroy, and no other", async () => {
    await runCli(`${EXISTING}; XGROUP CREATE x g 0; XREADGROUP GROUP g ann STREAMS x >`);
    await runCli("XGROUP CREATE x behind 0; RPUSH same a a");
    for (const [script, loss] of Object.entries({
      "SET n 1": /^Overwrites n \(string, 1 B: 5\)\.$/m,
      "MSET new 1 h 2": /Overwrites h \(hash with 2 fields\)/,
      "DEL h no; UNLINK l": /Deletes h .*Deletes l /s,
      "RENAME h moved; DEL moved": /Deletes h /,
      "RENAME h l": /Overwrites l /,
      "COPY h l REPLACE": /Overwrites l /,
      "SINTERSTORE h t no": /Overwrites h /,
      "MULTI; GETDEL n; EXEC": /Deletes n /,
      "EXPIRE h 720000": /h .* will expire/,
      "PEXPIREAT n 1": /Deletes n /,
      "LTRIM l 1 0": /Removes all that l /,
      "SPOP t 2": /Removes all that t /,
      "ZREMRANGEBYSCORE z -inf +inf": /Removes all that z /,
      "XTRIM one MAXLEN 0": /Removes all that one /,
      "XGROUP DESTROY x g": /Deletes the group g of x/,
      "XGROUP DELCONSUMER x g ann": /Deletes the consumer ann of x/,
      "XTRIM x MINID 3": /Removes all that x /,
      "XADD x MAXLEN = 0 * f v": /Removes all that x /,
      "XADD x MAXLEN 1 * f v": /Removes all that x /,
      "XADD x IDMPAUTO me MAXLEN 0 * f v": /Removes all that x /,
      "XADD x IDMP me 1 MINID 999 * f v": /Removes all that x /,
      "XTRIM x LIMIT 0 MAXLEN ~ 0": /Can remove all that x /,
      "XADD x * f v; XTRIM x MAXLEN 1": /Removes all that x /,
      "XDEL x 1-1 2-1": /Removes all that x /,
      "XGROUP SETID x behind $": /Moves the group behind of x forward/,
      "XGROUP SETID x g 9": /Moves the group g of x forward/,
      "XCLAIM x behind bob 0 1-1 LASTID 2-1": /Moves the group behind of x forward/,
      "XREADGROUP NOACK GROUP behind me STREAMS x >": /Takes entries of x from the group behind/,
      "XGROUP DESTROY x g; DEL x": /Deletes the group g of x.*Deletes x /s,
      "HDEL h a b": /Removes all that h /,
      "HDEL h a; HDEL h b": /Can remove all that h /,
      "LREM same 0 a": /Removes all that same /,
      "LPOP l; RPOP l": /Can remove all that l /,
      "PEXPIRE n 1": /n .* will expire in 1 ms/,
      "XADD x NEWOPTION MAXLEN 0 * f v": /cannot tell what 1 line destroys.*Line 5 has an unknown option/s,
      "SET n 1 NEWOPTION": /Overwrites n .*cannot tell/,
      "DEL h n l t z x": /Deletes or overwrites 6 keys/,
    })) {
      const edit = await plan(session, script);
      assert.ok(edit.destroysKeys, script);
      assert.match(planned(edit), loss);
    }
    const parts = `HSET h a 2\nINCR n\nSET n 1 nx\nSET new 1; SET new 2; DEL new\nRENAME h moved; SET h 1\nRENAME h h\nCOPY h l\nEXPIRE n 3600
      LTRIM l 0 0\nLPOP l\nZREMRANGEBYSCORE z 0 1\nZREMRANGEBYSCORE h 0 1\nXTRIM x MINID 2\nHDEL h a\nPUBLISH h x
      XGROUP DESTROY x no\nXGROUP DELCONSUMER x g bob\nXGROUP SETID x g 0\nXGROUP SETID x g $\nXACK x g 1-1 2-1
      XREADGROUP GROUP behind me STREAMS x >\nXREADGROUP GROUP g me NOACK STREAMS x >\nXADD x MAXLEN ~ 1000 * MAXLEN 0
      HDEL h a a no\nLREM l 0 a\nSREM t a no\nZREM z a\nXDEL x 1-1 2\nLPOP h 2\nPEXPIRE n 1 GT\nLINSERT l BEFORE after x
      ZADD z GT CH 1 nx -inf b\nRPOPLPUSH l l; RPOPLPUSH l l\nLPUSH l c; LTRIM l 0 99`;
    for (const script of parts.split(/\n\s*/)) assert.equal((await plan(session, script)).destroysKeys, false, script);
  });

  it("asks if the user may not read what a line would destroy", async () => {
    await runCli("HSET h a 1 b 2; ACL SETUSER eve on >console-pw-74 ~* +@all -hlen");
    const options = { access: "edit", secrets: { password: "console-pw-74" } } as const;
    await withSession({ url: server.url, user: "eve" }, options, async (own) => {
      assert.match(planned(await plan(own, "HDEL h a")), /Can destroy data in h \(hash, size unknown\)/);
      await runCli("ACL SETUSER eve -type");
      assert.match(planned(await plan(own, "HDEL h a")), /Can destroy data in h \(type unknown\)/);
      assert.deepEqual(await write(own, "HDEL h a"), [1]);
    });
  });

  it("sends nothing if a key to overwrite appears during the confirmation", async () => {
    const edit = await plan(session, "INCR count; SET h ours");
    await client.hset("h", "theirs", 1);
    await assert.rejects(
      edit.apply(() => {}, NEVER),
      /Another client has written h/,
    );
    assert.deepEqual(await client.keys("*"), ["h"]);
  });

  it("sends nothing if a key to delete changes during the confirmation, unless the user insists", async () => {
    await client.set("stock", "9");
    const edit = await plan(session, "DEL stock");
    await client.decr("stock");
    await assert.rejects(
      edit.apply(() => {}, NEVER),
      /Another client has written stock/,
    );
    assert.equal(await client.get("stock"), "8");
    const again = await plan(session, "DEL stock");
    assert.equal(say(again.button), "Run Anyway");
    await client.decr("stock");
    await again.apply(() => {}, NEVER);
    assert.equal(await client.exists("stock"), 0);
  });

  it("keeps binary arguments and 64-bit integers, and decodes what it pops", async () => {
    await client.rpush("l", gzipSync('{"id":7}'));
    const edit = await plan(session, String.raw`INCRBY n 9007199254740993; SET "\xff" "é\x00"; LPOP l`);
    await edit.apply(() => {}, NEVER);
    const [sum, , popped] = edit.results;
    assert.equal(sum && "json" in sum && sum.json, "9007199254740993");
    assert.deepEqual(await client.getBuffer(Buffer.of(0xff)), Buffer.from("é\0"));
    assert.deepEqual(popped && toPrinted(popped), { "$gzip > json": { id: 7 } });
  });

  it("stops at an error, and runs no command of a transaction that is denied or too large", async () => {
    await runCli("HSET h f v; ACL SETUSER bob on >console-pw-72 ~* +@all -multi");
    assert.equal((await write(session, "INCR h; SET a 1")).length, 1);
    const options = { access: "edit", secrets: { password: "console-pw-72" } } as const;
    await withSession({ url: server.url, user: "bob" }, options, async (own) => {
      assert.match(JSON.stringify(await write(own, "MULTI; SET a 1; EXEC")), /^\[\{"error":"NOPERM[^}]*\}\]$/);
    });
    await client.setrange("big", 200_000, "x");
    await assert.rejects(plan(session, "MULTI; SET a 1; GET big; EXEC"), /Line 7.*limit/);
    assert.equal(await client.exists("a"), 0);
  });

  it("sends no write twice, and says when it cannot know the outcome", async () => {
    const proxy = await new CutProxy(server.port).start();
    try {
      await proxy.atEachStep(
        (arm) =>
          withSession({ url: `redis://127.0.0.1:${proxy.port}` }, { access: "edit" }, async (own) => {
            await client.flushall();
            const { apply, results } = await plan(own, "INCR a; MULTI; INCR b; INCR c; EXEC");
            arm();
            await apply(() => {}, NEVER).catch(orUnknown);
            const [a, b, c] = (await client.mget("a", "b", "c")).map(Number);
            assert.equal(b, c);
            for (const [result, value] of [
              [results[0], a],
              [results[4], b],
            ] as const) {
              const allowed = !result ? [0] : !isFailure(result) ? [1] : result.unconfirmed ? [0, 1] : [0];
              assert.ok(allowed.includes(value ?? -1), `${value}`);
            }
          }),
        { staysDown: false },
      );
    } finally {
      await proxy.stop();
    }
  });

  it("reads settings without their secrets", async () => {
    await client.config("SET", "masterauth", "console-pw-73");
    const settings = await readJson(session, "CONFIG GET *");
    assert.deepEqual([settings.port, settings.masterauth, settings.requirepass], [`${server.port}`, "(redacted)", ""]);
    assert.ok((await readJson(session, "CLIENT LIST")).some((line: string) => line.includes("name=cluster-observer")));
  });
});
