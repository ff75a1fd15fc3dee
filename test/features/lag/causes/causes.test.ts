// @needs nothing @gate
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { inEnglish } from "../../../../src/core/text";
import { CAUSES } from "../../../../src/features/lag/causes/causes";
import { apiLag, withoutKeys } from "../../../../src/observer/operations/lag";
import { type Offsets, type Script, steady, toTime, World } from "../past/world";
import { member } from "../scenario";
import { assigned, explain, looping, slow } from "./scripts";

describe("the cause of restarts", () => {
  it("is the time limit in every phase after the first rejoin, with one lasting stall", async () => {
    for (let second = 502; second < 1_800; second += 70) {
      const group = await new World(looping(303, 400), second).look();
      const stalls = group.story?.(0).events.flatMap(({ kind, from, to }) => (kind === "stall" ? [from, to] : []));
      assert.deepEqual(
        [group.verdict.state, group.cause?.id, stalls],
        ["STALLED", "time-limit", [toTime(100), undefined]],
        `${second}`,
      );
    }
    assert.match(await explain({ ...looping(303, 400), client: "rdkafka" }), /max\.poll\.interval\.ms of 5 min/);
    assert.match(
      await explain({ ...looping(30, 40, 30_000, "session"), client: "kafkajs" }),
      /sessionTimeout of 30 s.*heartbeat/,
    );
  });

  it("is the time limit before the first rejoin too, and admits that a hang looks the same", async () => {
    assert.match(await explain(looping(303, 5_000)), /^time-limit: .*probably.*hangs looks the same/);
  });

  it("is the time limit for a static member, which stays for one more session", async () => {
    const limit = () => ({ kind: "poll", ms: 300_000, graceMs: 45_000 }) as const;
    for (const script of [looping(345, 400), looping(320, 320)])
      assert.match(await explain({ ...script, limit }), /^time-limit/);
  });

  it("is no stall just after a crashed KafkaJS consumer has been started again", async () => {
    assert.notEqual((await new World(looping(30, 70, 30_000, "session"), 172).look()).verdict.state, "STALLED");
  });

  it("is a bad record if members leave earlier, or their successors wait for the session to end", async () => {
    for (const script of [looping(2, 10), looping(30, 30, 30_000, "session")])
      assert.match(await explain(script), /^bad-record/);
  });

  it("is no bad record if a member leaves long after its limit, or two are dropped in turn", async () => {
    const inTurn: Script = {
      ...looping(30, 30, 30_000, "session"),
      members: (s) => (s < 100 ? ["a", "b"] : [`m${Math.floor((s - 100) / 30)}`]),
    };
    for (const script of [looping(32, 32, 20_000), inTurn]) {
      const { cause, checked } = await new World(script, 1_002).look();
      assert.deepEqual([cause?.id, checked?.mayBeSlow], [undefined, true]);
    }
  });

  it("is not given for a lost session without a rejoin, after the limit was raised, or without the server's past", async () => {
    const raised: Script = {
      ...looping(303, 400),
      limit: (id) => ({ kind: "poll", ms: id === "m2" ? 900_000 : 300_000 }),
    };
    for (const script of [looping(30, 5_000, 30_000, "session"), raised, { ...looping(303, 400), isDenied: true }])
      assert.equal(await explain(script), "none");
  });
});

describe("the cause of a stall without restarts", () => {
  const staying = (ms: number): Script => ({ partitions: [steady(600)], limit: () => ({ kind: "poll", ms }) });

  it("is a bad record if the member outlasts its limit, or keeps up elsewhere", async () => {
    assert.match(await explain(staying(300_000)), /^bad-record: .*still polls/);
    assert.match(await explain({ partitions: [steady(600), steady()] }), /^bad-record: .*other partitions/);
  });

  it("is the codec if that is new, or the member if only its partitions stand", async () => {
    const source = { findNewCodec: async () => "snappy" };
    assert.match(await explain({ ...staying(300_000), source }), /^new-compression: .*snappy/);
    assert.match(
      await explain(assigned([[0], [1, 2]], [steady(), steady(600), steady(600)])),
      /^stalled-member: m1#m1 /,
    );
  });

  it("is unknown within the limit, or if that may be the rebalance timeout of a Go client", async () => {
    assert.deepEqual([await explain(staying(900_000)), await explain(staying(60_000))], ["none", "none"]);
  });
});

describe("the cause of a growing lag", () => {
  const hot = (count: number): Script => ({
    ...assigned([[0], [1], [2]], [steady(), slow(100, 40), steady()]),
    source: { findTopKey: async () => ({ key: "ann@example.org", count, sampled: 200 }) },
  });
  const cases: [string, Script, RegExp][] = [
    [
      "idle members",
      assigned([[0], [1], [], [], []]),
      /^too-few-partitions: 3 of 5 members have no partition.*will not help/,
    ],
    ["one member for each partition", assigned([[0], [1]]), /^too-few-partitions: .*will not help/],
    [
      "one member that could handle two of six partitions",
      assigned([[0, 1, 2, 3, 4, 5]]),
      /^too-few-members: .*about 3 members/,
    ],
    [
      "one member that could not handle one partition",
      assigned([[0, 1]]),
      /^too-few-members: .*Even one member for each/,
    ],
    ["an uneven assignment", assigned([[0, 1, 2], []]), /^uneven-assignment: .*3 partitions, and another 0/],
    ["one frequent key", hot(184), /^hot-key: 184 of 200 .* orders\/1 .*ann@example/],
    ["many keys in a hot partition", hot(9), /^hot-partition/],
    [
      "members that come and go",
      { ...looping(20, 20), partitions: [slow(10, 4)] },
      /^unstable-members: .*30 times.*10\.0\.0\.1/,
    ],
    [
      "one slow member beside one that keeps up",
      assigned(
        [
          [0, 1],
          [2, 3],
        ],
        [slow(10, 4), slow(10, 4), steady(), steady()],
      ),
      /^slow-member: m0#m0 /,
    ],
    ["a hot partition beside a single other one", assigned([[0], [1]], [steady(), slow(100, 40)]), /^hot-partition/],
    [
      "a member that commits between its drops",
      { ...looping(63, 80, 60_000), partitions: [slow(10, 4)] },
      /^time-limit/,
    ],
    [
      "two members that are scaled down after about their limit",
      { ...looping(0, 1), partitions: [slow(10, 4)], members: (s) => (s > 400 && s < 800 ? ["a", "b", "c"] : ["a"]) },
      /^too-few-partitions/,
    ],
    ["a burst that is over", { partitions: [(s) => [steady()(s)[0], 10 * s + (s > 982 ? 3_000 : 3)]] }, /^burst/],
    ["idle members in a group that keeps up", assigned([[0], [], []], [steady()]), /^none/],
  ];
  for (const [title, script, expected] of cases)
    it(`fits ${title}`, async () => assert.match(await explain(script), expected));

  it("has no key under a mask", async () => {
    const snapshot = { takenAt: 0, groups: [await new World(hot(184), 1_002).look()], missing: [] };
    const { groups } = apiLag(snapshot);
    assert.match(JSON.stringify(groups), /ann@/);
    assert.match(
      JSON.stringify(apiLag(snapshot, [], withoutKeys(snapshot, inEnglish))),
      /^(?!.*ann@).*have the same key/,
    );
  });
});

describe("other causes", () => {
  it("name the member for which a rebalance waits", async () => {
    const more = { phase: "rebalancing", members: [member("a"), member("new")] } as const;
    assert.match(
      await explain({ partitions: [steady(600)], more }),
      /^rebalance-waits: The rebalance waits for a#a \(10/,
    );
  });

  it("name different subscriptions only where the assignor ignores them", async () => {
    const play = (assignor: string, other: string) => {
      const members = [
        { ...member("a", 0), subscribed: ["orders"] },
        { ...member("b"), subscribed: [other] },
      ];
      return explain({ partitions: [steady()], more: { assignor, members } });
    };
    assert.match(
      await play("RoundRobinAssigner", "mail"),
      /\(a#a\) subscribes to orders, and another \(b#b\) to mail.*own group ID/,
    );
    assert.deepEqual([await play("range", "mail"), await play("RoundRobinAssigner", "orders")], ["none", "none"]);
  });

  it("remark on commits that ended with the first join, but not on a topic that members have left", async () => {
    const play = (...earlier: string[]) =>
      explain({
        partitions: [steady(), steady(600)],
        row: (_, index) => (index ? { topic: "mail", member: undefined } : {}),
        more: { leftTopics: ["mail"] },
        members: (s) => (s < 603 ? earlier : ["b"]),
      });
    assert.match(await play(), /^refused-commits: Commits in mail/);
    assert.equal(await play("a"), "none");
  });

  it("remark on an empty topic only if a similar one has records", async () => {
    const play = (similar?: string, offsets: Offsets = () => [0, 0]) =>
      explain({
        partitions: [offsets],
        source: { inspectUnwritten: async (name) => ({ name, exists: true, similar }) },
      });
    assert.match(await play("order"), /^unwritten-topic: .* to orders,.* may mean order,/);
    assert.deepEqual([await play(), await play("order", steady())], ["none", "none"]);
  });

  it("remark on a member that keeps interrupting others, but not on a file watcher or a scheduled job", async () => {
    const play = (period: number, ...others: string[]) =>
      explain({
        partitions: [steady()],
        members: (s) => (s % period < 0.8 * period ? [...others, `m${s - (s % period)}`] : others),
      });
    assert.match(await play(60, "a"), /^unstable-members/);
    assert.equal(await play(17), "none");
    assert.equal(await play(60), "none");
  });

  it("remark on members without a commit only after minutes, and only if a record has come since they joined", async () => {
    const writtenAt = (second: number): Script => ({
      partitions: [() => [0, 1]],
      row: () => ({ committed: undefined, lag: undefined }),
      source: { readWrites: async () => ({ records: [{ offset: 0n, at: toTime(second) }], next: 1n, bytes: 80 }) },
    });
    const script = writtenAt(10);
    assert.equal(await explain(writtenAt(-10), 600), "none");
    assert.match(await explain(script, 600), /^never-commits: .*10 min/);
    assert.equal(await explain(script, 60), "none");
  });

  /** @param skew the seconds by which the producer's clock is ahead */
  const neverCommitting = (perSecond: number, skew = 0): Script => ({
    partitions: [(second) => [0, Math.floor(second * perSecond)]],
    row: () => ({ committed: undefined, lag: undefined }),
    source: {
      async readWrites({ offset: from }, end) {
        const offsets = Array.from({ length: Number(end - from) }, (_, index) => from + BigInt(index));
        const records = offsets.map((offset) => ({ offset, at: toTime(Number(offset) / perSecond + skew) }));
        return { records, next: end, bytes: 80 };
      },
    },
  });

  for (const perSecond of [0.1, 1, 3, 100])
    it(`remark on members without a commit at the first look, with ${perSecond} records a second`, async () => {
      assert.match(await explain(neverCommitting(perSecond), 600), /^never-commits: /);
    });

  it("remark on members without a commit if records are written during a slow sample", async () => {
    assert.match(await explain({ ...neverCommitting(3), sampleDelay: 6 }, 600), /^never-commits: /);
  });

  it("do not rely on timestamps that lie after the end of a slow sample", async () => {
    assert.equal(await explain({ ...neverCommitting(3, 5), sampleDelay: 6 }, 600), "none");
  });

  it("leave the verdict as it is if their evidence cannot be read", async () => {
    const source = { findTransaction: () => Promise.reject(new Error("Denied")) };
    const world = new World({ partitions: [steady(600)], openAt: 6_000n, source }, 1_002);
    const { verdict, cause } = await world.look();
    assert.deepEqual([verdict.state, cause, world.monitor.last?.missing], ["TXN_BLOCKED", undefined, []]);
  });

  it("are all in the manual", () => {
    const listed = readFileSync("docs/rules/lag-causes.md", "utf8")
      .replace(/## Events and remarks.*/s, "")
      .match(/(?<=^\| `)[a-z-]+/gm);
    assert.deepEqual(
      listed,
      CAUSES.map(({ id }) => id),
    );
  });
});
