// @needs own:redis python @core

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { child } from "../../../../src/core/address";
import type { Session } from "../../../../src/core/contract/system";
import { decodeGeohash } from "../../../../src/features/entries/geohash";
import { NEVER, say } from "../../../support/session";
import { keyAt, opened, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { allEntries, allPages, firstPageOf, namesOf } from "./read-entries";

const numbers = (length: number) => Array.from({ length }, (_, n) => n);
const RANGE = { offset: 0, length: 4 << 20 };

for (const flavor of ["Redis", "Valkey"])
  describe(`the entries of collections in ${flavor}`, () => {
    let server: OwnServer;
    let client: Redis;
    let session: Session;

    before(async () => {
      server = await ownServer([], flavor, flavor === "Valkey" ? await valkeyProgram() : undefined);
      client = writer(server);
      await client.hset("users", Object.fromEntries(numbers(5_000).map((n) => [`user:${n}`, `plan ${n % 7}`])));
      await client.rpush("queue", ...numbers(1_234).map((n) => `job ${n}`));
      await client.sadd("tags", ...numbers(700).map((n) => `Tag-${n}`));
      await client.zadd("board", ...numbers(900).flatMap((n) => [n / 2, `player${n}`]));
      for (const n of numbers(450)) await client.xadd("events", `${1_700_000_000_000 + n}-0`, "n", n, "n", "again");
      session = await opened({ url: server.url });
    });

    after(async () => {
      await session?.close();
      client?.disconnect();
      await server?.stop();
    });

    it("lists every entry, as the usual client does", async () => {
      const fields = (await allEntries(session, "users")).map(({ name, value }) => [name?.text, value?.text]);
      assert.deepEqual(Object.fromEntries(fields), await client.hgetall("users"));
      assert.deepEqual(namesOf(await allEntries(session, "tags")).sort(), (await client.smembers("tags")).sort());
      const elements = (await allEntries(session, "queue")).map(({ value }) => value?.text);
      assert.deepEqual(elements, await client.lrange("queue", 0, -1));
      const scores = (await allEntries(session, "board")).flatMap(({ name, score }) => [name?.text, score]);
      assert.deepEqual(scores, await client.zrevrange("board", 0, -1, "WITHSCORES"));
      const events = (await allEntries(session, "events")).map(({ id, fields }) => [
        id,
        fields?.flat().map(({ text }) => text),
      ]);
      assert.deepEqual(events, await client.xrevrange("events", "+", "-"));
    });

    it("lists in the opposite order", async () => {
      for (const key of ["queue", "board", "events"]) {
        const reversed = namesOf(await allEntries(session, key, { reversed: true }));
        assert.deepEqual(reversed, namesOf(await allEntries(session, key)).reverse(), key);
      }
    });

    it("starts at an index, a rank, a score or an ID", async () => {
      const first = async (key: string, start: Parameters<typeof firstPageOf>[2]) => {
        const [entry] = (await firstPageOf(session, key, start)).entries;
        return entry && [entry.name?.text ?? entry.value?.text ?? entry.id, entry.position];
      };
      assert.deepEqual(await first("queue", { start: { position: 1_000 } }), ["job 1000", 1_000]);
      assert.deepEqual(await first("queue", { start: { position: 9_999 }, reversed: true }), ["job 1233", 1_233]);
      assert.equal(await first("queue", { start: { position: 9_999 } }), undefined);
      assert.deepEqual(await first("board", { start: { position: 10 } }), ["player889", 10]);
      const rank = await client.zrevrank("board", "player200");
      assert.deepEqual(await first("board", { start: { score: 100 } }), ["player200", rank]);
      assert.deepEqual(await first("board", { start: { score: 100.2 }, reversed: true }), ["player201", 201]);
      assert.deepEqual(await first("board", { start: { score: Infinity } }), ["player899", 0]);
      assert.deepEqual(await first("events", { start: { id: "1700000000100" } }), ["1700000000100-0", undefined]);
    });

    it("finds names on the server, the exact one first, without reading the other values", async () => {
      await client.config("RESETSTAT");
      const [first] = (await firstPageOf(session, "users", { find: "user:412" })).entries;
      assert.deepEqual([first?.name?.text, first?.value?.text], ["user:412", "plan 6"]);
      assert.equal((await allEntries(session, "users", { find: "USER:412" })).length, 11);
      const sent = Number(/total_net_output_bytes:(\d+)/.exec(await client.info("stats"))?.[1]);
      assert.ok(sent < 30_000, `${sent} bytes of 120,000`);
      assert.deepEqual(namesOf(await allEntries(session, "tags", { find: "tag-69?" })).length, 10);
      const [player] = await allEntries(session, "board", { find: "player777" });
      assert.deepEqual([player?.score, player?.position], ["388.5", await client.zrevrank("board", "player777")]);
    });

    it("finds in values where there are no names, or on request", async () => {
      assert.deepEqual(namesOf(await allEntries(session, "queue", { find: "job 123" })), [
        "123",
        "1230",
        "1231",
        "1232",
        "1233",
      ]);
      assert.deepEqual(namesOf(await allEntries(session, "events", { find: "449" })), ["1700000000449-0"]);
      assert.equal((await allEntries(session, "users", { find: "plan 6" })).length, 0);
      assert.equal((await allEntries(session, "users", { find: "plan 6", inValues: true })).length, 714);
    });

    it("decodes values and members, and finds members by what is shown", async () => {
      await client.hset("mixed", "packed", gzipSync('{"id":9007199254740993}'), "raw", Buffer.of(0xff, 0), "", "");
      const shown = (await allEntries(session, "mixed")).map(({ name, value }) => [
        name?.text,
        value?.format,
        value?.text,
      ]);
      assert.deepEqual(shown, [
        ["packed", "gzip > json", '{"id":9007199254740993}'],
        ["raw", "bytes", '{"base64":"/wA="}'],
        ["", undefined, ""],
      ]);
      await client.sadd("packed", ...numbers(50).map((n) => gzipSync(`member number ${n} `.repeat(20))));
      assert.equal((await allEntries(session, "packed", { find: "number 42 " })).length, 1);
    });

    it("finds a serialized member among many plain ones, each once", async () => {
      // Python: pickle.dumps(424242, 4)
      const pickled = Buffer.from("80049506000000000000004a327906002e", "hex");
      await client.sadd(
        "mostly-plain",
        ...numbers(6_000).map((n) => `tag-${n}`),
        pickled,
        "tag-424242",
        "i:424242;",
        's:6:"424242";',
      );
      const found = namesOf(await allEntries(session, "mostly-plain", { find: "424242" }));
      assert.deepEqual(found.sort(), ["424242", "424242", "i:424242;", "tag-424242"]);
    });

    it("finds entries by other stored forms of a name or an ID", async () => {
      const id = "7b1f3c52-9a04-4d6e-8c11-20aa5be0f9d3";
      const guid = Buffer.from("UjwfewSabk2MESCqW+D50w==", "base64");
      await client.sadd("forms:text", `user:${id.replaceAll("-", "").toUpperCase()}`, "other");
      await client.zadd("forms:bytes", 1, guid, 2, Buffer.alloc(16, 0xff));
      await client.rpush("forms:list", "other", guid);
      await client.xadd("forms:stream", "1-1", "id", guid);
      await client.hset("forms:escaped", "ann%40example.com", "1", "other", "2");
      for (const key of ["text", "bytes", "list", "stream", "escaped"]) {
        const find = key === "escaped" ? "ann@example" : id;
        assert.equal((await allEntries(session, `forms:${key}`, { find })).length, 1, key);
      }
    });

    it("says that a very long value was not searched in full, and opens it as a document", async () => {
      await client.hset("long", "blob", `${"x".repeat(2 << 20)}needle`);
      const [entry] = await allEntries(session, "long");
      assert.deepEqual([entry?.value?.size, entry?.value?.isTruncated], [(2 << 20) + 6, true]);
      const [page] = await allPages(session, "long", { find: "needle", inValues: true });
      assert.match(say(page?.warning), /larger than 1 MB were not searched in full/);
      const { bytes } = await session.read(child(keyAt(0, "long"), "blob"), RANGE, NEVER);
      assert.equal(Buffer.from(bytes).toString(), await client.hget("long", "blob"));
    });

    it("has an address for each field, element and member", async () => {
      const member = await session.read(child(keyAt(0, "tags"), "Tag-1"), RANGE, NEVER);
      assert.deepEqual([Buffer.from(member.bytes).toString(), member.writable], ["Tag-1", undefined]);
      const element = child(keyAt(0, "queue"), "7");
      assert.equal(Buffer.from((await session.read(element, RANGE, NEVER)).bytes).toString(), "job 7");
      assert.equal((await session.find(element, NEVER))?.readable, true);
      for (const [key, name] of [
        ["queue", "-1"],
        ["queue", "9999"],
        ["users", "nobody"],
        ["tags", "no such tag"],
        ["none", "a"],
      ] as const)
        assert.equal(await session.find(child(keyAt(0, key), name), NEVER), undefined, `${key}/${name}`);
    });

    it("opens collections of any size as a page", async () => {
      await client.hset("small", "a", "1");
      const opens = async (key: string) => (await session.find(keyAt(0, key), NEVER))?.opens === "entries";
      assert.deepEqual([await opens("users"), await opens("events"), await opens("small")], [true, true, true]);
    });

    it("writes a score with the digits that it was given", async () => {
      await client.zadd("decimals", "999.4", "a", "996.72", "b", "-inf", "c");
      assert.deepEqual(
        (await allEntries(session, "decimals")).map(({ score }) => score),
        ["999.4", "996.72", "-inf"],
      );
    });

    it("decodes coordinates as GEOPOS does", async () => {
      await client.geoadd("places", 10.75, 59.91, "oslo", -70.66, -33.45, "santiago", 179.99, -85, "edge");
      for (const { name, score } of await allEntries(session, "places")) {
        const { longitude = 0, latitude = 0 } = decodeGeohash(Number(score)) ?? {};
        const [position] = await client.geopos("places", name?.text ?? "");
        assert.deepEqual(
          [longitude.toFixed(9), latitude.toFixed(9)],
          position?.map((one) => Number(one).toFixed(9)),
        );
      }
      assert.equal(decodeGeohash(1.5), undefined);
    });

    it("explains other keys, and marks the edits of an observer as read-only", async () => {
      await client.set("text", "x");
      await assert.rejects(firstPageOf(session, "text"), { code: "unsupported" });
      await assert.rejects(firstPageOf(session, "absent"), { code: "notFound" });
      assert.equal((await firstPageOf(session, "users")).edits.isReadOnly, true);
    });

    it("works for a user who may only scan", async () => {
      await client.acl("SETUSER", "scanner", "on", ">pw", "~*", "+type", "+hscan", "+zscan", "+ping");
      await withSession({ url: server.url, user: "scanner" }, { secrets: { password: "pw" } }, async (limited) => {
        const { total, memory, expiresAt, rereading } = await firstPageOf(limited, "users");
        assert.deepEqual([total, memory, expiresAt, rereading], [undefined, undefined, undefined, "trace"]);
        assert.deepEqual(namesOf(await allEntries(limited, "users", { find: "user:4999" })), ["user:4999"]);
        const [player] = await allEntries(limited, "board", { find: "player777" });
        assert.deepEqual([player?.score, player?.position], ["388.5", undefined]);
        await assert.rejects(firstPageOf(limited, "tags"), { code: "denied" });
      });
    });
  });
