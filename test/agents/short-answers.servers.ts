// @needs own:redis @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { Redis } from "ioredis";
import { callTool } from "../../src/agents/call-tool";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { runMain } from "../cli/run-main";
import { parseAnswer, pickLines, readPages } from "../support/mcp";
import { NEVER } from "../support/session";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const DB = "cluster://shop/redis/0";
const range = (length: number) => Array.from({ length }, (_, n) => n);

describe("short answers", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;
  let folder: string;

  const call = async (tool: string, input: object) => (await callTool(observer, tool, input, NEVER)).text;
  async function ask(tool: string, input: object) {
    const { head, data } = parseAnswer(await call(tool, input));
    const lines = data.split("\n");
    return { status: head[0], data, lines, result: pickLines<Record<string, unknown>>(lines, "result")[0] };
  }
  const writeProfiles = (content: string) => {
    writeFileSync(join(folder, "profiles.json"), content);
    return join(folder, "profiles.json");
  };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "short-"));
    server = await ownServer();
    redis = writer(server);
    await redis.mset(range(1_000).flatMap((n) => [`many:${n}`, JSON.stringify({ kind: n % 50 })]));
    await redis.mset(range(45).flatMap((n) => [`few:${n}`, '{"note":null,"tags":[],"createdAt":5}']));
    for (const n of range(30)) await redis.xadd("events", `1767225600000-${n}`, "n", `${n}`);
    for (const n of range(25)) await redis.xgroup("CREATE", "events", `group-${n}`, "0");
    const connections = [{ system: "redis", url: server.url, allowTrace: true }];
    observer = createPlainObserver({ profiles: [{ name: "shop", agents: true, connections }], timeoutMs: 300_000 });
  });

  after(async () => {
    await observer.dispose();
    redis.disconnect();
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  it("have 20 rows and a total, or as many as asked, and are not partial for that", async () => {
    assert.doesNotMatch((await ask("list", {})).data, /closed/);
    for (const [tool, input, label, total] of [
      ["list", { address: `${DB}/few:/` }, "item", { total: 45 }],
      ["search", { address: `${DB}/few:/` }, "hit", { total: 45 }],
      ["count", { address: `${DB}/many:/`, by: ["value.kind"] }, "group", { distinct: 50 }],
      ["lag", { address: `${DB}/events` }, "group", { groups: 25 }],
    ] as const) {
      const { status, lines, result } = await ask(tool, input);
      assert.deepEqual([status, pickLines(lines, label).length], ["Status: more follows.", 20], tool);
      assert.deepEqual({ ...result, ...total }, result);
      const three = await ask(tool, { ...input, limit: 3 });
      assert.deepEqual([three.status, pickLines(three.lines, label).length], ["Status: more follows.", 3], tool);
      const all = await readPages(await call(tool, input), (cursor) => call(tool, { cursor }));
      assert.equal(new Set(all.lines.filter((line) => line.startsWith(`${label} `))).size, Object.values(total)[0]);
    }
  });

  it("page the entries of a stream", async () => {
    for (const [limit, sizes] of [
      [undefined, [20, 10]],
      [12, [12, 12, 6]],
    ] as const) {
      const first = await call("read", { address: `${DB}/events`, limit });
      assert.match(first, /^Status: more follows[\s\S]*"total":30/);
      const { lines } = await readPages(first, (cursor) => call("read", { cursor }));
      assert.deepEqual(
        pickLines<unknown[]>(lines, "value").map(({ length }) => length),
        sizes,
      );
    }
  });

  it("say each advice once, and drop empty members, but none of the data", async () => {
    const lag = await ask("lag", { address: `${DB}/events` });
    assert.equal(lag.data.split("Start a consumer").length, 2);
    assert.doesNotMatch(lag.data, /:null|:\[\]|:\{\}/);
    const { data } = await ask("search", { address: `${DB}/few:1`, values: true });
    assert.match(data, /"value":\{"note":null,"tags":\[\],"createdAt":5\}/);
    assert.doesNotMatch((await ask("read", { address: `${DB}/few:1` })).data, /Missing details/);
  });

  it("write times that a range takes back", async () => {
    const input = { address: `${DB}/events`, entries: true };
    const [hit] = pickLines<{ time: string }>((await ask("search", input)).lines, "hit");
    assert.equal(hit?.time, "2026-01-01T00:00:00.000Z");
    assert.equal((await ask("search", { ...input, from: hit.time })).result?.total, 30);
    assert.equal((await ask("search", { ...input, to: hit.time })).result?.total, 0);
  });

  it("come for 40 counts that run at the same time", async () => {
    const input = { address: `${DB}/many:/`, by: ["value.kind"] };
    for (const answer of await Promise.all(range(40).map(() => call("count", input))))
      assert.match(answer, /^Status: /);
  });

  it("refuse deep nesting with its reason", async () => {
    const nested = `${"[".repeat(5_000)}${"]".repeat(5_000)}`;
    assert.match(await call("count", { address: DB, by: JSON.parse(nested) }), /^Error: invalid[\s\S]*nested/);
    for (const content of [nested, "[}".repeat(50_000), '{"a":'.repeat(50_000)]) {
      const { code, stderr } = await runMain(["list", "--profiles", writeProfiles(content)]);
      assert.equal(code, 2, stderr);
      assert.match(stderr, /nested/);
    }
  });

  it("come from the profile that mcp --help shows", async () => {
    const { stdout } = await runMain(["mcp", "--help"]);
    const profiles = JSON.parse(
      /^ {2}\[\{[\s\S]*?\}\]$/m.exec(stdout)?.[0].replace("redis://localhost:6379", server.url) ?? "",
    );
    const own = createPlainObserver({ profiles });
    try {
      assert.deepEqual(own.profiles.problems, []);
      assert.match((await callTool(own, "read", { address: "cluster://local/redis/0/few:1" }, NEVER)).text, /note/);
    } finally {
      await own.dispose();
    }
    const client = JSON.parse(/^ {2}\{ "mcpServers[\s\S]*/m.exec(stdout)?.[0] ?? "");
    assert.deepEqual(client.mcpServers["cluster-observer"].args.slice(-3), ["mcp", "--profiles", "profiles.json"]);
  });

  it("import standard input, and name the system's command for any other write", async () => {
    const profiles = [{ name: "dev", access: "edit", connections: [{ system: "redis", url: server.url }] }];
    const args = ["import", "cluster://dev/redis/0", "-", "--profiles", writeProfiles(JSON.stringify(profiles))];
    const openInput = () => Readable.from([Buffer.from("SET piped "), Buffer.from("yes\n")]);
    assert.equal((await runMain(args, { openInput })).code, 0);
    assert.equal(await redis.get("piped"), null);
    const { code, stderr } = await runMain([...args, "--yes"], { openInput });
    assert.deepEqual([code, await redis.get("piped")], [0, "yes"], stderr);
    assert.match((await runMain(args, { openInput: () => Readable.from([]) })).stderr, /standard input is empty/);
    assert.match((await runMain(["delete", `${server.url}/0/piped`])).stderr, /redis-cli UNLINK/);
  });
});
