// @needs own:redis @core

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Redis } from "ioredis";
import { acceptSideLosses } from "../../../../src/core/edits/side-losses";
import { compileFilter } from "../../../../src/features/search/filter";
import { namespaceAt } from "../../../../src/systems/kit/names/name-address";
import { CutProxy } from "../../../support/cut-proxy";
import { planned, told } from "../../../support/editor";
import { NEVER } from "../../../support/session";
import { countCalls } from "../count-calls";
import { type OwnServer, ownServer, writer } from "../own-server";
import { takeSnapshot } from "./snapshot";
import { apply, at, Transfers, toLines } from "./transfers";

const DB = at("main", "0");
const DAY_MS = 86_400_000;
const PASSWORD = "tr4nsfer-pw";
const REPLACE = { replace: true };

const string = (key: string, value = "new") => ({ key, type: "string", value });
const list = (key: string, more?: boolean) => ({ key, type: "list", more, value: ["new"] });
const hash = (key: string, ttlMs?: number) => ({ key, type: "hash", ttlMs, value: [["f", "new"]] });
const parse = (content: string) =>
  content
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
const listKeys = (content: string) =>
  parse(content)
    .flatMap(({ key }) => key ?? [])
    .sort();

describe("moving Redis keys", () => {
  let server: OwnServer;
  let client: Redis;
  let proxy: CutProxy;
  let transfers: Transfers;

  const restrict = (...rules: string[]) =>
    client.acl("SETUSER", "dev", "reset", "on", `>${PASSWORD}`, "+@all", ...rules);

  async function throughProxy<T>(use: (own: Transfers) => Promise<T>): Promise<T> {
    const own = new Transfers({ main: { url: `redis://127.0.0.1:${proxy.port}` } });
    return use(own).finally(() => own.close());
  }

  before(async () => {
    server = await ownServer(["--appendonly", "no", "--save", ""]);
    client = writer(server);
    proxy = await new CutProxy(server.port).start();
    const { url } = server;
    transfers = new Transfers(
      { main: { url }, reader: { url }, dev: { url, user: "dev", password: "${env:PASSWORD}" } },
      { PASSWORD },
    );
  });
  beforeEach(async () => {
    await client.config("SET", "maxmemory", "0");
    await client.flushall();
  });
  after(async () => {
    await transfers?.close();
    await proxy?.stop();
    client?.disconnect();
    await server?.stop();
  });

  describe("an export", () => {
    it("has each key of its places or matches once, also in a read-only profile", async () => {
      await client.mset("a*:1", "needle", "a*:2", "", "ab:1", "x");
      await client.hset("h", "f", "needle", "g", "needle");
      const [db, prefix] = [at("reader", "0"), namespaceAt(at("reader", "0"), "a*:")];
      const places = [prefix, at("reader", "0", "a*:1"), at("reader", "0", "h")] as const;
      assert.deepEqual(listKeys(await transfers.export(db, { places })), ["a*:1", "a*:2", "h"]);
      const search = { filter: compileFilter({ text: "needle" }) };
      assert.deepEqual(listKeys(await transfers.export(db, { search })), ["a*:1", "h"]);
      await assert.rejects(transfers.export(at("reader", "0", "typo")), /The key typo does not exist/);
      assert.equal(parse(await transfers.export(at("reader", "0", "typo"), { isCheckpoint: true }))[1].complete, true);
    });

    it("of a connection keeps the databases apart", async () => {
      await client.multi().set("a", "three").move("a", 3).set("a", "zero").exec();
      const content = await transfers.export(at("main"));
      await client.flushall();
      await assert.rejects(transfers.plan(DB, content), /several databases/);
      assert.equal(await transfers.import(at("main"), content), "2 keys were added.");
      assert.equal(await client.get("a"), "zero");
      await transfers.import(DB, await transfers.export(at("main", "3")), REPLACE);
      assert.equal(await client.get("a"), "three");
    });

    it("has the keys for which a batch had no room", async () => {
      for (let key = 0; key < 14; key++) await client.set(`${key}`, "x".repeat(1_000_000));
      assert.equal(listKeys(await transfers.export(DB)).length, 14);
    });

    it("says that a large key changed, and takes back one that vanished", async () => {
      await client.rpush("queue", ...Array.from({ length: 1_500 }, (_, item) => `${item}`.padEnd(1_000)));
      const during = (change: () => unknown) => transfers.export(DB, {}, (page) => page.includes('"more"') && change());
      assert.match(parse(await during(() => client.rpoplpush("queue", "queue"))).at(-1).gaps[0], /queue changed/);
      const content = await during(() => client.del("queue"));
      assert.equal(parse(content).at(-1).complete, false);
      await transfers.import(DB, content);
      assert.equal(await client.dbsize(), 0);
    });

    it("fails or is whole, wherever the connection is cut", async () => {
      await client.multi().set("a", "1").xadd("s", "1-0", "f", "v").xgroup("CREATE", "s", "g", "0").exec();
      await client.xreadgroup("GROUP", "g", "c", "STREAMS", "s", ">");
      await proxy.atEachStep((arm) =>
        throughProxy(async (own) => {
          arm();
          const content = await own.export(DB).catch(() => assert.ok(proxy.isCut));
          if (content) assert.deepEqual([listKeys(content), content.includes('"pending"')], [["a", "s"], true]);
        }),
      );
    });
  });

  describe("an import", () => {
    it("reads version 1 of the format", async () => {
      assert.equal(
        await transfers.import(DB, readFileSync("test/systems/redis/transfer/version-1.jsonl", "utf8")),
        "6 keys were added.",
      );
      const { events: _, ...others } = await takeSnapshot(client);
      assert.deepEqual(others, {
        greeting: { type: "string", days: 1, value: Buffer.from("Grüße 中").toString("latin1") },
        "\xff": { type: "set", days: null, value: ["", "\0\xff"] },
        cart: {
          type: "hash",
          days: null,
          value: [
            ["code", "17"],
            ["sku", "A-1"],
          ],
        },
        ranks: {
          type: "zset",
          days: null,
          value: [
            ["b", Number.NEGATIVE_INFINITY],
            ["a", 1.5],
          ],
        },
        queue: { type: "list", days: null, value: ["a", "b", "a"] },
      });
      const info = `${await client.xinfo("STREAM", "events", "FULL")}`;
      for (const part of [
        "last-generated-id,5-0",
        "entries-added,4",
        "entries,1-0,a,1,a,2,groups",
        "entries-read,2",
        "2-0,w1,1767225600000,3",
      ])
        assert.ok(info.includes(part), part);
    });

    it("replaces only on request, and only what the plan has announced", async () => {
      await client.multi().set("a", "old").set("b", "old", "PX", DAY_MS).exec();
      const content = toLines(string("a"), list("b"), string("c"), list("d"));
      const [skipping, replacing] = [await transfers.plan(DB, content), await transfers.plan(DB, content, REPLACE)];
      assert.match(planned(skipping), /^Import 2 keys into db0\?.* Skips 2 keys that already exist. Adds 2 keys/);
      assert.match(planned(replacing), /Replaces 2 existing keys, such as 0\/a/);
      await client.mset("c", "other", "d", "other");
      assert.equal(await apply(skipping), "No key was changed. 4 existing keys were skipped.");
      assert.equal(await apply(replacing), "2 keys were replaced. 2 existing keys were skipped.");
      assert.deepEqual(await client.mget("a", "c", "d"), ["new", "other", "other"]);
      assert.deepEqual(
        [await client.lrange("b", 0, -1), await client.ttl("b"), await client.dbsize()],
        [["new"], -1, 4],
      );
    });

    it("creates each small collection with one script, and no temporary key", async () => {
      const ranks = { key: "z", type: "zset", value: [["a", 1.5]] };
      const long = { ...list("long"), value: Array.from({ length: 9_000 }, String) };
      const plan = await transfers.plan(
        DB,
        toLines(hash("a"), hash("b", DAY_MS), list("c"), ranks, hash("taken"), long),
      );
      await client.hset("taken", "other", "old");
      const { evalsha, renamenx } = await countCalls(client, async () =>
        assert.equal(await apply(plan), "5 keys were added. 1 existing key was skipped."),
      );
      assert.deepEqual([evalsha, renamenx, await client.llen("long")], [5, 1, 9_000]);
      await client.del("long");
      assert.deepEqual(await takeSnapshot(client), {
        a: { type: "hash", days: null, value: [["f", "new"]] },
        b: { type: "hash", days: 1, value: [["f", "new"]] },
        c: { type: "list", days: null, value: ["new"] },
        z: { type: "zset", days: null, value: [["a", 1.5]] },
        taken: { type: "hash", days: null, value: [["other", "old"]] },
      });
    });

    it("goes on if the server loses the script", async () => {
      const plan = await transfers.plan(DB, toLines(...Array.from({ length: 5_000 }, (_, key) => hash(`${key}`))));
      const { evalsha = 0, renamenx = 0 } = await countCalls(client, async () => {
        const outcome = await plan.apply(() => void client.script("FLUSH"), NEVER);
        assert.deepEqual(told(outcome), ["5,000 keys were added."]);
      });
      assert.deepEqual([evalsha > 0, renamenx > 0, await client.dbsize()], [true, true, 5_000]);
    });

    it("adds no collection to a full server, with or without a TTL", async () => {
      await client.config("SET", "maxmemory-policy", "noeviction");
      await client.config("SET", "maxmemory", "1");
      for (const line of [hash("a", DAY_MS), hash("a")])
        assert.match(await transfers.import(DB, toLines(line)), /^The key a was not changed.*no memory left/);
      assert.equal(await client.dbsize(), 0);
    });

    it("leaves a new collection whole or absent, wherever the connection is cut", () =>
      proxy.atEachStep((arm) =>
        throughProxy(async (own) => {
          await client.flushall();
          const plan = await own.plan(DB, toLines(hash("a", DAY_MS)));
          arm();
          const report = await apply(plan).catch(() => "");
          const keys = await takeSnapshot(client);
          if (!keys.a) return assert.deepEqual([keys, report.includes("added")], [{}, false]);
          assert.deepEqual(keys, { a: { type: "hash", days: 1, value: [["f", "new"]] } });
          assert.match(report, /1 key was added|may have been changed/);
        }),
      ));

    it("refuses a key that occurs twice", () =>
      assert.rejects(transfers.plan(DB, toLines(string("a"), string("b"), list("a"))), /Line 3 .* already in line 1/));

    it("keeps the deadlines of a copy, and deletes nothing for one that has passed", async () => {
      await client.mset("past", "old", "fields", "old");
      const content = toLines(
        { clusterObserverExport: 1, system: "redis", exportedAt: new Date(Date.now() - 2 * DAY_MS) },
        { ...string("past"), ttlMs: DAY_MS },
        { key: "fields", type: "hash", value: [["f", "v", { ttlMs: DAY_MS }]] },
        { ...list("future"), ttlMs: 5 * DAY_MS },
        { endOfExport: true, complete: true },
      );
      assert.match(
        await transfers.import(DB, content, { ...REPLACE, copiedFrom: DB }),
        /^1 key was added. 2 keys expired/,
      );
      assert.deepEqual(
        [await client.mget("past", "fields"), Math.round((await client.pttl("future")) / DAY_MS)],
        [["old", "old"], 3],
      );
    });

    for (const staysDown of [true, false])
      it(`leaves old or new values, and a true report, if the connection ${staysDown ? "stays down" : "returns"}`, () =>
        proxy.atEachStep(
          (arm) =>
            throughProxy(async (own) => {
              await client.multi().flushall().set("a", "old").rpush("b", "old").exec();
              const plan = await own.plan(DB, toLines(string("a"), list("b", true), list("b")), REPLACE);
              arm();
              const report = await apply(plan).catch(() => "");
              const values = [await client.get("a"), `${await client.lrange("b", 0, -1)}`];
              assert.match(values.join(" "), /^(old|new) (old|new,new)$/);
              assert.equal(await client.ttl("b"), -1);
              const written = values.filter((value) => value !== "old").length;
              const confirmed = Number(/^(\d) keys? \w+ replaced/.exec(report)?.[1] ?? 0);
              assert.ok(
                written === confirmed || (written > confirmed && report.includes("may have been changed")),
                report,
              );
              if (report && confirmed < 2) assert.match(report, /run it again/);
              for (const key of await client.keys("b?*"))
                assert.ok(staysDown && (await client.ttl(key)) > 0 && report.includes("Temporary"));
            }),
          { staysDown },
        ));

    it("says what it wrote before a stop, and goes on when it is run again", async () => {
      const content = toLines(...Array.from({ length: 3_000 }, (_, key) => (key % 2 ? string : list)(`${key}`)));
      const stop = new AbortController();
      const report = told(await (await transfers.plan(DB, content)).apply(() => stop.abort(), stop.signal)).join(" ");
      const written = await client.dbsize();
      assert.match(
        report.replaceAll(",", ""),
        new RegExp(`^${written} keys were added. ${3_000 - written} keys were not reached.*again`),
      );
      await transfers.import(DB, content);
      assert.equal(await client.dbsize(), 3_000);
      assert.deepEqual((await transfers.export(DB)).split("\n").slice(1, -2).sort(), content.split("\n").sort());
    });

    it("keeps the old value if the server is full or evicts a part of the new one", async () => {
      await client.set("a", "old");
      const parts = Array.from({ length: 60 }, (_, part) => ({
        ...list("a", part < 59),
        value: ["x".repeat(100_000)],
      }));
      for (const [policy, warning, failure] of [
        ["noeviction", /refuses the writes/, /a was not changed.*no memory left/],
        ["volatile-lru", /evicts keys/, /a was not changed.*The server evicted at least 1 key/],
      ] as const) {
        const used = Number(/used_memory:(\d+)/.exec(await client.info("memory"))?.[1]);
        await client.config("SET", "maxmemory-policy", policy);
        await client.config("SET", "maxmemory", used + 4_000_000);
        const plan = await transfers.plan(DB, toLines(...parts), REPLACE);
        assert.match(planned(plan), warning);
        assert.match(await apply(acceptSideLosses(plan, ["evictions"])), failure);
        assert.deepEqual([await client.get("a"), await client.dbsize()], ["old", 1]);
      }
    });
  });

  describe("a restricted user", () => {
    const OWN = at("dev", "0");

    it("moves the keys of a pattern, and is told of the others", async () => {
      await restrict("~app:*", "-@dangerous", "-unlink");
      await client.mset("app:a", "old", "other", "old");
      assert.equal(await transfers.import(OWN, toLines(list("app:a")), REPLACE), "1 key was replaced.");
      await assert.rejects(transfers.plan(OWN, toLines(list("app:b"), list("other"))), /Line 2 .* does not allow/);
      const [, line, last] = parse(await transfers.export(OWN));
      assert.deepEqual(
        [line.key, last.gaps],
        ["app:a", ["1 key was skipped. Your user is not authorized to access them."]],
      );
    });

    it("adds collections without scripts, and none without its TTL", async () => {
      const content = toLines(hash("a", DAY_MS));
      for (const rule of ["-@scripting", "-evalsha", "-set", "-exists"]) {
        await restrict("~*", rule);
        assert.equal(await transfers.import(OWN, content), "1 key was added.", rule);
        assert.deepEqual(await takeSnapshot(client), { a: { type: "hash", days: 1, value: [["f", "new"]] } });
        await client.flushall();
      }
      for (const command of ["hset", "pexpire"]) {
        await restrict("~*", `-${command}`);
        assert.match(await transfers.import(OWN, content), new RegExp(`^The key a was not changed.*${command}`));
        assert.equal(await client.dbsize(), 0);
      }
    });

    it("loses no value to a command that is denied", async () => {
      await client.set("a", "old");
      for (const command of ["rpush", "pexpire", "persist", "rename"]) {
        await restrict("~*", `-${command}`, "-unlink");
        assert.match(
          await transfers.import(OWN, toLines(list("a")), REPLACE),
          new RegExp(`^The key a was not changed.*${command}`),
        );
        assert.deepEqual([await client.get("a"), await client.ttl("a"), await client.dbsize()], ["old", -1, 1]);
      }
    });
  });
});
