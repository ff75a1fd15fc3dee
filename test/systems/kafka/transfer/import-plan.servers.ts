// @needs kafka python @gate

import assert from "node:assert/strict";
import { crc32 } from "node:zlib";
import { servers } from "../../../../dev/servers/shared";
import { requireAccepted } from "../../../../src/core/edits/side-losses";
import { inEnglish } from "../../../../src/core/text";
import { DAY_MS } from "../../../../src/core/time-units";
import { planned, told } from "../../../support/editor";
import { NEVER, say } from "../../../support/session";
import { apply, Editor, toExport } from "../edits/editor";
import { Librdkafka } from "../librdkafka";
import { at } from "../opened";
import { Tools } from "../tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const client = new Librdkafka(tools.bootstrap);
const newTopic = tools.topicFactory("import-plan");
const ANY_FUTURE = { "message.timestamp.after.max.ms": `${2n ** 63n - 1n}` };

/** Lines of equal length, so that two files differ in nothing but their bytes. */
const listValues = (month: string, length: number) =>
  Array.from({ length }, (_, nth) => `${month} ${String(nth).padStart(5, "0")}`);

describe("what an import into a topic foresees", () => {
  let editor: Editor;

  before(async () => {
    editor = await Editor.open({ brokers: kafka.brokers });
  });

  after(async () => {
    await editor.close();
    await tools.cleanUp();
  });

  it("warns that a timestamp in the future stops retention", async () => {
    const [expiring, endless] = [
      await newTopic("future", 1, { ...ANY_FUTURE, "retention.ms": "86400000" }),
      await newTopic("endless", 1, { ...ANY_FUTURE, "retention.ms": "-1" }),
    ];
    const times = [Date.now() * 1_000, Date.now() + 60_000, Date.now()];
    const file = toExport(times.map((timestamp) => ({ timestamp, value: "v" })));
    assert.match(
      planned(await editor.planImport(file, expiring)),
      /1 record has a timestamp in the future.*New timestamps/,
    );
    assert.doesNotMatch(planned(await editor.planImport(file, expiring, { newTimestamps: true })), /in the future/);
    assert.doesNotMatch(planned(await editor.planImport(file, endless)), /in the future/);
  });

  it("writes records that retention would delete at once only if that is chosen, or with new timestamps", async () => {
    const topic = await newTopic("expired", 1, { "retention.ms": `${7 * DAY_MS}` });
    const [started, old, recent] = [Date.now(), Date.now() - 30 * DAY_MS, Date.now() - DAY_MS];
    const file = toExport([old, recent].map((timestamp) => ({ timestamp, value: "v" })));
    const plan = await editor.planImport(file, topic);
    assert.throws(() => requireAccepted(plan.sideLosses), /1 record is older than the retention of 7 d/);
    assert.equal(plan.hasExpiredRecords, true);
    const renewing = await editor.planImport(file, topic, { newTimestamps: "expired" });
    assert.deepEqual(renewing.sideLosses, []);
    assert.match(planned(renewing), /1 record gets the time of the import/);
    await apply(renewing);
    const [first = 0, second] = (await client.read(topic)).map(({ timestamp }) => Number(timestamp));
    assert.deepEqual([first >= started, second], [true, recent]);
    for (const [name, value] of Object.entries({ "retention.ms": "-1", "message.timestamp.type": "LogAppendTime" }))
      assert.deepEqual(
        (await editor.planImport(file, await newTopic("kept", 1, { "retention.ms": `${DAY_MS}`, [name]: value })))
          .sideLosses,
        [],
      );
  });

  it("takes records that push a partition beyond retention.bytes for a loss, but not its usual turnover", async () => {
    const topic = await newTopic("full", 1, { "retention.bytes": "100000" });
    const listLosses = async (bytes: number) =>
      (await editor.planImport("v".repeat(bytes), topic)).sideLosses?.map(({ kind }) => kind);
    assert.deepEqual([await listLosses(60_000), await listLosses(120_000)], [[], ["expiry"]]);
    await tools.produce(topic, [{ value: "v".repeat(120_000) }]);
    assert.deepEqual([await listLosses(100), await listLosses(60_000)], [[], ["expiry"]]);
  });

  it("takes a retention that deletes stored records for a loss that must be chosen", async () => {
    const topic = await newTopic("shorter");
    await tools.produce(topic, [{ value: "v", timestamp: `${Date.now() - 2 * DAY_MS}` }]);
    const listLosses = async (value: string) => {
      const answers = { setting: "retention.ms", "retention.ms": value };
      const { sideLosses } = await editor.edits.plan("changeConfig", [at("topics", topic)], answers, NEVER);
      return sideLosses?.map(({ kind }) => kind);
    };
    assert.deepEqual([await listLosses("3 d"), await listLosses("1 d")], [[], ["expiry"]]);
  });

  it("stops before a key that another client writes during an import, but not for its own or other keys", async () => {
    const topic = await newTopic("contested", 1, { "cleanup.policy": "compact", "max.message.bytes": "1000" });
    const lines = [..."aaab"].map((key) => ({ key, value: "v".repeat(600) }));
    const plan = await editor.planImport(toExport(lines), topic);
    await tools.produce(
      topic,
      [..."bc"].map((key) => ({ key, value: "theirs" })),
    );
    const outcome = await apply(plan);
    assert.match(told(outcome).join(" "), /Sent 3 of 4 records.*Another client has written these keys.*: b\./);
    assert.ok(outcome.rest);
    assert.equal(say(outcome.rest.button), "Import Anyway");
    await tools.produce(topic, [{ key: "b", value: "theirs again" }]);
    assert.deepEqual(told(await apply(outcome.rest)), ["Sent 1 record."]);
  });

  it("checks the size of a record in the codec of the topic", async () => {
    const values = ["a", "b", "c".repeat(1_500_000), "d"];
    const plan = async (codec: string) =>
      editor.planImport(values.join("\n"), await newTopic(codec, 1, { "compression.type": codec }));
    await assert.rejects(plan("uncompressed"), /Line 3 .*max\.message\.bytes.*uncompressed/);
    assert.match(planned(await plan("lz4")), /1 record fits max\.message\.bytes only with gzip.* lz4/);
    for (const codec of ["gzip", "producer"]) {
      const fitting = await plan(codec);
      assert.doesNotMatch(planned(fitting), /max\.message\.bytes/);
      assert.deepEqual(told(await apply(fitting)), ["Sent 4 records."]);
    }
  });

  it("counts the keys of a grown topic that end with an older value in a compacted one", async () => {
    const [source, target] = [
      await newTopic("grown", 48),
      await newTopic("latest", 3, { "cleanup.policy": "compact" }),
    ];
    const now = Date.now();
    const write = (value: string, partitions: number, time: number) =>
      Array.from({ length: 300 }, (_, nth) => ({
        ...{ key: `${nth}`, value, headers: [] },
        ...{ partition: nth % partitions, timestamp: `${time + nth}` },
      }));
    await client.write(source, [...write("old", 40, now - 2_000), ...write("new", 48, now - 1_000)]);
    const file = await editor.export({ places: [at("topics", source)] });
    const plan = await editor.planImport(file, target);
    await apply(plan);
    const latest = new Map((await client.read(target)).map(({ key, value }) => [key, value]));
    const outdated = [...latest.values()].filter((value) => value === "old").length;
    assert.match(planned(plan), new RegExp(`: ${outdated} keys end with an older value`));
    const same = await newTopic("same", 48, { "cleanup.policy": "compact" });
    assert.doesNotMatch(planned(await editor.planImport(file, same)), /older value/);
    const unordered = toExport([2, 1].map((age) => ({ partition: 7, key: "k", value: "v", timestamp: now + age })));
    assert.doesNotMatch(planned(await editor.planImport(unordered, at("topics", target, "0"))), /older value/);
  });

  it("refuses the position of another file whose records have the same sizes", async () => {
    const topic = await newTopic("months", 1, { "max.message.bytes": "1000" });
    const stop = new AbortController();
    const plan = await editor.planImport(listValues("jan", 200).join("\n"), topic);
    const resumeAt = /--resume-at (\S+)/.exec(told(await plan.apply(() => stop.abort(), stop.signal)).join(" "))?.[1];
    await assert.rejects(editor.planImport(listValues("feb", 200).join("\n"), topic, { resumeAt }), /does not belong/);
    const rest = await editor.planImport(listValues("jan", 200).join("\n"), topic, { resumeAt });
    await apply(rest);
    assert.deepEqual(await client.values(topic), listValues("jan", 200));
  });

  it("refuses a position of release 0.4.0, which also fits another file", async () => {
    const topic = await newTopic("released");
    const described = await tools.tool("TopicCommand", ["--describe", "--topic", topic]);
    // As that release computes it: FNV-1a of each record's partition, size and time, then the topic, then the counts.
    let digest = 0;
    for (const value of [1, 4, 0, 1, 4, 0, 1, 4, 0]) digest = Math.imul(digest ^ value, 0x01000193);
    digest = crc32(`${topic} ${/TopicId: (\S+)/.exec(described)?.[1]}`, digest >>> 0);
    const resumeAt = `${crc32("2-0", digest).toString(36)}_2-0`;
    await assert.rejects(editor.planImport("a\nb\nc", topic, { resumeAt }), /does not belong/);
  });

  it("tells positions from which a killed import loses nothing, and repeats no more than it says", async () => {
    const topic = await newTopic("killed", 2, { "max.message.bytes": "5000" });
    const values = listValues("jan", 5_000);
    const advice: string[] = [];
    // It ends without a report just before the third position, which is the worst moment.
    const dying = await editor.planImport(values.join("\n"), topic, {
      onResumable(line) {
        if (advice.length === 2) throw new Error("killed");
        advice.push(inEnglish(line));
      },
    });
    await assert.rejects(apply(dying));
    const [, limit = "", resumeAt] = /up to ([\d,]+) records .* --resume-at (\S+)$/.exec(advice[1] ?? "") ?? [];
    await apply(await editor.planImport(values.join("\n"), topic, { resumeAt }));
    const all = await client.values(topic);
    assert.deepEqual([...new Set(all)].sort(), values);
    assert.equal(limit, "1,000");
    assert.ok(all.length > 5_000 && all.length <= 6_000, `${all.length} records`);
  });
});
