// @needs own:redis python java lsof? @gate

import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { countedJava } from "../../../dev/servers/java";
import { python } from "../../../dev/servers/python";
import { redisCli } from "../../../dev/servers/redis";
import { onPath } from "../../../scripts/programs.mjs";
import { root } from "../../../src/core/address";
import { inEnglish } from "../../../src/core/text";
import { createPlainObserver } from "../../../src/observer/plain-host";
import { ProcessList } from "../../../src/observer/programs/process-list";
import { Programs } from "../../../src/observer/programs/programs";
import { MacReader } from "../../../src/observer/programs/readers/macos";
import { runMain } from "../../cli/run-main";
import { eventually } from "../../support/eventually";
import { COUNTING_LINK, Link } from "../../support/link";
import { NEVER } from "../../support/session";
import { type OwnServer, ownServer } from "../../systems/redis/own-server";

const PASSWORD = "Tr0ub4dor-in-argv";

/** Each connects to the port in its first argument, takes a lock of its own for a line on its input, and then waits. */
const SOURCES = {
  "worker.js": `const redis = new (require(${JSON.stringify(require.resolve("ioredis"))}))(Number(process.argv[2]), "127.0.0.1");
    redis.ping().then(() => console.log("ready"));
    process.stdin.on("data", () => redis.set("lock:node", crypto.randomUUID(), "PX", 600000, "NX"));`,
  "worker.py": `import sys, redis
client = redis.Redis("127.0.0.1", int(sys.argv[1])); client.ping(); print("ready", flush=True)
for _ in sys.stdin: client.lock("lock:python", timeout=600).acquire(blocking=False)`,
  "Worker.java": `public class Worker { public static void main(String[] args) throws Exception {
    var socket = new java.net.Socket("127.0.0.1", Integer.parseInt(args[0]));
    System.out.println("ready");
    while (System.in.read() >= 0)
      socket.getOutputStream().write(("SET lock:java " + java.util.UUID.randomUUID() + " NX PX 600000\\r\\n").getBytes());
  } }`,
};
type Source = keyof typeof SOURCES;

const NAMES = { node: "node worker\\.js", python: "python[\\d.]* worker\\.py", java: "java Worker\\.java" };

/** Java's sockets are in another table than the others', and its command line is the hardest to read. */
describe("the processes that are connected to a server", () => {
  const children: ChildProcess[] = [];
  let server: OwnServer;
  let dir: string;

  before(async () => {
    server = await ownServer();
    dir = mkdtempSync(join(tmpdir(), "co-processes-"));
    for (const [name, source] of Object.entries(SOURCES)) writeFileSync(join(dir, name), source);
  });
  beforeEach(() => redisCli(server, ["FLUSHALL"]));
  afterEach(async () => {
    const running = children.splice(0).filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
  });
  after(async () => {
    await server.stop();
    rmSync(dir, { recursive: true });
  });

  async function start(source: Source, port = server.port): Promise<ChildProcess> {
    const { command, env } = await python();
    const commands: Record<Source, () => string[]> = {
      "worker.js": () => [process.execPath],
      "worker.py": () => [command, "-u"],
      "Worker.java": () => [countedJava(), `-Dpassword=${PASSWORD}`, "-XX:TieredStopAtLevel=1"],
    };
    const [program = "", ...options] = commands[source]();
    const child = spawn(program, [...options, join(dir, source), `${port}`, "--password", PASSWORD], { env });
    children.push(child);
    await once(child.stdout, "data");
    return child;
  }

  function openObserver(port: number, settings = {}) {
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${port}` }];
    const lines: string[] = [];
    const observer = createPlainObserver({
      profiles: [{ name: "local", connections }],
      settings,
      log: (line) => lines.push(line),
    });
    return { observer, lines, address: root("local", "redis") };
  }

  /** Starts the three programs one by one during a recording, and returns the holder of each one's lock. */
  async function recordHolders(port: number): Promise<readonly string[]> {
    const { observer, address, lines } = openObserver(port);
    const { recordings } = (await observer.monitors()).locks;
    const holders: string[] = [];
    try {
      await recordings.start(address, {}, NEVER);
      for (const [index, source] of (Object.keys(SOURCES) as Source[]).entries()) {
        const child = await start(source, port);
        child.stdin?.write("\n");
        const readEvent = () => recordings.timeline(address, `lock:${Object.keys(NAMES)[index]}`, inEnglish)?.events[0];
        await eventually(`the process of ${source}`, () => readEvent()?.client?.includes(`PID ${child.pid}`) === true);
        holders.push(readEvent()?.client ?? "");
        // Behind a proxy, only the time at which a client has connected tells it from the others.
        const known = (recordings.current(address)?.recording.until ?? 0) + (port === server.port ? 0 : 7_000);
        if (index < 2)
          await eventually(
            "a later list of connections",
            () => (recordings.current(address)?.recording.until ?? 0) >= known,
          );
      }
      assert.ok(!JSON.stringify([observer.programs.getFacts(address), lines]).includes(PASSWORD));
      assert.doesNotMatch(lines.join(), /worker/i);
      return holders;
    } finally {
      await observer.dispose();
    }
  }

  const assertNames = (names: readonly string[], prefix = "") =>
    assert.match(
      names.join(),
      new RegExp(
        `^${Object.values(NAMES)
          .map((name) => `${prefix}${name} · PID \\d+`)
          .join()}$`,
      ),
    );

  it("name the holders in Node, Python and Java by their ports", async () =>
    assertNames(await recordHolders(server.port)));

  it("name them as probable behind a relay, and never the relay", async () => {
    const link = new Link(COUNTING_LINK);
    try {
      assertNames(await recordHolders(await link.relay(server.port)), "probably ");
    } finally {
      await link.close();
    }
  });

  it("are in the text of a recording on the command line, but not in its JSON", async () => {
    const script = join(dir, "overrun.js");
    writeFileSync(
      script,
      `const redis = new (require(${JSON.stringify(require.resolve("ioredis"))}))(${server.port});
      const token = crypto.randomUUID();
      redis.set("lock:late", token, "PX", 100, "NX").then(() => setTimeout(async () => {
        await redis.eval('if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end', 1, "lock:late", token);
        redis.disconnect();
      }, 3000));`,
    );
    const record = (...flags: string[]) =>
      runMain([
        "locks",
        server.url,
        "--patterns",
        "lock:late",
        "--record",
        "--check",
        ...flags,
        "--",
        process.execPath,
        script,
        PASSWORD,
      ]);
    const [table, json] = [await record(), await record("--json")];
    assert.match(table.stdout, /node overrun\.js · PID \d+ {2}Acquired.*node overrun\.js · PID \d+ still used it/s);
    assert.match(JSON.parse(json.stdout).recording.findings[0].clients.join(), /^(127\.0\.0\.1|\[?::1]?):\d+$/);
    assert.doesNotMatch(json.stdout + json.stderr, /overrun\.js|PID/);
    assert.ok(!(table.stdout + table.stderr).includes(PASSWORD));
    assert.deepEqual([table.code, json.code], [4, 4]);
  });

  it("are not read if the setting is off", async () => {
    await start("worker.js");
    for (const isOn of [true, false]) {
      const { observer, address } = openObserver(server.port, { "clusterObserver.programs.listProcesses": isOn });
      await observer.children(address, { limit: 1 }, NEVER);
      await observer.programs.look(address);
      assert.equal(observer.programs.getFacts(address).programs.length, Number(isOn));
      await observer.dispose();
    }
  });

  it("are simply absent after a failure, whose message is not logged", async () => {
    const lines: string[] = [];
    const listServers = () => Promise.reject(Object.assign(new Error(PASSWORD), { code: "EACCES" }));
    const programs = new Programs({ mayList: () => true, listServers, log: (line) => lines.push(line) });
    await programs.look(root("local", "redis"));
    assert.deepEqual(programs.getFacts(root("local", "redis")).programs, []);
    assert.deepEqual(lines, ["The processes of this machine cannot be listed (EACCES)."]);
    assert.equal(programs.describeReader(), "failed (EACCES)");
  });

  /** Lists the clients with each reader, while two forked workers hold their parent's socket. */
  async function listWithPool(afterFork: string) {
    const { command, env } = await python();
    const pool = `import os, socket, sys
client = socket.create_connection(("127.0.0.1", ${server.port}))
for _ in range(2):
    if not os.fork(): sys.stdin.read(); os._exit(0)
${afterFork}
print("forked", flush=True); sys.stdin.readline()`;
    const parent = spawn(command, ["-c", pool], { env });
    children.push(parent);
    await once(parent.stdout, "data");
    const [lsof, ps] = [onPath("lsof"), onPath("ps")];
    const lists = [new ProcessList(), ...(lsof && ps ? [new ProcessList(new MacReader({ lsof, ps }))] : [])];
    try {
      for (const list of lists) await list.update([{ host: "127.0.0.1", port: server.port }], NEVER);
      return { parent: parent.pid, listed: lists.map(({ processes }) => processes.map(({ pid }) => pid)) };
    } finally {
      parent.stdin.end();
      // The output closes once the workers have ended too, so that no later test finds one.
      await once(parent, "close");
    }
  }

  it("include the parent of a pool, and not the workers that have inherited its socket", async () => {
    const { parent, listed } = await listWithPool("");
    for (const pids of listed) assert.deepEqual(pids, [parent]);
  });

  it("include none of the workers that share a socket which their parent has closed", async () => {
    assert.deepEqual((await listWithPool("client.close()")).listed.flat(), []);
  });

  it("are the same with the tools of macOS, and are remembered after their end", async function () {
    const [lsof, ps] = [onPath("lsof"), onPath("ps")];
    if (!lsof || !ps) return this.skip(); // The summary names the missing program.
    const startedAt = Date.now();
    // Linux's ps names a process after its main thread, which Node renames.
    const child = await start("worker.py");
    for (const list of [new ProcessList(), new ProcessList(new MacReader({ lsof, ps }))]) {
      await list.update([{ host: "::1", port: server.port }], NEVER);
      const [found, other] = list.processes;
      assert.deepEqual([found?.pid, found?.ancestors[0], other], [child.pid, process.pid, undefined]);
      assert.match(found?.command ?? "", new RegExp(`^${NAMES.python}$`));
      assert.ok(found && found.startedAt > startedAt - 2_000 && found.startedAt < Date.now() + 2_000);
      await list.update([{ host: "127.0.0.1", port: 1 }], NEVER);
      assert.ok(list.processes[0]?.goneAt);
    }
  });
});
