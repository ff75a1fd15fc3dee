// A wrong cause sends its reader to the wrong fix. Each case here has or lacks one piece of a cause's evidence.
import assert from "node:assert/strict";
import type { GroupSample, MemberSample, PartitionSource } from "../../../../src/core/contract/lag";
import { inEnglish, text } from "../../../../src/core/text";
import { type Offsets, type Script, steady, toTime, World } from "../past/world";
import { member, Scenario } from "../scenario";
import { assigned, explain, looping, slow } from "./scripts";

/** Asserts the verdict too, so that a cause is not absent merely because the group looks healthy. */
async function assertCause(script: Script, state: string, id: string | undefined, second = 1_002): Promise<void> {
  const { verdict, cause } = await new World(script, second).look();
  assert.deepEqual([verdict.state, cause?.id], [state, id]);
}

async function describeChecks(script: Script): Promise<string> {
  const { checked } = await new World(script, 1_002).look();
  return checked ? inEnglish(checked.text) : "none";
}

const extend = (script: Script, more: Partial<GroupSample>): Script => ({
  ...script,
  more: { ...script.more, ...more },
});

/** Moves some partitions to the topic `mail`. */
const withMail = (script: Script, ...rows: number[]): Script => ({
  ...script,
  row: (second, index) => ({ ...script.row?.(second, index), ...(rows.includes(index) && { topic: "mail" }) }),
});

/** A partition that is read to its end, and gets no records after this second. */
const endingAt =
  (last: number): Offsets =>
  (s) => [10 * Math.min(s, last), 10 * Math.min(s, last)];

const pollLimit = (ms: number) => () => ({ kind: "poll", ms }) as const;
const STALL: Script = { partitions: [steady(600)] };
/** The member has outlasted its limit, which makes it a bad record. */
const RETRYING: Script = { ...STALL, limit: pollLimit(300_000) };

describe("a stalled member", () => {
  const beside = (other: Offsets) => assigned([[0], [1, 2]], [other, steady(600), steady(600)]);

  it("is named if another member has made progress since the stall", () =>
    assertCause(beside(steady()), "STALLED", "stalled-member"));

  it("is not named if the other member has had nothing to do since the stall", () =>
    assertCause(beside(endingAt(500)), "STALLED", undefined));

  it("is not named if the other member has stalled a little later", () =>
    assertCause(beside(steady(700)), "STALLED", undefined));

  it("is not named if it has only one partition, where a record may be at fault", () =>
    assertCause(assigned([[0], [1]], [steady(), steady(600)]), "STALLED", undefined));

  it("is not named while members restart, since its partitions change hands", async () => {
    const members = (s: number) => (s < 600 || s % 10 < 8 ? ["m0", "m1"] : ["m0"]);
    await assertCause({ ...beside(steady()), members }, "STALLED", "bad-record");
  });

  it("is not named while it is within its time limit", () =>
    assertCause({ ...beside(steady()), members: () => ["m0", "m1"], limit: pollLimit(900_000) }, "STALLED", undefined));
});

describe("a bad record", () => {
  it("is not inferred from another partition that has had no records since the stall", () =>
    assertCause({ partitions: [steady(600), endingAt(500)] }, "STALLED", undefined));

  it("is not inferred from another partition that has stalled later", () =>
    assertCause({ partitions: [steady(600), steady(700)] }, "STALLED", undefined));

  it("is not inferred from progress elsewhere if the owners are unknown", () =>
    assertCause(
      { partitions: [steady(600), steady()], row: () => ({ member: undefined }), more: { members: undefined } },
      "STALLED",
      undefined,
    ));

  it("is not inferred from a member that outlasts its session, since heartbeats do not prove polls", () =>
    assertCause({ ...STALL, limit: () => ({ kind: "session", ms: 30_000 }) }, "STALLED", undefined));

  it("is judged by the time limit of the partition's owner", () =>
    assertCause(
      {
        ...assigned([[], [0]], [steady(600)]),
        members: () => ["m0", "m1"],
        limit: (id) => ({ kind: "poll", ms: id === "m1" ? 900_000 : 300_000 }),
      },
      "STALLED",
      undefined,
    ));

  it("is not inferred from restarts that only samples have shown, if a default time limit may explain them", async () => {
    const world = new World({ ...looping(303, 320), isDenied: true }, 1_002);
    const { verdict, cause, checked } = (await world.follow(1_000)).at(-1) ?? assert.fail();
    assert.deepEqual([verdict.state, cause], ["STALLED", undefined]);
    assert.match(
      inEnglish(checked?.text ?? assert.fail()),
      /Checked: the members' joins.*time limit that is not known/,
    );
  });
});

describe("a new compression", () => {
  it("is no cause for a client that has all codecs", () =>
    assertCause(
      { ...STALL, members: () => ["rdkafka"], source: { findNewCodec: async () => "snappy" } },
      "STALLED",
      undefined,
    ));

  it("is the cause if the client is unknown", () =>
    assertCause(
      {
        ...STALL,
        members: () => [],
        more: { phase: "stable", members: [member("a", 0)] },
        row: () => ({ member: "a" }),
        source: { findNewCodec: async () => "snappy" },
      },
      "STALLED",
      "new-compression",
    ));
});

describe("a time limit", () => {
  const dropped = (client: string): Script => {
    const script = looping(30, 40, 30_000, "session");
    return {
      ...script,
      members: (s) => script.members?.(s).map((id) => (client === "kafkajs" ? client : client + id)) ?? [],
    };
  };

  it("has the fix for the client's library", async () => {
    assert.match(
      await explain(dropped("kafkajs")),
      /^time-limit: .*Call heartbeat\(\).*A hang or a crash looks the same/,
    );
    assert.match(await explain(dropped("aiokafka-")), /^time-limit: .*Do not block the event loop/);
  });

  it("is the cause after a single lost session once the consumer has rejoined", () =>
    assertCause(
      { ...looping(30, 40, 30_000, "session"), members: (s) => (s < 130 ? ["a"] : s < 140 ? [] : ["b"]) },
      "STALLED",
      "time-limit",
      160,
    ));

  it("does not explain a growing lag by drops of more than ten minutes ago", () => {
    const script = looping(63, 80, 60_000);
    const members = (s: number) => script.members?.(Math.min(s, 350)) ?? [];
    return assertCause({ ...script, members, partitions: [slow(10, 4)] }, "FALLING_BEHIND", "too-few-partitions");
  });
});

describe("a rebalance that waits", () => {
  const rebalancing = (members: readonly MemberSample[], type = "classic"): Script => ({
    ...STALL,
    members: () => ["a", "b"],
    more: { phase: "rebalancing", type, members },
  });

  it("lists all earlier members of a classic group", async () =>
    assert.match(await explain(rebalancing([member("a"), member("b")])), /^rebalance-waits: .*among a#a .*b#b /));

  it("names only the outdated member in the newer protocol", async () =>
    assert.match(
      await explain(rebalancing([member("a"), { ...member("b"), isOutdated: true }], "consumer")),
      /^rebalance-waits: The rebalance waits for b#b /,
    ));

  it("is no cause if all members are new", () => assertCause(rebalancing([member("new")]), "STALLED", undefined));

  it("is no cause while members keep restarting, since each start is a rebalance", async () => {
    const script = looping(32, 32, 20_000);
    const { verdict, cause } = await new World(extend(script, { phase: "rebalancing" }), 1_002).look();
    assert.deepEqual([verdict.rejoins !== undefined, cause], [true, undefined]);
  });

  it("does not take a member for one that still polls", () =>
    assertCause({ ...rebalancing([member("a")]), limit: pollLimit(300_000) }, "STALLED", "rebalance-waits"));
});

describe("different subscriptions", () => {
  const subscribing = (phase: GroupSample["phase"], other?: readonly string[]): Script => ({
    partitions: [steady()],
    more: {
      phase,
      assignor: "RoundRobinAssigner",
      members: [
        { ...member("a", 0), subscribed: ["orders"] },
        { ...member("b"), subscribed: other },
      ],
    },
  });

  it("are no cause during a rebalance, as in a deployment that adds a topic", () =>
    assertCause(subscribing("rebalancing", ["mail"]), "REBALANCING", undefined));

  it("are no cause if a member's topics are unknown", () => assertCause(subscribing("stable"), "OK", undefined));
});

describe("refused commits", () => {
  const joining = (mail: Offsets): Script =>
    withMail(
      { partitions: [steady(), mail], more: { leftTopics: ["mail"] }, members: (s) => (s < 603 ? [] : ["b"]) },
      1,
    );

  it("are no cause if no record has waited since the join", () => assertCause(joining(endingAt(600)), "OK", undefined));
});

describe("a topic that was never written", () => {
  const source = { inspectUnwritten: async (name: string) => ({ name, exists: false }) };
  const script: Script = { partitions: [() => [0, 0]], source };

  it("is the cause if it does not exist, also without a similar one", async () =>
    assert.match(
      await explain(script),
      /^unwritten-topic: The group subscribes to orders, which was not found\. Compare/,
    ));

  it("is no cause in a group's first seconds, since the producer may still be starting", () =>
    assertCause(script, "NO_COMMIT", undefined, 10));

  it("is no cause for a group without members", () =>
    assertCause({ ...script, members: (s) => (s < 500 ? ["a"] : []) }, "OK", undefined));
});

describe("members without a commit", () => {
  const source = { readWrites: async () => ({ records: [{ offset: 0n, at: toTime(10) }], next: 1n, bytes: 80 }) };
  const script: Script = { partitions: [() => [0, 1]], row: () => ({ committed: undefined, lag: undefined }), source };

  it("are no cause if they commit in another partition", () =>
    assertCause(
      {
        ...script,
        partitions: [...script.partitions, endingAt(0)],
        row: (s, index) => (index ? {} : (script.row?.(s, index) ?? {})),
      },
      "NO_COMMIT",
      undefined,
      600,
    ));
});

describe("members that come and go", () => {
  it("are no cause for a second deployment of a group that keeps up", () => {
    const version = (s: number, n: number) => [600, 800].filter((start) => s >= start + 10 * n).length;
    const members = (s: number) => ["a", "b", "c"].map((name, n) => `${name}${version(s, n)}`);
    return assertCause({ partitions: [steady()], members }, "OK", undefined);
  });

  it("are no cause for a scale-up", () => {
    const members = (s: number) => ["a", "b", "c", "d"].slice(0, Math.max(1, Math.floor((s - 500) / 100)));
    return assertCause({ partitions: [slow(10, 4)], members }, "FALLING_BEHIND", "too-few-partitions");
  });

  it("are the cause of a growing lag even for a lone consumer", () =>
    assertCause({ ...looping(15, 20), partitions: [slow(10, 4)] }, "FALLING_BEHIND", "unstable-members"));
});

describe("a burst", () => {
  it("does not explain a lag after ten minutes", () => {
    const partitions: Offsets[] = [(s) => [steady()(s)[0], 10 * s + (s > 200 ? 30_000 : 3)]];
    return assertCause({ partitions }, "FALLING_BEHIND", "too-few-partitions");
  });
});

describe("a hot partition", () => {
  const hot = assigned([[0], [1]], [steady(), slow(100, 40)]);

  it("is compared only with the partitions of its own topic", () =>
    assertCause(withMail(hot, 0), "FALLING_BEHIND", "too-few-partitions"));

  it("gets no key from a sample of a few records", () =>
    assertCause(
      { ...hot, source: { findTopKey: async () => ({ key: "a", count: 5, sampled: 5 }) } },
      "FALLING_BEHIND",
      "hot-partition",
    ));

  it("is not inferred beside a partition whose rate is unknown", () =>
    assertCause(
      { ...hot, row: (s, index) => ({ ...hot.row?.(s, index), ...(!index && { end: undefined, lag: undefined }) }) },
      "FALLING_BEHIND",
      "too-few-partitions",
    ));

  it("is needed for a hot key", () =>
    assertCause(
      { ...assigned([[0], [1]]), source: { findTopKey: async () => ({ key: "a", count: 200, sampled: 200 }) } },
      "FALLING_BEHIND",
      "too-few-partitions",
    ));
});

describe("the capacity of a group", () => {
  const lagging = slow(10, 4);
  const light: Offsets = (s) => [5 * (s - (s % 5)), 5 * s + 3];
  const pairs = [
    [0, 1],
    [2, 3],
  ];

  it("is not judged while the group reads records again", () => {
    const rewound: Offsets = (s) => [s < 300 ? steady()(s)[0] : 4 * (s - 300 - (s % 5)), 10 * s + 3];
    return assertCause(assigned([[0]], [rewound]), "FALLING_BEHIND", undefined, 600);
  });

  it("has no slow member, and not too few, if the one that keeps up gets half as many records", () =>
    assertCause(assigned(pairs, [lagging, lagging, light, light]), "FALLING_BEHIND", undefined));

  it("has no slow member if the one that keeps up reads another topic", () =>
    assertCause(withMail(assigned([[0], [1]], [lagging, steady()]), 1), "FALLING_BEHIND", "too-few-partitions"));

  it("has too few members if the one that keeps up has fewer partitions", () =>
    assertCause(assigned([[0, 1], [2]], [lagging, lagging, steady()]), "FALLING_BEHIND", "too-few-members"));

  it("has no uneven assignment with another assignor, and not too few members while one is idle", () =>
    assertCause(extend(assigned([[0, 1, 2], []]), { assignor: "stream" }), "FALLING_BEHIND", undefined));

  it("has not too few members if the lagging topic has only one partition", () =>
    assertCause(withMail(assigned([[0, 1]], [lagging, steady()]), 1), "FALLING_BEHIND", undefined));

  it("counts only the idle members that subscribe to the topic", async () => {
    const play = (topic: string) =>
      explain(extend(assigned([[0]]), { members: [member("m0", 0), { ...member("m1"), subscribed: [topic] }] }));
    assert.match(await play("orders"), /^too-few-partitions: 1 of 2 members has no partition/);
    assert.match(await play("mail"), /^too-few-partitions: The partition already has a member to itself/);
  });

  it("is judged in the lagging topic, if another has a partition of the same number", async () => {
    const script = assigned([[0], [1, 2]], [steady(), slow(100, 40), steady()]);
    const row = (s: number, index: number) => ({
      ...script.row?.(s, index),
      ...(!index && { topic: "mail", partition: 1 }),
    });
    assert.match(await explain({ ...script, row }), /^hot-partition: orders\/1 /);
  });
});

describe("an open transaction", () => {
  it("names its producer", async () => {
    const source = { findTransaction: async () => ({ id: "checkout-1", timesOutAt: toTime(1_500) }) };
    assert.match(await explain({ ...STALL, openAt: 6_000n, source }), /^open-transaction: .*“checkout-1”/);
  });

  it("says that its producer is not known, and suspects no slow handler", async () =>
    assert.equal(
      await describeChecks({ ...STALL, openAt: 6_000n, limit: pollLimit(900_000) }),
      "No cause was found. Not known: the transaction's producer.",
    ));
});

describe("records that were deleted unread", () => {
  const outage: Script = {
    partitions: [steady(300, 900)],
    members: (s) => (s < 301 ? ["a"] : s < 898 ? [] : ["b"]),
  };
  const lossy: Script = { ...outage, retentionMs: 120_000, row: (s) => ({ logStart: BigInt(10 * (s - 120)) }) };

  it("are named for an hour after an outage that was longer than the retention", async () => {
    const world = new World(lossy, 1_002);
    assert.equal((await world.look()).cause?.id, "deleted-unread");
    assert.equal((await world.look(3_600)).cause, undefined);
  });

  it("are not inferred from a stall that has ended", () =>
    assertCause({ partitions: outage.partitions }, "CATCHING_UP", undefined));
});

describe("a group that gets no cause", () => {
  const address = { profile: "local", connection: "kafka", path: [] };
  const groups: Record<string, Partial<GroupSample>> = {
    "a share group": { type: "share" },
    "a failed connector": { failure: text("The task has failed.") },
    "a paused connector": { connector: { name: "sink", address, halt: "paused", edits: [] } },
  };

  for (const [title, more] of Object.entries(groups))
    it(`is ${title}, for which nothing more is read`, async () => {
      let reads = 0;
      const source: Partial<PartitionSource> = { findNewCodec: async () => void reads++ };
      const { cause, checked } = await new World({ ...RETRYING, more, source }, 1_002).look();
      assert.deepEqual([cause, checked, reads], [undefined, undefined, 0]);
    });
});

describe("a row that is no Kafka group", () => {
  it("gets no line about members and records", async () => {
    const partitions = [{ topic: "mail", partition: 0, lag: 7n, queue: {} }];
    const { groups } = await new Scenario().take(0, [
      { kind: "queue", id: "mail", phase: "empty", members: [], partitions },
    ]);
    assert.deepEqual([groups[0]?.verdict.state, groups[0]?.checked], ["STOPPED", undefined]);
  });
});

describe("the evidence for a cause", () => {
  it("is read again only after two minutes", async () => {
    let reads = 0;
    const world = new World({ ...STALL, source: { findNewCodec: async () => void reads++ } }, 1_002);
    await world.follow(60);
    assert.equal(reads, 1);
    await world.look(65);
    assert.equal(reads, 2);
  });
});

describe("the line for a problem without a cause", () => {
  const stopped: Script = { ...STALL, members: (s) => (s < 600 ? ["a"] : []) };

  it("keeps what was checked apart from what is not known", async () =>
    assert.equal(
      await describeChecks(STALL),
      "No cause was found. Checked: the members' joins and leaves, the assignment. Not known: the next record's format.",
    ));

  it("mentions crashes only for a stopped group whose past is unknown", async () => {
    assert.match(await describeChecks({ ...stopped, isDenied: true }), /keeps crashing looks the same/);
    assert.doesNotMatch(await describeChecks(stopped), /crashing/);
  });

  it("suspects neither crashes nor a time limit of a stalled member that stays", async () => {
    const { checked } = (await new World({ ...STALL, isDenied: true }, 1_002).follow(330)).at(-1) ?? assert.fail();
    assert.doesNotMatch(inEnglish(checked?.text ?? assert.fail()), /crashing|time limit/);
  });

  it("is left out for a stopped group that nobody has ever joined", async () =>
    assert.equal(await describeChecks({ ...STALL, members: () => [], more: { isSimple: true } }), "none"));
});
