import assert from "node:assert/strict";
import type { NextRecord, Position } from "../../../../../src/core/contract/lag";
import { Failure } from "../../../../../src/core/failure";
import { english, verbatim } from "../../../../../src/core/text";
import type { GroupLag, PartitionLag, VerdictState } from "../../../../../src/features/lag/snapshot";
import { groupDetails } from "../../../../../src/vscode/panels/pages/lag/group-details";
import { spans } from "../../../../../src/vscode/panels/pages/lag/member-details";
import { NextRecords } from "../../../../../src/vscode/panels/pages/lag/next-records";
import { parsePartitionRowId } from "../../../../../src/vscode/panels/pages/lag/partition-table";
import type { Section } from "../../../../../src/webview/panel/protocol/sections";
import type { Cell } from "../../../../../src/webview/panel/protocol/table";
import { group, partition, snapshot, TAKEN_AT, verdict } from "./snapshot";

function section<K extends Section["kind"]>(lag: GroupLag, kind: K, id: string) {
  const found = groupDetails(snapshot([lag]), lag.sample.id, english(), [])?.sections.find((one) => one.id === id);
  assert.ok(found?.kind === kind, id);
  return found as Extract<Section, { kind: K }>;
}
const listSentences = (lag: GroupLag) => [section(lag, "cause", "cause"), ...section(lag, "sentences", "notes").lines];
const said = (cell: Cell | undefined): string | undefined =>
  typeof cell === "object" ? ("text" in cell ? cell.text : cell.kind) : cell;

describe("an open group", () => {
  it("says its verdict and the rule, without its inputs", () => {
    const lag = group(
      "g",
      [partition({ lag: 1n }, { verdict: verdict("REWOUND", { topic: "orders", partition: 0 }) })],
      {
        verdict: verdict("STALLED", { topic: "orders", partition: 1 }),
      },
    );
    assert.deepEqual(
      listSentences(lag).map((line) => line.text),
      ["why it is STALLED", "why it is REWOUND"],
    );
    assert.deepEqual(
      listSentences(lag).map((line) => line.rules),
      [["lag-stalled"], ["lag-rewound"]],
    );
    const why = section(lag, "sentences", "why");
    assert.deepEqual(
      why.lines.map((line) => line.text),
      ["the rule of STALLED"],
    );
    assert.equal(why.collapsed, true);
  });

  it("gives the whole lag of a group without members once, and leaves out what is unknown", () => {
    const partitions = [partition({ lag: 40n }), partition({ partition: 1, lag: 2n })];
    const lag = group("g", partitions, { verdict: verdict("STOPPED") }, { phase: "empty", state: "Empty" });
    assert.equal(listSentences(lag)[0]?.text, "The group has no members; 42 records waiting.");
    assert.deepEqual(
      section(lag, "facts", "facts").facts.map(({ label }) => label),
      ["State"],
    );
    assert.equal(section(lag, "table", "members").empty, undefined);
  });

  it("has a button that resets it only while it has no members", () => {
    const resets = (phase: "empty" | "stable") => {
      const lag = group("g", [partition({ lag: 1n })], {}, { phase });
      return groupDetails(snapshot([lag]), "g", english(), [])?.actions.includes("resetOffsets");
    };
    assert.deepEqual([resets("empty"), resets("stable")], [true, false]);
  });

  it("shows the unacknowledged messages of a queue, and what its verdict cannot see", () => {
    const backlog = partition({ lag: 40n, queue: { ready: 30, unacknowledged: 10 } });
    const lag = group("mail", [backlog], { verdict: verdict("OK", { caveat: verbatim("unseen") }) }, { kind: "queue" });
    const facts = section(lag, "facts", "facts").facts.map(({ label, value }) => `${label} ${said(value)}`);
    assert.deepEqual(facts.slice(0, 2), ["Ready 30", "Unacknowledged 10"]);
    assert.equal(listSentences(lag).at(-1)?.text, "unseen");
  });

  it("names the topics that it has left, and the command that deletes their offsets", () => {
    const left = partition({ topic: "old", lag: 9n }, { verdict: verdict("LEFT") });
    const lag = group("it's", [left], { leftLag: 9n }, { leftTopics: ["old"] });
    assert.deepEqual(
      listSentences(lag).map((line) => line.text),
      ["it is OK", "The group has left old, which does not count for its verdict."],
    );
    assert.match(
      section(lag, "code", "left").code,
      /^kafka-consumer-groups .* --delete-offsets --group 'it'\\''s' --topic old$/,
    );
  });

  it("offers on a partition's row what can be done there, with an id that names the group", () => {
    const rows = (type: string) => {
      const lag = group("a b\nc", [partition({ lag: 2n }), partition({ partition: 1, lag: 0n })], {}, { type });
      return section(lag, "table", "partitions").rows.slice(1);
    };
    assert.deepEqual(
      rows("classic").map(({ actions }) => actions),
      [["openRecord", "skipRecord", "resetOffset"], ["resetOffset"]],
    );
    assert.deepEqual(
      rows("streams").map(({ actions }) => actions),
      [["openRecord"], []],
    );
    assert.deepEqual(parsePartitionRowId(rows("classic")[1]?.id ?? ""), {
      group: "a b\nc",
      topic: "orders",
      partition: 1,
    });
  });

  it("has each partition below its topic, with all offsets, its owner and a bar", () => {
    const member = {
      id: "m-1",
      clientId: "client",
      host: "/10.0.0.1",
      assigned: [{ topic: "orders", partitions: [3] }],
    };
    const one = { partition: 3, logStart: 100n, committed: 150n, lastStable: 190n, end: 200n, lag: 50n, member: "m-1" };
    const { rows } = section(group("g", [partition(one)], {}, { members: [member] }), "table", "partitions");
    const [topic, row] = rows;
    assert.equal(row?.parent, topic?.id);
    const cells: Readonly<Record<string, Cell>> = row?.cells ?? {};
    assert.deepEqual(
      ["partition", "logStart", "committed", "lastStable", "end", "lag", "owner"].map((id) => said(cells[id])),
      ["3", "100", "150", "190", "200", "50", "client#m-1 /10.0.0.1"],
    );
    const { bar } = cells;
    assert.ok(typeof bar === "object" && bar.kind === "bar");
    assert.deepEqual(
      bar.marks.map(({ at, label }) => [at, label]),
      [
        [0, "log start 100"],
        [0.5, "committed 150"],
        [0.9, "last stable 190"],
        [1, "end 200"],
      ],
    );
    assert.deepEqual(
      bar.marks.map(({ legend }) => legend),
      ["Log Start", "Committed", "Last Stable", "End"],
    );
    assert.deepEqual(bar.fill, [0.5, 1]);
  });

  it("shows a commit that is outside of the log where it is", () => {
    const at = (committed: bigint) => {
      const lag = group("g", [partition({ logStart: 100n, committed, lastStable: 200n, end: 200n, lag: 0n })]);
      const bar = section(lag, "table", "partitions").rows[1]?.cells.bar;
      assert.ok(typeof bar === "object" && bar.kind === "bar");
      return bar.marks.map((mark) => mark.at);
    };
    assert.deepEqual(at(0n), [0.5, 0, 1, 1]);
    assert.deepEqual(at(300n), [0, 1, 0.5, 0.5]);
  });

  it("never turns what is not known into a figure", () => {
    const problem = { kind: "leaderless", why: verbatim("no replica is in sync") } as const;
    const nobody = { committed: undefined, logStart: 0n, end: 9n, lastStable: 9n };
    const lag = group("g", [
      partition({ partition: 1, committed: 4n, problem }),
      partition({ partition: 2, ...nobody }),
    ]);
    const [, leaderless, uncommitted] = section(lag, "table", "partitions").rows;
    const figures = (cells: Readonly<Record<string, Cell>> = {}) =>
      ["committed", "end", "lag", "in"].map((id) => said(cells[id]));
    assert.deepEqual(figures(leaderless?.cells), ["4", "no leader", "no leader", "–"]);
    assert.deepEqual(figures(uncommitted?.cells), ["–", "9", "–", "–"]);
    assert.equal(section(lag, "table", "members").empty, "The members are unknown.");
  });

  it("draws a line for each topic, of the partitions that have a lag", () => {
    const trend = (one: number | null, other: number | null) => [
      { at: TAKEN_AT - 1, lag: one },
      { at: TAKEN_AT, lag: other },
    ];
    const lag = group(
      "g",
      [
        partition({ topic: "a" }, { trend: trend(1, 2) }),
        partition({ topic: "a", partition: 1 }, { trend: trend(3, null) }),
        partition({ topic: "a", partition: 2 }, { trend: trend(null, null) }),
        partition({ topic: "b" }, { trend: trend(10, 20) }),
      ],
      { trend: trend(14, 22) },
    );
    const { times, series } = section(lag, "chart", "chart");
    assert.deepEqual(times, [TAKEN_AT - 1, TAKEN_AT]);
    assert.deepEqual(series, [
      { label: "all partitions", values: [14, 22] },
      { label: "b", values: [10, 20] },
      { label: "a", values: [4, null] },
    ]);
  });

  it("names the lines of one topic after their partitions", () => {
    const trend = [TAKEN_AT - 1, TAKEN_AT].map((at) => ({ at, lag: 41 }));
    const lag = group("g", [partition({}, { trend }), partition({ partition: 1 }, { trend })], { trend });
    assert.deepEqual(
      section(lag, "chart", "chart").series.map(({ label }) => label),
      ["all partitions", "P0", "P1"],
    );
  });

  it("writes partitions as spans", () => {
    assert.equal(spans([5, 0, 1, 2, 7, 8]), "0–2, 5, 7–8");
    assert.equal(spans([]), "");
  });

  it("is nothing where it is gone", () => {
    assert.equal(groupDetails(snapshot([]), "g", english(), []), undefined);
  });
});

describe("the next record of an open group", () => {
  const address = { profile: "p", connection: "kafka", path: [] };
  const valid: NextRecord = { address, offset: 109n, value: "{}", faults: [], obstacles: [], aborted: 0 };
  const malformed = { ...valid, value: '{"card":NaN}', faults: [verbatim("Not valid JSON at character 9")] };

  function setUp(respond: () => NextRecord) {
    const state = { now: 0, reads: [] as bigint[], changes: 0 };
    const read = async ({ offset }: Position) => {
      state.reads.push(offset);
      return respond();
    };
    const records = new NextRecords(
      read,
      () => state.changes++,
      () => state.now,
    );
    /** The sections about the record as JSON, after any read has ended. */
    const show = async (verdictState: VerdictState, committed = 108n) => {
      const lag = group("g", [partition({ committed, end: 149n, lag: 41n }, { verdict: verdict(verdictState) })]);
      const details = () => groupDetails(snapshot([lag]), "g", english(), [], { getRecord: records.get.bind(records) });
      details();
      await new Promise(setImmediate);
      return JSON.stringify(details()?.sections.filter(({ id }) => id.startsWith("record ")));
    };
    return { state, show };
  }

  it("is read once for each offset, and marked if it is malformed", async () => {
    const { state, show } = setUp(() => malformed);
    assert.match(
      await show("STALLED"),
      /Next Record orders\/0@109.*"Malformed: Not valid JSON at character 9","tone":"error".*NaN/,
    );
    state.now += 3_600_000;
    await show("STALLED");
    await show("STALLED", 110n);
    assert.deepEqual([state.reads, state.changes], [[108n, 110n], 2]);
  });

  it("is never called blocking, and says if its consumer is also stalled in an earlier partition", () => {
    const stalled = ["ann", "ann", "bob"].map((member, number) =>
      partition({ partition: number, member, committed: 108n, end: 149n, lag: 41n }, { verdict: verdict("STALLED") }),
    );
    const getRecord = () => ({ is: "read", record: valid }) as const;
    const shown = JSON.stringify(groupDetails(snapshot([group("g", stalled)]), "g", english(), [], { getRecord }));
    assert.deepEqual(shown.match(/\w+ Record orders\/\d|stalled in orders\/\d|good record/g), [
      "Next Record orders/0",
      "good record",
      "Next Record orders/1",
      "stalled in orders/0",
      "Next Record orders/2",
    ]);
  });

  it("is not read for a healthy group, and stays while a group turns silent, stalls and stops", async () => {
    const { state, show } = setUp(() => valid);
    assert.deepEqual([await show("OK"), await show("REBALANCING"), state.reads], ["[]", "[]", []]);
    for (const held of ["SILENT", "STALLED"] as const)
      assert.match(await show(held), /Record orders\/0@109(?!.*Malformed).*may be a good record/);
    assert.match(await show("STOPPED"), /Record orders\/0@109(?!.*good record)/);
    assert.deepEqual(state.reads, [108n]);
  });

  const waiting = (index: number, state: VerdictState, ms: number, lag = 1n) =>
    partition({ partition: index, committed: 0n, lag }, { verdict: verdict(state), timeLag: { ms, method: "record" } });
  const detailsOf = (partitions: readonly PartitionLag[], type = "classic") =>
    groupDetails(snapshot([group("g", partitions, {}, { type })]), "g", english(), ["reveal"], {
      getRecord: () => ({ is: "read", record: valid }),
    });

  it("stays first while the consumers leave, although other partitions get more lag", () => {
    for (const state of ["REBALANCING", "STOPPED"] as const) {
      const others = [0, 1, 2].map((index) => waiting(index, state, 2_000, 900n));
      const { sections = [], actions } = detailsOf([...others, waiting(3, state, 600_000)]) ?? {};
      assert.deepEqual(
        sections.flatMap(({ id }) => (/^record \S+ \d+$/.test(id) ? id : [])),
        ["record orders 3"],
      );
      assert.deepEqual(actions, ["reveal", "skipRecord"]);
    }
  });

  it("is not displaced by a topic that a stopped group read long ago", () => {
    const old = [0, 1, 2].map((index) => waiting(index, "STOPPED", 9_000_000));
    const stuck = waiting(0, "STOPPED", 600_000);
    const { sections = [] } = detailsOf([...old, { ...stuck, sample: { ...stuck.sample, topic: "payments" } }]) ?? {};
    assert.deepEqual(
      sections.flatMap(({ id }) => (/^record \S+ \d+$/.test(id) ? id : [])),
      ["record orders 0", "record payments 0"],
    );
  });

  it("cannot be skipped in a healthy group, or in one whose offsets cannot be set", () => {
    const stalled = [waiting(0, "STALLED", 600_000)];
    for (const details of [
      detailsOf([waiting(0, "OK", 0)]),
      detailsOf(stalled, "streams"),
      detailsOf(stalled, "share"),
    ]) {
      assert.deepEqual(details?.actions, ["reveal"]);
      assert.doesNotMatch(JSON.stringify(details), /"action":"skipRecord"/);
    }
  });

  it("says why it could not be read, and is tried again later", async () => {
    const { state, show } = setUp(() => {
      if (state.now) return valid;
      throw new Failure({ code: "denied", what: verbatim("No permission.") });
    });
    assert.match(await show("STALLED"), /Not read: No permission\./);
    state.now += 30_000;
    assert.doesNotMatch(await show("STALLED"), /Not read/);
    assert.equal(state.reads.length, 2);
  });
});
