// @needs own:redis python java conda
// Runs the real debuggers of Python, Go and Java beside a recording of locks. With CLUSTER_OBSERVER_SAVE_EXCHANGES=1, it
// also saves their messages for `replay.test.ts`.
import assert from "node:assert/strict";
import { basename } from "node:path";
import type { Redis } from "ioredis";
import { root } from "../../../../src/core/address";
import { inEnglish } from "../../../../src/core/text";
import { createPlainObserver } from "../../../../src/observer/plain-host";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import { Adapters, type DebugRequest, type DebugType, SOURCES } from "./adapters";
import { DebugClient, findBreakpoint } from "./debug-client";
import { type Entry, saveExchange } from "./exchange";

const ADDRESS = root("local", "redis");
const RELEASE = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0';
const TYPES = Object.keys(SOURCES) as DebugType[];

describe("a lock under a real debugger", () => {
  const adapters = new Adapters();
  let server: OwnServer;
  let redis: Redis;
  let observer: ReturnType<typeof createPlainObserver>;
  let client: DebugClient | undefined;
  let entries: Entry[];

  before(async () => {
    server = await ownServer();
    redis = writer(server);
  });

  after(async () => {
    redis?.disconnect();
    await server?.stop();
  });

  beforeEach(async () => {
    await redis.flushall();
    const connections = [{ system: "redis", url: server.url }];
    observer = createPlainObserver({ profiles: [{ name: "local", connections }], settings: {}, log() {} });
    await (await observer.monitors()).locks.recordings.start(ADDRESS, {}, NEVER);
  });

  afterEach(async () => {
    await observer.dispose();
    try {
      await client?.request("disconnect", { terminateDebuggee: true });
    } finally {
      client = undefined;
      await adapters.stop();
    }
  });

  async function debug(type: DebugType, request: DebugRequest): Promise<DebugClient> {
    const adapter = await adapters.start(type, request, [`${server.port}`, "labels"]);
    if (request === "attach") await readPid("labels");
    const configuration = { name: "labels", type, request, ...adapter.configuration };
    const { sessions } = observer.programs.runs;
    let startedAt = Date.now();
    entries = [];
    client = new DebugClient(adapter, (message) => {
      // The session begins after the adapter's own start. In the editor, Java's adapter is already running.
      if (message.type === "request" && message.command === request) {
        startedAt = Date.now();
        entries = [];
        sessions.start("1", { name: "labels", isAttached: request === "attach", configuration });
      }
      entries.push([Date.now() - startedAt, message]);
      sessions.take("1", message);
    });
    await client.start(configuration, SOURCES[type]);
    await readPid("labels");
    return client;
  }

  function save(name: string): void {
    if (process.env.CLUSTER_OBSERVER_SAVE_EXCHANGES) saveExchange(name, entries);
  }

  const readPid = (name: string) =>
    eventually(`the start of ${name}`, async () => Number(await redis.get(`${name}:pid`)), Boolean);

  const awaitLock = (name: string, count: 0 | 1) =>
    eventually(async () => assert.equal(await redis.exists(`lock:${name}`), count));

  /** The worker takes its lock, and releases it only after it has expired. */
  async function overrun(name: string): Promise<void> {
    await redis.rpush(name, "hang");
    await awaitLock(name, 1);
    await awaitLock(name, 0);
    await redis.rpush(name, "go on");
  }

  /** Waits for a finding whose holder is known to be the worker's process, and returns what the editor shows of it. */
  async function judge(name: string, rule: string) {
    const { recordings } = (await observer.monitors()).locks;
    const pid = await readPid(name);
    const read = async () => {
      await observer.programs.look(ADDRESS);
      const { recording, clients } = recordings.current(ADDRESS) ?? assert.fail();
      const finding = recording.findings.find((one) => one.rule === rule && JSON.stringify(one.locks).includes(name));
      assert.equal(clients.find(finding?.delay?.client)?.program.process?.pid, pid);
      const { level, pause } = finding ?? assert.fail();
      return { isGray: level === "info", note: pause ? inEnglish(pause.text).replace(/\d+ s\b/, "N s") : undefined };
    };
    return eventually(`${rule} of ${name}`, read, () => true);
  }

  for (const type of TYPES) {
    const held = type === "java" ? "A thread of labels" : "labels";
    const line = `${basename(SOURCES[type])}:${findBreakpoint(SOURCES[type])}`;

    for (const request of ["launch", "attach"] as const)
      it(`is excused at a breakpoint after ${type}'s ${request}, unlike that of a program that hangs`, async () => {
        await adapters.startWithoutDebugger([`${server.port}`, "billing"]);
        const session = await debug(type, request);
        await redis.rpush("labels", "work");
        const threadId = await session.awaitStop();
        await overrun("billing");
        await awaitLock("labels", 0);
        await session.request("continue", { threadId });
        assert.deepEqual(await judge("labels", "lock-expired-in-use"), {
          isGray: true,
          note: `${held} was paused at ${line} for N s. Its lock expired during the pause.`,
        });
        assert.deepEqual(await judge("billing", "lock-expired-in-use"), { isGray: false, note: undefined });
        // The ID shows that the process was not guessed from its start. This java-debug names none at a launch.
        const pid = type === "java" && request === "launch" ? undefined : await readPid("labels");
        assert.equal(observer.programs.runs.list()[0]?.pid, pid);
        save(`${type}-${request}`);
      });

    it(`stays a finding if ${type} stops its holder at an exception`, async () => {
      const session = await debug(type, "launch");
      // Three short holds show what is usual.
      for (const token of Array.from({ length: 3 }, () => crypto.randomUUID()))
        await redis
          .pipeline()
          .set("lock:labels", token, "PX", 8_000, "NX")
          .eval(RELEASE, 1, "lock:labels", token)
          .exec();
      await redis.rpush("labels", "fail");
      await session.awaitStop();
      await eventually("the waiting worker's turn", async () => {
        return (await redis.set("lock:labels", crypto.randomUUID(), "PX", 600_000, "NX")) === "OK";
      });
      const { isGray, note } = await judge("labels", "lock-not-released");
      assert.equal(isGray, false);
      assert.match(note ?? "", /labels has been paused .* It stopped at an exception\./);
      save(`${type}-exception`);
    });
  }

  it("stays a finding if Java's debugger holds another thread", async () => {
    const session = await debug("java", "attach");
    await redis.rpush("labels", "request");
    await session.awaitStop();
    await overrun("labels");
    const { isGray, note } = await judge("labels", "lock-expired-in-use");
    assert.equal(isGray, false);
    assert.match(note ?? "", /^A thread of labels has been paused at Worker\.java/);
  });
});
