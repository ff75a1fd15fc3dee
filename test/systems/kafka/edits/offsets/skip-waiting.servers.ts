// @needs kafka @gate
// The consumers run in a JVM, because only Kafka's own client has the new protocol and static members.
import assert from "node:assert/strict";
import { Actors } from "../../../../../dev/servers/actors/actors";
import { servers } from "../../../../../dev/servers/shared";
import { planned, told } from "../../../../support/editor";
import { eventually } from "../../../../support/eventually";
import { say } from "../../../../support/session";
import { at } from "../../opened";
import { Tools } from "../../tools";
import { apply, Editor } from "../editor";

const TOPIC = "edits.skip-waiting";
const HIDDEN = /Stop the consumers of \S+ first, or their next commit undoes this change\./;

describe("skipping a record of a group with members", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const admin = tools.client.admin();
  const groups: string[] = [];
  let actors: Actors;
  let editor: Editor;

  before(async () => {
    await Promise.all([admin.connect(), tools.createTopics({ topic: TOPIC, numPartitions: 1 })]);
    await tools.produce(
      TOPIC,
      ["a", "poison", "unseen", "d"].map((value) => ({ value })),
    );
    actors = await Actors.start(kafka);
    editor = await Editor.open({ brokers: kafka.brokers });
  });

  after(async () => {
    await Promise.all([actors?.stop(), editor?.close()]);
    await admin.deleteGroups(groups).catch(() => {});
    await Promise.all([admin.disconnect(), tools.cleanUp()]);
  });

  const committed = async (groupId: string) =>
    (await admin.fetchOffsets({ groupId, topics: [TOPIC] }))[0]?.partitions[0]?.offset;

  const consume = (group: string, name: string, config: Readonly<Record<string, string>>) =>
    actors.tell({
      do: "consume",
      name,
      topics: [TOPIC],
      commits: 0,
      poll: 100,
      config: { "group.id": group, "client.id": name, ...config },
    });

  const commitAs = (name: string, offset: number) =>
    actors.tell({ do: "change", name, seek: [{ topic: TOPIC, partition: 0, offset }] });

  /** Starts a consumer that is stuck at offset 1, and a skip that waits for it. */
  async function startSkip(name: string, config: Readonly<Record<string, string>> = {}, own = editor) {
    const group = `${TOPIC}-${name}`;
    groups.push(group);
    await consume(group, name, config);
    await commitAs(name, 1);
    const plan = await own.plan("skipRecord", [at("groups", group), at("topics", TOPIC, "0")]);
    assert.match(
      planned(plan),
      new RegExp(`\\? You must stop all consumers of the group.*: ${name} \\(.*Value: poison `),
    );
    assert.match(planned(plan), /This may be a good record\. A consumer that commits in batches/);
    assert.doesNotMatch(planned(plan), HIDDEN);
    const stop = new AbortController();
    let step = "";
    const report = plan
      .apply(({ text }) => {
        step = say(text);
      }, stop.signal)
      .then((outcome) => told(outcome).join(), String);
    /** Waits for a step that is reported from now on. */
    const shows = (words: string) => {
      step = "";
      return eventually(async () => assert.ok(step.includes(words), step));
    };
    await shows(`Waiting for you to stop ${name} (`);
    return { group, report, shows, stop };
  }

  for (const protocol of ["classic", "consumer"]) {
    it(`commits once a ${protocol} group is empty`, async () => {
      const { group, report } = await startSkip(protocol, { "group.protocol": protocol });
      assert.equal(await committed(group), "1");
      await actors.tell({ do: "end", name: protocol });
      assert.equal(await report, `${group} continues at offset 2 of ${TOPIC}/0.`);
      assert.equal(await committed(group), "2");
    });
  }

  it("skips nothing if the consumer commits before it leaves", async () => {
    const { group, report } = await startSkip("leaving", { "group.protocol": "consumer" });
    await commitAs("leaving", 2);
    await actors.tell({ do: "end", name: "leaving" });
    assert.match(await report, /offset 1 of .* was not skipped\. The committed offset has moved to 2/);
    assert.equal(await committed(group), "2");
  });

  it("waits for a member that has not left, names its replacement, and can be canceled", async () => {
    const config = { "group.instance.id": "static", "session.timeout.ms": "600000" };
    const { group, report, shows, stop } = await startSkip("static", config);
    await actors.tell({ do: "end", name: "static", leave: false });
    await shows("Waiting for you to stop static (");
    await consume(group, "replacement", config);
    await shows("A consumer has started again: static (");
    stop.abort();
    assert.match(await report, /^Canceled\. The record at offset 1 of .* was not skipped\.$/);
    await actors.tell({ do: "end", name: "replacement" });
    assert.equal(await committed(group), "1");
  });

  it("says in each edit that a consumer with assign() cannot be seen, and does not claim that it continues", async () => {
    const [name, group] = ["assigning", `${TOPIC}-assigning`];
    groups.push(group);
    await actors.tell({
      do: "consume",
      name,
      topics: [TOPIC],
      assign: true,
      commits: 0,
      config: { "group.id": group },
    });
    await commitAs(name, 1);
    const targets = [at("groups", group), at("topics", TOPIC, "0")];
    const skip = await editor.plan("skipRecord", targets);
    const others = [
      await editor.plan("resetOffset", targets, { to: "latest" }),
      await editor.plan("resetOffsets", at("groups", group), { topic: "", to: "latest" }),
      await editor.plan("deleteGroup", at("groups", group)),
    ];
    for (const plan of [skip, ...others]) assert.match(planned(plan), HIDDEN);
    assert.match(told(await apply(skip)).join(), /^Offset 2 of .* still running will overwrite it\.$/);
    await commitAs(name, 1);
    assert.equal(await committed(group), "1");
    await actors.tell({ do: "end", name });
  });

  it("ends with its session, as when the profile becomes read-only", async () => {
    const own = await Editor.open({ brokers: kafka.brokers });
    const { group, report } = await startSkip("closed", { "group.protocol": "consumer" }, own);
    await own.close();
    assert.match(await report, /was not skipped/);
    await actors.tell({ do: "end", name: "closed" });
    assert.equal(await committed(group), "1");
  });
});
