// @needs kafka python

import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { python } from "../../../../dev/servers/python";
import { servers } from "../../../../dev/servers/shared";
import type { LagSource } from "../../../../src/core/contract/lag";
import type { Session } from "../../../../src/core/contract/system";
import { LagMonitor } from "../../../../src/features/lag/monitor";
import type { GroupLag } from "../../../../src/features/lag/snapshot";
import { findInGroups } from "../../../../src/features/trouble/findings";
import { runMain } from "../../../cli/run-main";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { CONFLUENT_KAFKA } from "../../../systems/kafka/librdkafka";
import { opened } from "../../../systems/kafka/opened";
import { Tools } from "../../../systems/kafka/tools";

const name = (short: string) => `restarts-${short}`;
const listAlarms = (group: GroupLag) =>
  findInGroups({ takenAt: 0, groups: [group], missing: [] }, false).findings.filter(
    ({ severity }) => severity !== "info",
  );

describe("Real consumers that are restarted", () => {
  const tools = new Tools(servers().kafka);
  const workers = new Set<ChildProcess>();
  const monitors: LagMonitor[] = [];
  let session: Session;
  let lag: LagSource;

  before(async () => {
    session = await opened({ brokers: servers().kafka.brokers });
    lag = session.lag ?? assert.fail();
  });
  afterEach(() => {
    for (const monitor of monitors.splice(0)) monitor.dispose();
    for (const worker of workers) worker.kill("SIGKILL");
    workers.clear();
  });
  after(async () => {
    await session?.close();
    await tools.cleanUp();
  });

  /** Starts a worker, and starts it again after each crash, as a container's restart policy does. */
  async function supervise(short: string, style = "plain"): Promise<ChildProcess> {
    const { command, env } = await python(CONFLUENT_KAFKA);
    const script = "test/features/lag/restarts/worker.py";
    const worker = spawn(command, [script, tools.bootstrap, name(short), name(short), style], { env, stdio: "ignore" });
    workers.add(worker);
    worker.once("exit", (code) => workers.delete(worker) && code === 1 && void supervise(short, style));
    return worker;
  }

  function createMonitor(source: LagSource) {
    const monitor = new LagMonitor({ run: (signal, call) => call(source, signal) });
    monitors.push(monitor);
    return async (short: string) =>
      (await monitor.once(NEVER, [name(short)])).groups.find(({ sample }) => sample.id === name(short)) ??
      assert.fail(`${short} is not listed`);
  }

  /** The source as a user has it who may not read `__consumer_offsets`. */
  const withoutPast = (): LagSource => ({
    sample: (request, signal) => lag.sample(request, signal),
    recordTimes: (positions, signal) => lag.recordTimes(positions, signal),
    retention: (topics, signal) => lag.retention(topics, signal),
    groupAddress: (group) => lag.groupAddress(group),
    partitions: lag.partitions,
    readPast: async () => ({ groups: new Map() }),
  });

  const send = (short: string, partition: number, values: string) =>
    tools.produce(
      name(short),
      [...values].map((value) => ({ partition, value })),
    );
  const feed = (short: string) => Promise.all([0, 1, 2].map((partition) => send(short, partition, "1")));
  const check = (short: string) => runMain(["lag", `kafka://${tools.bootstrap}`, "--groups", name(short), "--check"]);

  async function startThree(short: string): Promise<ChildProcess[]> {
    await tools.createTopics({ topic: name(short), numPartitions: 3 });
    await feed(short);
    const started = await Promise.all([0, 1, 2].map(() => supervise(short)));
    const look = createMonitor(lag);
    await eventually(async () => {
      const { sample, lag: total } = await look(short);
      assert.deepEqual([sample.phase, sample.members?.length, total], ["stable", 3, { total: 0n, complete: true }]);
    });
    return started;
  }

  it("stay STALLED through their rebalances if one record crashes them, beside a healthy twin", async () => {
    await Promise.all([startThree("crashes"), startThree("twin")]);
    const looks = [createMonitor(lag), createMonitor(withoutPast())];
    await Promise.all([send("crashes", 2, "{"), send("twin", 2, "1")]);
    const lookAtBoth = async () => {
      await Promise.all([feed("crashes"), feed("twin"), sleep(500)]);
      for (const look of looks) assert.deepEqual(listAlarms(await look("twin")), []);
      return Promise.all(looks.map((look) => look("crashes")));
    };
    const summarize = ({ verdict, cause }: GroupLag) =>
      `${verdict.state} ${verdict.partition}@${verdict.inputs.committed} ${cause?.id}`;
    const expected = looks.map(() => "STALLED 2@1 bad-record");
    await eventually(async () => assert.deepEqual((await lookAtBoth()).map(summarize), expected));
    const [first] = await lookAtBoth();
    const phases = new Set<string>();
    for (let rejoins = 0; rejoins < (first?.verdict.rejoins ?? 0) + 2 || !phases.has("rebalancing");) {
      const groups = await lookAtBoth();
      assert.deepEqual(groups.map(summarize), expected);
      assert.ok(groups.every((group) => listAlarms(group).length));
      phases.add(groups[0]?.sample.phase ?? "");
      rejoins = groups[0]?.verdict.rejoins ?? 0;
    }
    assert.deepEqual([(await check("crashes")).code, (await check("twin")).code], [4, 0]);
  });

  it("fail each check if every start commits 3, 6 and 9, and ends at the same record", async () => {
    await tools.createTopics({ topic: name("repeats"), numPartitions: 1 });
    await send("repeats", 0, "0123456789{123456789");
    await supervise("repeats", "from-beginning");
    await eventually(async () => assert.match((await check("repeats")).stdout, /Never gets beyond offset 9/));
    for (let checks = 0; checks < 5; checks++) {
      const { code, stdout } = await check("repeats");
      assert.deepEqual([code, /STALLED.*Never gets beyond offset 9/s.test(stdout)], [4, true], stdout);
      await sleep(1_500);
    }
  });

  it("raise no alarm in a restart, a rolling deployment and scaling", async () => {
    const running = await startThree("deployed");
    const looks = [createMonitor(lag), createMonitor(withoutPast())];
    const alarms: string[] = [];
    /** Stops and starts workers, and watches until all of them have partitions and have caught up. */
    async function change(stopped: number, signal: NodeJS.Signals, started: number) {
      const earlier = new Set((await createMonitor(lag)("deployed")).sample.members?.map(({ id }) => id));
      await Promise.all(running.splice(0, stopped).map((worker) => worker.kill(signal) && once(worker, "exit")));
      for (let n = 0; n < started; n++) running.push(await supervise("deployed"));
      await eventually(async () => {
        await feed("deployed");
        await sleep(500);
        const groups = await Promise.all(looks.map((look) => look("deployed")));
        alarms.push(...groups.flatMap((group) => listAlarms(group).map(() => say(group.verdict.text))));
        const { phase, members = [] } = groups[0]?.sample ?? assert.fail();
        const fresh = members.filter(({ id }) => !earlier.has(id));
        assert.deepEqual([phase, members.length, fresh.length], ["stable", running.length, started]);
        assert.equal(groups[0]?.lag.total, 0n);
      });
    }
    await change(3, "SIGKILL", 3);
    for (const signal of ["SIGTERM", "SIGKILL", "SIGTERM"] as const) await change(1, signal, 1);
    await change(2, "SIGTERM", 0);
    await change(0, "SIGTERM", 2);
    assert.deepEqual(alarms, []);
  });
});
