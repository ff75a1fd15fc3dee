// @needs kafka @core

import assert from "node:assert/strict";
import { servers } from "../../../../../dev/servers/shared";
import type { SendTarget, SentRecord } from "../../../../../src/core/contract/edit";
import { NEVER, say } from "../../../../support/session";
import { Tools } from "../../tools";
import { Editor } from "../editor";

const { kafka } = servers();
const tools = new Tools(kafka);
const [SOURCE, TARGET] = ["send-again.servers", "send-again.servers-target"];

describe("sending records again to a real Kafka", () => {
  let editor: Editor;

  const recordOf = (at: number, headers: Readonly<Record<string, string>> = {}): SentRecord => ({
    name: `${SOURCE}/0@${at}`,
    origin: editor.origin,
    topic: SOURCE,
    partition: 0,
    offset: BigInt(at),
    key: Buffer.from(`key ${at}`),
    value: at % 5 ? Buffer.from([0xff, at % 256]) : null,
    headers: Object.entries(headers).map(([key, value]) => ({ key: Buffer.from(key), value: Buffer.from(value) })),
  });

  before(async () => {
    await tools.createTopics({ topic: SOURCE, numPartitions: 1 }, { topic: TARGET, numPartitions: 3 });
    editor = await Editor.open({ brokers: kafka.brokers });
  });

  after(async () => {
    await editor?.close();
    await tools.cleanUp();
  });

  const ends = async (topic: string) =>
    Object.values(await tools.offsets(topic, -1)).reduce((sum: number, end) => sum + Number(end), 0);
  const plan = (records: readonly SentRecord[], to: SendTarget) => editor.planSend(records, to);

  it("writes each once, in few requests, where Java's producer would", async () => {
    const records = Array.from({ length: 1_700 }, (_, at) => recordOf(at, { trace: `${at}` }));
    const planned = await plan(records, { to: "topic", topic: TARGET });
    assert.equal(say(planned.question), "Send 1,700 records again?");
    const { done, rest } = await planned.apply(() => {}, NEVER);
    assert.deepEqual([done.map(say), rest], [["Sent 1,700 records."], undefined]);
    assert.equal(await ends(TARGET), 1_700);
  });

  it("finds the topic of a dead letter in its header, and says which header is missing", async () => {
    const before = await ends(TARGET);
    const dead = recordOf(1, { "kafka_dlt-original-topic": TARGET });
    await (await plan([dead], { to: "original" })).apply(() => {}, NEVER);
    assert.equal(await ends(TARGET), before + 1);
    await assert.rejects(plan([recordOf(2)], { to: "original" }), /No header of send-again.servers\/0@2/);
  });

  it("stops half-way when it is cancelled, and goes on from there without sending one twice", async () => {
    const before = await ends(SOURCE);
    const planned = await plan(
      Array.from({ length: 2_000 }, (_, at) => recordOf(at)),
      { to: "own" },
    );
    const stop = new AbortController();
    const { left, rest } = await planned.apply(() => stop.abort(), stop.signal);
    assert.ok(rest, left.map(say).join());
    const sent = (await ends(SOURCE)) - before;
    assert.ok(sent > 0 && sent < 2_000, `${sent}`);
    const after = await rest.apply(() => {}, NEVER);
    assert.equal(after.rest, undefined);
    assert.equal(await ends(SOURCE), before + 2_000);
  });
});
