// @needs own:kafka python
// Real consumers get into trouble beside their healthy twins, all at once. Each gets one first look with the default limits.
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { type Consumer, Kafka, logLevel } from "kafkajs";
import { Actors } from "../../../../dev/servers/actors/actors";
import { LIBS } from "../../../../dev/servers/folders";
import { type KafkaStart, startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { freePort } from "../../../../dev/servers/process";
import type { KafkaServer } from "../../../../dev/servers/shared";
import { openObserver } from "../../../../src/standalone";
import { eventually, TIMEOUT_MS } from "../../../support/eventually";
import { startPython } from "../hindsight/clients";

const HEALTHY = /^OK none (?!.*events:.*(stall|loss))/;
const NO_ALARM = /^(OK|UNKNOWN|SILENT|REBALANCING) none/;

/** What a look must say about each program of programs.py. */
const LIBRDKAFKA: Readonly<Record<string, RegExp>> = {
  too_slow: /^STALLED time-limit .*max\.poll\.interval\.ms of 30 s/,
  slow_within_limit: HEALTHY,
  blocked_rebalance: /^STALLED rebalance-waits .*waits for first /,
  "blocked_rebalance.consumer": /^STALLED rebalance-waits .*waits for first /,
  scaled_up: HEALTHY,
  growing_batches: /^FALLING_BEHIND /,
  steady_batches: HEALTHY,
  unnoticed_partition: /^STOPPED unnoticed-partition partial .*\/1: Not assigned/,
  noticed_partition: HEALTHY,
  assigned_part: /^OK none complete .*no commit in 1 other partition/,
  partly_committed: /^STOPPED none partial lags:null,7 /,
  expired: /^OK deleted-unread .*events:loss/,
  retained: HEALTHY,
  long_transaction: NO_ALARM,
  aborted_transaction: HEALTHY,
  open_transaction: /^TXN_BLOCKED open-transaction .*“open_transaction”/,
  idle_members: /^FALLING_BEHIND too-few-partitions .*3 of 5 members/,
  too_few_members: /^FALLING_BEHIND too-few-members .*about 3 members/,
  uneven_assignment: /^FALLING_BEHIND uneven-assignment /,
  unstable_members: /^FALLING_BEHIND unstable-members /,
  hot_key: /^FALLING_BEHIND hot-key .*“tenant-big”/,
  never_commits: /^NO_COMMIT never-commits /,
};
const PROTOCOLS = ["classic", "consumer"];

describe("the verdict and cause of real troubles", () => {
  let start: KafkaStart;
  let server: KafkaServer;
  let programs: ChildProcess;
  let actors: Actors;
  let kafka: Kafka;
  const consumers: Consumer[] = [];
  const looks = new Map(Object.keys(LIBRDKAFKA).map((name) => [name, Promise.withResolvers<string>()]));

  /** Sums up in one line what a new observer says about a group. */
  async function look(group: string): Promise<string> {
    const connections = [{ system: "kafka", brokers: server.brokers }];
    const observer = openObserver({ profiles: [{ name: "trial", connections }], timeoutMs: TIMEOUT_MS });
    const { groups } = await observer.api
      .lag("cluster://trial/kafka", { groups: [group], since: "1h" })
      .finally(() => observer.close());
    const { verdict, complete, partitions, events = [] } = groups[0] ?? assert.fail(`${group} is not listed`);
    const { state, cause, text, caveat } = verdict;
    const figures = `${complete ? "complete" : "partial"} lags:${partitions.map(({ lag }) => String(lag))}`;
    return [
      state,
      cause?.id ?? "none",
      figures,
      text,
      caveat,
      cause?.text,
      cause?.fix,
      `events:${events.map(({ kind }) => kind)}`,
    ].join(" ");
  }

  async function runKafkajs(groupId: string, topic: string, handle = async (_offset: number) => {}): Promise<void> {
    const consumer = kafka.consumer({ groupId });
    consumers.push(consumer);
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ autoCommitThreshold: 1, eachMessage: ({ message }) => handle(Number(message.offset)) });
  }

  const runJava = (name: string, protocol: string, more: { commits?: number } = {}, limit = "300000") => {
    const config = { "group.id": name, "group.protocol": protocol, "max.poll.interval.ms": limit };
    return actors.tell({ do: "consume", name, topics: ["orders"], config, ...more });
  };

  before(async () => {
    const dir = mkdtempSync(join(tmpdir(), "troubles-"));
    const properties = { "log.retention.check.interval.ms": "10000" };
    start = { libs: LIBS, dir, port: await freePort(), controllerPort: await freePort(), properties };
    server = await startKafka(start);
    kafka = new Kafka({ brokers: [...server.brokers], logLevel: logLevel.NOTHING });
    const admin = kafka.admin();
    await admin.createTopics({
      topics: ["orders", "mail"].map((topic) => ({ topic, numPartitions: 2 })),
      waitForLeaders: false,
    });
    await admin.disconnect();
    actors = await Actors.start(server);
    await actors.tell({ do: "feed", name: "feed", topic: "orders", rate: 2, partitions: 2, every: 1_000 });
    programs = await startPython("../troubles/programs.py", [server.brokers.join(), ...looks.keys()], "pipe");
    createInterface(programs.stdout ?? assert.fail()).on("line", (name) =>
      looks.get(name)?.resolve(look(name).catch(String)),
    );
    await runKafkajs("js-slow", "orders", (offset) => sleep(offset > 40 ? 45_000 : 0));
    await Promise.all([
      ...["orders", "mail"].map((topic) => runKafkajs("js-shared", topic)),
      ...["orders", "orders"].map((topic) => runKafkajs("js-twins", topic)),
    ]);
  });

  after(async () => {
    programs?.kill();
    await Promise.allSettled([...consumers.map((consumer) => consumer.disconnect()), actors?.stop()]);
    await stopKafka(start.dir);
    rmSync(start.dir, { recursive: true });
  });

  for (const protocol of PROTOCOLS) {
    it(`names the time limit of a Java consumer with the ${protocol} protocol`, async () => {
      const name = `java-slow-${protocol}`;
      await runJava(name, protocol, {}, "30000");
      await sleep(15_000);
      await actors.tell({ do: "change", name, polling: false, commits: 0 });
      await sleep(50_000);
      await actors.tell({ do: "change", name, polling: true });
      await sleep(20_000);
      assert.match(await look(name), /^STALLED time-limit .*max\.poll\.interval\.ms of 30 s/);
    });
  }

  it("names the session timeout of a slow handler in KafkaJS", async () => {
    assert.match(await look("js-slow"), /^STALLED time-limit .*sessionTimeout of 30 s/);
  });

  it("tells two KafkaJS services in one group from two instances of one", async () => {
    assert.match(await look("js-shared"), /^\w+ different-subscriptions /);
    assert.match(await look("js-twins"), HEALTHY);
  });

  for (const [name, { promise }] of looks)
    it(`judges ${name} on librdkafka`, async () => assert.match(await promise, LIBRDKAFKA[name] ?? assert.fail()));

  it("raises no alarm for consumers that start again together with their broker", async () => {
    programs.kill();
    await Promise.all(consumers.splice(0).map((consumer) => consumer.disconnect()));
    await Promise.all(PROTOCOLS.map((protocol) => runJava(protocol, protocol)));
    await sleep(20_000);
    await Promise.all(PROTOCOLS.map((name) => actors.tell({ do: "change", name, commits: 0 })));
    await sleep(3_000);
    await actors.tell({ do: "dry", name: "feed" });
    await stopKafka(start.dir);
    await Promise.all([actors.stop(), sleep(60_000)]);
    actors = await Actors.start(await startKafka(start));
    await Promise.all(
      PROTOCOLS.map(async (protocol) => {
        await runJava(protocol, protocol, { commits: 0 });
        await eventually("the end of the rebalance", async () =>
          /^(?!REBALANCING|.*is rebalancing)/.test(await look(protocol)),
        );
        assert.match(await look(protocol), NO_ALARM);
      }),
    );
  });
});
