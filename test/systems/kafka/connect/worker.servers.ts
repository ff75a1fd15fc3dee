// @needs kafka
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connectUrl, putSink, startConnect } from "../../../../dev/servers/connect/worker";
import { type OwnNeighbour, startOwn } from "../../../../dev/servers/neighbours/neighbour";
import { newTopics } from "../../../../dev/servers/new-topics";
import { freePort } from "../../../../dev/servers/process";
import { servers } from "../../../../dev/servers/shared";
import { createShopClient } from "../../../../dev/shop/topics";
import type { Session } from "../../../../src/core/contract/system";
import { runOperation } from "../../../../src/observer/operations/run";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../../src/observer/plain-host";
import { listFixes } from "../../../../src/vscode/panels/pages/lag/group-fixes";
import { headline } from "../../../../src/vscode/panels/pages/lag/group-rows";
import { rowWords } from "../../../../src/vscode/panels/pages/monitors/lag-figures";
import { keepsTheContract } from "../../../support/contract";
import { planned, told } from "../../../support/editor";
import { eventually, TIMEOUT_MS } from "../../../support/eventually";
import { facts, NEVER, say } from "../../../support/session";
import { apply, Editor } from "../edits/editor";
import { allNodes, at, detail, document, opened } from "../opened";

const TOPIC = `sinks-${process.pid}`;
const [FAILING, WORKING] = [`${TOPIC}-failing`, `${TOPIC}-working é`];
const GROUP = `connect-${FAILING}`;
const PASSWORD = "w4rehouse-Zq81";
const RECORD = '{"address":null,"email":"ana@example.com"}';
const CAUSE = `SQLException: Column address is null in ${RECORD}`;
const [CONVERTING, TOLERANT] = [`${TOPIC}-json`, `${TOPIC}-tolerant`];
const [JSON_TOPIC, DEAD_LETTERS] = [`${TOPIC}-numbers`, `${TOPIC}-dead`];
const TOPICS = [TOPIC, JSON_TOPIC, DEAD_LETTERS];
const NUMBERS = ["0", "1", "2", "3", "5"];
const CONVERTING_SETTINGS = {
  topics: JSON_TOPIC,
  "value.converter": "org.apache.kafka.connect.json.JsonConverter",
  "value.converter.schemas.enable": "false",
};

/** One sink fails as it writes a batch, and the other as it converts one. */
const SINKS = [
  { name: FAILING, topic: TOPIC, good: NUMBERS.map((id) => `{"id":${id}}`), bad: RECORD, cause: CAUSE },
  { name: CONVERTING, topic: JSON_TOPIC, good: NUMBERS, bad: "{broken", cause: "JsonParseException" },
].map((sink) => ({ ...sink, group: `connect-${sink.name}` }));

describe("a Kafka Connect worker with a failing sink", () => {
  const { kafka } = servers();
  const client = createShopClient(kafka.brokers);
  const [admin, producer] = [client.admin(), client.producer()];
  let worker: OwnNeighbour;
  let session: Session;
  let editor: Editor;
  let observer: ReturnType<typeof createPlainObserver>;
  const ask = async (path: string, method = "GET") =>
    (await fetch(`${connectUrl(worker.port)}/connectors/${path}`, { method })).text();

  const states = async (name: string): Promise<readonly string[]> => {
    const { connector, tasks } = JSON.parse(await ask(`${name}/status`));
    return [connector, ...tasks].map(({ state }) => state);
  };

  const hasFailed = (name: string) => eventually(async () => assert.equal((await states(name))[1], "FAILED"));
  const committed = async (groupId: string) => (await admin.fetchOffsets({ groupId }))[0]?.partitions[0]?.offset;
  const delivered = (name: string) => readFileSync(join(worker.dir, name), "utf8").split("\n").filter(Boolean);

  before(async () => {
    await Promise.all([admin.connect(), producer.connect()]);
    await newTopics(admin, ...TOPICS.map((topic) => ({ topic, numPartitions: 1 })));
    const send = (topic: string, values: readonly string[]) =>
      producer.send({ topic, messages: values.map((value) => ({ value })) });
    for (const { topic, good } of SINKS) await send(topic, good.slice(0, 1));
    worker = await startOwn({ id: "connect", start: (place) => startConnect(kafka, place) });
    const url = connectUrl(worker.port);
    await putSink(worker.port, WORKING, { topics: TOPIC, "consumer.override.group.id": TOPIC });
    await putSink(worker.port, CONVERTING, { ...CONVERTING_SETTINGS, file: join(worker.dir, CONVERTING) });
    await putSink(worker.port, FAILING, {
      topics: TOPIC,
      file: join(worker.dir, FAILING),
      "required.field": "address",
      "connection.password": PASSWORD,
      "connection.url": `jdbc:postgresql://db/shop?password=${PASSWORD}&ssl=true`,
    });
    // Each sink stores one record. Then three good ones, the bad one and another good one arrive in one batch.
    for (const { name, group, topic, good, bad } of SINKS) {
      await eventually(async () => assert.deepEqual(delivered(name), good.slice(0, 1)));
      await send(topic, good.slice(1).toSpliced(3, 0, bad));
      await hasFailed(name);
      assert.equal(await committed(group), "1");
    }
    const { connector, tasks } = JSON.parse(await ask(`${FAILING}/status`));
    assert.deepEqual([connector.state, tasks[0].trace.includes(PASSWORD)], ["RUNNING", true]);
    await eventually(async () => assert.deepEqual(await states(WORKING), ["RUNNING", "RUNNING"]));
    session = await opened({ brokers: kafka.brokers, "connect.url": url }, { timeout: TIMEOUT_MS });
    editor = await Editor.open({ brokers: kafka.brokers, "connect.url": url }, { timeout: TIMEOUT_MS });
    const connections = Object.entries({ kafka: url, dead: connectUrl(await freePort()) }).map(([name, url]) => ({
      name,
      system: "kafka",
      brokers: kafka.brokers,
      connect: { url },
    }));
    observer = createPlainObserver({
      profiles: [{ name: "p", agents: { mask: ["email"] }, connections }],
      timeoutMs: TIMEOUT_MS,
    });
  });

  after(async () => {
    await Promise.all([session?.close(), editor?.close(), observer?.dispose(), producer.disconnect()]);
    try {
      const names = [FAILING, WORKING, CONVERTING, TOLERANT];
      for (const name of names) await ask(name, "DELETE");
      await admin.deleteTopics({ topics: TOPICS });
      await Promise.allSettled(
        [TOPIC, ...names.map((name) => `connect-${name}`)].map((group) => admin.deleteGroups([group])),
      );
    } finally {
      await Promise.all([worker?.stop(), admin.disconnect()]);
    }
  });

  keepsTheContract(() => session, at("connectors", FAILING));

  it("shows the connector as failed, with the root cause first", async () => {
    assert.ok((await allNodes(session, at(), 10)).some(({ label }) => label === "Connectors"));
    assert.deepEqual(
      (await allNodes(session, at("connectors"), 1))
        .filter(({ label }) => label !== CONVERTING)
        .map((node) => [node.label, node.tone, detail(node)]),
      [
        [FAILING, "error", `FAILED · ${CAUSE} · sink · 0/1 tasks running`],
        [WORKING, undefined, "RUNNING · sink · 1/1 tasks running"],
      ],
    );
    const { json } = await document(session, "connectors", FAILING);
    assert.deepEqual([Object.entries(json)[0], json.state, json.topics], [["error", CAUSE], "FAILED", [TOPIC]]);
    assert.equal(facts(await session.describe(at("connectors", FAILING), NEVER))["Root cause"], CAUSE);
    assert.equal((await document(session, "connectors", WORKING)).json.group, TOPIC);
    assert.equal(await session.find(at("connectors", FAILING, "1"), NEVER), undefined);
  });

  it("masks the password in each document", async () => {
    for (const part of [[], ["0"], ["configuration"]]) {
      const { text } = await document(session, "connectors", FAILING, ...part);
      assert.ok(!text.includes(PASSWORD) && text.includes("//db/shop?password=•••&ssl=true"), text);
    }
  });

  it("gives the failure as the reason for the lag", () =>
    eventually(async () => {
      const {
        groups: [group],
      } = await runOperation(observer, TEXT_ADDRESSES, "lag", `cluster://p/kafka/groups/${GROUP}`, {});
      assert.deepEqual([group?.verdict.state, group?.lag], ["STOPPED", "5"]);
      assert.ok(group?.verdict.text.startsWith(`Task 0 of connector ${FAILING} failed: ${CAUSE}.`));
    }));

  it("keeps the masked fields of a quoted record from agents", async () => {
    const call = async (name: "lag" | "list" | "decode" | "describe", path: string) =>
      JSON.stringify(
        await runOperation(observer, { ...TEXT_ADDRESSES, isAgent: true }, name, `cluster://p/kafka/${path}`, {}),
      );
    const results = [
      await eventually(
        "the failure",
        () => call("lag", `groups/${GROUP}`),
        (result) => result.includes("Column address"),
      ),
      await call("list", "connectors"),
      await call("list", `connectors/${FAILING}`),
      await call("decode", `connectors/${FAILING}`),
      await call("describe", `connectors/${FAILING}`),
    ];
    for (const result of results) assert.ok(!result.includes("ana@") && !result.includes(PASSWORD), result);
  });

  it("reads the lag beside a dead Connect, and says what is unchecked", async () => {
    await assert.rejects(runOperation(observer, TEXT_ADDRESSES, "list", "cluster://p/dead/connectors", {}), {
      code: "unavailable",
      message: /Kafka Connect at .* refused/,
    });
    const { groups, unchecked } = await runOperation(
      observer,
      TEXT_ADDRESSES,
      "lag",
      `cluster://p/dead/groups/${GROUP}`,
      {},
    );
    assert.equal(groups[0]?.lag, "5");
    assert.match(unchecked.join(), /Kafka Connect at/);
  });

  /** What Consumer Lag shows for a group: its verdict, its sentence and its buttons. */
  async function shownInLag(group: string): Promise<string> {
    const { lag } = await observer.monitors();
    const [row] = (await lag.readOnce(at("groups", group), undefined, NEVER)).groups;
    assert.ok(row);
    return [say(rowWords(row)), say(headline(row)), ...listFixes(row)].join(" | ");
  }

  it("warns of a good record also without Connect's URL, by the name of the group", async () => {
    const plain = await Editor.open({ brokers: kafka.brokers }, { timeout: TIMEOUT_MS });
    try {
      const plan = planned(await plain.plan("skipRecord", at("groups", GROUP)));
      assert.match(plan, /This may be a good record\..* consumer\.override\.max\.poll\.records=1 /);
    } finally {
      await plain.close();
    }
  });

  for (const { name, group, good, bad, cause } of SINKS)
    it(`delivers every good record of ${name} if the advice is followed`, async () => {
      const skip = () => editor.plan("skipRecord", at("groups", group));
      await eventually(async () =>
        assert.match(await shownInLag(group), /restartConnector \| pauseConnector \| skipRecord$/),
      );
      const early = await skip();
      assert.ok(planned(early).includes(`Value: ${good[1]}`) && planned(early).includes(cause), planned(early));
      assert.match(planned(early), /^Skip the record at offset 1 .* This may be a good record\./);
      const [, setting = "", value = ""] = /Before you skip a record, set (\S+)=(\S+) /.exec(planned(early)) ?? [];

      const settings = JSON.parse(await ask(`${name}/config`));
      await putSink(worker.port, name, { ...settings, [setting]: value });
      await eventually(async () => assert.equal(await committed(group), "4"));
      await hasFailed(name);
      const late = await skip();
      assert.ok(planned(late).includes(`Value: ${bad}`), planned(late));
      assert.match(planned(late), /Check that the error is about this record\./);
      assert.doesNotMatch(planned(late), /Before you skip/);
      await apply(late);

      const restart = await editor.plan("restartConnector", at("connectors", name));
      assert.ok(planned(restart).startsWith(`Restart 1 failed task of ${name}?`) && planned(restart).includes(cause));
      assert.deepEqual(told(await apply(restart)), [`Connect reports ${name} as RUNNING · 1/1 tasks running.`]);
      await eventually(async () => assert.deepEqual(delivered(name), good));
    });

  it("sets aside only the record that cannot be converted, with the other advice", async () => {
    await putSink(worker.port, TOLERANT, {
      ...CONVERTING_SETTINGS,
      file: join(worker.dir, TOLERANT),
      "errors.tolerance": "all",
      "errors.deadletterqueue.topic.name": DEAD_LETTERS,
    });
    await eventually(async () => {
      assert.deepEqual(delivered(TOLERANT), NUMBERS);
      assert.equal((await admin.fetchTopicOffsets(DEAD_LETTERS))[0]?.high, "1");
    });
  });

  it("pauses and resumes a sink, which the lag calls paused without another result", async () => {
    const connector = at("connectors", WORKING);
    const check = async () => {
      const { groups } = await runOperation(observer, TEXT_ADDRESSES, "lag", `cluster://p/kafka/groups/${TOPIC}`, {});
      assert.equal(groups[0]?.verdict.state, "OK");
      assert.doesNotMatch(JSON.stringify(groups), /paused/i);
    };
    // Connect commits once a minute.
    await eventually(async () => assert.equal(await committed(TOPIC), "6"));
    await eventually(check);
    await assert.rejects(editor.plan("resumeConnector", connector), /neither paused nor stopped/);
    await assert.rejects(editor.plan("restartConnector", connector), /has no failed task/);
    const [first, second] = [
      await editor.plan("pauseConnector", connector),
      await editor.plan("pauseConnector", connector),
    ];
    assert.deepEqual(await states(WORKING), ["RUNNING", "RUNNING"]);
    assert.deepEqual(told(await apply(first)), [`Connect reports ${WORKING} as PAUSED · 0/1 tasks running.`]);
    assert.deepEqual(await states(WORKING), ["PAUSED", "PAUSED"]);
    await assert.rejects(apply(second), { code: "changed" });
    await eventually(async () =>
      assert.match(await shownInLag(TOPIC), /^Paused · OK \| .* is paused\..* \| resumeConnector$/),
    );
    await check();

    const [input] = await editor.form("resumeConnector", at());
    assert.deepEqual(
      input?.options?.map(({ value }) => value),
      [WORKING],
    );
    await editor.do("resumeConnector", at(), { connector: WORKING });
    assert.deepEqual(await states(WORKING), ["RUNNING", "RUNNING"]);
  });

  it("names Connect's stop in each edit of a paused sink's group, and resumes the stopped sink with its tasks", async () => {
    const group = at("groups", TOPIC);
    await editor.do("pauseConnector", at("connectors", WORKING));
    await producer.send({ topic: TOPIC, messages: [{ value: "{}" }] });
    const advice = /Stop the connector .* with PUT \/connectors\/(\S+) /;
    await assert.rejects(editor.form("resetOffsets", group), advice);
    await assert.rejects(editor.form("resetOffset", group, at("topics", TOPIC, "0")), advice);
    await assert.rejects(editor.plan("deleteGroup", group), advice);
    const skip = await editor.plan("skipRecord", group);
    const skipping = apply(skip);
    await ask(advice.exec(planned(skip))?.[1] ?? assert.fail(planned(skip)), "PUT");
    assert.deepEqual(told(await skipping), [`${TOPIC} continues at offset 7 of ${TOPIC}/0.`]);
    await eventually(async () => assert.deepEqual(await states(WORKING), ["STOPPED"]));
    await eventually(async () =>
      assert.match(await shownInLag(TOPIC), /^Paused · .* \| .* is stopped\..* \| resumeConnector$/),
    );
    assert.deepEqual(told(await editor.do("resumeConnector", at("connectors", WORKING))), [
      `Connect reports ${WORKING} as RUNNING · 1/1 tasks running.`,
    ]);
    assert.deepEqual(await states(WORKING), ["RUNNING", "RUNNING"]);
  });
});
