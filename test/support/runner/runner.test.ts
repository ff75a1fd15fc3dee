import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { existsSync } from "node:fs";
import { setImmediate as tick } from "node:timers/promises";
import { systems } from "../../../src/systems/index";
import { EARLY_FILES, FILE_SECONDS, planBatches, resultName } from "./batches";
import { type Problems, skipWithoutEngine, unmetResult } from "./requirements";
import { failed, PASSED, skipped, summarize, summarizeCosts } from "./results";
import { runBatches } from "./run-batches";
import { schedule } from "./scheduler";
import { findTestFiles, parseTestFile, type Stage, select, selectEngines } from "./selection";

const file = (path: string, needs: string, stage: Stage = "servers") =>
  parseTestFile(stage, path, `// @needs ${needs}\r\n`);

describe("the test runner", () => {
  it("rejects a missing or misspelled declaration", () => {
    assert.throws(() => parseTestFile("ui", "a.ui.ts", "import 'a';"), /a\.ui\.ts does not declare its servers/);
    assert.throws(() => file("a", "reddis"), /a: unknown word "reddis"/);
    assert.throws(() => file("a", "redis @gate @core"), /a: @core and @gate exclude each other/);
  });

  it("puts every file except the load test and the trials in exactly one of core and rest", () => {
    const all = findTestFiles();
    const batches = [[], ["rest"]].flatMap((args) => planBatches(select(args, all).files));
    const expected = all.filter(({ stage }) => stage !== "load" && stage !== "trial").map(({ path }) => path);
    assert.deepEqual(batches.flatMap(({ paths }) => paths).sort(), expected.sort());
  });

  it("has a test of reading and writing for each system in the gate", () => {
    const paths: Readonly<Record<string, string>> = {
      hdfs: "test/systems/hdfs/edits/changes.servers.ts",
      redis: "test/systems/redis/edits/keys.servers.ts",
      kafka: "test/systems/kafka/edits/edits.servers.ts",
      memcached: "test/systems/memcached/edits.servers.ts",
      mongodb: "test/systems/mongodb/edits.servers.ts",
      zookeeper: "test/systems/zookeeper/edits.servers.ts",
      rabbitmq: "test/scenarios/read-write.servers.ts",
      cassandra: "test/scenarios/read-write.servers.ts",
    };
    const { files } = select(["gate"], findTestFiles());
    const isTested = (id: string) =>
      files.some(({ path, needs }) => path === paths[id] && needs.some((need) => need === id || need === `own:${id}`));
    assert.deepEqual(
      systems.map(({ id }) => id).filter((id) => !isTested(id)),
      [],
    );
  });

  it("opens one shared window in the gate", () => {
    const windows = select(["gate"], findTestFiles()).files.flatMap(({ window }) => window ?? []);
    assert.deepEqual([...new Set(windows)], ["core"]);
  });

  it("selects by stage and path, and rejects an argument that selects nothing", () => {
    const all = [file("redis/a", "redis"), file("redis/b", "redis", "ui"), file("kafka/c", "kafka @core")];
    assert.deepEqual(select(["servers", "redis/"], all), { check: false, audit: false, files: [all[0]], oldest: [] });
    assert.deepEqual(select([], all), { check: true, audit: false, files: [all[2]], oldest: [] });
    assert.deepEqual(select(["all"], all), { check: true, audit: true, files: all, oldest: [] });
    assert.throws(() => select(["redis/", "hdfs/"], all), /No test file matches hdfs\//);
    assert.throws(() => select(["server"], all), /Unknown stage server/);
  });

  it("adds the gate to the core, and selects as the rest all that the core leaves out", () => {
    const all = [file("a", "redis @core"), file("b", "redis @gate"), file("c", "redis")];
    assert.deepEqual(select(["core"], all), { check: true, audit: false, files: [all[0]], oldest: [] });
    assert.deepEqual(select(["gate"], all), { check: true, audit: false, files: all.slice(0, 2), oldest: [] });
    assert.deepEqual(select(["rest"], all), { check: false, audit: true, files: all.slice(1), oldest: [] });
  });

  it("runs the unit tests of the core and the gate on the oldest Node, and others only if they are named", () => {
    const all = ["@core", "@gate", ""].map((set, index) => file(`x/${index}`, `nothing ${set}`, "unit"));
    assert.deepEqual(select(["gate", "oldest"], all), {
      check: true,
      audit: false,
      files: [],
      oldest: all.slice(0, 2),
    });
    assert.deepEqual(select(["all", "oldest"], all).oldest, all.slice(0, 2));
    assert.deepEqual(select(["oldest", "x/2"], all).oldest, [all[2]]);
  });

  it("runs each file of a set once, on one Node or the other", () => {
    const all = [file("a", "nothing @core", "unit"), file("b", "nothing", "unit"), file("c", "redis @core")];
    const { files, oldest } = select(["all", "oldest"], all);
    assert.deepEqual([...oldest, ...files], all);
  });

  it("counts the unit tests on the oldest Node beside the usual ones", async () => {
    const all = [file("a", "nothing @core", "unit"), file("b", "redis @core")];
    const { files, oldest } = select(["unit", "oldest"], all);
    const results = await runBatches(planBatches(files, [], oldest), 1, async ({ node }) => ({
      a: node ? failed("no") : PASSED,
    }));
    assert.equal(summarize(results), "Failed:\n  a on Node 22.15.0: no\n\n1 passed, 1 failed");
  });

  it("selects host tests for desktop VS Code, with servers only on Linux, and never none", () => {
    const all = [
      file("a", "redis @core", "host"),
      file("b", "nothing @gate", "host"),
      file("c", "nothing @core", "ui"),
      file("d", "nothing", "host"),
    ];
    assert.deepEqual(select(["desktop"], all, "linux").files, all.slice(0, 2));
    assert.deepEqual(select(["desktop"], all, "win32").files, [all[1]]);
    assert.throws(() => select(["desktop"], all.slice(0, 1), "darwin"), /No test file runs in desktop VS Code/);
  });

  it("names only existing files in its estimates", () => {
    const paths = findTestFiles().map(({ path }) => path);
    assert.deepEqual(
      [...Object.keys(FILE_SECONDS), ...EARLY_FILES].filter((path) => !paths.includes(path)),
      [],
    );
  });

  it("gives a batch only the shared servers that its files declare", () => {
    const batches = planBatches([file("a", "own:kafka"), file("b", "redis"), file("c", "redis python")]);
    assert.deepEqual(
      batches.map(({ paths, servers }) => `${paths}: ${servers}`),
      ["a: ", "b,c: redis"],
    );
  });

  it("runs the files that reuse servers in one process, however long they take", () => {
    const needs = { a: "own:rabbitmq kafka @reuse:all", b: "own:rabbitmq", c: "own:rabbitmq own:cassandra @reuse:all" };
    assert.deepEqual(
      planBatches(Object.entries(needs).map(([path, words]) => file(path, words))).map(({ paths }) => paths),
      [["a", "c"], ["b"]],
    );
  });

  it("skips a file with an unmet need, but fails it in CI", () => {
    const problems: Problems = new Map([["own:mongodb", "No mongod."]]);
    const outcomes = (needs: string) => [false, true].map((isCi) => unmetResult(file("a", needs), problems, isCi));
    assert.deepEqual(outcomes("own:mongodb"), [skipped("whole file. No mongod."), failed("No mongod.")]);
    assert.deepEqual(outcomes("own:mongodb?"), [undefined, failed("No mongod.")]);
    assert.deepEqual(outcomes("redis"), [undefined, undefined]);
  });

  it("skips the files that need an engine where none can run, and does not look for one otherwise", () => {
    const files = [file("a", "engine @gate"), file("b", "redis")];
    assert.deepEqual(
      skipWithoutEngine(files, () => "No root."),
      { a: skipped("whole file. No root.") },
    );
    assert.deepEqual(
      skipWithoutEngine(files, () => undefined),
      {},
    );
    assert.deepEqual(skipWithoutEngine(files.slice(1), assert.fail), {});
  });

  it("gives each file with an engine a process of its own", () => {
    const files = [file("a", "engine", "host"), file("b", "engine", "host"), file("c", "nothing", "host")];
    assert.deepEqual(
      planBatches(files).map(({ paths, engineNeeds }) => `${paths}: ${engineNeeds}`),
      ["a: engine", "b: engine", "c: "],
    );
  });

  it("runs a file with an engine on Docker in the gate, and otherwise on both engines or the named one", () => {
    const files = [file("a/b", "engine @gate")];
    const listRuns = (...args: string[]) =>
      planBatches(select(args, files).files, [], [], new Set(), selectEngines(args)).map((batch) =>
        resultName(batch, "a/b"),
      );
    assert.deepEqual(listRuns("gate", "oldest"), ["a/b on docker"]);
    assert.deepEqual(listRuns("all"), ["a/b on docker", "a/b on podman"]);
    assert.deepEqual(listRuns("podman", "a/"), ["a/b on podman"]);
  });

  it("rejects an engine in the core, as an option, or with anything that files share", () => {
    for (const word of ["@core", "engine?", "redis", "@window:redis", "@reuse:all"])
      assert.throws(() => file("a", `engine ${word}`), { message: `a: a file with an engine cannot declare ${word}.` });
  });

  it("gives a test without an engine a DOCKER_HOST at which nothing is", () => {
    const path = /^(?:unix|npipe):\/\/(.+)/.exec(process.env.DOCKER_HOST ?? "")?.[1];
    assert.ok(path && !existsSync(path), process.env.DOCKER_HOST);
  });

  /** The jobs that are running at each start. A job is `name:weight:locks`, and exclusive if its name is a capital. */
  async function overlaps(capacity: number, ...specs: readonly string[]): Promise<string[]> {
    const jobs = specs.map((spec) => {
      const [name = "", weight, locks = ""] = spec.split(":");
      return { name, weight: Number(weight), locks: [...locks], exclusive: /[A-Z]/.test(name) };
    });
    const running = new Set<string>();
    const seen: string[] = [];
    await schedule(jobs, capacity, async ({ name }) => {
      seen.push([...running.add(name)].join(""));
      await tick();
      running.delete(name);
    });
    return seen;
  }

  it("starts no job while the capacity is used up", async () => {
    assert.deepEqual(await overlaps(2, "a:1", "b:1", "c:9", "d:1"), ["a", "ab", "bc", "d"]);
    assert.deepEqual(await overlaps(1, "A:1:x", "b:2", "C:1:y"), ["A", "b", "C"]);
  });

  it("starts one more job each time that the machine is idle, until the reserve is used up", async () => {
    const jobs = Array.from({ length: 5 }, () => ({ weight: 1, locks: [], exclusive: false }));
    const readings = [false, true, false, true, true];
    const counts: number[] = [];
    const end = new EventEmitter();
    const ended = once(end, "end");
    let started = 0;
    const run = async () => {
      started++;
      await ended;
    };
    const isIdle = async () => {
      counts.push(started);
      if (!readings.length) end.emit("end");
      return tick(readings.shift() ?? false);
    };
    await schedule(jobs, 1, run, { capacity: 2, isIdle });
    assert.deepEqual([counts.slice(0, 6), started], [[1, 1, 2, 2, 3, 3], 5]);
  });

  it("overlaps jobs with a common lock only if none is exclusive, and keeps their order", async () => {
    assert.deepEqual(await overlaps(2, "A:1:x", "B:1:xy", "C:1:y", "d:1"), ["A", "Ad", "dB", "C"]);
    assert.deepEqual(await overlaps(9, "a:1:x", "b:1:x", "C:1:x", "d:1:x", "e:1:x"), ["a", "ab", "C", "d", "de"]);
  });

  it("starts with the queue for exclusive use, then the longest batches", () => {
    const files = [
      file("unit", "nothing", "unit"),
      file("shares", "kafka"),
      file("window", "kafka", "ui"),
      file("ring", "own:cassandra"),
      file("whole", "kafka @exclusive"),
    ];
    assert.deepEqual(
      planBatches(files, ["types"]).map(({ paths, exclusive }) => `${paths}${exclusive ? "!" : ""}`),
      ["types", "whole!", "window!", "ring", "shares", "unit"],
    );
  });

  it("starts the core before the rest, and in batches of its own", () => {
    const files = [file("rest", "kafka", "host"), file("core", "kafka @core", "host"), file("shares", "kafka @core")];
    assert.deepEqual(
      planBatches(files).map(({ paths }) => paths),
      [["core"], ["shares"], ["rest"]],
    );
  });

  it("opens no second window, host or reused server for the gate's part of a group", () => {
    const files = [
      ...["@core", "@gate"].map((set) => file(`ui${set}`, `redis @window:core ${set}`, "ui")),
      ...["@core", "@gate"].map((set) => file(`host${set}`, `redis ${set}`, "host")),
      ...["@core", "@gate"].map((set) => file(`reuse${set}`, `own:mongodb @reuse:mongodb ${set}`)),
    ];
    assert.deepEqual(
      planBatches(files).map(({ paths }) => `${paths}`),
      ["ui@core,ui@gate", "host@core,host@gate", "reuse@core,reuse@gate"],
    );
  });

  it("starts the long waiting files before the core, but after the files that compare a whole server", () => {
    const cut = "test/systems/kafka/edits/cut.servers.ts";
    const protocols = "test/features/lag/protocols.servers.ts";
    const losses = "test/losses/losses.servers.ts";
    const files = [
      file("gate", "kafka @gate"),
      file("core", "kafka @core"),
      file(losses, "kafka @gate @exclusive"),
      file(protocols, "kafka @gate"),
      file(cut, "kafka @gate"),
      file("whole", "kafka @gate @exclusive"),
    ];
    assert.deepEqual(
      planBatches(files).map(({ paths }) => `${paths}`),
      ["whole", cut, protocols, losses, "core", "gate"],
    );
  });

  it("starts the checks and the changed files first, without splitting a window", () => {
    const files = [
      file("core", "redis @core"),
      file("same", "redis"),
      file("changed", "redis"),
      file("same window", "redis @window:redis", "ui"),
      file("changed window", "redis @window:redis", "ui"),
    ];
    assert.deepEqual(
      planBatches(files, ["types"], [], new Set(["changed", "changed window"])).map(({ paths }) => `${paths}`),
      ["types", "same window,changed window", "changed", "core", "same"],
    );
  });

  it("runs a window beside the server tests of the same system, but not beside another window", async () => {
    const files = [file("whole", "kafka @exclusive"), file("first", "kafka", "ui"), file("second", "kafka", "host")];
    const started: string[] = [];
    const running = schedule(
      planBatches(files),
      9,
      async ({ paths, cluster }) => void started.push(`${paths}: ${cluster}`),
    );
    assert.deepEqual(started, ["whole: server tests", "first: windows"]);
    await running;
    assert.equal(started[2], "second: windows");
  });

  it("runs the files of a window in one process, and does not retry a failure", async () => {
    const needs = { a: "redis @window:main", b: "redis", c: "kafka @window:main", d: "redis @window:other" };
    const files = Object.entries(needs).map(([path, words]) => file(path, words, "ui"));
    const runs: string[] = [];
    const results = await runBatches(planBatches(files), 1, async ({ paths, servers }) => {
      runs.push(`${paths}: ${servers}`);
      return Object.fromEntries(paths.map((path) => [path, path === "c" ? failed("no") : PASSED]));
    });
    assert.deepEqual(runs.sort(), ["a,c: redis,kafka", "b: redis", "d: redis"]);
    assert.equal(summarize(results), "Failed:\n  c: no\n\n3 passed, 1 failed");
  });

  it("lists the files with the most CPU time first, counts starts, and names repeated actions", () => {
    const results = {
      waits: { ...PASSED, seconds: 60, cpuSeconds: 9 },
      lint: PASSED,
      works: { ...PASSED, seconds: 7, cpuSeconds: 10 },
    };
    const costs = summarizeCosts(
      results,
      [
        { kind: "jvm", detail: "kafka" },
        { kind: "window" },
        { kind: "jvm", detail: "kafka" },
        { kind: "repeat", detail: "open the menu" },
      ],
      "linux",
    );
    const [title, first, second, scope = "", ...others] = costs.split("\n");
    assert.deepEqual(
      [title, first, second],
      ["Dearest files, with CPU time and duration:", "    10.0 s     7.0 s  works", "     9.0 s    60.0 s  waits"],
    );
    assert.match(scope, /own servers.*not the shared servers/);
    assert.match(summarizeCosts(results, [], "darwin"), /includes no server/);
    assert.equal(
      others.join("\n"),
      "\nJVMs, by the file that started them:\n       2  kafka\n\nRepeated actions:\n  open the menu\n\nWindows: 1, reloads: 0, JVMs: 2, repeated actions: 1",
    );
  });
});
