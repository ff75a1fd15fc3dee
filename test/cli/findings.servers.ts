// @needs own:redis kafka @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import type { ApiChanges } from "../../src/api";
import { Failure } from "../../src/core/failure";
import { verbatim } from "../../src/core/text";
import { kafkaGroups } from "../../src/features/changes/checks/unread-work/kafka-groups";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const check = (address: string, script: string, flags: readonly string[]) =>
  runMain([
    "changes",
    address,
    "--check",
    "--timeout",
    "2m",
    ...flags,
    "--",
    process.execPath,
    "--no-warnings",
    "-e",
    script,
  ]);

/** The exit code of a check, the number of ignored problems, and the state of the first row. */
async function monitor(command: string, address: string, ignore: string) {
  const { code, stdout } = await runMain([
    command,
    address,
    "--check",
    "--json",
    "--timeout",
    "2m",
    "--ignore",
    ignore,
  ]);
  const result = JSON.parse(stdout);
  return [code, result.ignored, (result.locks?.[0] ?? result.groups?.[0].verdict ?? result).state];
}

describe("accepted findings in the command line", () => {
  let folder: string;
  let server: OwnServer;
  let redis: Redis;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "findings-"));
    server = await ownServer();
    redis = writer(server, 0);
  });

  after(async () => {
    rmSync(folder, { recursive: true });
    redis.disconnect();
    await server.stop();
  });

  function withSetting(value: unknown): string[] {
    const file = join(folder, "settings.json");
    writeFileSync(file, JSON.stringify({ "clusterObserver.findings": value }));
    return ["--profiles", file];
  }

  async function removeExpiry(...flags: string[]) {
    await redis.set("cart:7", "1", "EX", 3_600);
    const script = `require("net").connect(${server.port}, "127.0.0.1").end("PERSIST cart:7\\r\\n").resume()`;
    return check(`redis://127.0.0.1:${server.port}/0`, script, ["--allow-trace", ...flags]);
  }

  it("fails for a finding unless it is ignored, or only information", async () => {
    const cases: [() => string[], number, string[], number][] = [
      [() => ["--ignore", "no-expiry:user:*"], 4, ["warning cart:*"], 0],
      [() => ["--ignore", "lock-left", "--ignore", "no-expiry:cart:*"], 0, [], 1],
      [() => withSetting({ ignore: [{ rule: "no-expiry", subject: "c*", reason: "Kept." }] }), 0, [], 1],
      [() => withSetting({ rules: { "no-expiry": "info" } }), 0, ["info cart:*"], 0],
    ];
    for (const [flags, ...expected] of cases) {
      const { code, stdout } = await removeExpiry("--json", ...flags());
      const { findings, ignored }: ApiChanges<string> = JSON.parse(stdout);
      assert.deepEqual([code, findings.map(({ severity, subject }) => `${severity} ${subject}`), ignored], expected);
    }
  });

  it("counts what is ignored, and says what was checked", async () => {
    assert.match(
      (await removeExpiry("--ignore", "no-expiry")).stderr,
      /^1 change, no findings, 1 ignored\.\nThe changes were checked only for: forgotten locks, missing expiry, (?!.*Connect)/,
    );
    assert.equal((await removeExpiry("--ignore", "no-expiry", "--jsonl")).stderr, "1 finding ignored.\n");
  });

  it("refuses a mistake before it runs the command", async () => {
    for (const flags of [
      ["--ignore", "no-expire"],
      ["--ignore", "no-expiry:"],
      withSetting({ rules: { "no-expire": "off" } }),
    ]) {
      const { code, stderr } = await removeExpiry(...flags);
      assert.match(stderr, /Did you mean no-expiry|needs a subject/);
      assert.deepEqual([code, (await redis.ttl("cart:7")) > 0], [2, true]);
    }
  });

  it("accepts a lock and a finding of health, whose states stay", async () => {
    const address = `redis://127.0.0.1:${server.port}`;
    await redis.set("lock:leader", "a3f1c2d4e5b6a7988776655443322110");
    assert.deepEqual(await monitor("locks", address, "lock-leaked:other"), [4, undefined, "leaked"]);
    assert.deepEqual(await monitor("locks", address, "lock-leaked:lock:l*"), [0, 1, "leaked"]);
    // The large value keeps the usage near the limit, whatever the clients allocate.
    await redis.setrange("large", 50_000_000, "x");
    await redis.config(
      "SET",
      "maxmemory",
      Math.round(Number(/used_memory:(\d+)/.exec(await redis.info("memory"))?.[1]) / 0.95),
    );
    try {
      assert.deepEqual(await monitor("health", address, "evictions"), [4, undefined, "available"]);
      assert.deepEqual(await monitor("health", address, "memory-near-limit"), [0, 1, "available"]);
    } finally {
      await redis.flushdb();
    }
  });

  it("is partial for what a rule could not check, with or without --strict", async () => {
    const { start } = kafkaGroups;
    kafkaGroups.start = () => Promise.reject(new Failure({ code: "denied", what: verbatim("No access.") }));
    try {
      const plain = await removeExpiry("--ignore", "no-expiry");
      const strict = await removeExpiry("--ignore", "no-expiry", "--ignore", "unconsumed", "--strict");
      assert.deepEqual([plain.code, strict.code], [3, 3]);
      assert.match(plain.stderr, /^partial: .*No access/m);
    } finally {
      kafkaGroups.start = start;
    }
  });
});

describe("the first run of a KafkaJS consumer", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const createTopic = tools.topicFactory("cli.findings");

  after(() => tools.cleanUp());

  /** Writes 20 records, and reads them in a group whose name is new in each run. */
  async function run(name: string, failsAt: number | undefined, ...flags: string[]) {
    const topic = await createTopic(name);
    const script = `(async () => {
      const { Kafka } = require(${JSON.stringify(require.resolve("kafkajs"))});
      const kafka = new Kafka({ brokers: ${JSON.stringify(kafka.brokers)}, logLevel: 0 });
      const [topic, producer] = ["${topic}", kafka.producer()];
      await producer.connect();
      await producer.send({ topic, messages: Array.from({ length: 20 }, (_, id) => ({ value: JSON.stringify({ id }) })) });
      await producer.disconnect();
      const consumer = kafka.consumer({ groupId: "billing-" + crypto.randomUUID(), maxWaitTimeInMs: 100 });
      await consumer.subscribe({ topic, fromBeginning: true });
      consumer.on(consumer.events.END_BATCH_PROCESS, () => void consumer.disconnect());
      await consumer.run({ async eachMessage({ message }) {
        if (message.offset === "${failsAt}") throw Object.assign(new TypeError("No total."), { retriable: false });
      } });
    })()`;
    const { code, stdout } = await check(`kafka://${tools.bootstrap}/${topic}`, script, ["--json", ...flags]);
    const { findings }: ApiChanges<string> = JSON.parse(stdout);
    return [code, ...findings.map(({ rule, subject, uris }) => `${rule} ${subject} ${uris.length}`)];
  }

  it("fails the check if it commits only a part", async () => {
    assert.deepEqual(
      await Promise.all([run("plain", 3), run("strict", 1, "--strict"), run("correct", undefined, "--strict")]),
      [[4, "unconsumed billing-* 17"], [4, "unconsumed billing-* 19"], [0]],
    );
  });

  it("passes if the finding is ignored by the group's real name", async () =>
    assert.deepEqual(await run("ignored", 3, "--ignore", "unconsumed:billing-????????-*"), [0]));

  it("fails the check of lag once it has stopped, unless that is accepted", async () => {
    const topic = await createTopic("stopped");
    await tools.produce(topic, [{ value: "a" }, { value: "b" }]);
    await tools.commit(topic, topic, [1]);
    const address = `kafka://${tools.bootstrap}/groups/${topic}`;
    assert.deepEqual(await monitor("lag", address, "lag-stalled"), [4, undefined, "STOPPED"]);
    assert.deepEqual(await monitor("lag", address, "lag-stopped:cli.*"), [0, 1, "STOPPED"]);
  });
});
