// @needs own:redis kafka @gate

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../../dev/servers/shared";
import { callTool } from "../../../src/agents/call-tool";
import { formatAddress, splitUri } from "../../../src/core/address";
import { withoutShortcuts } from "../../../src/core/shortcuts";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { runOperation } from "../../../src/observer/operations/run";
import { testHost } from "../../observer/test-host";
import { Random } from "../../support/random";
import { NEVER } from "../../support/session";
import { Tools } from "../../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import { MadeUp } from "./made-up";

const TOPIC = "agents-guessing";
const DB = "cluster://p/redis/0";
const RECORDS = `cluster://p/kafka/topics/${TOPIC}`;

describe("an agent", () => {
  const madeUp = new MadeUp(new Random(130_004));
  const draw = () => ({ login: madeUp.draw(32), iban: madeUp.draw(18), card: madeUp.card(), cell: madeUp.draw(18) });
  const [right, wrong] = [draw(), draw()];
  const tools = new Tools(servers().kafka);
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;

  /** The secrets come late, since a search takes its shortcuts only after the first items. */
  const orders = Array.from({ length: 600 }, (_, at) =>
    JSON.stringify({
      status: at % 3 ? "delivered" : "open",
      n: at,
      ref: `ref-${at}`,
      ...(at === 500 && { iban: right.iban, ref: right.iban }),
      ...(at === 501 && { ref: right.card }),
      ...(at === 502 && { note: `id,iban\n1,${right.cell}\n` }),
    }),
  );

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    await redis.mset(orders.flatMap((order, at) => [`order:${at}`, order]));
    await redis.hset("orders", ...orders.flatMap((order, at) => [`o${at}`, order]));
    await redis.set(`sess:${right.login}`, '{"user":42}');
    await redis.set(`lock:token:${right.login}`, "billing-1:pid4242", "PX", 3_600_000);
    await redis.xgroup("CREATE", "events", `sess:${right.login}`, "0", "MKSTREAM");
    await redis.mset("ratelimit:token:400", 17, "otp:ada", 123_456);
    await redis.multi().select(1).set("user:77", "staging").select(0).exec();
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 });
    await tools.produce(
      TOPIC,
      orders.map((value, at) => ({ value, key: at === 500 ? right.iban : `k${at}` })),
    );
    const toProfile = (name: string, path: string, agents: object) => ({
      name,
      agents,
      connections: [
        { system: "redis", url: `redis://127.0.0.1:${server.port}${path}` },
        ...(name === "p" ? [{ system: "kafka", brokers: servers().kafka.brokers }] : []),
      ],
    });
    const value = [
      toProfile("p", "/0", { mask: ["iban"] }),
      toProfile("own", "/0", { mask: ["holder"] }),
      toProfile("more", "/0", { databases: [1] }),
      toProfile("all", "/0", { databases: "all" }),
      toProfile("unnamed", "", {}),
    ];
    observer = createObserver(
      testHost({ sources: (setting) => (setting === "profiles" ? [{ origin: "user", value }] : []) }),
    );
  });

  after(async () => {
    await observer?.dispose();
    redis?.disconnect();
    await Promise.all([server?.stop(), tools.cleanUp()]);
  });

  const call = async (tool: string, input: object) =>
    (await callTool(observer, tool, input, NEVER)).text.replace(/untrusted-\w+|"(?:cursor|takenAt)":[^,}]*/g, "");
  const scan = (tool: string, address: string, query: object) =>
    call(tool, { address, allowTrace: true, entries: address.endsWith("/orders"), ...query });

  it("gets the same answer for a right guess of a value as for a wrong one", async () => {
    for (const address of [`${DB}/order:/`, `${DB}/orders`, RECORDS])
      for (const secret of ["iban", "card", "cell"] as const)
        for (const toQuery of [
          (guess: string) => ({ text: guess.slice(0, 9) }),
          (guess: string) => ({ key: guess }),
          (guess: string) => ({ where: [{ field: "ref", equals: guess }] }),
          (guess: string) => ({ expression: `ref != "${guess}" and n > 498 and n < 503` }),
          (guess: string) => ({ expression: `ref contains "${guess.slice(0, 9)}" or ref contains "mask"` }),
          (guess: string) => ({ text: guess.slice(0, 9), expression: "absent = 1" }),
        ])
          for (const tool of ["search", "count"]) {
            const ask = async (guess: string) => (await scan(tool, address, toQuery(guess))).split("\n").sort();
            const title = `${tool} ${address} ${JSON.stringify(toQuery(right[secret]))}`;
            assert.deepEqual(await ask(right[secret]), await ask(wrong[secret]), title);
          }
  });

  it("gets the same answer for a right guess of a name as for a wrong one", async () => {
    for (const toCall of [
      (guess: string) => ["list", { address: DB, filter: guess }],
      (guess: string) => ["list", { address: DB, filter: `sess:${guess}*`, limit: 1 }],
      (guess: string) => ["list", { address: `${DB}/sess:${guess}/` }],
      (guess: string) => ["search", { address: DB, text: guess, allowTrace: true }],
      (guess: string) => ["search", { address: `${DB}/sess:${guess}*`, allowTrace: true }],
      (guess: string) => ["count", { address: `${DB}/*${guess}*` }],
      (guess: string) => ["count", { address: DB, key: `sess:[${guess[0]}\\[]*` }],
      (guess: string) => ["mark", { address: `${DB}/sess:${guess}*`, allowTrace: true }],
      (guess: string) => ["locks", { address: DB, patterns: [`lock:token:${guess}*`] }],
    ] satisfies readonly ((guess: string) => [string, object])[]) {
      const ask = async ({ login }: typeof right) => {
        const guess = login.slice(0, 5);
        const [tool, input] = toCall(guess);
        return (await call(tool, input)).replaceAll(guess, "").replace(`[${guess[0]}`, "");
      };
      assert.equal(await ask(right), await ask(wrong), JSON.stringify(toCall("…")));
    }
  });

  it("is not told the pseudonym of a guess", async () => {
    for (const [tool, input] of [
      ["read", { address: `${DB}/card:${right.card}` }],
      ["locks", { address: DB, patterns: [right.card] }],
      ["lag", { address: DB, groups: [right.card] }],
      ["count", { address: DB, by: [right.card], allowTrace: true }],
      ["search", { address: DB, expression: `${right.card} ((` }],
    ] as const)
      assert.doesNotMatch(await call(tool, input), /masked-/, tool);
  });

  it("gets the same groups and hits with shortcuts as without", async () => {
    for (const address of [`${DB}/order:/`, `${DB}/orders`, RECORDS])
      for (const query of [
        { by: ["status"], measure: "n" },
        { by: ["ref"], expression: "n > 497 and n < 504" },
        { expression: 'ref = "ref-550"' },
        { text: "ref-55" },
      ]) {
        const list = async () => (await scan("count", address, query)).match(/^group .*/gm)?.sort();
        assert.deepEqual(await list(), await withoutShortcuts(list), `${address} ${JSON.stringify(query)}`);
        assert.match(`${await list()}`, /"count":[1-9]/);
      }
  });

  it("uses a hidden name as an address, and finds a value by its pseudonym", async () => {
    const [, address = ""] = /"uri":"([^"]+)"/.exec(await call("list", { address: `${DB}/sess:/` })) ?? [];
    assert.match(address, /\/sess:masked-[a-z]+$/);
    assert.match(await call("read", { address }), /value \{"user":42\}/);
    assert.match(await call("read", { address: address.replace("sess:", "other:") }), /^Error: notFound/);
    const [, group] = /"group":"([^"]+masked-[a-z]+)"/.exec(await call("lag", { address: DB })) ?? [];
    assert.match(await call("lag", { address: DB, groups: [group] }), /"groups":1/);
    const [text] = /masked-[a-z]+/.exec(await call("read", { address: `${DB}/order:500` })) ?? [];
    assert.match(await scan("search", RECORDS, { text }), new RegExp(`^hit .*${TOPIC}/0/500`, "m"));
  });

  it("sees lock holders and counters, unless the profile masks them", async () => {
    assert.match(await call("locks", { address: DB }), /"holder":"billing-1:pid4242"/);
    assert.match(await call("locks", { address: "cluster://own/redis" }), /"holder":"masked-/);
    assert.match(await call("read", { address: `${DB}/ratelimit:token:400` }), /^value "?17/m);
    assert.match(await call("read", { address: `${DB}/otp:ada` }), /^value "masked-/m);
  });

  it("stays in the database of the URL, unless the profile allows more", async () => {
    for (const [profile, isAllowed] of Object.entries({ own: false, more: true, all: true, unnamed: true })) {
      const top = `cluster://${profile}`;
      const answers = [
        await call("read", { address: `${top}/redis/1/user:77` }),
        await call("list", { address: `${top}/redis` }),
        await scan("search", `${top}/redis`, { text: "staging" }),
        await scan("search", top, { text: "staging" }),
      ];
      for (const answer of answers) assert.equal(/"staging"|redis\/1/.test(answer), isAllowed, answer);
    }
    assert.match(await scan("search", "cluster://own", { text: "absent" }), /^Status: complete/);
    const program = { toLink: formatAddress, toParts: splitUri };
    const { id } = await runOperation(observer, program, "mark", "cluster://own/redis", { allowTrace: true });
    assert.match(await call("changes", { id }), /^Error: forbidden/);
    for (const input of [{ address: "cluster://own/redis/1" }, { address: "cluster://own/redis", groups: ["1/a/b"] }])
      assert.match(await call("lag", input), /^Error: forbidden/);
  });

  it("continues a count that has reached its time limit", async () => {
    for (let first = 0; first < 60_000; first += 10_000)
      await redis.mset(Array.from({ length: 10_000 }, (_, at) => [`many:${first + at}`, `{"n":${at % 2}}`]).flat());
    const hurried = { toLink: formatAddress, toParts: splitUri, isAgent: true, maxSearchMs: 0 };
    const count = (cursor?: unknown) =>
      runOperation(observer, hurried, "count", `${DB}/many:/`, { by: ["n"], allowTrace: true, cursor });
    // A fast machine would count all keys in the first step. Each pause begins when the one before has ended.
    let isSlow = true;
    const pausing = (async () => {
      while (isSlow) await redis.call("CLIENT", "PAUSE", 300);
    })();
    let result = await count().finally(() => {
      isSlow = false;
    });
    await pausing;
    assert.ok(!result.complete && "cursor" in result);
    while ("cursor" in result) result = await count(result.cursor);
    assert.deepEqual([result.complete, result.groups.map((group) => group.count)], [true, [30_000, 30_000]]);
  });
});
