// @needs own:redis kafka @core

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Writable } from "node:stream";
import { text } from "node:stream/consumers";
import type { Redis } from "ioredis";
import { REPOSITORY } from "../../dev/servers/folders";
import { servers } from "../../dev/servers/shared";
import { openObserver } from "../../src/standalone";
import { itExceptOnWindows } from "../support/platform";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain as runInProcess } from "./run-main";

const PASSWORD = "s3cret-of-the-reader";
/** more than two pages */
const KEYS = Array.from({ length: 4_500 }, (_, index) => `item${index}`);
const BLOB = randomBytes(9_000_000);

/** Raises the timeout, since the first request to a system also waits for its source to be compiled. */
const runMain: typeof runInProcess = (args, io) =>
  runInProcess([...args.slice(0, 1), "--timeout", "5m", ...args.slice(1)], io);

const parseLines = (output: string) =>
  output
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

function start(...args: string[]) {
  const child = spawn(process.execPath, [join(REPOSITORY, "dist/cli.js"), ...args]);
  return { child, closed: once(child, "close") };
}

describe("the command line", () => {
  let server: OwnServer;
  let client: Redis;
  let folder: string;
  let url: string;

  before(async () => {
    server = await ownServer();
    ({ url } = server);
    client = writer(server);
    folder = mkdtempSync(join(tmpdir(), "cli-"));
    await client.acl("SETUSER", "reader", "on", `>${PASSWORD}`, "~*", "&*", "+@all");
    await client.set("user:a@b/c d", '{"id":9007199254740993}');
    await client.set("blob", BLOB);
    await client.set("lock:report", "6f1c0c1e-52d4-4f0b-9d0e-3a7b1c2d4e5f", "PX", 3_600_000);
    await client.xadd("orders", "1-1", "state", "new");
    await client.xgroup("CREATE", "orders", "mail", "$");
    await client
      .multi()
      .select(1)
      .mset(KEYS.flatMap((key, index) => [key, `{"odd":${index % 2}}`]))
      .select(0)
      .exec();
  });

  after(async () => {
    client.disconnect();
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  it("prints addresses without the password, which the next command reads with exact numbers", async () => {
    const login = url.replace("//", `//reader:${PASSWORD}@`);
    const found = await runMain(["search", `${login}/0/user:/`, "--text", "a@b", "--jsonl", "--allow-trace"]);
    assert.ok(!(found.stdout + found.stderr).includes(PASSWORD));
    const read = ["read", parseLines(found.stdout)[0].uri, "--jsonl"];
    const { code, stdout } = await runMain(read, { environment: { CLUSTER_OBSERVER_PASSWORD: PASSWORD } });
    assert.deepEqual([code, stdout], [0, '{"id":9007199254740993}\n']);
    const refused = await runMain(read, { environment: { CLUSTER_OBSERVER_PASSWORD: "wrong-password" } });
    assert.deepEqual([refused.code, refused.stdout], [1, ""]);
  });

  it("prints the API's result, with a password from a command", async () => {
    const passwordCommand = [process.execPath, "-p", `"${PASSWORD}"`];
    const profiles = [{ name: "shop", connections: [{ system: "redis", url, user: "reader", passwordCommand }] }];
    const file = join(folder, "profiles.json");
    writeFileSync(file, JSON.stringify(profiles));
    const address = "cluster://shop/redis/1";
    const { code, stdout } = await runMain([
      "count",
      address,
      "--by",
      "value.odd",
      "--allow-trace",
      "--json",
      "--profiles",
      file,
    ]);
    const { json, close } = openObserver({ profiles });
    const expected = await json("count", address, { by: ["value.odd"], allowTrace: true }).finally(close);
    assert.deepEqual([code, stdout, JSON.parse(stdout).total], [0, `${expected}\n`, KEYS.length]);
  });

  it("follows cursors, and exits with 3 where the limit cuts a result", async () => {
    const all = await runMain(["list", `${url}/1`, "--limit", "all", "--json"]);
    const { nodes, cursor, complete } = JSON.parse(all.stdout);
    assert.deepEqual([all.code, cursor, complete], [0, undefined, true]);
    assert.deepEqual(nodes.map(({ label }: { label: string }) => label).sort(), KEYS.toSorted());
    const hits = await runMain(["search", `${url}/1`, "--where", "value.odd=1", "--allow-trace", "--jsonl"]);
    assert.deepEqual([hits.code, parseLines(hits.stdout).length], [0, KEYS.length / 2]);
    for (const args of [["list"], ["search", "--text", "item"], ["count", "--by", "value.odd", "--allow-trace"]]) {
      const { code, stdout, stderr } = await runMain([...args, `${url}/1`, "--limit", "1", "--jsonl"]);
      assert.deepEqual([code, parseLines(stdout).length], [3, 1]);
      assert.match(stderr, /partial|--limit/);
      const whole = await runMain([...args, `${url}/1`, "--limit", "1", "--json"]);
      assert.deepEqual([whole.code, JSON.parse(whole.stdout).complete], [3, false], args[0]);
    }
  });

  it("calls a file complete that has exactly as many rows as the limit", async () => {
    const file = join(folder, "three.csv");
    writeFileSync(file, "id,state\n1,new\n2,paid\n3,new\n");
    for (const limit of [2, 3]) {
      const { code, stdout } = await runMain(["read", file, "--limit", `${limit}`, "--json"]);
      const { rows, coverage } = JSON.parse(stdout);
      assert.deepEqual([code, rows.length, coverage.read], [limit === 3 ? 0 : 3, limit, limit]);
    }
  });

  it("prints all bytes, and reads on only when they were taken", async () => {
    const chunks: Buffer[] = [];
    let maxWaiting = 0;
    const stdout: Writable = new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk);
        setTimeout(() => {
          maxWaiting = Math.max(maxWaiting, stdout.writableLength);
          done();
        }, 50);
      },
    });
    assert.equal((await runMain(["read", `${url}/0/blob`, "--raw"], { stdout })).code, 0);
    assert.ok(Buffer.concat(chunks).equals(BLOB));
    assert.ok(maxWaiting < BLOB.length / 2, `${maxWaiting}`);
    const { code, bytes } = await runMain(["read", `${url}/0/blob`, "--raw", "--offset", "5", "--length", "3"]);
    assert.deepEqual([code, bytes], [3, BLOB.subarray(5, 8)]);
  });

  it("exits with 4 for a bad verdict only with --check, and still prints the result", async () => {
    for (const command of ["locks", "lag", "health"])
      assert.equal((await runMain([command, url, "--check"])).code, 0, command);
    await client.persist("lock:report");
    assert.equal((await runMain(["locks", url])).code, 0);
    const { code, stdout, stderr } = await runMain(["locks", url, "--check", "--json"]);
    assert.deepEqual([code, JSON.parse(stdout).locks[0].state], [4, "leaked"]);
    assert.match(stderr, /lock:report is leaked/);
    assert.equal((await runMain(["lag", url, "--groups", "typo", "--check", "--for", "50ms"])).code, 3);
  });

  it("adds the past with --since, and is not partial where the server keeps none", async () => {
    await client.xadd("mails", "*", "to", "ada");
    await client.xgroup("CREATE", "mails", "senders", "0");
    const flags = ["--since", "2d", "--for", "50ms", "--groups", "0/mails/senders", "--jsonl"];
    const { code, stdout, stderr } = await runMain(["lag", `${url}/0/mails`, ...flags]);
    await client.del("mails");
    const [{ past, events }] = parseLines(stdout);
    assert.deepEqual([code, past[0].lag, past.at(-1).lag, Array.isArray(events)], [0, null, "1", true]);
    assert.match(stderr, /last 24 hours.*Known since/s);
  });

  it("takes a profile for its only connection that has locks", async () => {
    const file = join(folder, "both.json");
    const connections = [
      { system: "kafka", brokers: servers().kafka.brokers },
      { system: "redis", url },
    ];
    writeFileSync(file, JSON.stringify([{ name: "shop", connections }]));
    const { code, stdout } = await runMain(["locks", "cluster://shop", "--profiles", file, "--jsonl"]);
    assert.deepEqual([code, parseLines(stdout)[0].name], [0, "lock:report"]);
    const { stderr } = await runMain(["health", "cluster://shop", "--profiles", file]);
    assert.match(stderr, /one connection.*cluster:\/\/shop\/kafka, cluster:\/\/shop\/redis/);
  });

  it("fails the check of a server that it cannot log in to, with advice for a connection string", async () => {
    const login = url.replace("//", "//reader:wrong-password@");
    assert.equal((await runMain(["health", login, "--check"])).code, 4);
    assert.doesNotMatch((await runMain(["list", login])).stderr, /profile|Node/);
  });

  it("points from the missing topic “acls” to the ACLs, unless a topic was asked for", async () => {
    const kafka = `kafka://${servers().kafka.brokers.join(",")}`;
    for (const command of ["list", "read"]) {
      const [short, full] = [
        await runMain([command, `${kafka}/acls`]),
        await runMain([command, `${kafka}/topics/acls`]),
      ];
      assert.deepEqual([short.code, full.code], [1, 1]);
      assert.ok(short.stderr.includes(`${kafka}/acls/resources`), short.stderr);
      assert.doesNotMatch(full.stderr, /ACLs/);
    }
  });

  it("calls the newest records of a topic partial", async () => {
    const topic = `kafka://${servers().kafka.brokers.join(",")}/orders`;
    for (const flag of ["--json", "--raw"]) {
      const { code, stderr } = await runMain(["read", topic, flag]);
      assert.equal(code, 3);
      assert.match(stderr, /newest records.*use search/);
    }
  });

  it("names what is missing by the address that was given", async () => {
    const { code, stderr } = await runMain(["read", `${url}/0/missing`]);
    assert.equal(code, 1);
    assert.ok(stderr.includes(`${url}/0/missing`), stderr);
  });

  it("finds a Kafka record, and reads it by its address", async () => {
    const topic = `kafka://${servers().kafka.brokers.join(",")}/orders`;
    const [{ uri }] = parseLines((await runMain(["search", topic, "--limit", "1", "--jsonl"])).stdout);
    assert.match(uri, /^kafka:\/\/.*\/topics\/orders\/\d+\/\d+$/);
    const { code, stdout } = await runMain(["read", uri, "--jsonl"]);
    assert.deepEqual([code, Object.keys(JSON.parse(stdout))], [0, ["key", "value", "headers"]]);
    const search = async (...flags: string[]) =>
      parseLines((await runMain(["search", topic, "--limit", "1", "--jsonl", "--values", ...flags])).stdout)[0];
    const { key, value, headers } = await search();
    assert.deepEqual({ key, value, headers }, JSON.parse(stdout));
    assert.deepEqual(JSON.parse(Buffer.from((await search("--as", "hex")).value, "hex").toString()), value);
  });

  it("reports the changes of a command that fails, on a clean stdout", async () => {
    const script = `console.log("noise");
      require("net").connect(${server.port}, "127.0.0.1").end("SELECT 2\\r\\nSET cart 1\\r\\n").resume().on("close", () => process.exit(7))`;
    const { child, closed } = start(
      "changes",
      `${url}/2`,
      "--allow-trace",
      "--json",
      "--",
      process.execPath,
      "-e",
      script,
    );
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
    assert.deepEqual(await closed, [1, null]);
    assert.deepEqual(
      JSON.parse(stdout).changes.map(({ uri }: { uri: string }) => uri),
      [`${url}/2/cart`],
    );
    assert.match(stderr, /^noise\n.*exited with status 7/s);
  });

  it("fails without a report if the command does not exist", async () => {
    const { code, stdout, stderr } = await runMain(["changes", `${url}/3`, "--json", "--", "no-such-program"]);
    assert.deepEqual([code, stdout], [1, ""]);
    assert.match(stderr, /no-such-program was not found/);
  });

  it("ends quietly when its pipe is closed", async () => {
    const { child, closed } = start("read", `${url}/0/blob`, "--raw");
    child.stdout.once("data", () => child.stdout.destroy());
    assert.deepEqual([await text(child.stderr), await closed], ["", [141, null]]);
  });

  itExceptOnWindows("Windows cannot send Ctrl-C to one process")(
    "passes Ctrl-C on to the command, and ends quietly after it",
    async () => {
      const script =
        'process.on("SIGINT", () => { console.error("cleaned up"); process.exit() }); console.log("ready"); setInterval(() => {}, 1e3)';
      const { child, closed } = start("changes", `${url}/3`, "--", process.execPath, "-e", script);
      child.stdout.once("data", () => child.kill("SIGINT"));
      assert.deepEqual([await text(child.stderr), await closed], ["cleaned up\n", [null, "SIGINT"]]);
    },
  );
});
