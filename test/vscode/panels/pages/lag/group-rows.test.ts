import assert from "node:assert/strict";
import { english, text, verbatim } from "../../../../../src/core/text";
import { type GroupLag, VERDICTS, type VerdictState } from "../../../../../src/features/lag/snapshot";
import { lagFrame } from "../../../../../src/vscode/panels/pages/lag/frame";
import { buildNotice, groupRow, groupTable } from "../../../../../src/vscode/panels/pages/lag/group-rows";
import { KIND_VIEWS } from "../../../../../src/vscode/panels/pages/lag/kinds";
import { sortKey } from "../../../../../src/webview/panel/lines";
import type { Cell } from "../../../../../src/webview/panel/protocol/table";
import { Scenario } from "../../../../features/lag/scenario";
import { group, jobQueue, partition, snapshot, TAKEN_AT, verdict } from "./snapshot";

const row = (lag: GroupLag) => groupRow(lag, english(), [], { from: 0, to: 2_000 });
const said = (cell: Cell | undefined): string =>
  cell === undefined || typeof cell === "string" ? (cell ?? "") : "text" in cell ? cell.text : "";
const sortOf = (cell: Cell | undefined) => (typeof cell === "object" && "sort" in cell ? cell.sort : undefined);

describe("a group as a row of the lag panel", () => {
  it("shows its lag exactly, also beyond what a double can hold", () => {
    const { cells } = row(group("g", [partition({ lag: 9007199254740993n }), partition({ partition: 1, lag: 1n })]));
    assert.equal(said(cells.lag), "9,007,199,254,740,994");
    assert.equal(sortOf(cells.lag), "9007199254740994");
  });

  it("shows the failed jobs of a queue that keeps up, and not in green", () => {
    const verdictOf = (failed: number) => {
      const { cells } = row(jobQueue("receipts", failed));
      return [said(cells.verdict), typeof cells.verdict === "object" && "tone" in cells.verdict && cells.verdict.tone];
    };
    assert.deepEqual(verdictOf(5), ["5 jobs failed", "warning"]);
    assert.deepEqual(verdictOf(0), ["OK", "ok"]);
  });

  it("says at least, denied, unknown or nothing where a lag is not known, and never 0", () => {
    const unreachable = { kind: "unreachable", why: verbatim("the broker is down") } as const;
    const denied = { kind: "denied", why: verbatim("no permission") } as const;
    const lagOf = (lag: GroupLag) => said(row(lag).cells.lag);
    assert.equal(
      lagOf(group("g", [partition({ lag: 1204n }), partition({ partition: 1, problem: unreachable })])),
      "≥ 1,204",
    );
    assert.equal(lagOf(group("g", [partition({ problem: unreachable })])), "unreachable");
    assert.equal(lagOf(group("g", [], {}, { problem: denied })), "denied");
    const deleted = { kind: "deleted", why: verbatim("the topic was deleted") } as const;
    assert.equal(lagOf(group("g", [partition({ committed: 5n, problem: deleted })])), "unknown");
    assert.equal(lagOf(group("g", [])), "–");
    assert.equal(lagOf(group("g", [partition({ end: 5n })])), "–");
    assert.equal(lagOf(group("g", [partition({ lag: 0n })])), "0");
    assert.equal(sortKey(row(group("g", [partition({ end: 5n })])).cells.lag), undefined);
  });

  it("marks an interpolated time, and keeps a slow rate from looking like none", () => {
    const exact = row(group("g", [], { timeLag: { ms: 90_000, method: "record" }, rates: { in: 0.042, out: 1234.5 } }));
    assert.equal(said(exact.cells.timeLag), "1 min 30 s");
    assert.equal(said(exact.cells.in), "0.042/s");
    assert.equal(said(exact.cells.out), "1,235/s");
    const guessed = row(group("g", [], { timeLag: { ms: 90_000, method: "interpolated" } }));
    assert.equal(said(guessed.cells.timeLag), "≈ 1 min 30 s");
    assert.equal(said(guessed.cells.in), "–");
  });

  it("says when it will have caught up, and first when records will be lost", () => {
    const eta = verdict("CATCHING_UP", { eta: 120_000 });
    assert.equal(said(row(group("g", [], { verdict: eta })).cells.eta), "2 min");
    const near = verdict("CATCHING_UP", { eta: 120_000, lossIn: 3_600_000, warning: verbatim("soon") });
    assert.equal(said(row(group("g", [], { verdict: near })).cells.eta), "loss in 1 h");
    const far = verdict("CATCHING_UP", { eta: 120_000, lossIn: 3_600_000 });
    assert.equal(said(row(group("g", [], { verdict: far })).cells.eta), "2 min");
  });

  it("says Measuring only if waiting will bring a verdict", async () => {
    const wordAt = async (committed: number) => {
      const scenario = new Scenario();
      await scenario.run(5_000, [[committed, 200]]);
      return said(row(scenario.group()).cells.verdict);
    };
    assert.deepEqual([await wordAt(100), await wordAt(300)], ["Measuring", "Unknown"]);
  });

  it("names an open transaction as the verdict", () => {
    assert.equal(said(row(group("g", [], { verdict: verdict("TXN_BLOCKED") })).cells.verdict), "Open transaction");
  });

  it("says for how long nothing was committed, and that it is no trouble", async () => {
    const silent = group("g", [partition({ lag: 1n })], { verdict: verdict("SILENT", { silentFor: 69_000 }) });
    assert.equal(said(row(silent).cells.verdict), "Silent 1 min 9 s");
    const atLeast = group("g", [], { verdict: verdict("SILENT", { silentFor: 41_000, isLowerBound: true }) });
    assert.equal(said(row(atLeast).cells.verdict), "Silent ≥ 41 s");
    const { summary, facets } = await groupTable(snapshot([silent]), english(), () => []);
    assert.equal(summary, "1 group");
    assert.equal(facets[0]?.options[0]?.label, "Silent");
  });

  it("knows its members only when they were read, or nobody is there", () => {
    assert.equal(said(row(group("g", [])).cells.members), "–");
    assert.equal(said(row(group("g", [], {}, { phase: "empty" })).cells.members), "0");
    const member = { id: "m", clientId: "c", host: "/h" };
    assert.equal(said(row(group("g", [], {}, { members: [member, { ...member, id: "n" }] })).cells.members), "2");
  });

  it("says for how long a group has been stalled, rounded down", () => {
    const say = (stalledFor: number, isLowerBound = false) =>
      said(row(group("g", [], { verdict: verdict("STALLED", { stalledFor, isLowerBound }) })).cells.verdict);
    assert.deepEqual([say(1_079_000), say(45_000, true)], ["Stalled for 17 min", "Stalled for ≥ 45 s"]);
  });

  it("marks the lag of a healthy group that has a caveat", () => {
    const low = partition({ lag: 1n }, { verdict: verdict("OK", { caveat: verbatim("One too low.") }) });
    assert.partialDeepStrictEqual(row(group("g", [partition({}), low])).cells.lag, { icon: { label: "One too low." } });
  });

  it("draws a line where there are two figures, with gaps where there are none", () => {
    const trend = [
      { at: 0, lag: 5 },
      { at: 1_000, lag: null },
      { at: 2_000, lag: 9 },
    ];
    const cell = row(group("g", [], { trend })).cells.trend;
    assert.ok(typeof cell === "object" && cell.kind === "spark");
    assert.deepEqual(cell.values, [5, ...Array(58).fill(null), 9]);
    assert.equal(cell.title, "Lag over 2 s: from 5 to 9, with a peak of 9");
    assert.equal(said(row(group("g", [], { trend: trend.slice(0, 2) })).cells.trend), "–");
  });

  it("is without its line and its tooltips where it cannot be seen, and sorts all the same", () => {
    const trend = [
      { at: 0, lag: 5 },
      { at: 1_000, lag: 9 },
    ];
    const { cells } = groupRow(group("g", [partition({ lag: 9n })], { trend }), english(), []);
    assert.deepEqual(cells.trend, { kind: "spark", values: [], title: "", sort: 4 });
    assert.ok(typeof cells.verdict === "object" && !("title" in cells.verdict));
  });

  it("names the group of a stream first, and keeps its id", () => {
    const stream = { pending: 0n, isExact: true, lastDelivered: "0-0", consumers: 1, length: 0n };
    const named = (id: string) => row(group(id, [partition({ queue: { stream } })], {}, { kind: "stream" }));
    assert.equal(named("0/shop:events/mailer").id, "0/shop:events/mailer");
    assert.equal(said(named("0/shop:events/mailer").cells.group), "mailer (shop:events)");
    assert.equal(said(named("2/a~2Fb/mailer").cells.group), "mailer (db2 › a/b)");
    assert.equal(said(row(group("0/a/b", [])).cells.group), "0/a/b");
  });

  it("sorts by verdict as the snapshot does: a stalled group before those without members", () => {
    const rank = (state: VerdictState, phase: "stable" | "empty") =>
      Number(sortOf(row(group("g", [], { verdict: verdict(state) }, { phase })).cells.verdict));
    assert.ok(rank("STALLED", "stable") < rank("DATA_LOSS", "empty"));
    assert.ok(rank("STOPPED", "empty") < rank("FALLING_BEHIND", "stable"));
  });

  it("cannot disguise its name", () => {
    assert.equal(said(row(group("", [])).cells.group), '""');
    assert.equal(said(row(group("a\u202eb\n", [])).cells.group), "a\\u{202e}b\\n");
  });
});

describe("the table of the lag panel", () => {
  const groups = [
    group("bad", [partition({ lag: 5n }), partition({ topic: "logs", lag: 0n })], { verdict: verdict("STALLED") }),
    group("good", [partition({ lag: 0n })], {}, { type: undefined }),
  ];

  it("keeps the order of the snapshot and says what is in it", async () => {
    const missing = [{ what: text("The groups of broker {0}", 2), why: verbatim("it did not answer") }];
    const table = await groupTable({ ...snapshot(groups), missing }, english(), ({ id }) => [`act on ${id}`]);
    assert.deepEqual(
      table.rows.map(({ id, actions }) => [id, actions]),
      [
        ["bad", ["act on bad"]],
        ["good", ["act on good"]],
      ],
    );
    assert.equal(table.takenAt, TAKEN_AT);
    assert.equal(table.summary, "2 groups, 1 unhealthy");
    assert.deepEqual(table.missing, [{ text: "The groups of broker 2: it did not answer", tone: "warning" }]);
  });

  it("can be narrowed by verdict, type and topic, with how many there are", async () => {
    const { facets, rows } = await groupTable(snapshot(groups), english(), () => []);
    assert.deepEqual(
      facets.map(({ id, options }) => [id, options.map(({ value, label, count }) => `${value}=${label} ${count}`)]),
      [
        ["verdict", ["STALLED=Stalled 1", "OK=OK 1"]],
        ["type", ["=unknown 1", "classic=classic 1"]],
        ["topic", ["logs=logs 1", "orders=orders 2"]],
      ],
    );
    assert.deepEqual(rows[0]?.facets, { verdict: ["STALLED"], type: ["classic"], topic: ["orders", "logs"] });
  });

  it("fills the columns of its frame and no others, whatever the verdict", () => {
    const ownWords: Partial<Record<VerdictState, string>> = {
      OK: "OK",
      TXN_BLOCKED: "Open transaction",
      TXN_TAIL: "Caught up",
      LEFT: "Unsubscribed",
    };
    const columns = new Set(lagFrame(english(), [KIND_VIEWS.group]).columns.map(({ id }) => id));
    for (const state of VERDICTS) {
      const { cells } = row(group("g", [partition({ lag: 1n })], { verdict: verdict(state) }));
      assert.deepEqual(new Set(Object.keys(cells)), columns);
      assert.equal(said(cells.verdict), ownWords[state] ?? state[0] + state.slice(1).toLowerCase().replace("_", " "));
    }
  });
});

/** What is told while a group goes through these verdicts. */
function told(...states: VerdictState[]): string[] {
  let last: VerdictState | undefined;
  return states.map((state) => {
    const notice = buildNotice(last, state);
    if (notice) last = state;
    return notice?.kind ?? "";
  });
}

describe("a watch", () => {
  it("tells of trouble once, and of the end of it", () => {
    assert.deepEqual(told("OK", "STALLED", "STALLED", "STOPPED", "CATCHING_UP", "OK", "STALLED"), [
      "",
      "trouble",
      "",
      "",
      "recovered",
      "",
      "trouble",
    ]);
  });

  it("tells when records are lost on top of it, once", () => {
    assert.deepEqual(told("STALLED", "DATA_LOSS", "DATA_LOSS", "STALLED"), ["trouble", "trouble", "", ""]);
  });

  it("says nothing of a moment without knowledge", () => {
    assert.deepEqual(told("UNKNOWN", "STOPPED", "UNKNOWN", "REBALANCING", "NO_COMMIT", "STOPPED", "OK"), [
      "",
      "trouble",
      "",
      "",
      "",
      "",
      "recovered",
    ]);
  });
});
