// @needs own:kafka python
// Follows our own advice. A real consumer gets into trouble, and starts again with the setting or call that our sentence
// names. It must still start, and the trouble must end.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LIBS } from "../../../../dev/servers/folders";
import { type KafkaStart, startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { freePort } from "../../../../dev/servers/process";
import type { Session } from "../../../../src/core/contract/system";
import { findGroupLibrary } from "../../../../src/features/lag/member-library";
import { markPrograms } from "../../../../src/features/lag/programs/mark-programs";
import { eventually } from "../../../support/eventually";
import { say } from "../../../support/session";
import { opened } from "../../../systems/kafka/opened";
import { Tools } from "../../../systems/kafka/tools";
import { lookOnce } from "../watched";
import { type Client, preparePrograms, type Running, type StartProgram } from "./programs";

/** The timeouts are shortened, so that a pause of seconds outlasts them. */
const SESSION_MS = 8_000;
const POLL_MS = 16_000;
const PAUSE_MS = 22_000;
/** It is above the default poll timeout, which librdkafka compares it with. */
const RAISED_MS = 600_000;
const NEW_PROTOCOL = "group.protocol=consumer";
const SHORT_SESSION = {
  java: `session.timeout.ms=${SESSION_MS}`,
  librdkafka: `session.timeout.ms=${SESSION_MS}`,
  kafkajs: `sessionTimeout=${SESSION_MS}`,
  "franz-go": `kgo.SessionTimeout=${SESSION_MS}`,
};
const CLIENTS = Object.keys(SHORT_SESSION) as (keyof typeof SHORT_SESSION)[];
const SHORT_POLL = `max.poll.interval.ms=${POLL_MS}`;

/** The settings and calls that a pattern's groups find in a sentence. */
function extract(sentence: string, pattern: RegExp): readonly string[] {
  const [, ...found] = pattern.exec(sentence) ?? assert.fail(`${pattern} is not in: ${sentence}`);
  return found.filter(Boolean);
}

describe("our own advice, applied to real clients,", () => {
  let start: KafkaStart;
  let tools: Tools;
  let session: Session;
  let startProgram: StartProgram;
  const running: Running[] = [];
  const sent = new Map<string, number>();

  async function startBroker(properties = {}): Promise<void> {
    const server = await startKafka({ ...start, properties: { ...start.properties, ...properties } });
    tools = new Tools(server);
    session = await opened({ brokers: server.brokers });
    startProgram = await preparePrograms(server);
  }

  async function stopBroker(): Promise<void> {
    await session?.close();
    await stopKafka(start.dir);
  }

  before(async () => {
    const properties = {
      "group.consumer.session.timeout.ms": `${SESSION_MS}`,
      "group.consumer.min.session.timeout.ms": `${SESSION_MS}`,
      "group.consumer.heartbeat.interval.ms": "1000",
      "group.consumer.min.heartbeat.interval.ms": "1000",
    };
    const dir = mkdtempSync(join(tmpdir(), "advice-"));
    start = { libs: LIBS, dir, port: await freePort(), controllerPort: await freePort(), properties };
    await startBroker();
  });
  afterEach(() => Promise.all(running.splice(0).map((program) => program.kill())));
  after(async () => {
    await stopBroker();
    rmSync(start.dir, { recursive: true });
  });

  const look = (name: string) => lookOnce(session.lag ?? assert.fail(), name);
  const readActivity = async (name: string) => (await look(name)).activity?.() ?? assert.fail();
  const readRemark = async (name: string, id: string) =>
    (await readActivity(name)).remarks.filter((one) => one.id === id).map(({ text }) => say(text))[0];
  const hasLeave = async (name: string) => (await readActivity(name)).events.some(({ kind }) => kind === "leave");

  /** Creates a topic for a new group, and returns the name of both. */
  async function createTopic(): Promise<string> {
    const name = `advice-${sent.size}`;
    sent.set(name, 0);
    await tools.createTopics({ topic: name, numPartitions: 1 });
    return name;
  }

  async function send(name: string, length: number): Promise<void> {
    const first = sent.get(name) ?? 0;
    sent.set(name, first + length);
    await tools.produce(
      name,
      Array.from({ length }, (_, index) => ({ value: `${first + index}` })),
    );
  }

  /** Starts a consumer, and waits until it is the only member, and has looked up where it starts. */
  async function joinGroup(client: Client, name: string, settings: readonly string[]): Promise<Running> {
    const earlier = new Set((await look(name).catch(() => undefined))?.sample.members?.map(({ id }) => id));
    const program = startProgram(client, name, settings);
    running.push(program);
    await eventually(`the join of ${client} with ${settings}`, async () => {
      const { phase, members = [] } = (await look(name).catch(() => undefined))?.sample ?? {};
      const isAlone = phase === "stable" && members.every(({ id, assigned }) => !earlier.has(id) && assigned?.length);
      return isAlone || program.child.exitCode !== null;
    });
    if (program.child.exitCode !== null) await program.reach(0);
    await sleep(3_000);
    return program;
  }

  /** Holds the handler, or the whole process, at the first of three records. Returns what the editor then says. */
  async function pause(client: Client, settings: readonly string[], holds: "handler" | "process", ms = PAUSE_MS) {
    const name = await createTopic();
    const program = await joinGroup(client, name, [
      ...settings,
      `work=${RAISED_MS}`,
      ...(client === "kafkajs" ? ["heartbeat()"] : []),
    ]);
    await send(name, 3);
    await program.reach(0);
    const pauses = [{ from: Date.now() }];
    if (holds === "process") program.child.kill("SIGSTOP");
    await sleep(ms);
    const group = await look(name);
    const programs = [{ run: { name: client, from: program.startedAt, pauses } }];
    markPrograms({ takenAt: Date.now(), groups: [group], missing: [] }, { programs, stoppedRuns: [] });
    const { text, advice } = group.programs?.pause ?? assert.fail(`The pause of ${name} is not matched.`);
    const isDropped = await hasLeave(name);
    await program.kill();
    return { name, isDropped, said: [text, advice].flatMap((one) => (one ? say(one) : [])).join(" ") };
  }

  for (const [client, holds, settings] of [
    ["java", "handler", [SHORT_POLL]],
    ["java", "handler", [SHORT_POLL, NEW_PROTOCOL]],
    ["librdkafka", "handler", [SHORT_POLL, SHORT_SESSION.librdkafka]],
    ...CLIENTS.map((one) => [one, "process", [SHORT_SESSION[one]]] as const),
  ] as const)
    it(`keeps ${client} with ${settings.join(" and ")} in its group while its ${holds} is paused`, async () => {
      const { said } = await pause(client, settings, holds);
      const raised = extract(said, /raise (\S+)(?: and (\S+))? while you debug/).map((one) => `${one}=${RAISED_MS}`);
      assert.equal((await pause(client, [...settings, ...raised], holds)).isDropped, false, said);
    });

  it("claims no drop of librdkafka in the consumer protocol, which stays until its handler returns", async () => {
    const { said, isDropped } = await pause("librdkafka", [SHORT_POLL, NEW_PROTOCOL], "handler");
    assert.deepEqual([isDropped, /dropped/.test(said)], [false, false]);
  });

  it("keeps librdkafka from losing the record at a breakpoint", async () => {
    const resume = async (settings: readonly string[]) => {
      const all = [SHORT_SESSION.librdkafka, "auto.offset.reset=earliest", ...settings];
      const { name, said } = await pause("librdkafka", all, "handler", 7_000);
      const next = await joinGroup("librdkafka", name, all);
      await next.reach(2);
      return { said, offsets: next.offsets };
    };
    const { said, offsets } = await resume([]);
    assert.deepEqual(offsets, [1, 2]);
    assert.match(said, /already committed, and will not come again/);
    assert.deepEqual((await resume(extract(said, /use (\S+), and call (\S+) after each/))).offsets, [0, 1, 2]);
  });

  for (const client of ["java", "librdkafka", "kafkajs"] as const)
    it(`lets ${client} read the records that are older than its group`, async () => {
      const [name, other] = [await createTopic(), await createTopic()];
      for (const topic of [name, other]) await send(topic, 3);
      const skipping = await joinGroup(client, name, []);
      const earliest =
        extract((await readRemark(name, "older-records")) ?? "", /unless it has (.+?)\.( After|$)/)[0] ?? "";
      assert.deepEqual(skipping.offsets, []);
      await (await joinGroup(client, other, [earliest])).reach(0);
    });

  for (const [client, setting, library] of [
    ["java", "client.id", "Java"],
    ["librdkafka", "client.id", undefined],
    ["aiokafka", "client_id", undefined],
  ] as const)
    it(`names ${library ? "a" : "no"} setting of Java for ${client} with a client ID like Java's`, async () => {
      const name = await createTopic();
      await send(name, 3);
      await joinGroup(client, name, [`${setting}=consumer-${name}-1`]);
      assert.equal(findGroupLibrary((await look(name)).sample).name, library);
      assert.equal((await readRemark(name, "older-records"))?.includes("auto.offset.reset"), library !== undefined);
    });

  const listStreamsSettings = () => [`state.dir=${join(start.dir, "streams")}`, SHORT_SESSION.java];

  it("has no remark on older records for franz-go and Kafka Streams, which read them", async () => {
    for (const client of ["franz-go", "java"] as const) {
      const name = await createTopic();
      await send(name, 3);
      await (await joinGroup(client, name, client === "java" ? listStreamsSettings() : [])).reach(0);
      assert.equal(await readRemark(name, "older-records"), undefined);
    }
  });

  /** Ends a consumer, and starts its successor. Returns the remark on that, and the group's phase in between. */
  async function restart(client: Client, settings: readonly string[]) {
    const name = await createTopic();
    await send(name, 1);
    await (await joinGroup(client, name, settings)).end();
    const { phase } = (await look(name)).sample;
    await joinGroup(client, name, settings);
    return { phase, said: await readRemark(name, "replaced-member") };
  }

  for (const title of [...CLIENTS, "Kafka Streams"] as const)
    it(`lets ${title} leave its group on exit`, async () => {
      const client = title === "Kafka Streams" ? "java" : title;
      const own = title === "Kafka Streams" ? listStreamsSettings() : [SHORT_SESSION[client]];
      const settings = own.map((one) => one.replace(`=${SESSION_MS}`, `=${PAUSE_MS}`));
      const { said = "" } = await restart(client, settings);
      const leave = extract(said, /[Cc]all (\S+\))/);
      assert.deepEqual(await restart(client, [...settings, ...leave]), { phase: "empty", said: undefined });
    });

  for (const protocol of ["classic", "consumer"])
    it(`has no remark on a static member of the ${protocol} protocol that closes and starts again`, async () => {
      const settings = [`group.protocol=${protocol}`, "group.instance.id=billing", "close()"];
      assert.equal((await restart("java", settings)).said, undefined);
    });

  for (const [client, settings, pattern, value] of [
    ["java", [SHORT_POLL, "work=7000"], /each poll \((\S+)\)/, "=1"],
    ["kafkajs", [SHORT_SESSION.kafkajs, "fromBeginning: true", "work=10000"], /Call (\S+) while/, ""],
  ] as const)
    it(`lets a slow handler of ${client} commit its records`, async () => {
      const play = async (more: readonly string[]) => {
        const name = await createTopic();
        await joinGroup(client, name, [...settings, ...more]);
        await send(name, 3);
        return name;
      };
      const slow = await play([]);
      const readCause = async () => (await look(slow)).cause;
      const cause = await eventually("the cause", readCause, (found) => found?.id === "time-limit");
      const name = await play([`${extract(say(cause?.fix), pattern)}${value}`]);
      await eventually("the last commit", async () => (await look(name)).sample.partitions[0]?.committed === 3n);
      assert.equal(await hasLeave(name), false);
    });

  /** Gives records to a consumer of aiokafka, and expects that it handles two of them without a leave. */
  async function assertAiokafkaStays(settings: readonly string[]): Promise<void> {
    const name = await createTopic();
    const program = await joinGroup("aiokafka", name, settings);
    await send(name, 3);
    await program.reach(2);
    assert.equal(await hasLeave(name), false);
  }

  it("keeps aiokafka in its group while its handler awaits for longer than its poll timeout", async () => {
    const [name, work] = [await createTopic(), "work=17000"];
    const program = await joinGroup("aiokafka", name, [work, "max_poll_interval_ms=15000"]);
    await send(name, 9);
    await program.reach(2);
    await eventually("the third leave", async () => (await look(name)).sample.phase === "empty");
    await program.kill();
    const cause = await eventually(
      "the cause",
      async () => (await look(name)).cause,
      (found) => found?.id === "time-limit",
    );
    await assertAiokafkaStays([work, `${extract(say(cause?.text), /outlasts its (\w+)/)}=${RAISED_MS}`]);
  });

  it("keeps aiokafka in its group once its handler no longer blocks the event loop", async () => {
    const name = await createTopic();
    // The past of a partition whose first record is unread is not known.
    await send(name, 1);
    await joinGroup("aiokafka", name, ["blocks", `work=${RAISED_MS}`]);
    await eventually("the first commit", async () => (await look(name)).sample.partitions[0]?.committed === 1n);
    await send(name, 3);
    await eventually("the hint", async () => say((await look(name)).checked?.text).includes("blocks the event loop"));
    await assertAiokafkaStays(["work=15000"]);
  });

  // It restarts the broker, so it is the last test.
  it("keeps a paused process of the consumer protocol in its group, with the broker's settings", async () => {
    const { said } = await pause("java", [NEW_PROTOCOL], "process");
    const raised = extract(said, /raise its (\S+) and (\S+)\./).map((one) => [one, `${RAISED_MS}`]);
    await stopBroker();
    await startBroker(Object.fromEntries(raised));
    assert.equal((await pause("java", [NEW_PROTOCOL], "process")).isDropped, false);
  });
});
