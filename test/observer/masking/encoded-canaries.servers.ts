// @needs own:redis @gate

import assert from "node:assert/strict";
import { Queue } from "bullmq";
import { callTool } from "../../../src/agents/call-tool";
import { formatAddress, splitUri } from "../../../src/core/address";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { exactJson } from "../../../src/observer/operations/exact-json";
import { runOperation } from "../../../src/observer/operations/run";
import { drawStack } from "../../features/masking/encoding-stacks";
import { CANARY } from "../../safety/fixtures/canaries";
import { NEVER } from "../../support/session";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";
import { testHost } from "../test-host";

const USER = { toLink: formatAddress, toParts: splitUri };
const OTHER = "another-0ne!";
const PIECE_LENGTH = 20;

/** Every piece of a text, without the layout and escapes that an answer changes. */
function listPieces(text: string): readonly string[] {
  const plain = text.replace(/[\s\\"]/g, "");
  return Array.from({ length: plain.length - PIECE_LENGTH + 1 }, (_, at) => plain.slice(at, at + PIECE_LENGTH));
}

const TYPES = ["string", "hash", "list", "stream"] as const;

const ITEMS = Array.from({ length: 32 }, (_, at) => {
  const { name, wrap } = drawStack(1_000 + at);
  const stored = wrap("card", CANARY);
  const common = new Set(listPieces(wrap("card", OTHER)));
  /** the pieces that depend on the canary, however it is encoded */
  const traces = listPieces(stored).filter((piece) => !common.has(piece));
  return { name, stored, traces, key: `job:${at}`, type: TYPES[at % TYPES.length] };
});

function listExposed(answer: string): readonly string[] {
  const pieces = new Set(listPieces(answer));
  return ITEMS.filter(({ traces }) => traces.some((piece) => pieces.has(piece))).map(({ name }) => name);
}

describe("an agent's tools on canaries in random stacks of encodings", () => {
  const top = "cluster://masked/redis";
  const jobs = { address: `${top}/0/job:/`, allowTrace: true };
  let redis: OwnServer;
  let observer: Observer;

  /** The text of all pages, without its random parts. */
  async function call(tool: string, input: object): Promise<string> {
    const { text, isError } = await callTool(observer, tool, input, NEVER);
    assert.ok(!isError, text);
    const cursor = /^Next page: .*\{"cursor":"(.+)"\}$/m.exec(text)?.[1];
    return text.replace(/untrusted-\w+|"cursor":"[^"]*"/g, "") + (cursor ? await call(tool, { cursor }) : "");
  }

  async function assertHidden(tool: string, input: object, expected: RegExp): Promise<void> {
    const answer = await call(tool, input);
    assert.match(answer, expected);
    assert.deepEqual(listExposed(answer), [], `${tool} ${JSON.stringify(input)}`);
    assert.doesNotMatch(answer, new RegExp(CANARY));
  }

  before(async () => {
    redis = await ownServer();
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${redis.port}` }];
    const value = [
      { name: "masked", agents: { mask: ["card"], except: ["password-reset"] }, connections },
      { name: "open", agents: true, connections },
    ];
    observer = createObserver(
      testHost({ sources: (setting) => (setting === "profiles" ? [{ origin: "user", value }] : []) }),
    );
    await call("mark", jobs);
    const client = writer(redis);
    for (const { key, type, stored } of ITEMS) {
      if (type === "string") await client.set(key, stored);
      if (type === "hash") await client.hset(key, { body: stored });
      if (type === "list") await client.rpush(key, JSON.stringify({ body: stored }));
      if (type === "stream") await client.xadd(key, "1-1", "body", stored);
      await client.set(`lock:${key}`, stored, "EX", 3_600);
    }
    await client.mset("dt=2026", "1", "tag{x}1", "1");
    client.disconnect();
  });

  after(async () => {
    await observer?.dispose();
    await redis?.stop();
  });

  it("shows each canary without the mask", async () => {
    for (const { key, name } of ITEMS) {
      const decoded = await runOperation(observer, USER, "decode", `${top}/0/${key}`, {});
      // The user gets Base64 of gzip decoded, and so with other traces.
      assert.ok(decoded.format.includes("gzip") || listExposed(exactJson(decoded)).includes(name), name);
    }
    assert.match(await call("search", { ...jobs, address: "cluster://open/redis/0/job:/", text: CANARY }), /job:\d/);
  });

  it("has no trace of a canary in any answer", async () => {
    const hidden = /masked-|\[withheld\]/;
    for (const { key } of ITEMS) await assertHidden("read", { address: `${top}/0/${key}` }, hidden);
    await assertHidden("list", { address: jobs.address }, /job:31/);
    await assertHidden("changes", { address: jobs.address }, hidden);
    await assertHidden("locks", { address: top, patterns: ["lock:*"] }, /lock:job:/);
    for (const query of [{}, { text: "body" }]) await assertHidden("search", { ...jobs, ...query }, /job:\d/);
    for (const field of ["value", "value.body"])
      await assertHidden("count", { ...jobs, by: [field] }, /masked|withheld/);
  });

  it("has none in entries and whole values", async () => {
    for (const options of [{ values: true }, { entries: true }, { entries: true, values: true }]) {
      await assertHidden("search", { ...jobs, ...options }, /masked-|\[withheld\]/);
      assert.doesNotMatch(await call("search", { ...jobs, ...options, text: CANARY }), /^hit /m);
      assert.match(await call("search", { ...jobs, ...options, text: "body" }), /^hit /m);
    }
    for (const field of ["key", "value", "value.body"])
      await assertHidden("count", { ...jobs, entries: true, by: [field] }, /^group /m);
  });

  it("says that masked values are not searched, whether or not one has the text", async () => {
    const client = writer(redis);
    await client.set("methods", '["card","cash"]');
    client.disconnect();
    for (const tool of ["search", "count"])
      for (const text of ["cash", "absent"])
        assert.match(
          await call(tool, { ...jobs, address: `${top}/0/methods`, text }),
          /Masked values are not searched/,
        );
  });

  it("shows the bindings of Celery", async () => {
    const client = writer(redis);
    await client.sadd("_kombu.binding.celery", "celery\x06\x16\x06\x16celery");
    client.disconnect();
    const address = `${top}/0/_kombu.binding.celery`;
    assert.doesNotMatch(await call("read", { address }), /withheld/);
    for (const entries of [false, true])
      assert.doesNotMatch(await call("search", { ...jobs, address, entries, text: "absent" }), /withheld/);
  });

  it("masks an entry by its name, its key and its siblings", async () => {
    const client = writer(redis);
    await client.hset("entry:hash", { note: "visible", card: CANARY });
    await client.hset("entry:pair", { name: "password", value: CANARY });
    await client.rpush("entry:list", "password", CANARY);
    await client.sadd("entry:set:tokens", CANARY);
    await client.zadd("entry:sorted:tokens", 1, CANARY);
    await client.hset("entry:hash:tokens", CANARY, "1");
    await client.hset("entry:field", JSON.stringify({ card: CANARY }), "1");
    await client.zadd("entry:sorted", 1, JSON.stringify({ card: CANARY }));
    await client.xadd("entry:stream", "1-1", "card", CANARY, "card", CANARY);
    client.disconnect();
    const entries = { ...jobs, address: `${top}/0/entry:/`, entries: true };
    await assertHidden("search", { ...entries, values: true }, /visible/);
    assert.doesNotMatch(await call("search", { ...entries, text: CANARY }), /^hit /m);
    for (const field of ["key", "value"]) await assertHidden("count", { ...entries, by: [field] }, /^group /m);
  });

  it("answers a right guess like a wrong one", async () => {
    const guesses = ITEMS.flatMap(({ key, stored, traces }) => {
      const trace = traces.find((piece) => /^[\w%]+$/.test(piece) && stored.includes(piece));
      return [CANARY, ...(trace ? [trace] : [])].map((guess) => ({ address: `${top}/0/${key}`, guess }));
    });
    for (const { address, guess } of guesses) {
      const ask = async (text: string) => {
        const found = await call("search", { ...jobs, address, text });
        const counted = await call("count", { ...jobs, address, where: [{ field: "value", contains: text }] });
        return (found + counted).replaceAll(text, "");
      };
      assert.equal(await ask(guess), await ask(OTHER), address);
    }
  });

  it("shows an exempt queue without the secrets in its jobs", async () => {
    const queue = new Queue("password-reset", { connection: { host: "127.0.0.1", port: redis.port } });
    await queue.add("password-reset", { user: "ann", token: CANARY, rawBody: Buffer.from(`{"card":"${CANARY}"}`) });
    await queue.close();
    const job = "redis/0/bull:password-reset:1";
    await assertHidden("read", { address: `cluster://masked/${job}` }, /ann.*token.*masked-.*rawBody.*\[withheld\]/);
    assert.doesNotMatch(await call("read", { address: `cluster://open/${job}` }), /\bann\b/);
  });

  it("filters by the names of partitions and hash tags", async () => {
    assert.match(await call("list", { address: `${top}/0`, filter: "dt=20" }), /dt=2026/);
    assert.match(await call("list", { address: `${top}/0`, filter: "tag{x}*" }), /tag\{x\}1/);
  });
});
