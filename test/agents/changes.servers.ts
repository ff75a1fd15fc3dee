// @needs own:redis @gate

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { callTool } from "../../src/agents/call-tool";
import { createApi } from "../../src/observer/create-api";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { NEVER } from "../support/session";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const DB = "cluster://shop/redis/0";
const DAY = 86_400_000;

describe("the report of a run, for programs and agents", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;
  let id: string;
  const ask = async (input: object) => (await callTool(observer, "changes", input, NEVER)).text;
  const compare = (options: object = {}) => createApi(observer, TEXT_ADDRESSES).changes(id, options);

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    const connections = [{ system: "redis", url: server.url, allowTrace: true }];
    const profiles = [{ name: "shop", agents: { mask: ["salary"] }, connections }];
    observer = createPlainObserver({ profiles, timeoutMs: 300_000 });
    await redis.hset("stats", "salary", "canary-1", ...Array.from({ length: 900 }, (_, n) => [`page-${n}`, 1]).flat());
    await redis.set("cart:1", "x", "PX", DAY);
    ({ id } = await createApi(observer, TEXT_ADDRESSES).mark("cluster://shop"));
    await redis.hset("stats", "page-7", 2, "salary", "canary-2");
    await redis.set("cart:1", "y");
    await redis.set("cart:2", "x", "PX", 3 * DAY);
    for (let n = 0; n < 10; n++)
      await redis.set(`staff:${n}`, JSON.stringify({ salary: n === 3 ? 900 : 9, hours: n === 4 ? 400 : 8 }));
  });

  after(async () => {
    await observer.dispose();
    redis.disconnect();
    await server.stop();
  });

  it("has the totals of each prefix, whose address narrows it", async () => {
    const { groups, findings } = await compare({ limit: 1 });
    assert.deepEqual(
      groups.map(({ uri, added, changed }) => [uri, added, changed]),
      [
        [`${DB}/staff:/`, 10, 0],
        [`${DB}/cart:/`, 1, 1],
        [DB, 0, 1],
      ],
    );
    const first = await compare({ within: groups[0]?.uri, limit: 6 });
    const second = await compare({ cursor: first.cursor });
    assert.deepEqual([findings.length, first.findings.length, first.total, second.changes.length], [1, 0, 10, 4]);
    assert.match(await ask({ address: `${DB}/cart:/` }), /^result .*"total":2,/m);
  });

  it("refuses to narrow to a place that was not marked", async () => {
    await assert.rejects(compare({ within: "cluster://shop/kafka" }), { code: "notFound", message: /shop\/redis/ });
    await assert.rejects(compare({ within: "cart:" }), { code: "invalid" });
  });

  it("has the time to live of each side", async () => {
    const { changes } = await compare({ within: `${DB}/cart:/` });
    const days = changes.map(({ kind, ttlBeforeMs, ttlAfterMs }) => [
      kind,
      [ttlBeforeMs, ttlAfterMs].map((ms) => ms && Math.round(ms / DAY)),
    ]);
    assert.deepEqual(Object.fromEntries(days), { changed: [1, null], added: [undefined, 3] });
  });

  it("has the differing fields of a large value on the first page, with pseudonyms for masked ones", async () => {
    const fields = '{"path":"page-7","before":"1","after":"2"}';
    const [differs = ""] = /^differs .*\/stats".*/m.exec(await ask({ id })) ?? [];
    assert.ok(differs.includes(fields));
    assert.match(differs, /"before":"masked-[a-z]+","after":"masked-[a-z]+"/);
    const brief = await ask({ id, brief: true });
    assert.ok(brief.includes(fields));
    assert.doesNotMatch(brief, /page-8|canary|"cursor"/);
  });

  it("names unusual items, but to an agent not for a masked field", async () => {
    const [staff] = (await compare()).groups;
    assert.deepEqual(
      staff?.unusual?.map(({ example }) => example),
      [`${DB}/staff:3`, `${DB}/staff:4`],
    );
    const line = /^group .*/m.exec(await ask({ id }))?.[0] ?? "";
    assert.match(line, /staff:4/);
    assert.doesNotMatch(line, /staff:3/);
  });

  it("names the member of a sorted set beside the released fields, within the mask", async () => {
    const other = writer(server, 2);
    const secret = JSON.stringify({ id: 1, salary: "canary" });
    await other.zadd("z", 1, "a", 2, "b", 5, secret);
    const mark = await createApi(observer, TEXT_ADDRESSES).mark("cluster://shop/redis/2");
    await other.zadd("z", 3, "a");
    const [moved] = (await createApi(observer, TEXT_ADDRESSES).changes(mark.id)).changes;
    assert.deepEqual(moved?.fields, [{ path: "[1].score", before: 1, after: 3 }]);
    assert.deepEqual(moved?.scores, [{ member: "a", before: 1, after: 3 }]);
    await other.zadd("z", 6, secret);
    other.disconnect();
    const answer = await ask({ id: mark.id, brief: true });
    assert.match(answer, /"scores":\[\{"member":"a","before":1,"after":3\},\{"member":.*"before":5,"after":6\}\]/);
    assert.doesNotMatch(answer, /canary/);
  });

  it("tells an agent which commands failed, without the code that a script made of a value", async () => {
    const mark = await createApi(observer, TEXT_ADDRESSES).mark(DB);
    await assert.rejects(redis.lpush("stats", "x"));
    await assert.rejects(redis.eval("return redis.error_reply('CANARY is too much')", 0));
    const answer = await ask({ id: mark.id, address: `${DB}/cart:/` });
    assert.match(answer, /^failedCommand .*"1 LPUSH command failed \(WRONGTYPE\)"/m);
    assert.match(answer, /^failedCommand .*"1 EVAL command failed"/m);
    assert.doesNotMatch(answer, /canary/i);
  });

  it("tells an agent the field or error of a warning, unless that is masked", async () => {
    const other = writer(server, 1);
    await other.set("user:1", JSON.stringify({ age: 30 }));
    await other.set("pay:1", JSON.stringify({ salary: { canary: 1 } }));
    const mark = await createApi(observer, TEXT_ADDRESSES).mark("cluster://shop/redis/1");
    await other.set("user:1", JSON.stringify({ age: "30" }));
    await other.set("pay:1", JSON.stringify({ salary: { canary: "1" } }));
    await other.rpush("mail:dlq", JSON.stringify({ error: "The mailbox is full" }));
    await other.rpush("pay:dlq", JSON.stringify({ error: "Refused: salary=canary" }));
    await other.mset("balance:undefined", 1, "price:1", "NaN");
    other.disconnect();
    const answer = await ask({ id: mark.id });
    assert.match(answer, /"findings":6/);
    assert.match(answer, /^finding .*balance:undefined contains undefined\./m);
    assert.match(answer, /^finding .*price:1, the value contains NaN\./m);
    assert.match(answer, /^finding .*user:1, “age” is text/m);
    assert.match(answer, /^finding .*The mailbox is full/m);
    assert.doesNotMatch(answer, /canary/);
  });

  it("tells an agent how a run differs from its previous one, but nothing of a masked field", async () => {
    const run = async (pay: object, keys: number) => {
      const { text } = await callTool(observer, "mark", { address: `${DB}/pay:/` }, NEVER);
      for (let n = 0; n < keys; n++) await redis.set(`pay:${n}`, JSON.stringify(pay));
      const input = { id: /"id":"(\w+)"/.exec(text)?.[1] };
      // A second look is not another run.
      await ask(input);
      return (await ask(input)).replace(/(?<="example":")[^"]*\/pay:[01]/, "…").match(/^sincePreviousRun .*/gm);
    };
    assert.equal(await run({ salary: 5, hours: 8, extra: { name: "salary", value: 1 } }, 3), null);
    assert.deepEqual(await run({ salary: { canary: -5 }, hours: "8", extra: { name: "salary", value: -1 } }, 2), [
      'sincePreviousRun {"pattern":"redis/0/pay:*","text":"3 written before, 2 now"}',
      'sincePreviousRun {"pattern":"redis/0/pay:*","text":"hours is now text instead of a positive number","example":"…"}',
    ]);
  });
});
