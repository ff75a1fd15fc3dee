import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { GroupSample, MemberSample } from "../../../src/core/contract/lag";
import type { PastMember } from "../../../src/core/contract/lag-past";
import { inSlices } from "../../../src/core/deadline";
import { inEnglish } from "../../../src/core/text";
import { ActivityLog } from "../../../src/features/lag/activity/activity-log";
import { buildActivity } from "../../../src/features/lag/activity/build-activity";
import { markPrograms } from "../../../src/features/lag/programs/mark-programs";
import { adviseTimeouts } from "../../../src/features/lag/programs/pause-timeouts";
import { NEVER } from "../../support/session";
import { debugged } from "../programs/programs";
import { explain, looping } from "./causes/scripts";
import { toTime } from "./past/world";
import { EMPTY, group, partition, Scenario, SECOND, STABLE } from "./scenario";

const JAVA = "consumer-billing-1";
const STREAMS = "billing-7c1e-StreamThread-1-consumer";
const KAFKA_GO = "billing@laptop (github.com/segmentio/kafka-go)";
const ASSIGNED = [{ topic: "orders", partitions: [0] }];
/** A name with dots, underscores or a capital inside, or a call. */
const SETTING = /[a-z][._][a-z]|[a-z][A-Z]|\(\)/;

describe("the advice after a drop in a pause", () => {
  interface Drop {
    readonly after: number;
    readonly poll?: number;
    readonly session?: number;
    readonly type?: string;
  }

  /** All times are seconds. Only the classic protocol records a session. */
  function advise(client: string, { after, poll, type = "classic", session = 45 }: Drop): string {
    const member: PastMember = {
      id: "a",
      client,
      host: "h",
      ...(type === "classic" && { sessionMs: session * SECOND }),
      ...(poll && { limit: { kind: poll === session ? "both" : "poll", ms: poll * SECOND } }),
    };
    return inEnglish(
      adviseTimeouts(group([], { type }), { id: "a", member, leftAt: toTime(after) }, { from: toTime(0) }),
    );
  }
  const raise = (settings: string) => `For longer pauses, raise ${settings} while you debug.`;

  for (const [title, client, drop] of [
    ["Java in the consumer protocol", JAVA, { type: "consumer", poll: 300, after: 300 }],
    ["Java with a limit below its session", JAVA, { poll: 30, after: 30 }],
    ["librdkafka with a limit just above its session", "rdkafka", { poll: 55, after: 55 }],
    ["a handler that had long been at work", JAVA, { poll: 300, after: 200 }],
  ] as const)
    it(`is the poll timeout for ${title}`, () => assert.equal(advise(client, drop), raise("max.poll.interval.ms")));

  it("has the poll timeout beside the session, since librdkafka refuses a shorter one", () => {
    for (const poll of [45, 300])
      assert.equal(advise("rdkafka", { poll, after: 44 }), raise("session.timeout.ms and max.poll.interval.ms"));
  });

  it("has both timeouts if the server's past, which has the limits, cannot be read", () => {
    const stay = { id: "a", member: { id: "a", client: JAVA, host: "h" }, leftAt: toTime(100) };
    const adviseFor = (type: string, leftAt = stay.leftAt) =>
      inEnglish(adviseTimeouts(group([], { type }), { ...stay, leftAt }, { from: toTime(0) }));
    assert.equal(adviseFor("classic"), raise("session.timeout.ms and max.poll.interval.ms"));
    assert.match(adviseFor("consumer", toTime(45)), /max\.poll\.interval\.ms.*group\.consumer\.session/);
  });

  it("is the broker's session in the newer protocols, where a client with its own does not start", () => {
    for (const client of [JAVA, "rdkafka", "kgo", "app"])
      for (const poll of [300, undefined]) {
        const advice = advise(client, { type: "consumer", poll, after: 44 });
        assert.match(advice, /group\.consumer\.session\.timeout\.ms/);
        assert.doesNotMatch(advice, / session\.timeout\.ms|SessionTimeout/);
      }
  });

  it("is the poll timeout for librdkafka in the consumer protocol, which leaves only when it continues", () => {
    const member: PastMember = { id: "a", client: "rdkafka", host: "h", limit: { kind: "poll", ms: 300_000 } };
    const stay = { id: "a", member, leftAt: toTime(401) };
    const advice = adviseTimeouts(group([], { type: "consumer" }), stay, { from: toTime(0), to: toTime(400) });
    assert.equal(inEnglish(advice), raise("max.poll.interval.ms"));
  });

  it("has both timeouts of the consumer protocol if the time of the drop rules out neither", () => {
    for (const drop of [
      { poll: 20, after: 45 },
      { poll: 300, after: 200 },
    ])
      assert.match(advise(JAVA, { type: "consumer", ...drop }), /max\.poll\.interval\.ms.*group\.consumer\.session/);
    assert.doesNotMatch(advise(JAVA, { type: "consumer", poll: 300, after: 45 }), /max\.poll/);
  });

  for (const [client, settings] of Object.entries({
    kafkajs: "sessionTimeout",
    kgo: "kgo.SessionTimeout",
    [KAFKA_GO]: "SessionTimeout",
    sarama: "Consumer.Group.Session.Timeout",
    "kafka-python-3.0.13": "session_timeout_ms and max_poll_interval_ms",
  }))
    it(`has the names of ${client}`, () => assert.equal(advise(client, { after: 45 }), raise(settings)));

  it("names no setting of an unknown client", () =>
    assert.deepEqual(
      [advise("app", { poll: 300, after: 300 }), advise("app", { poll: 300, after: 45 })],
      [raise("the consumer's poll timeout"), raise("the consumer's session timeout")],
    ));
});

describe("the record at a breakpoint", () => {
  /** Pauses on offset 1 of 4, and takes a sample for each commit. Without a commit, the member has left. */
  async function pause(clientId: string, commits: readonly (number | undefined)[], last = 1): Promise<string> {
    const scenario = new Scenario();
    const labels = debugged(2, scenario.now + 6 * SECOND);
    const program = { ...labels, process: { ...labels.process, runtime: undefined } };
    let committed = 1;
    async function take(commit: number | undefined, end: number): Promise<void> {
      committed = commit ?? committed;
      const members = commit ? [{ id: "a", clientId, host: "127.0.0.1", assigned: ASSIGNED }] : [];
      const row = { ...partition([committed, end], "orders", 0), member: members[0]?.id };
      const snapshot = await scenario.take(5 * SECOND, [group([row], { ...(commit ? STABLE : EMPTY), members })]);
      markPrograms(snapshot, { programs: [program], stoppedRuns: [] });
      await inSlices(scenario.judge.explain(snapshot), NEVER);
    }
    for (const commit of [undefined, 1, 1, last]) await take(commit, last);
    labels.pause(scenario.now);
    for (const commit of commits) await take(commit, 4);
    const { text, advice = { verbatim: "" } } = scenario.group().programs?.pause ?? assert.fail();
    return `${inEnglish(text)} ${inEnglish(advice)}`;
  }

  it("is committed if librdkafka has committed meanwhile, before and after the drop", async () => {
    for (const commits of [
      [2, 2],
      [2, 2, undefined],
    ]) {
      const note = await pause("rdkafka", commits);
      assert.match(note, /already committed, and will not come again\. .*enable\.auto\.offset\.store=false/);
      assert.doesNotMatch(note, /will come again/);
    }
  });

  it("may be committed if an unknown client has committed meanwhile", async () => {
    const note = await pause("app", [2, 2, undefined]);
    assert.match(note, /may already be committed/);
    assert.doesNotMatch(note.replace("handler.js", ""), SETTING);
  });

  it("is promised again only by a client that commits after its handler", async () => {
    for (const client of [JAVA, "kafkajs", "kgo", "sarama"])
      assert.match(await pause(client, [1, 1, undefined]), /so this record will come again\./);
    for (const client of ["rdkafka", KAFKA_GO, "aiokafka-0.15.0", "app"])
      assert.match(await pause(client, [1, 1, undefined]), /unless it is already committed\./);
  });

  it("is not taken for the earlier one that Java has committed meanwhile", async () =>
    assert.doesNotMatch(await pause(JAVA, [2, 2, undefined]), /will not come again/));

  it("is not committed by a commit from before the pause", async () =>
    assert.doesNotMatch(await pause("rdkafka", [2, 2], 2), /record/));

  it("is not mentioned while the member stays and commits nothing", async () =>
    assert.doesNotMatch(await pause("rdkafka", [1, 1]), /record/));
});

describe("the remarks on a client", () => {
  /** A group whose members followed each other at seconds 100 and 200, after a record at second 0 if there is one. */
  function remark(
    members: readonly Partial<PastMember>[],
    hasRecord = false,
    present?: readonly MemberSample[],
    type?: string,
  ) {
    const now = toTime(210);
    const stays = members.map((more, n) => ({ id: `m${n}`, client: JAVA, host: "h", sessionMs: 45_000, ...more }));
    const row = partition(hasRecord ? { end: 1n } : [5, 5], "orders", 0);
    const sample: GroupSample = { ...group([row], { ...STABLE, members: present }), ...(type && { type }) };
    const log = new ActivityLog(now);
    log.observe({ ...sample, members: undefined }, now);
    const rosters = stays.map((one, n) => ({
      at: toTime(100 * (n + 1)),
      members: new Map([[one.id, one]]),
      isFirst: !n,
    }));
    log.learn(sample, { times: [], partitions: [], members: { changes: [], rosters } }, now);
    const writes = { records: [{ offset: 0n, at: toTime(0) }], next: 1n, bytes: 0 };
    if (hasRecord) log.partitions.get("orders/0")?.learnWrites(0n, 1n, writes, now);
    const { remarks, summary } = buildActivity(log, { sample, lag: { total: 0n, complete: true } }, now);
    return { said: remarks.map(({ text }) => inEnglish(text)).join(" "), summary: inEnglish(summary) };
  }
  const restart = (one: Partial<PastMember>, other = one) => remark([one, other]).said;

  it("name the call that leaves the group", () => {
    assert.match(restart({}), /session\.timeout\.ms of 45 s\. Call close\(\) on exit/);
    assert.match(restart({ client: "kgo" }), /kgo\.SessionTimeout of 45 s\. Call Close\(\) on exit/);
    for (const member of [{ client: STREAMS }, { client: "app", assignor: "stream" }])
      assert.match(restart(member), /Kafka Streams stays in the group after a plain close.*CloseOptions.*LEAVE_GROUP/);
  });

  it("know that Kafka Streams leaves at a plain close with the protocol streams", () => {
    const { said } = remark([{ client: STREAMS }, { client: STREAMS }], false, undefined, "streams");
    assert.match(said, /If a process ends without leaving, .* Call close\(\) on exit/);
  });

  it("leave a static member alone that has taken its own place", () => {
    assert.equal(restart({ instanceId: "pod-a" }), "");
    assert.match(
      restart({ client: "consumer-billing-x", instanceId: "x" }, { instanceId: "y" }),
      /session\.timeout\.ms of 45 s\. Give its successor the same instance ID\.$/,
    );
  });

  it("say that older records are skipped only if the client starts at the end", () => {
    assert.match(remark([{}], true).said, /unless it has auto\.offset\.reset=earliest/);
    for (const client of [STREAMS, "kgo", KAFKA_GO]) assert.equal(remark([{ client }], true).said, "");
  });

  it("state the fact without a setting for an unknown client", () => {
    const said = [restart({ client: "app" }), remark([{ client: "app" }], true).said];
    assert.match(said.join(), /session timeout of 45 s.*older than the group's first join/);
    assert.doesNotMatch(said.join(), SETTING);
  });

  it("take a pattern for served if a member with it has a partition", () => {
    const subscribe = (id: string, assigned: MemberSample["assigned"]): MemberSample => ({
      id,
      clientId: "app",
      host: "h",
      subscribed: ["/(^ord.*)/"],
      assigned,
    });
    const [served, idle] = [subscribe("a", ASSIGNED), subscribe("b", [])];
    assert.deepEqual(remark([], false, [served]), { said: "", summary: "nothing is waiting · 1 member" });
    assert.match(remark([], false, [served, idle]).said, /^app#b has no partition/);
    assert.match(remark([], false, [idle]).said, /^No member has a partition of/);
  });
});

describe("the fix of a slow handler", () => {
  for (const [client, fix] of Object.entries({
    [JAVA]: /max\.poll\.interval\.ms of 5 min.*each poll \(max\.poll\.records\)/,
    "kafka-python-3.0.13": /max_poll_interval_ms of 5 min.*each poll \(max_poll_records\)/,
    rdkafka: /max\.poll\.interval\.ms of 5 min.*Do less work between two polls/,
    app: /its poll timeout of 5 min.*Do less work between two polls/,
  }))
    it(`has only the settings of ${client}`, async () =>
      assert.match(await explain({ ...looping(303, 400), client }), fix));
});

describe("causes, remarks and pauses", () => {
  it("name no client and no setting of one, which are in the table of clients", () => {
    const named =
      /"[^"\n]*(KafkaJS|rdkafka|[Ss]arama|kafka-(go|python)|max\.poll|auto\.offset|metadata\.max|\w\(\))[^"\n]*"/;
    const files = ["causes", "activity", "programs"].flatMap((folder) =>
      readdirSync(join("src/features/lag", folder)).map((name) => join("src/features/lag", folder, name)),
    );
    // A call of assign() is how Kafka's own documentation names a consumer without a group.
    const readLiterals = (file: string) => readFileSync(file, "utf8").match(/"(?:[^"\\\n]|\\.)*"/g) ?? [];
    assert.deepEqual(
      files.flatMap(readLiterals).filter((literal) => named.test(literal.replace("assign()", ""))),
      [],
    );
  });
});
