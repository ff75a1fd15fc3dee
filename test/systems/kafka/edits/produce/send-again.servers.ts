// @needs kafka @core

import assert from "node:assert/strict";
import { servers } from "../../../../../dev/servers/shared";
import { utf8 } from "../../../../../src/core/bytes";
import { planLines } from "../../../../../src/core/edits/edit-plan";
import { SentRecords } from "../../../../../src/observer/edits/transfer/sent-records";
import { planned } from "../../../../support/editor";
import { say } from "../../../../support/session";
import { at } from "../../opened";
import { Tools } from "../../tools";
import { apply, Editor } from "../editor";

const { kafka } = servers();
const tools = new Tools(kafka);
const newTopic = tools.topicFactory("send-again");

describe("sending records again to a real Kafka", () => {
  let editor: Editor;

  before(async () => {
    editor = await Editor.open({ brokers: kafka.brokers });
  });

  after(async () => {
    await editor?.close();
    await tools.cleanUp();
  });

  it("sends more records than a panel loads, and continues after a stop without sending one twice", async () => {
    const topic = await newTopic("many", 1, { "max.message.bytes": "100000" });
    for (let batch = 0; batch < 3; batch++)
      await tools.produce(
        topic,
        Array.from({ length: 4_000 }, (_, nth) => ({ value: `${nth}` })),
      );
    const content = await editor.export({ places: [at("topics", topic)] });
    const plan = await editor.planImport(content, at(), { copiedFrom: at(), sendAgain: {} });
    assert.equal(say(plan.question), "Send 12,000 records again?");
    const stop = new AbortController();
    const { failed, rest } = await plan.apply(() => stop.abort(), stop.signal);
    assert.deepEqual(failed, []);
    assert.ok(rest);
    assert.equal((await apply(rest)).rest, undefined);
    assert.deepEqual(Object.values(await tools.offsets(topic, -1)), ["24000"]);
  });

  it("says which records were sent to the same topic before, also after a restart, and can skip them", async () => {
    const [dead, topic, other] = [await newTopic("twice-dead"), await newTopic("twice"), await newTopic("scratch")];
    const headers = { "kafka_dlt-original-topic": topic };
    const letters = [..."abc"].map((value) => ({ value, headers }));
    await tools.produce(dead, letters);
    let stored = "null";
    const load = () => JSON.parse(stored);
    const store = async (sends: unknown) => {
      stored = JSON.stringify(sends);
    };
    const openHistory = () => new SentRecords({ load, store }).openHistory(at(), at());
    const plan = async (values: string, skipsSent = false) => {
      const records = (await editor.records(dead)).filter(({ value }) =>
        values.includes(`${Buffer.from(value ?? [])}`),
      );
      return editor.planSend(records, { returnsAs: "firstAttempt", history: openHistory(), skipsSent });
    };
    const first = await plan("ac");
    assert.equal(first.repeats, undefined);
    await apply(first);
    assert.equal((await plan("ac")).repeats, "all");
    const single = await plan("a");
    assert.equal(single.repeats, "single");
    assert.match(planLines(single).map(say).join("\n"), /^This record was already sent at \d/);
    const again = await plan("abc");
    assert.equal(again.repeats, "some");
    assert.match(planned(again), /2 of these were already sent, last at \d/);
    await apply(await plan("abc", true));
    const values = (await editor.records(topic)).map(({ value }) => `${Buffer.from(value ?? [])}`);
    assert.deepEqual(values.sort(), ["a", "b", "c"]);

    const content = await editor.export({ places: [at("topics", dead)] });
    const elsewhere = await editor.planImport(content, other, {
      copiedFrom: at(),
      sendAgain: { history: openHistory() },
    });
    assert.equal(elsewhere.repeats, undefined);
    await newTopic("twice-dead");
    await tools.produce(dead, letters);
    assert.equal((await plan("abc")).repeats, undefined, "The topic is a new one, whose offsets begin again.");
  });

  it("returns a dead letter to where it failed last, if asked without its retry headers", async () => {
    const [dead, topic] = [await newTopic("dead"), await newTopic("original", 3)];
    const headers = {
      tenant: "a",
      "kafka_dlt-original-topic": ["an-earlier-topic", topic],
      "kafka_dlt-original-partition": [Buffer.of(0, 0, 0, 1), Buffer.of(0, 0, 0, 2)],
      "kafka_exception-message": "failed",
      "retry_topic-attempts": Buffer.of(0, 0, 0, 4),
    };
    await tools.produce(dead, [{ value: "order", headers }]);
    const records = await editor.records(dead);
    assert.match(planned(await editor.planSend(records, { returnsAs: "unchanged" })), /Spring does not retry/);
    const plan = await editor.planSend(records, { returnsAs: "firstAttempt" });
    assert.doesNotMatch(planned(plan), /Spring/);
    await apply(plan);
    const copies = await editor.records(topic);
    assert.deepEqual(
      copies.map((copy) => [copy.partition, copy.headers.map(({ key }) => utf8(key))]),
      [[2, ["tenant"]]],
    );
    await assert.rejects(editor.planSend(copies, { returnsAs: "unchanged" }), /No header of \S+\/2@0/);
  });
});
