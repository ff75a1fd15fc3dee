// @needs own:redis @gate

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import type { Redis } from "ioredis";
import type { Io } from "../../src/cli/io";
import type { RecordedLocks } from "../../src/cli/output/lock-recording";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
/** Creates a file, and ends with a status once the test has removed it. */
const WAIT = 'touch "$0"; while [ -e "$0" ]; do sleep 0.02; done; exit $1';

describe("locks --record", () => {
  let server: OwnServer;
  let client: Redis;
  let folder: string;
  let marker: string;
  let url: string;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    folder = mkdtempSync(join(tmpdir(), "record-"));
    url = `redis://127.0.0.1:${server.port}`;
  });

  beforeEach(async () => {
    marker = join(folder, randomUUID());
    await client.select(0);
    await client.flushall();
  });

  after(async () => {
    client.disconnect();
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  const run = (args: readonly string[], io: Partial<Io> = {}) =>
    runMain(["locks", "--record", "--timeout", "5m", ...args], { environment: process.env, ...io });

  /** Does the work while the command runs. */
  async function record(args: readonly string[], work: () => Promise<unknown>, status = 0, io: Partial<Io> = {}) {
    const running = run([...args, "--", "sh", "-c", WAIT, marker, `${status}`], io);
    await eventually("the command", () => existsSync(marker));
    await work().finally(() => rmSync(marker));
    return running;
  }

  const parse = ({ stdout }: { readonly stdout: string }): RecordedLocks => JSON.parse(stdout);

  async function hold(name: string, isLate = false): Promise<void> {
    const token = randomUUID();
    await client.set(name, token, "PX", isLate ? 50 : 600_000, "NX");
    if (isLate) await delay(150);
    assert.equal(await client.eval(RELEASE, 1, name, token), isLate ? 0 : 1);
  }

  const holdTooLong = () => hold("lock:stock").then(() => hold("lock:stock", true));

  async function cutRecording(): Promise<void> {
    const id = /^id=(\d+) .* flags=\w*O/m.exec(`${await client.client("LIST")}`)?.[1] ?? assert.fail();
    await client.client("KILL", "ID", id);
  }

  it("counts every hold, and passes a healthy program", async () => {
    const result = await record([url, "--check", "--json"], async () => {
      for (let turn = 0; turn < 40; turn++) await hold("lock:stock");
    });
    const { holds, rows, findings } = parse(result).recording;
    assert.deepEqual([result.code, holds, findings], [0, 40, []]);
    assert.deepEqual(
      rows.map(({ name, database, ttlMs }) => [name, database, ttlMs]),
      [["lock:stock", 0, 600_000]],
    );
  });

  it("fails the check with the commands that prove the finding", async () => {
    const { code, stdout, stderr } = await record([url, "--check"], holdTooLong);
    assert.equal(code, 4);
    assert.match(stdout, /^lock:stock +2 .*lock-expired-in-use: lock:stock.*SET lock:stock.*EVAL/ms);
    assert.match(stderr, /Check failed: lock-expired-in-use on lock:stock/);
  });

  it("fails for an unsafe acquisition", async () => {
    const work = async () => [
      await client.setnx("lock:seat", 1),
      await client.expire("lock:seat", 600),
      await client.del("lock:seat"),
    ];
    const { code, stdout, stderr } = await record([url, "--check"], work);
    assert.match(stdout + stderr, /lock-unsafe: lock:seat.*NX PX/s);
    assert.equal(code, 4);
  });

  it("gives an open hold the age that it has recorded", async () => {
    const result = await record([url, "--json"], async () => {
      await client.set("lock:seat", randomUUID(), "EX", 600, "NX");
      await delay(300);
      await client.get("lock:seat");
    });
    const { locks, recording } = parse(result);
    assert.ok(Math.min(locks[0]?.heldForMs ?? 0, recording.rows[0]?.longestMs ?? 0) >= 290, result.stdout);
  });

  it("prints rows as lines, and fails only with --check", async () => {
    const { code, stdout, stderr } = await record([url, "--jsonl"], holdTooLong);
    assert.deepEqual([code, JSON.parse(stdout).holds], [0, 2]);
    assert.match(stderr, /lock-expired-in-use: lock:stock/);
  });

  it("only counts an accepted finding", async () => {
    const result = await record([url, "--check", "--json", "--ignore", "lock-expired-in-use:lock:s*"], holdTooLong);
    const { recording, ignored } = parse(result);
    assert.deepEqual([result.code, recording.findings, ignored, result.stderr], [0, [], 1, ""]);
  });

  it("still checks the locks that the command leaves", async () => {
    const { code, stdout } = await record([url, "--check"], () => client.set("lock:stock", randomUUID(), "NX"));
    assert.equal(code, 4);
    assert.match(stdout, /At the end:.*lock:stock +leaked/s);
  });

  for (const [path, flags, holds] of [
    ["/2", [], 3],
    ["/2/lock:order:/", [], 2],
    ["/2/lock:order:1", [], 1],
    ["/2/lock:*:1", [], 2],
    ["", ["--patterns", "lock:cart:*"], 1],
  ] as const)
    it(`covers only ${path || flags.join(" ")}`, async () => {
      const result = await record([url + path, ...flags, "--check", "--json"], async () => {
        await holdTooLong();
        await client.select(2);
        for (const name of ["lock:order:1", "lock:order:2", "lock:cart:1"]) await hold(name);
      });
      assert.deepEqual([result.code, parse(result).recording.holds], [0, holds]);
    });

  it("reports after a failed command, and exits with 1", async () => {
    const result = await record([url, "--check", "--json"], holdTooLong, 7);
    assert.deepEqual([result.code, parse(result).recording.findings[0]?.rule], [1, "lock-expired-in-use"]);
    assert.match(result.stderr, /exited with status 7/);
  });

  it("is partial if its connection is cut", async () => {
    const result = await record([url, "--check", "--json"], cutRecording);
    const { complete, recording } = parse(result);
    assert.deepEqual([result.code, complete, recording.complete], [3, false, false]);
  });

  it("announces a finding while the command runs, and reports after Ctrl-C", async () => {
    const stop = new AbortController();
    let printed = "";
    const stderr = new PassThrough().on("data", (chunk) => {
      printed += chunk;
    });
    const work = async () => {
      await holdTooLong();
      await eventually(async () => assert.match(printed, /warning: lock-expired-in-use on lock:stock/));
      stop.abort("SIGINT");
    };
    const result = await record([url, "--json"], work, 0, { stderr, signal: stop.signal });
    const { holds, complete } = parse(result).recording;
    assert.deepEqual([result.code, holds, complete], [130, 2, true]);
  });

  it("ends a command at the limit, with the programs that it has started", async () => {
    const script = `redis-cli -p ${server.port} BLPOP never 0; true`;
    const { code, stderr } = await run([url, "--check", "--for", "500ms", "--", "sh", "-c", script]);
    assert.equal(code, 1);
    assert.match(stderr, /No hold was recorded.*was ended at the limit/s);
    await eventually(async () => assert.doesNotMatch(`${await client.client("LIST")}`, /cmd=blpop/));
  });

  it("refuses a production profile before it connects", async () => {
    const file = join(folder, "profiles.json");
    writeFileSync(file, JSON.stringify([{ name: "live", production: true, connections: [{ system: "redis", url }] }]));
    await client.config("RESETSTAT");
    const { code, stderr } = await run(["cluster://live", "--profiles", file, "--", "touch", marker]);
    assert.deepEqual([code, existsSync(marker)], [2, false]);
    assert.match(stderr, /marked as production/);
    assert.match(await client.info("stats"), /total_connections_received:0\b/);
  });

  it("names the missing permission, and does not run the command", async () => {
    const password = randomUUID();
    await client.acl("SETUSER", "reader", "on", `>${password}`, "~*", "+@all", "-monitor");
    const { code, stderr } = await run([url.replace("//", `//reader:${password}@`), "--", "touch", marker]);
    assert.deepEqual([code, existsSync(marker)], [1, false]);
    assert.match(stderr, /\+monitor/);
  });
});
