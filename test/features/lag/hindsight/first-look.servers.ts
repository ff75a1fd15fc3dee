// @needs kafka @gate

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "kafkajs";
import type { GroupLag } from "../../../../src/features/lag/snapshot";
import { eventually } from "../../../support/eventually";
import { say } from "../../../support/session";
import { Watched } from "../watched";
import type { Range } from "./readings";

/** Long enough for a point of the curve to fall into it. */
const OUTAGE_MS = 12_000;

/** The period in which the effects of a step took place. */
async function measure(step: () => Promise<unknown>): Promise<Range> {
  const began = Date.now();
  await step();
  return [began, Date.now()];
}

function assertDuring(time: number | undefined, [from, to]: Range): void {
  assert.ok(time && time >= from && time <= to, `${time} is not from ${from} to ${to}`);
}

const readStory = (group: GroupLag) => group.story?.(Date.now() - 3_600_000) ?? assert.fail("The group has no story.");

/** Four groups read 10 records. One then hangs, one goes down, and 10 more records arrive, of which one is malformed. */
describe("the first look at real groups, after their trouble began", () => {
  let all: Watched;
  let admin: Admin;
  let periods: Readonly<Record<"start" | "leave" | "write" | "back", Range>>;

  const waitForCommit = (group: string, offset: string) =>
    eventually(async () => {
      const [topic] = await admin.fetchOffsets({ groupId: all.name(group) });
      assert.equal(topic?.partitions[0]?.offset, offset);
    });

  before(async () => {
    all = await Watched.start("first-look.servers");
    admin = all.tools.client.admin();
    await Promise.all([admin.connect(), all.topics(["orders", 1])]);
    const { actors } = all;
    const topic = all.name("orders");
    await actors.tell({ do: "fill", topic, count: 10 });
    await actors.tell({
      do: "crash",
      name: "crashes",
      topic,
      backoff: 1_000,
      config: { "group.id": all.name("crashes") },
    });
    const config = { "max.poll.interval.ms": "3600000" };
    const begin = (group: string, offset: string) =>
      all.consume(group, "orders", { config }).then(() => waitForCommit(group, offset));
    const start = await measure(() => Promise.all(["healthy", "hangs", "was-down"].map((group) => begin(group, "10"))));
    await actors.tell({ do: "change", name: "hangs", polling: false });
    const leave = await measure(async () => {
      await actors.tell({ do: "end", name: "was-down" });
      await eventually(async () =>
        assert.equal((await admin.describeGroups([all.name("was-down")])).groups[0]?.state, "Empty"),
      );
    });
    const write = await measure(() => actors.tell({ do: "fill", topic, count: 10, values: [..."123{567890"] }));
    await Promise.all([waitForCommit("healthy", "20"), waitForCommit("crashes", "13"), sleep(OUTAGE_MS)]);
    periods = { start, leave, write, back: await measure(() => begin("was-down", "20")) };
  });

  after(async () => {
    await admin?.disconnect();
    await all?.stop();
  });

  it("lists an outage that has ended, and draws its lag", async () => {
    const group = await all.lookOnce("was-down");
    assert.equal(group.verdict.state, "OK");
    const { events, points } = readStory(group);
    const outage = events.find(({ kind }) => kind === "outage");
    assert.equal(outage?.isTrouble, true, JSON.stringify(events));
    assertDuring(outage.from, periods.leave);
    assertDuring(outage.to, periods.back);
    const during = points.filter(({ at }) => at > periods.write[1] && at < periods.back[0]);
    assert.deepEqual(new Set(during.map(({ lag }) => lag)), new Set([10]));
  });

  it("says that a hanging consumer is stalled, and when it last made progress", async () => {
    const { verdict } = await all.lookOnce("hangs");
    assert.equal(verdict.state, "STALLED", say(verdict.text));
    assertDuring(verdict.lastProgressAt, periods.start);
  });

  it("gives one steady finding for a crash loop, with the malformed record", async () => {
    await eventually("enough restarts", async () => Boolean((await all.lookOnce("crashes")).verdict.rejoins));
    for (let looks = 0; looks < 5; looks++) {
      const group = await all.lookOnce("crashes");
      assert.deepEqual([group.verdict.state, Boolean(group.verdict.rejoins)], ["STALLED", true]);
      const lasting = readStory(group).events.filter(({ to }) => to === undefined);
      assert.deepEqual(lasting.map(({ kind, position }) => [kind, position?.offset]).sort(), [
        ["restarts", undefined],
        ["stall", 13n],
      ]);
      await sleep(200);
    }
  });

  it("says that a healthy group is OK, and has always had members", async () => {
    const group = await all.lookOnce("healthy");
    assert.equal(group.verdict.state, "OK");
    const spans = readStory(group).members.filter(({ to }) => to > periods.start[1]);
    assert.deepEqual(
      spans.map(({ hasMembers }) => hasMembers),
      [true],
    );
    assertDuring(spans[0]?.from, periods.start);
  });
});
