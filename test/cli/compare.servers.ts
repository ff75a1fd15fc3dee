// @needs own:redis kafka @gate

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { callTool } from "../../src/agents/call-tool";
import { child, root } from "../../src/core/address";
import { MarkBudget } from "../../src/features/changes/copy";
import { mapPair } from "../../src/features/compare/difference";
import { KeyComparison } from "../../src/observer/compare/compare-keys";
import { createApi } from "../../src/observer/create-api";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { NEVER } from "../support/session";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runJson, runMain } from "./run-main";

const summarize = ({ rows }: Awaited<ReturnType<typeof runJson>>) =>
  rows.map(({ kind, path, text }) => `${kind} ${path} ${text}`);

describe("compare", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const topics = `kafka://${kafka.brokers[0]}`;
  const folder = mkdtempSync(join(tmpdir(), "observer-compare-"));
  let server: OwnServer;
  let a: Redis;
  let b: Redis;
  let observer: Observer;
  const keys = (path: string, ...flags: string[]) =>
    runJson("compare", `${server.url}/3/${path}`, `${server.url}/4/${path}`, ...flags);
  const ask = async (address: string, other: string) =>
    (await callTool(observer, "compare", { address, other }, NEVER)).text;

  before(async () => {
    server = await ownServer();
    [a, b] = [writer(server, 3), writer(server, 4)];
    const profile = (name: string, database: number, agents: unknown) => ({
      name,
      agents,
      connections: [{ system: "redis", url: `${server.url}/${database}`, allowTrace: true }],
    });
    const profiles = [
      profile("dev", 3, true),
      profile("test", 4, true),
      profile("strict", 4, { mask: ["email"] }),
      profile("closed", 4, undefined),
    ];
    observer = createPlainObserver({ profiles, timeoutMs: 300_000 });
  });

  after(async () => {
    await observer.dispose();
    for (const client of [a, b]) client.disconnect();
    await server.stop();
    await tools.cleanUp();
    rmSync(folder, { recursive: true });
  });

  it("lists how two partitions differ, the largest first", async () => {
    const write = (name: string, rows: number, cities: readonly string[], nulls: number) => {
      mkdirSync(join(folder, name));
      const lines = Array.from({ length: rows }, (_, n) =>
        JSON.stringify({ id: n, city: cities[n % cities.length], fare: n % 100 < nulls ? null : 5 + (n % 37) }),
      );
      writeFileSync(join(folder, name, "part-0.jsonl"), `${lines.join("\n")}\n`);
      return join(folder, name);
    };
    const first = write("dt=1", 6_000, ["Oslo", "Lyon", "Porto", "Graz"], 1);
    const second = write("dt=2", 4_200, ["Oslo", "Lyon", "Porto"], 20);
    const result = await runJson("compare", first, second, "--check");
    assert.deepEqual(summarize(result), [
      "total rows number: 6,000 in A, 4,200 in B",
      "field city values only in A: Graz (25%)",
      "field fare nulls: 1% in A, 20% in B",
    ]);
    assert.equal(result.code, 4);
    for (const [side, rows] of [
      [result.rows[1].a, "1500"],
      [result.rows[2].b, "840"],
    ])
      assert.equal((await runMain(["count", side.uri, "--expression", side.expression])).stdout.trim(), rows);
    const same = await runMain(["compare", first, first, "--check"]);
    assert.deepEqual([same.code, same.stdout], [0, ""]);
    assert.match(same.stderr, /^No difference\. Compared the number of rows\. Compared the fields of 6,000 items/);
    const narrowed = await runJson("compare", first, second, "--expression", "city = Oslo", "--limit", "1");
    assert.deepEqual([narrowed.code, summarize(narrowed)], [0, ["field fare nulls: 4% in A, 20% in B"]]);
  });

  it("lists the settings and fields of two topics, and the topics that one side lacks", async () => {
    await tools.createTopics(
      { topic: "compare-a", numPartitions: 2, configEntries: [{ name: "retention.ms", value: "86400000" }] },
      { topic: "compare-b", numPartitions: 3, configEntries: [{ name: "retention.ms", value: "3600000" }] },
    );
    const toRecords = (count: number, make: (n: number) => object) =>
      Array.from({ length: count }, (_, n) => ({ value: JSON.stringify(make(n)) }));
    await tools.produce(
      "compare-a",
      toRecords(300, (n) => ({ total: n % 7 })),
    );
    await tools.produce(
      "compare-b",
      toRecords(500, (n) => ({ total: n % 7, ...(n % 10 === 0 && { coupon: "X" }) })),
    );
    const compare = (one: string, other: string, ...flags: string[]) =>
      runJson("compare", `${topics}/${one}`, `${topics}/${other}`, ...flags);
    assert.deepEqual(summarize(await compare("compare-a", "compare-b")), [
      "setting partitions value: 2 in A, 3 in B",
      "setting retention.ms value: 86400000 in A, 3600000 in B",
      "field coupon only in B: 10% of the items",
    ]);
    for (const range of [
      ["--from", "offset:1000"],
      ["--to", "2000-01-01"],
    ])
      assert.match((await compare("compare-a", "compare-b", ...range)).stderr, /no fields to compare, with 0 items/);
    assert.deepEqual(summarize(await compare("compare-*", "compare-[a]")), ["item compare-b only in A"]);
    const whole = await runJson("compare", topics, topics, "--check");
    assert.match(whole.stderr, /Compared the names of \d+ topics/);
    const misspelt = await compare("compare-a", "compare-bb");
    assert.match(misspelt.stderr, /In B: .*Did you mean “compare-b”/s);
  });

  it("reads the times of a condition in the given zone, and prints a table, --json or --jsonl", async () => {
    const [one, other] = ["one", "other"].map((name, at) => {
      const file = join(folder, `${name}.jsonl`);
      writeFileSync(file, `{"at":"2026-03-01T1${at}:00:00Z"}\n`);
      return file;
    }) as [string, string];
    const compare = (timeZone: string, ...flags: string[]) =>
      runMain(["compare", one, other, "--expression", "at < 2026-03-01T10:30:00", "--time-zone", timeZone, ...flags]);
    assert.equal((await compare("Asia/Tokyo")).stdout, "");
    assert.match((await compare("UTC")).stdout, /^KIND +PATH +DIFFERENCE\ntotal +rows +number: 1 in A, 0 in B\n$/);
    assert.equal(JSON.parse((await compare("UTC", "--json")).stdout).differences[0].a.value, 1);
  });

  it("lists the keys that are missing or differ, by their decoded values", async () => {
    const drivers = Array.from({ length: 9_000 }, (_, n) => [`driver:${n}`, `{"n":${n},"city":"Oslo"}`]).flat();
    const members = Array.from({ length: 1_500 }, (_, n) => [`f${n}`, `${n}`]).flat();
    for (const client of [a, b])
      await client
        .multi()
        .mset(drivers)
        .hset("driver:large", ...members)
        .exec();
    await a.set("driver:gone", '{"n":1,"city":"Oslo"}');
    await b
      .multi()
      .set("driver:new", '{"n":1,"city":"Oslo"}')
      .set("driver:1", '{ "city": "Oslo", "n": 1.0 }')
      .set("driver:2", gzipSync('{"n":2,"city":"Oslo"}'))
      .set("driver:3", '{"n":3,"city":"Lyon"}')
      .del("driver:4")
      .hset("driver:4", "n", "4")
      .hset("driver:large", "f999", "changed")
      .expire("driver:5", 3_600)
      .exec();
    const result = await keys("driver:*", "--allow-trace", "--check");
    assert.deepEqual(summarize(result), [
      "item driver:gone only in A",
      "item driver:new only in B",
      "item driver:3 city: Oslo → Lyon",
      "item driver:4 type: string in A, hash in B",
      'item driver:large f999: "999" → changed',
    ]);
    assert.equal(result.code, 4);
    assert.deepEqual(result.rows[2].fields, [{ path: "city", a: "Oslo", b: "Lyon" }]);
    assert.equal(result.rows[2].b.uri, `${server.url}/4/driver:3`);
    assert.deepEqual(summarize(await keys("driver:[gn]*", "--allow-trace")).length, 2);
  });

  it("reads a value again that it had no room to keep", async () => {
    const subjects = mapPair({ a: "3", b: "4" }, (database) => ({
      observer,
      address: { ...child(root("dev", "redis"), database), path: [database, "driver:", ""] },
      kind: "keys" as const,
    }));
    const comparison = new KeyComparison(subjects, {
      limit: 10,
      readsValues: true,
      budget: new MarkBudget(100_000, 0),
    });
    await comparison.step(Number.POSITIVE_INFINITY, NEVER);
    const paths = comparison.report().differences.map(({ path }) => path);
    assert.deepEqual(paths, ["driver:gone", "driver:new", "driver:3", "driver:4", "driver:large"]);
    // Beyond its limit of keys, no key of B may pass for a new one.
    const cut = new KeyComparison(subjects, { limit: 10, readsValues: true, budget: new MarkBudget(10) });
    await cut.step(Number.POSITIVE_INFINITY, NEVER);
    assert.ok(cut.report().gaps.length && cut.report().differences.every(({ aspect }) => aspect !== "onlyInB"));
  });

  it("does not pass a check without having compared the values", async () => {
    await a.set("quiet:1", "one");
    await b.set("quiet:1", "two");
    const { code, stderr } = await keys("quiet:*", "--check");
    assert.equal(code, 3);
    assert.match(stderr, /No difference in the part that was compared.*only by their names and types.*--allow-trace/s);
  });

  it("matches keys by what follows their prefixes, and streams by their fields", async () => {
    await a.multi().set("v1:x", "1").set("v1:y", "2").set("v2:x", "1").set("v2:y", "3").exec();
    const api = createApi(observer, TEXT_ADDRESSES);
    const { differences } = await api.compare("cluster://dev/redis/3/v1:/", "cluster://dev/redis/3/v2:/");
    assert.deepEqual(
      differences.map(({ path, b: other }) => [path, other?.uri]),
      [["v1:y", "cluster://dev/redis/3/v2:y"]],
    );
    for (let n = 0; n < 20; n++) await Promise.all([a.xadd("log", "*", "total", n), b.xadd("log", "*", "sum", n)]);
    assert.deepEqual(summarize(await keys("log", "--allow-trace")), [
      "field sum only in B: 100% of the items",
      "field total only in A: 100% of the items",
    ]);
  });

  it("tells an agent that a masked value differs, and nothing more", async () => {
    const shared = { apiKey: "same-secret-1234", email: "ann@example.com" };
    await a.hset("settings", { ...shared, timeout: "30", password: "first-secret-111", debug: "1" });
    await b.hset("settings", { ...shared, timeout: "60", password: "other-secret-222" });
    const single = await ask("cluster://dev/redis/3/settings", "cluster://test/redis/4/settings");
    assert.deepEqual(
      [...single.matchAll(/^difference .*?"path":"(\w+)"/gm)].map(([, path]) => path),
      ["debug", "password", "timeout"],
    );
    assert.match(single, /"path":"password","aspect":"value","text":"the masked values differ","masked":true\}/);
    await a.set("sess:9f8e7d6c5b4a39281706f5e4d3c2b1a0", "1");
    const all = await ask("cluster://dev/redis/3", "cluster://test/redis/4");
    const prefix = await ask("cluster://dev/redis/3/se*", "cluster://test/redis/4/se*");
    assert.match(prefix, /\{"path":"password","masked":true\}/);
    assert.match(prefix, /"path":"sess:masked-\w+"/);
    assert.doesNotMatch(single + all + prefix, /secret-\d|9f8e7d6c/);
  });

  it("does not tell an agent whether a masked value equals a visible one", async () => {
    await a.set("user:1", '{"email":"ann@example.com"}');
    const answers = [];
    for (const email of ["ann@example.com", "bob@example.com"]) {
      await b.set("user:1", JSON.stringify({ email }));
      for (const path of ["user:1", "user:*"])
        answers.push(
          (await ask(`cluster://dev/redis/3/${path}`, `cluster://strict/redis/4/${path}`)).replace(
            /untrusted-\w+/g,
            "",
          ),
        );
    }
    assert.deepEqual(answers.slice(0, 2), answers.slice(2));
    for (const answer of answers) assert.match(answer, /masked on only one side/);
  });

  it("passes both of an agent's addresses through the gate", async () => {
    const own = "cluster://dev/redis/3/settings";
    for (const other of ["cluster://closed/redis/4/settings", "cluster://dev/redis/4/settings"]) {
      assert.match(await ask(own, other), /^Error: forbidden/);
      assert.match(await ask(other, own), /^Error: forbidden/);
    }
    const refused = await ask(own, "redis://user:hunter2-compare@localhost/0");
    assert.match(refused, /other must begin with cluster:/);
    assert.doesNotMatch(refused, /hunter2/);
  });

  it("refuses what it cannot compare, and a password for two servers", async () => {
    const mixed = await runJson("compare", `${server.url}/3/settings`, `${server.url}/4`);
    assert.deepEqual([mixed.code, /A is a single item, and B is a set of keys/.test(mixed.stderr)], [2, true]);
    for (const flags of [
      ["--expression", "n > 1"],
      ["--from", "1h"],
    ])
      assert.equal((await keys("driver:*", ...flags)).code, 2);
    assert.match((await runMain(["compare", server.url])).stderr, /takes two addresses/);
    const environment = { CLUSTER_OBSERVER_PASSWORD: "only-for-one" };
    const other = `redis://${kafka.brokers[0]}/0`;
    const { code, stderr } = await runMain(["compare", `${server.url}/3`, other], { environment });
    assert.deepEqual([code, /would be sent to two servers/.test(stderr)], [2, true]);
  });
});
