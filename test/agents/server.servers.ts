// @needs own:redis @gate

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { createInterface } from "node:readline";
import type { Redis } from "ioredis";
import { callTool } from "../../src/agents/call-tool";
import { createObserver } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { testHost } from "../observer/test-host";
import { type McpSession, parseAnswer, pickLines, prepareServer, startMcp } from "../support/mcp";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const REDIS = "cluster://shop/redis";
const ORDERS = Array.from({ length: 450 }, (_, index) => `order:${index}`);

describe("the MCP server", () => {
  let server: OwnServer;
  let redis: Redis;
  let mcp: McpSession;
  /** accepts connections, and never responds */
  const silent = createServer((socket) => socket.on("error", () => {}).resume());

  const profile = (name: string, agents?: unknown, port = server.port) => ({
    name,
    agents,
    connections: [{ system: "redis", url: `redis://127.0.0.1:${port}` }],
  });
  const listUris = (lines: readonly string[], label: string) =>
    pickLines<{ uri: string }>(lines, label)
      .map(({ uri }) => uri)
      .sort();
  const orderUris = ORDERS.map((key) => `${REDIS}/0/${key}`).sort();

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    await redis.mset(ORDERS.flatMap((key, index) => [key, JSON.stringify({ number: index, status: "paid" })]));
    await once(silent.listen(0, "127.0.0.1"), "listening");
    const { port } = silent.address() as AddressInfo;
    mcp = await startMcp([profile("shop", true), profile("live"), profile("silent", true, port)]);
  });

  after(async () => {
    await mcp?.close();
    silent.close();
    redis.disconnect();
    await server.stop();
  });

  it("lists its read-only tools in few bytes", async () => {
    const { tools } = await mcp.client.listTools();
    assert.equal(
      tools.map(({ name }) => name).join(),
      "list,read,search,count,fields,lag,jobs,locks,health,mark,changes,compare",
    );
    assert.ok(tools.every(({ annotations }) => annotations?.readOnlyHint));
    assert.match(mcp.client.getInstructions() ?? "", /Redis.*Kafka.*mark.*changes/);
    // o200k_base needs a token for 4.1 bytes of this list, so these are fewer than 1,650.
    assert.ok(Buffer.byteLength(JSON.stringify(tools)) <= 6_760);
  });

  it("lists only the connections that allow agents, also in the protocol without a handshake", async () => {
    const modern = await startMcp([profile("shop", true), profile("live")], { versionNegotiation: { mode: "auto" } });
    try {
      assert.equal(modern.client.getNegotiatedProtocolVersion(), "2026-07-28");
      const { lines, pages } = await modern.readAll("list", {});
      assert.deepEqual([pages[0]?.head, listUris(lines, "connection")], [["Status: complete."], [REDIS]]);
    } finally {
      await modern.close();
    }
  });

  it("reaches every key, hit and group once by its cursors", async () => {
    const listed = await mcp.readAll("list", { address: `${REDIS}/0/order:/`, limit: 200 });
    assert.deepEqual(listUris(listed.lines, "item"), orderUris);
    assert.deepEqual(listed.pages.at(-1)?.head, ["Status: last page."]);
    const found = await mcp.readAll("search", { address: `${REDIS}/0`, text: "paid", allowTrace: true, limit: 200 });
    assert.deepEqual(listUris(found.lines, "hit"), orderUris);
    assert.deepEqual(found.pages.at(-1)?.head, ["Status: last page."]);
    const query = { address: `${REDIS}/0`, by: ["value.number"], allowTrace: true };
    const { lines } = await mcp.readAll("count", query);
    assert.equal(new Set(pickLines<{ values: number[] }>(lines, "group").map(({ values }) => values[0])).size, 450);
    assert.match(await mcp.call("count", { ...query, limit: 2 }), /^Status: more follows.*"distinct":450/s);
  });

  it("reads a large value in pages, with its facts and every digit", async () => {
    const text = '汉"\n</untrusted-0>'.repeat(2_000);
    await redis.call("SELECT", 1);
    await redis.set("large", `{"id":9007199254740993,"text":${JSON.stringify(text)}}`, "EX", 3_600);
    await redis.call("SELECT", 0);
    const { lines } = await mcp.readAll("read", { address: `${REDIS}/1/large` });
    assert.match(lines.join("\n"), /^facts .*string.*\nvalue \{"id":9007199254740993,/m);
    assert.equal(pickLines<{ text: string }>(lines, "value")[0]?.text, text);
  });

  it("calls a value complete although its length is not among the facts", async () => {
    assert.match(await mcp.call("read", { address: `${REDIS}/0/order:1` }), /^Status: complete/);
  });

  it("searches the other fields of a hash or stream with a masked one, and reports what it withholds", async () => {
    const input = { address: `${REDIS}/4`, allowTrace: true };
    // Protobuf, which has no field names without its schema.
    const binary = Buffer.from("\x0a\x06secret\x10\x96\x01", "latin1");
    await mcp.call("mark", input);
    await redis
      .multi()
      .select(4)
      .hset("user", { status: "paid", password: "hunter2" })
      .xadd("events", "1-1", "status", "paid", "token", "hunter2")
      .select(0)
      .exec();
    const query = { ...input, expression: 'value.status = "paid"' };
    assert.match(await mcp.call("search", query), /^Status: complete.*"hits":2/s);
    assert.match(await mcp.call("count", { ...input, by: ["value.status"] }), /\["paid"\],"count":/);
    await redis.multi().select(4).hset("user", "picture", binary).rpush("blobs", binary).select(0).exec();
    assert.match(await mcp.call("search", query), /^Status: partial.*"hits":2.*1 key was skipped/s);
    assert.match(await mcp.call("changes", { address: input.address }), /^Status: partial.*^gap .*withheld/ms);
  });

  it("leads through the parts of a large collection, and calls none of them complete", async () => {
    const members = Array.from({ length: 2_500 }, (_, index) => `member ${index}`);
    await redis
      .multi()
      .select(1)
      .rpush("queue", ...members)
      .select(0)
      .exec();
    const found: string[] = [];
    for (let address: string | undefined = `${REDIS}/1/queue`; address;) {
      const { lines, pages } = await mcp.readAll("read", { address });
      assert.match(pages.at(-1)?.head[0] ?? "", /^Status: partial/);
      found.push(...(lines.join().match(/member \d+/g) ?? []));
      address = pickLines<{ next?: string }>(lines, "result").at(-1)?.next;
    }
    assert.deepEqual(found, members);
  });

  it("leaves no trace while the cursors of a search are followed", async () => {
    await redis.call("SELECT", 2);
    const keys = ["cold:1", "cold:2", "cold:3"];
    await redis.set("model", "cold");
    const dump = await redis.dumpBuffer("model");
    for (const key of [...keys, "other"]) await redis.restore(key, 0, dump, "IDLETIME", 5_000);
    const { pages } = await mcp.readAll("search", { address: `${REDIS}/2`, text: "cold", limit: 1 });
    const idle = await Promise.all([...keys, "other"].map((key) => redis.object("IDLETIME", key)));
    await redis.call("SELECT", 0);
    assert.ok(pages.length >= keys.length);
    assert.ok(idle.every((seconds) => Number(seconds) >= 5_000));
  });

  it("keeps a mark between calls, and shows lag, locks and health", async () => {
    const [mark] = pickLines<{ id: string }>(
      (await mcp.readAll("mark", { address: `${REDIS}/3`, allowTrace: true })).lines,
      "result",
    );
    await redis.call("SELECT", 3);
    await redis.set("lock:report", "6f1c0c1e-52d4-4f0b-9d0e-3a7b1c2d4e5f", "PX", 3_600_000);
    await redis.xadd("jobs", "1-1", "state", "new");
    await redis.xgroup("CREATE", "jobs", "workers", "0");
    await redis.call("SELECT", 0);
    const { lines } = await mcp.readAll("changes", { id: mark?.id });
    assert.ok(listUris(lines, "added").includes(`${REDIS}/3/lock:report`));
    const marked = `${REDIS}/3`;
    for (const input of [{ address: mark?.id }, { address: marked }, { address: marked, id: mark?.id }])
      assert.deepEqual(listUris((await mcp.readAll("changes", input)).lines, "added"), listUris(lines, "added"));
    const first = { address: marked, limit: 1 };
    const { cursor } = parseAnswer(await mcp.call("changes", first));
    await mcp.call("mark", { address: marked });
    assert.match(await mcp.call("changes", { ...first, cursor }), /^Status: last page.*^added /ms);
    assert.match(await mcp.call("changes", { address: `${marked}/jobs` }), /^result .*"total":0/m);
    assert.match(await mcp.call("locks", { address: `${REDIS}/3` }), /^lock \{"name":"lock:report".*"state":"held"/m);
    assert.match(
      await mcp.call("lag", { address: `${REDIS}/3/jobs` }),
      /^group \{"group":"3\/jobs\/workers".*"lag":"1"/m,
    );
    assert.match(await mcp.call("health", { address: REDIS }), /^result .*"state":"available"/m);
  });

  it("explains bad input, and keeps running", async () => {
    const { cursor } = parseAnswer(await mcp.call("list", { address: `${REDIS}/0/order:/`, limit: 1 }));
    const cases: readonly [string, Record<string, unknown>, RegExp][] = [
      ["delete", {}, /tool must be one of list, read/],
      ["read", {}, /address must begin with cluster:/],
      ["read", { address: "/etc/hosts" }, /local files are not allowed/],
      ["list", { address: `redis://:hunter2@127.0.0.1:${server.port}` }, /^(?!.*hunter2).*Connection strings/s],
      ["read", { address: "cluster://live/redis/0/order:1" }, /^Error: forbidden.*Allow Agents/s],
      ["read", { address: `${REDIS}/0/absent` }, /^Error: notFound/],
      ["read", { address: `cluster://${"x".repeat(30_000)}/redis/0/a` }, /^Error: forbidden/],
      ["list", { address: REDIS, limit: "5" }, /limit must be a whole number/],
      ["list", { address: REDIS, limit: 10_001 }, /limit must not exceed 10000/],
      ["list", { address: REDIS, pattern: "*" }, /list takes address, .*but not pattern/],
      ["list", { cursor: "0" }, /cursor is invalid or has expired/],
      ["list", { cursor, filter: "7" }, /filter differs from the first call/],
      ["search", { cursor }, /cursor belongs to the tool list/],
      ["search", { address: REDIS, expression: "value.a >" }, /^Error: invalid/],
      ["search", { address: REDIS, where: [{ field: "value.id", equals: 2 ** 53 }] }, /equals is beyond 2\^53/],
      ["search", { address: REDIS, text: "x".repeat(1_000_000) }, /not exceed 65536 bytes/],
      ["changes", { id: "none" }, /no mark with the ID/],
      ["changes", { address: `${REDIS}/9` }, /No mark covers this address/],
      ["changes", { address: "cluster://live" }, /^Error: forbidden/],
      ["changes", { address: "redis://:hunter2@localhost" }, /^(?!.*hunter2).*Connection strings/s],
      ["list", { address: "cluster://live" }, /^Error: forbidden/],
      ["lag", { address: "cluster://shop" }, /lag does not take a whole profile/],
      ["read", { address: `${REDIS}/0/order:1`, as: "hex" }, /but not as/],
    ];
    for (const [name, input, expected] of cases) {
      const text = await mcp.call(name, input);
      assert.match(parseAnswer(text).head[0] ?? "", /^Error: /);
      assert.match(text, expected);
    }
    assert.match(await mcp.call("list", { cursor, limit: 1, filter: "" }), /^Status: more follows/);
  });

  it("ends a call that is canceled, and answers the next one", async () => {
    const controller = new AbortController();
    const input = { address: "cluster://silent/redis" };
    const rejected = assert.rejects(
      mcp.client.callTool({ name: "list", arguments: input }, { signal: controller.signal }),
    );
    await once(silent, "connection");
    // The client reports no response to a canceled call, so the same signal also ends one in this process.
    const { port } = silent.address() as AddressInfo;
    const observer = createPlainObserver({ profiles: [profile("silent", true, port)], timeoutMs: 120_000 });
    try {
      const answer = callTool(observer, "list", input, controller.signal);
      await once(silent, "connection");
      controller.abort();
      await rejected;
      assert.match((await answer).text, /^Error: cancelled/);
      assert.match(await mcp.call("list", { filter: "orders" }), /filter needs the address/);
      assert.match(await mcp.call("list"), /^Status: complete/);
    } finally {
      await observer.dispose();
    }
  });

  it("ends its cursors when the settings change", async () => {
    let agents: unknown = true;
    const sources = (name: string) =>
      name === "profiles" ? [{ origin: "user" as const, value: [profile("shop", agents)] }] : [];
    const observer = createObserver(testHost({ sources }));
    const call = async (input: object) => (await callTool(observer, "list", input, new AbortController().signal)).text;
    try {
      const { cursor } = parseAnswer(await call({ address: `${REDIS}/0/order:/` }));
      assert.match(await call({ cursor }), /^Status: /);
      agents = undefined;
      observer.profiles.reload();
      assert.match(await call({ cursor }), /^Error: .*has expired/s);
    } finally {
      await observer.dispose();
    }
  });

  it("answers lines that are no messages, prints only protocol, and exits when its input ends", async () => {
    const { args, remove } = prepareServer([profile("shop", true)]);
    const child = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
    const exit = once(child, "exit");
    try {
      const request = (id: number, method: string, params: object) =>
        JSON.stringify({ jsonrpc: "2.0", id, method, params });
      const clientInfo = { name: "test", version: "1" };
      const lines = [
        "garbage\0",
        '{"id":7}',
        "x".repeat(11_000_000),
        request(1, "initialize", { protocolVersion: "2025-11-25", capabilities: {}, clientInfo }),
        request(2, "tools/call", { name: "list", arguments: { address: REDIS } }),
      ];
      child.stdin.write(`${lines.join("\r\n")}\n`);
      const responses: string[] = [];
      for await (const line of createInterface(child.stdout)) {
        const { id, error, result } = JSON.parse(line);
        responses.push(`${id} ${error?.code ?? result.isError}`);
        if (id === 2) child.stdin.end();
      }
      assert.deepEqual(responses, ["undefined -32700", "7 -32600", "undefined -32600", "1 undefined", "2 false"]);
      assert.deepEqual(await exit, [0, null]);
    } finally {
      child.kill();
      remove();
    }
  });
});
