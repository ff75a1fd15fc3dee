// @needs own:redis git

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LIBS } from "../../../dev/servers/folders";
import { freePort, isAlive, isListening, signalGroup } from "../../../dev/servers/process";
import { startRedis, stopRedis } from "../../../dev/servers/redis";
import { SERVERS_VARIABLE } from "../../../dev/servers/shared";
import { eventually } from "../eventually";
import { itUnless } from "../platform";
import { type Run, SmallRepository } from "./small-repository";

/** What a waiting test file has started. */
interface Started {
  readonly runner: number;
  readonly batch: number;
  readonly pids: readonly number[];
  readonly ports: readonly number[];
  readonly dir: string;
}

describe("a real run of the tests", () => {
  let repository: SmallRepository;
  let run: Run | undefined;
  let otherPort: number;
  const note = (name: string) => join(repository.scratch, name);
  const quoteNote = (name: string) => JSON.stringify(note(name));

  /** Writes a test file that notes each time that it runs. */
  function writeTest(path: string, needs: string, body = "", end = ""): void {
    const source = `// @needs ${needs}
      import * as fs from "node:fs";
      describe("a file", () => it("works", async () => {
        fs.appendFileSync(${quoteNote("ran")}, "${path.replace(/.*\/|\..*/g, "")} ");
        ${body}
      }));
      ${end}`;
    repository.write(`test/${path}`, source);
  }

  const waitIfHeld = () =>
    `while (fs.existsSync(${quoteNote("hold")})) await new Promise((end) => setTimeout(end, 50));`;

  async function startAndWait(...args: readonly string[]): Promise<Run & { started: Started }> {
    writeFileSync(note("hold"), "");
    rmSync(note("started"), { force: true });
    const current = repository.start(...args);
    run = current;
    const read = async () => (existsSync(note("started")) ? readFileSync(note("started"), "utf8") : "");
    const json = await eventually("the waiting test", read, (found) => found !== "" || current.npm.exitCode !== null);
    return { ...current, started: JSON.parse(json || assert.fail((await current.ended).output)) };
  }

  /** Runs to the end, and tells which files ran. */
  async function complete(...args: readonly string[]) {
    rmSync(note("hold"), { force: true });
    writeFileSync(note("ran"), "");
    run = repository.start(...args);
    return { ...(await run.ended), ran: readFileSync(note("ran"), "utf8").trim() };
  }

  before(async () => {
    repository = new SmallRepository();
    await repository.create();
    otherPort = await freePort();
    await startRedis({ libs: LIBS, dir: join(repository.temporary, "other"), port: otherPort });
  });

  afterEach(async () => {
    rmSync(note("hold"), { force: true });
    await run?.ended;
  });

  after(async () => {
    await stopRedis(join(repository.temporary, "other"));
    repository.remove();
  });

  describe("leaves none of its servers, and all others", () => {
    before(() => {
      // The program stands for a browser: it has a group of its own, a child, and no pid file.
      const body = `const { startRedis } = require("../../dev/servers/redis");
        const { freePort, running } = require("../../dev/servers/process");
        const dir = fs.mkdtempSync(require("node:os").tmpdir() + "/own-");
        const own = await startRedis({ libs: dir, dir, port: await freePort() });
        const program = require("node:child_process").spawn("sh", ["-c", "sleep 900 & echo $!; wait"], { detached: true });
        const [child] = await require("node:events").once(program.stdout, "data");
        const pids = [process.pid, running("redis", dir).pid, program.pid, Number(child)];
        const ports = [own.port, JSON.parse(process.env.${SERVERS_VARIABLE}).redis.port];
        fs.writeFileSync(${quoteNote("started")}, JSON.stringify({ runner: process.ppid, batch: process.pid, pids, ports, dir }));
        ${waitIfHeld()}
        process.exit(1);`;
      writeTest("stop/waits.servers.ts", "redis own:redis", body);
    });

    async function assertNothingLeft({ runner, pids, ports, dir }: Started): Promise<void> {
      const listScratch = () =>
        readdirSync(repository.temporary).filter((name) => name.startsWith("cluster-observer-tests-"));
      await eventually(async () => {
        assert.deepEqual([runner, ...pids].filter(isAlive), []);
        assert.deepEqual(listScratch(), []);
      });
      assert.deepEqual(await Promise.all([...ports, otherPort].map((port) => isListening(port))), [false, false, true]);
      assert.equal(existsSync(dir), false);
    }

    for (const [signal, target] of [
      ["SIGINT", "its process group"],
      ["SIGTERM", "its process group"],
      ["SIGHUP", "its process group"],
      ["SIGKILL", "its process group"],
      ["SIGTERM", "npm alone"],
      ["SIGHUP", "npm alone"],
      ["SIGKILL", "the runner"],
    ] as const)
      it(`after ${signal} to ${target}`, async () => {
        const { npm, ended, started } = await startAndWait("test", "--", "stop/");
        const pid = npm.pid ?? assert.fail();
        if (target === "its process group") signalGroup(pid, signal);
        else process.kill(target === "npm alone" ? pid : started.runner, signal);
        await assertNothingLeft(started);
        const { output, code } = await ended;
        assert.notEqual(code, 0);
        assert.doesNotMatch(output, /passed|FAIL/);
        if (signal !== "SIGKILL") assert.match(output, /^Interrupted\./m);
      });

    it("after the process of a test file has crashed", async () => {
      const { ended, started } = await startAndWait("test", "--", "stop/");
      signalGroup(started.batch, "SIGKILL");
      assert.match((await ended).output, /1 passed, 1 failed\n$/);
      // Nothing leads to a program that was not launched as a server once its parent is gone.
      const [, server = 0, program = 0] = started.pids;
      signalGroup(program, "SIGKILL");
      await assertNothingLeft({ ...started, pids: [server] });
    });
  });

  describe("with test:all", () => {
    const ALL = ["test:all", "--", "go/"];

    async function killInSecondFile(): Promise<void> {
      const { npm, ended } = await startAndWait(...ALL);
      signalGroup(npm.pid ?? assert.fail(), "SIGKILL");
      await ended;
    }

    beforeEach(() => {
      rmSync(join(repository.top, "test/go"), { recursive: true, force: true });
      rmSync(join(repository.top, ".local/test-all"), { recursive: true, force: true });
      writeTest("go/a.test.ts", "nothing");
      writeTest("go/b.test.ts", "nothing", `fs.writeFileSync(${quoteNote("started")}, "{}"); ${waitIfHeld()}`);
      writeTest("go/c.test.ts", "nothing");
    });

    it("continues in the middle of a killed batch, counts all, and starts afresh once all have passed", async () => {
      await killInSecondFile();
      const { output, ran, code } = await complete(...ALL);
      assert.deepEqual([ran, code], ["b c", 0]);
      assert.match(output, /are skipped: 1\. To start afresh, delete \.local\/test-all\./);
      // The build counts as a test.
      assert.match(output, /\(files: 1, tests: 1\)\.\n4 passed, 0 failed\n$/);
      assert.equal((await complete(...ALL)).ran, "a b c");
    });

    it("repeats what has failed, and everything after a change", async () => {
      writeTest("go/c.test.ts", "nothing", 'throw new Error("no");');
      await complete(...ALL);
      const second = await complete(...ALL);
      assert.deepEqual([second.ran, second.code], ["c", 1]);
      assert.match(second.output, /3 passed, 1 failed\n$/);
      repository.write("src/new.ts", "");
      assert.equal((await complete(...ALL)).ran, "a b c");
    });

    it("repeats the files of a process that failed after their tests", async () => {
      writeTest("go/c.test.ts", "nothing", "", 'after(() => { throw new Error("no"); });');
      await complete(...ALL);
      const { ran, code } = await complete(...ALL);
      assert.deepEqual([ran, code], ["a b c", 1]);
    });

    it("does not let another command skip a file", async () => {
      await killInSecondFile();
      assert.equal((await complete("test", "--", "go/")).ran, "a b c");
    });
  });

  itUnless(process.platform !== "linux" && "only Linux tells the CPU time of other processes")(
    "charges a file for the CPU time of a server that it has killed with its children",
    async () => {
      // The child counts its own CPU time, so the amount does not depend on the machine.
      const work =
        "while (process.cpuUsage().user < 2e6) for (let n = 0; n < 1e6; n++); console.log('done'); setInterval(() => {}, 1e3)";
      const args = JSON.stringify(["-c", '"$0" -e "$1" & wait', process.execPath, work]);
      const start = `const dir = ${quoteNote("busy")};
        globalThis.busy = await require("../../dev/servers/process").launch({ name: "busy", dir, command: "sh", args: ${args} });
        while (!fs.readFileSync(dir + "/busy.log", "utf8")) await new Promise((end) => setTimeout(end, 50));`;
      writeTest(
        "cost/a.test.ts",
        "nothing",
        start,
        'describe("its end", () => it("kills", () => require("../../dev/servers/process").kill(globalThis.busy)));',
      );
      writeTest("cost/b.test.ts", "nothing");
      const { output } = await complete("test", "--", "cost/");
      const [, dearest] = /^Dearest files.*\n +([\d.]+) s +[\d.]+ s {2}test\/cost\/a\.test\.ts$/m.exec(output) ?? [];
      assert.ok(Number(dearest) >= 2, output);
    },
  );
});
