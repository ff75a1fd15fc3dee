// @needs own:redis @gate

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Redis } from "ioredis";
import type { ApiChanges } from "../../src/api";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const PROGRAM = `const redis = new (require("ioredis"))(process.argv[1]);
  redis.pipeline(process.argv.slice(2).map((line) => line.split(" "))).exec().then(() => redis.quit());`;

describe("the findings of the previous run", () => {
  let server: OwnServer;
  let redis: Redis;
  let folder: string;

  before(async () => {
    server = await ownServer();
    redis = writer(server, 0);
  });

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "findings-"));
    await redis.flushall();
    for (let id = 0; id < 9; id++) await redis.set(`session:${id}`, "old", "EX", 3_600);
  });

  afterEach(() => rmSync(folder, { recursive: true }));

  after(async () => {
    redis.disconnect();
    await server.stop();
  });

  const run = (commands: string[], flags: string[] = [], place = "0", store = folder) =>
    runMain(
      ["changes", `${server.url}/${place}`, "--allow-trace", "--check", "--timeout", "5m", ...flags].concat([
        "--",
        process.execPath,
        "-e",
        PROGRAM,
        server.url,
        ...commands,
      ]),
      { environment: { CLUSTER_OBSERVER_FINDINGS_FOLDER: store } },
    );
  const listPrevious = async (commands: string[], flags: string[] = [], place?: string) => {
    const { previous }: ApiChanges<string> = JSON.parse((await run(commands, ["--json", ...flags], place)).stdout);
    return previous.map(({ rule, status }) => `${rule} ${status}`).sort();
  };
  const overwrite = (value: string) => [0, 1, 2, 3, 4, 5].map((id) => `set session:${id} ${value}`);

  it("stay while the damage does, fail no check, and are gone once", async () => {
    const bugs = (value: string) => [...overwrite(value), `set sesion:1 ${value}`, `set lock:order:7 ${value} NX`];
    const rules = ["lock-left", "no-expiry", "similar-name"];
    assert.equal((await run(bugs("first"))).code, 4);
    const second = await run(bugs("second"), ["--strict"]);
    assert.equal(second.code, 0);
    assert.match(second.stdout, /no-expiry \(earlier run, still there\): session:\*/);
    assert.match(second.stderr, /no new findings, 3 still there/);
    assert.deepEqual(
      await listPrevious([]),
      rules.map((rule) => `${rule} stillThere`),
    );
    const repair = [...overwrite("third EX 3600"), "del sesion:1 lock:order:7"];
    assert.deepEqual(
      await listPrevious(repair),
      rules.map((rule) => `${rule} gone`),
    );
    assert.deepEqual(await listPrevious([]), []);
    assert.deepEqual(readdirSync(folder), []);
  });

  it("include the items of each run that repeated them", async () => {
    await run(["set session:1 new"]);
    await run(["set session:2 new"]);
    assert.deepEqual(await listPrevious(["del session:2"]), ["no-expiry stillThere"]);
  });

  it("are still there if the bug writes new keys after a reset", async () => {
    await run(["set session:20 new"]);
    await redis.flushall();
    assert.deepEqual(await listPrevious(["set session:21 new"]), ["no-expiry stillThere"]);
  });

  it("are not gone because a run looks elsewhere, or at only a part", async () => {
    await run(overwrite("new"));
    assert.deepEqual(await listPrevious([], [], "1"), []);
    assert.deepEqual(await listPrevious(["del session:1"], [], "0/session:1"), ["no-expiry unknown"]);
    assert.deepEqual(await listPrevious([], ["--ignore", "no-expiry"]), []);
    assert.deepEqual(await listPrevious([]), ["no-expiry stillThere"]);
  });

  it("are not gone because an unmarked run has replaced their items", async () => {
    await run(["set lock:order:7 first NX"]);
    await redis.set("lock:order:7", "second");
    assert.deepEqual(await listPrevious([]), ["lock-left unknown"]);
    await redis.del("lock:order:7");
    assert.deepEqual(await listPrevious([]), ["lock-left gone"]);
  });

  it("are stored without values, and a damaged file is replaced", async () => {
    await run(["set session:1 canary"]);
    const file = join(folder, readdirSync(folder)[0] ?? "");
    assert.doesNotMatch(readFileSync(file, "utf8"), /canary/);
    writeFileSync(file, '[{"rule":"no-expiry"},null]');
    assert.deepEqual(await listPrevious(["set session:2 new"]), []);
    assert.deepEqual(await listPrevious([]), ["no-expiry stillThere"]);
  });

  it("name the fix if they cannot be stored", async () => {
    const { code, stderr } = await run(["set session:1 new"], [], "0", __filename);
    assert.equal(code, 4);
    assert.match(stderr, /could not be stored.*Set CLUSTER_OBSERVER_FINDINGS_FOLDER/);
  });
});
