// @needs own:redis @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { formatAddress, root } from "../../../../src/core/address";
import type { ConsoleLanguage } from "../../../../src/core/contract/console";
import type { EditPlan } from "../../../../src/core/contract/edit";
import { planLines } from "../../../../src/core/edits/edit-plan";
import { hasOwnWarning } from "../../../../src/core/edits/routine";
import { inEnglish } from "../../../../src/core/text";
import { runScript } from "../../../../src/observer/edits/console/run-script";
import { parseScript, selectLines } from "../../../../src/observer/edits/console/script";
import { createObserver, type Observer } from "../../../../src/observer/observer";
import { redis } from "../../../../src/systems/redis/system";
import { joinRuns, Transcript } from "../../../../src/vscode/console/transcript";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import { testHost } from "../../test-host";

const DEV = "# Target: cluster://dev/redis";
const INCREMENT = `EVAL "return redis.call('INCR', KEYS[1])" 1 n`;

describe("the script of a console", () => {
  let server: OwnServer;
  let client: Redis;
  let observer: Observer;
  let language: ConsoleLanguage;

  before(async () => {
    server = await ownServer();
    client = writer(server, 2);
    language = (await redis.loadConsole?.()) ?? assert.fail();
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${server.port}/2` }];
    const value = [
      { name: "dev", access: "edit", connections },
      { name: "live", connections },
      { name: "hot", access: "edit", production: true, connections },
    ];
    observer = createObserver(
      testHost({ sources: (name) => (name === "profiles" ? [{ origin: "user", value }] : []) }),
    );
  });

  beforeEach(() => client.flushall());

  after(async () => {
    await observer?.dispose();
    client?.disconnect();
    await server?.stop();
  });

  const listTargets = (source: string) =>
    parseScript(observer, language, source)
      .filter(({ kind }) => kind === "read")
      .map(({ target }) => ("path" in target ? `${target.profile}/${target.path}` : "none"));

  async function run(
    lines: readonly string[],
    { confirms = true, confirmed = new WeakSet(), signal = new AbortController().signal } = {},
  ) {
    const transcript = new Transcript(inEnglish, (target) => `db${target.path}`);
    const asked: EditPlan[] = [];
    await runScript(observer, parseScript(observer, language, lines.join("\n")), {
      show: (step) => transcript.add(step),
      read: (task) => task(() => {}, signal),
      confirmed,
      async confirm(_target, plan) {
        asked.push(plan);
        return confirms;
      },
      apply: (_target, plan) => plan.apply(() => {}, signal),
    });
    return { text: transcript.text, links: transcript.links, plans: asked.length, asked, transcript };
  }

  it("lets a quoted argument span lines, with LF for any line end", async () => {
    const json = ["SET config '{", '  "retries": 3,', "DEL config", "}'"];
    const lua = [
      'EVAL "',
      "-- it's a comment",
      `return redis.call('SET', KEYS[1], \\"a\\" .. ARGV[1])`,
      '" 1 n "b',
      'c"',
    ];
    const { text } = await run([DEV, json.join("\r\n"), "# don't", ...lua, "PING"]);
    assert.deepEqual(await client.mget("config", "n"), ['{\n  "retries": 3,\nDEL config\n}', "ab\nc"], text);
    assert.match(text, /PONG/);
  });

  it("runs nothing if a quote has no end, or has it behind another target", async () => {
    for (const rest of [["SET c 3"], ['SET c "3"'], ["# Target: cluster://live/redis", 'PING x"']]) {
      const { text } = await run([DEV, "SET a 1", 'SET b "2', ...rest]);
      assert.match(text, /> SET b "2\n! Not run: A quote is not closed\./);
      assert.equal(await client.dbsize(), 0);
    }
  });

  it("refuses a selection with only some lines of a command", () => {
    const lines = parseScript(observer, language, [DEV, "SET note '", "DEL users", "'", "PING"].join("\n"));
    const select = (...indexes: number[]) =>
      selectLines(lines, (index) => indexes.includes(index)).map(({ kind, problem }) =>
        problem ? inEnglish(problem.message) : kind,
      );
    const refusal = "A quoted argument spans lines 2 to 4. Select all of them.";
    assert.deepEqual([select(1), select(2), select(3, 4)], [[refusal], [refusal], [refusal, "read"]]);
    assert.deepEqual([select(1, 2, 3), select(4)], [["write"], ["read"]]);
  });

  it("gives a line the nearest target and SELECT above it, with any line ends", () => {
    const lines = ["PING", DEV, "PING", "select 5", "PING", " #target:cluster://LIVE/redis/1/ ", "PING"];
    for (const end of ["\n", "\r\n", "\r"])
      assert.deepEqual(listTargets(lines.join(end)), ["none", "dev/2", "dev/5", "live/1"]);
  });

  it("does not fall back to an earlier target after a wrong one", () => {
    for (const wrong of ["", "live", "gone/redis/0", "live/kafka", "live/redis/x", "live/redis/0/key", "live/%"])
      assert.deepEqual(listTargets(`${DEV}\n# Target: cluster://${wrong}\nSELECT 1\nPING`), ["none"], wrong);
  });

  it("asks once in each run with scripts or unknown commands, and again for a known loss", async () => {
    const confirmed = new WeakSet();
    await run([DEV, "INCR n"], { confirmed });
    const lines = [DEV, INCREMENT, "GET n", "SUBSTR n 0 0", "INCR n"];
    assert.equal((await run(lines, { confirmed })).plans, 1);
    assert.equal((await run(lines, { confirmed, confirms: false })).plans, 1);
    assert.equal(await client.get("n"), "3");
    assert.equal((await run([...lines, "DEL n"], { confirmed })).plans, 2);
  });

  it("warns of no loss before a script that only reads, and still asks before a later one that writes", async () => {
    const { asked } = await run([DEV, `EVAL "return redis.call('PTTL', KEYS[1])" 1 n`, "PING", INCREMENT]);
    const warns = asked.map((plan) => /lost|undone/.test(planLines(plan).map(inEnglish).join()));
    assert.deepEqual(warns, [false, true]);
  });

  it("has a routine plan for a script, but not for a flush, a known loss or an unknown command", async () => {
    await client.set("n", 1);
    const warns = async (...lines: string[]) =>
      (await run([DEV, ...lines], { confirms: false })).asked.map(hasOwnWarning);
    assert.deepEqual(await warns(INCREMENT), [false]);
    for (const lines of [
      [`EVAL "redis.call('flushdb')" 0`],
      [INCREMENT, "DEL n"],
      ["SUBSTR n 0 0"],
      [INCREMENT, "PING", "SUBSTR n 0 0"],
      ["INCR n"],
    ])
      assert.deepEqual(await warns(...lines), [true], `${lines}`);
  });

  it("runs no line of a selection with a script or an unknown command in a read-only or production profile", async () => {
    for (const [profile, reason] of [
      ["live", /allows edits/],
      ["hot", /production/],
    ] as const)
      for (const line of [INCREMENT, 'EVAL_RO "return 1" 0', "SCRIPT LOAD x", "ARSET a 0 x", "MY.ADD a"]) {
        const { text, plans } = await run([`# Target: cluster://${profile}/redis`, "SET a 1", "MULTI", line, "EXEC"]);
        assert.match(text, reason);
        assert.match(text, /^# db2\n/);
        assert.deepEqual([plans, await client.dbsize()], [0, 0]);
      }
    assert.match((await run(["# Target: cluster://live/redis", "HGETAL h"])).text, /similar name is HGETALL/);
  });

  it("checks the profile itself, also for a line that no console has parsed", async () => {
    const transcript = new Transcript(inEnglish, () => "");
    const unreached = () => assert.fail("The line was planned.");
    await runScript(observer, [{ number: 1, text: INCREMENT, kind: "unchecked", target: root("hot", "redis") }], {
      show: (step) => transcript.add(step),
      confirmed: new WeakSet(),
      read: unreached,
      confirm: unreached,
      apply: unreached,
    });
    assert.match(transcript.text, /never run in a production profile/);
  });

  it("plans consecutive writes together, and keeps the order of reads and writes", async () => {
    const { text, plans } = await run([
      DEV,
      "GET a",
      "SET a one",
      "# note",
      "SET b two",
      "GET a",
      "SELECT 3",
      "SET c x",
    ]);
    assert.equal(plans, 1, text);
    assert.match(text, /^# db2\n> GET a\n.*^null$.*> SET b two.*^"one"$.*# db3/ms);
    assert.deepEqual(await client.mget("a", "b", "c"), ["one", "two", null]);
    assert.match(await client.info("keyspace"), /db3:keys=1/);
  });

  it("names a target only where it changes, and links each key in its command", async () => {
    const runs: Transcript[] = [];
    for (const lines of [
      [DEV, "GET a"],
      [DEV, "GET b"],
      [`${DEV}/3`, "GET c"],
      [DEV, 'GET "d e"'],
    ])
      runs.push((await run(lines)).transcript);
    const { text, placed } = joinRuns(runs, (one) => one.text);
    assert.deepEqual(text.match(/^(#|\/\/ key) .*/gm), ["# db2", "# db3", "# db2", "// key d e"]);
    const linked = placed.flatMap(({ run: { links }, start }) =>
      links.map(({ offset, length }) => text.slice(start + offset, start + offset + length)),
    );
    assert.deepEqual(linked, ["a", "b", "c", "d e"]);
  });

  it("asks once for a console, but always before a whole key is lost, and in production", async () => {
    const confirmed = new WeakSet();
    const countQuestions = async (line: string, { target = DEV, confirms = true } = {}) =>
      (await run([target, line], { confirmed, confirms })).plans;
    const hot = { target: "# Target: cluster://hot/redis" };
    assert.deepEqual(
      [
        await countQuestions("INCR n", { confirms: false }),
        await countQuestions("INCR n"),
        await countQuestions("INCR n"),
        await countQuestions("SET n 7", { confirms: false }),
        await countQuestions("INCR n", hot),
        await countQuestions("INCR n", hot),
      ],
      [1, 1, 0, 1, 1, 1],
    );
    assert.equal(await client.get("n"), "4");
    confirmed.add(observer.connection(root("hot", "redis")) ?? assert.fail());
    assert.equal(await countQuestions("INCR n", hot), 1, "a confirmation from before the profile became production");
  });

  it("runs a transaction only as a whole, with its reads", async () => {
    for (const lines of [
      ["MULTI", "INCR a"],
      ["INCR a", "EXEC"],
      ["MULTI", "INCR a", "SELECT 3", "EXEC"],
      ["MULTI", "MULTI", "EXEC"],
    ])
      assert.match((await run([DEV, ...lines])).text, /^! Not run: /m);
    const { text } = await run([DEV, "MULTI", "INCR a", "LPUSH a x", "GET a", "EXEC", "INCR a"]);
    assert.match(
      text,
      /> EXEC\n! 1 command failed.*\[\s*1,\s*\{ "error": "WRONGTYPE.*"1"\s*\].*1 other line was not run/s,
    );
    assert.equal(await client.get("a"), "1");
  });

  it("runs no line if one is refused", async () => {
    const { text, plans } = await run([DEV, "SET a 1", "GET a", "BLPOP a 0"]);
    assert.match(text, /> BLPOP a 0\n! Not run: .*2 other lines were not run/s);
    assert.equal(plans, 0);
  });

  it("stops at an error, a cancellation, a declined plan, and a write in a read-only profile", async () => {
    await client.set("word", "x");
    for (const { text } of [
      await run([DEV, "LLEN word", "SET a 1"]),
      await run([DEV, "PING", "SET a 1"], { signal: AbortSignal.abort() }),
      await run([DEV, "SET a 1", "PING"], { confirms: false }),
      await run(["# Target: cluster://live/redis", "SET a 1", "PING"]),
    ])
      assert.match(text, /^! .*1 other line was not run/ms);
    assert.equal(await client.exists("a"), 0);
  });

  it("links the keys of lines and of responses", async () => {
    await client.set("名😀", "x");
    const { text, links } = await run([DEV, "GET 名😀", "KEYS *"]);
    assert.deepEqual(
      links.map(({ offset, length, address }) => [
        text.slice(offset, offset + length).replaceAll('"', ""),
        formatAddress(address),
      ]),
      Array(2).fill(["名😀", "cluster://dev/redis/2/名😀"]),
    );
  });
});
