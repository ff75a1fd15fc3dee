// @needs own:kafka python
// Real consumers get into trouble beside their healthy twins. Each gets one first look with the default limits.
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
import { buildGo } from "../../../../dev/servers/go";
import { type KafkaStart, startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { freePort } from "../../../../dev/servers/process";
import type { KafkaServer } from "../../../../dev/servers/shared";
import { callTool } from "../../../../src/agents/call-tool";
import { createPlainObserver } from "../../../../src/observer/plain-host";
import { openObserver } from "../../../../src/standalone";
import { runMain } from "../../../cli/run-main";
import { eventually, TIMEOUT_MS } from "../../../support/eventually";
import { startPython } from "../hindsight/clients";
import { GUEST, GUEST_PROPERTIES, restrictLog } from "../hindsight/cluster";

const HEALTHY = /^OK none (?!.*events:.*(stall|loss))/;
const TIME_LIMIT = /^STALLED time-limit .*max\.poll\.interval\.ms of 30 s/;
/** The programs of programs.py have client IDs of their own, so their library is unknown. */
const UNNAMED_TIME_LIMIT = /^STALLED time-limit .*poll timeout of 30 s/;
const NO_ALARM = /^(OK|UNKNOWN|SILENT|REBALANCING) none/;

/** What a look must say about each program of programs.py. A healthy twin follows its trouble, and the longest come first. */
const EXPECTED: Readonly<Record<string, RegExp>> = {
  never_commits: /^NO_COMMIT never-commits /,
  go_never_marks: /^NO_COMMIT never-commits /,
  go_growing_batches: /^FALLING_BEHIND too-few-partitions /,
  go_hangs: /^STALLED none /,
  go_keeps_up: HEALTHY,
  growing_batches: /^FALLING_BEHIND /,
  steady_batches: HEALTHY,
  unnoticed_partition: /^STOPPED unnoticed-partition partial .*\/1: Not assigned/,
  noticed_partition: HEALTHY,
  assigned_part: /^OK none complete .*no commit in 1 other partition/,
  too_slow: UNNAMED_TIME_LIMIT,
  too_slow_static: UNNAMED_TIME_LIMIT,
  not_back_yet: /^STOPPED time-limit .*hangs looks the same/,
  slow_within_limit: HEALTHY,
  bad_record: /^STALLED bad-record .*the restarts/,
  retried_record: /^STALLED bad-record .*still polls/,
  skipped_bad_record: HEALTHY,
  malformed_record: /^STALLED malformed-record /,
  fatal_record: /^STOPPED malformed-record /,
  skipped_malformed_record: HEALTHY,
  new_compression: /^STALLED new-compression .*snappy/,
  known_compression: HEALTHY,
  stalled_member: /^STALLED stalled-member /,
  working_members: HEALTHY,
  refused_commits: /^OK refused-commits /,
  separate_groups: HEALTHY,
  burst: /^FALLING_BEHIND burst /,
  drained_burst: HEALTHY,
  misspelled_topic: /^NO_COMMIT unwritten-topic .*may mean misspelled-topic/,
  quiet_topic: /^NO_COMMIT none complete .*none is waiting.* events:$/,
  blocked_rebalance: /^STALLED rebalance-waits .*waits for first#/,
  "blocked_rebalance.consumer": /^STALLED rebalance-waits .*waits for first#/,
  scaled_up: HEALTHY,
  partly_committed: /^STOPPED none partial lags:null,7 /,
  expired: /^OK deleted-unread .*events:loss/,
  retained: HEALTHY,
  long_transaction: NO_ALARM,
  aborted_transaction: HEALTHY,
  open_transaction: /^TXN_BLOCKED open-transaction .*“open_transaction”/,
  short_transactions: HEALTHY,
  idle_members: /^FALLING_BEHIND too-few-partitions .*3 of 5 members/,
  spare_members: HEALTHY,
  slow_member: /^FALLING_BEHIND slow-member .* weak#/,
  slower_member: HEALTHY,
  too_few_members: /^FALLING_BEHIND too-few-members .*about 3 members/,
  enough_members: HEALTHY,
  uneven_assignment: /^FALLING_BEHIND uneven-assignment /,
  even_assignment: HEALTHY,
  unstable_members: /^FALLING_BEHIND unstable-members /,
  redeployed: HEALTHY,
  hot_key: /^FALLING_BEHIND hot-key .*“tenant-big”/,
  handled_hot_key: HEALTHY,
  hot_partition: /^FALLING_BEHIND hot-partition /,
  handled_hot_partition: HEALTHY,
};
/** The programs that later tests look at again. */
const KEPT = ["not_back_yet", "fatal_record", "hot_key"];
const PROTOCOLS = ["classic", "consumer"];

describe("the verdict and cause of real troubles", () => {
  let start: KafkaStart;
  let server: KafkaServer;
  let guestBroker: string;
  let programs: ChildProcess;
  let actors: Actors;
  let kafka: Kafka;
  const consumers: Consumer[] = [];
  const looks = new Map(Object.keys(EXPECTED).map((name) => [name, Promise.withResolvers<string>()]));

  /** Sums up in one line what a new observer says about a group. */
  async function look(group: string, login = {}): Promise<string> {
    const connections = [{ system: "kafka", brokers: server.brokers, ...login }];
    const environment = { PASSWORD: GUEST.password };
    const observer = openObserver({ profiles: [{ name: "trial", connections }], environment, timeoutMs: TIMEOUT_MS });
    const { groups } = await observer.api
      .lag("cluster://trial/kafka", { groups: [group], since: "1h" })
      .finally(() => observer.close());
    const { verdict, complete, partitions, events = [] } = groups[0] ?? assert.fail(`${group} is not listed`);
    const { state, cause, text, caveat, checked } = verdict;
    const figures = `${complete ? "complete" : "partial"} lags:${partitions.map(({ lag }) => String(lag))}`;
    return [
      state,
      cause?.id ?? "none",
      figures,
      text,
      caveat,
      checked,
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

  const runJava = (name: string, protocol: string, more: { commits?: number } = {}, settings = {}) => {
    const config = { "group.id": name, "group.protocol": protocol, ...settings };
    return actors.tell({ do: "consume", name, topics: ["orders"], config, ...more });
  };

  before(async () => {
    const go = await buildGo("franz-consumer", join(__dirname, "franz"));
    const dir = mkdtempSync(join(tmpdir(), "troubles-"));
    const [port, controllerPort] = [await freePort(), await freePort()];
    guestBroker = `localhost:${await freePort()}`;
    const advertised = `PLAINTEXT://localhost:${port},SASL://${guestBroker}`;
    const properties = {
      ...GUEST_PROPERTIES,
      listeners: `${advertised},CONTROLLER://localhost:${controllerPort}`,
      "advertised.listeners": advertised,
      "log.retention.check.interval.ms": "10000",
    };
    start = { libs: LIBS, dir, port, controllerPort, properties };
    server = await startKafka(start);
    kafka = new Kafka({ brokers: [...server.brokers], logLevel: logLevel.NOTHING });
    const admin = kafka.admin();
    await admin.createTopics({
      topics: ["orders", "mail"].map((topic) => ({ topic, numPartitions: 2 })),
      waitForLeaders: false,
    });
    for (const topic of ["__consumer_offsets", "fatal_record", "hot_key"]) await restrictLog(admin, topic);
    await admin.disconnect();
    actors = await Actors.start(server);
    await actors.tell({ do: "feed", name: "feed", topic: "orders", rate: 2, partitions: 2, every: 1_000 });
    programs = await startPython("../troubles/programs.py", [server.brokers.join(), go, ...looks.keys()], "pipe");
    createInterface(programs.stdout ?? assert.fail()).on("line", async (name) => {
      looks.get(name)?.resolve(await look(name).catch(String));
      if (!KEPT.includes(name)) programs.stdin?.write(`${name}\n`);
    });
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
    it(`names the time limit of a dynamic and a static Java consumer with the ${protocol} protocol`, async () => {
      const play = async (name: string, settings: Record<string, string>) => {
        await runJava(name, protocol, {}, { "max.poll.interval.ms": "30000", ...settings });
        await sleep(15_000);
        await actors.tell({ do: "change", name, polling: false, commits: 0 });
        await sleep(50_000);
        await actors.tell({ do: "change", name, polling: true });
        await sleep(20_000);
        assert.match(await look(name), TIME_LIMIT);
      };
      await Promise.all([
        play(`java-slow-${protocol}`, {}),
        play(`java-static-${protocol}`, { "group.instance.id": "app-0" }),
      ]);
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
    it(`judges ${name}`, async () => assert.match(await promise, EXPECTED[name] ?? assert.fail()));

  it("gives a restricted user the verdict without the cause, and says what it could not check", async () => {
    const guest = { ...GUEST, brokers: [guestBroker], password: `\${env:PASSWORD}` };
    assert.match(await look("not_back_yet", guest), /^STOPPED none complete .*Not known: the members' joins/);
    assert.match(await look("fatal_record", guest), /^STOPPED none complete .*Not known: .*next record/);
    assert.doesNotMatch(await look("hot_key", guest), /tenant/);
  });

  it("prints a hot key in the command line, and hides it from an agent", async () => {
    const { stdout } = await runMain(["lag", `kafka://${server.brokers[0]}`, "--groups", "hot_key", "--timeout", "2m"]);
    assert.match(stdout, /“tenant-big”\.\n {2}Fix: Choose a key/);
    const profiles = [{ name: "trial", agents: true, connections: [{ system: "kafka", brokers: server.brokers }] }];
    const observer = createPlainObserver({ profiles, timeoutMs: TIMEOUT_MS });
    const input = { address: "cluster://trial/kafka", groups: ["hot_key"] };
    const { text } = await callTool(observer, "lag", input, new AbortController().signal).finally(() =>
      observer.dispose(),
    );
    assert.match(text, /^(?!.*tenant).*"id":"hot-key".*the same key/s);
  });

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
