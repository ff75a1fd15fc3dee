import assert from "node:assert/strict";
import { root, segment } from "../../../../src/core/address";
import { coverageOf, gap, placeGap } from "../../../../src/core/coverage";
import { english, text } from "../../../../src/core/text";
import { parseJson } from "../../../../src/decoders/values/json";
import type { Change } from "../../../../src/features/changes/change";
import type { ChangeValues } from "../../../../src/features/changes/change-values";
import type { FileChange, FileText } from "../../../../src/features/changes/file-change";
import type { Finding } from "../../../../src/features/changes/finding";
import type { JudgedReport } from "../../../../src/features/changes/judge";
import type { MarkState } from "../../../../src/features/changes/runs/current-mark";
import { systems } from "../../../../src/systems/index";
import { ChangesPanel } from "../../../../src/vscode/panels/pages/changes/changes-panel";
import { hasCheckpoints } from "../../../../src/vscode/panels/pages/changes/checkpoint-offers";
import { ROWS_TAB, type RunContext, type ShownState } from "../../../../src/vscode/panels/pages/changes/run-context";
import { cellText } from "../../../../src/webview/panel/lines";
import type { Choices } from "../../../../src/webview/panel/protocol/messages";
import type { Overview } from "../../../../src/webview/panel/protocol/overview";
import type { Cell } from "../../../../src/webview/panel/protocol/table";
import { createReport } from "../../../features/changes/sample-report";
import { eventually } from "../../../support/eventually";

const REDIS = root("local", "redis");
const MARK: NonNullable<ShownState["mark"]> = { takenAt: 0, places: [REDIS], coverage: coverageOf(0) };

/** @param before and `after`: JSON; null: the value was not kept */
function createChange(key: string, before?: string | null, after?: string | null, more: Partial<Change> = {}): Change {
  const toState = (json?: string | null) =>
    json === undefined ? undefined : { type: "string", value: json === null ? undefined : Buffer.from(json) };
  return {
    address: { ...REDIS, path: ["0", segment(key)] },
    name: { path: key, delimiter: ":", scope: "db0" },
    kind: before === undefined ? "added" : after === undefined ? "deleted" : "changed",
    before: toState(before),
    after: toState(after),
    ...more,
  };
}

const createOrders = (length: number): Change[] =>
  Array.from({ length }, (_, n) => createChange(`order:${n}`, undefined, `{"id":${n},"total":${n === 77 ? null : 5}}`));

const readExtras = (cell: Cell | undefined) =>
  typeof cell === "object" && "text" in cell ? [cell.suffix, cell.icon?.label] : [];

const findBlock = (overview: Overview | undefined, id: string) => overview?.blocks.find((block) => block.id === id);
const listCards = (overview: Overview | undefined) => overview?.blocks.flatMap(({ cards = [] }) => cards) ?? [];
const listTotals = (overview: Overview | undefined) => findBlock(overview, "totals")?.table?.lines ?? [];

function openPanel(
  changes: readonly Change[],
  more: Partial<JudgedReport> = {},
  given: Partial<ShownState> = {},
  context: Partial<RunContext> = {},
) {
  const report = createReport({ changes, checked: ["lock-left", "no-expiry"], ...more });
  const state: MarkState<typeof MARK> = { phase: "marked", mark: MARK, report, ...given };
  const calls: unknown[] = [];
  const record = async (...args: unknown[]) => void calls.push(args.at(-1));
  const decoded = new Set<Change>();
  const panel = new ChangesPanel<typeof MARK>({
    current: { state, onDidChange: () => () => {}, stop: () => {} },
    async readValues(_, change) {
      decoded.add(change);
      const values: ChangeValues = {};
      for (const side of (["before", "after"] as const).filter((one) => change[one])) {
        const content = change[side]?.value?.toString();
        const format = () => ({ content: content ?? "", isJson: true });
        values[side] = content ? { value: parseJson(content), notes: [], format } : { why: text("Not kept.") };
      }
      return values;
    },
    mark: record,
    refresh: record,
    getContext: () => ({
      systems: ["Redis"],
      busy: [],
      excluded: [],
      canRestore: (state.mark?.places ?? []).some(({ connection }) => hasCheckpoints({ system: connection })),
      ...context,
    }),
    runCommand: record,
    saveBaseline: record,
    narrow: record,
    ignoreFinding: record,
    excludePlaces: record,
    includePlace: record,
    changePlaces: record,
    findInWorkspace: record,
    showDocuments: record,
    actOnChange: record,
    report: assert.ifError,
  });
  const subscription = panel.subscribe(REDIS, { intervalMs: 1_000, listener: () => {} });
  const toView = (chosen: Partial<Choices> = {}) => ({
    reader: english(),
    connection: REDIS,
    choices: { filter: "", facets: {}, intervalMs: 1_000, paused: false, utc: false, ...chosen },
  });
  const table = (chosen?: Partial<Choices>) => panel.table(state, toView(chosen));
  const lines = async (chosen?: Partial<Choices>) =>
    (await table(chosen)).rows.map(({ cells }) =>
      [cells.name, ...readExtras(cells.name), cells.preview].map(cellText).filter(Boolean).join(" | "),
    );
  const shows = (expected: readonly string[], chosen?: Partial<Choices>) =>
    eventually(async () => assert.deepEqual(await lines(chosen), expected));
  const act = (action: string, row: string) => panel.act(action, row, REDIS, state, english());
  const frame = () => panel.frame(english(), REDIS, state);
  return { panel, frame, state, subscription, toView, table, lines, shows, act, calls, decoded };
}

describe("the Changes panel", () => {
  const lock = createChange("lock:7", undefined, '"owner"');
  const finding: Finding = {
    rule: "lock-left",
    subject: "lock:*",
    text: text("Still held."),
    items: [{ address: { ...lock.address } }],
    searchText: "lock:",
  };
  const expired = createChange("session:1", "1", undefined, { isExpired: true, note: text("Expired.") });
  const paid = createChange("cart:1", '{"status":"NEW","n":1}', '{"status":"PAID","n":1}');
  const run = [...createOrders(301), expired, paid, lock];

  it("names the members of a sorted set, and tells a tombstone from null", async () => {
    const toState = (scores: object) => ({
      type: "zset",
      value: Buffer.from(JSON.stringify(Object.entries(scores).map(([member, score]) => ({ member, score })))),
    });
    const sides = { before: toState({ a: 1, b: 2, c: 0 }), after: toState({ a: 3, b: 4, d: 5 }) };
    const record = { topic: "t", partition: 0, offset: 0n, isTombstone: true, isUncommitted: false };
    await openPanel([
      createChange("z:1", "1", "2", sides),
      createChange("z:2", undefined, "null", { record }),
      createChange("z:3", undefined, "null"),
    ]).shows([
      "z: | +2 ~1 | redis › db0",
      "1 | changed | [a].score: 1 → 3, [b].score: 2 → 4, + [d].score: 5, − [c].score: 0",
      "2 | added | tombstone",
      "3 | added | null",
    ]);
  });

  it("shows the groups with findings first, and the first rows of each", async () => {
    const { table, shows } = openPanel(run, { found: [finding] });
    await shows([
      "lock: | +1 | redis › db0",
      "7 | added | owner",
      "order: | +301 | redis › db0",
      "77 | added | id: 77, total: null",
      ...[0, 1].map((n) => `${n} | added | id: ${n}, total: 5`),
      "298 more…",
      "cart: | ~1 | redis › db0",
      "1 | changed | status: NEW → PAID",
      "session: | 1 expired | redis › db0",
      "1 | expired | Expired.",
    ]);
    const { summary, overview, rows } = await table();
    assert.equal(summary, "303 changes · 1 finding");
    assert.deepEqual(
      listTotals(overview).map(({ name, values }) => [name, ...values].join("|")),
      ["order:|301||", "cart:||1|", "lock:|1||", "session:|||1"],
    );
    assert.equal(rows.filter(({ tone }) => tone === "warning").length, 1);
  });

  it("narrows to a finding or a group, and ignores those of another run", async () => {
    const { table, act, calls } = openPanel(run, { found: [finding] });
    const { overview, rows } = await table();
    const id = listCards(overview)[0]?.show?.value ?? "";
    await act("find", id);
    await act("showGroup", rows.find(({ link }) => link)?.id ?? "");
    const facets = { group: [listTotals(overview)[0]?.show?.value ?? ""] };
    assert.deepEqual(calls, ["lock:", { facets }]);
    assert.equal((await table({ facets })).rows.length, 302);
    assert.equal((await table({ facets: { finding: [id] } })).rows.length, 2);
    assert.equal((await table({ facets: { finding: ["gone"], group: ["gone"] } })).rows.length, rows.length);
  });

  it("searches the workspace for the prefix of a key that ends in one of many words", async () => {
    const keys = ["config:flags", ...["ann", "bob", "eve", "joe", "kim"].map((name) => `wallet:${name}`)];
    const { table, act, calls } = openPanel(keys.map((key) => createChange(key, "1", "2")));
    const { rows } = await table();
    for (const name of ["eve", "flags"])
      await act("find", rows.find(({ cells }) => cellText(cells.name) === name)?.id ?? "");
    assert.deepEqual(calls, ["wallet:", "config:flags"]);
  });

  it("filters by values, and counts those that it could not search", async () => {
    const { table, shows } = openPanel([...run, createChange("big:1", undefined, null)]);
    const filter = "total: null";
    await shows(["order: | +1 | redis › db0", "77 | added | id: 77, total: null"], { filter });
    assert.equal((await table({ filter })).extent?.text, "1 row · 304 filtered out · 1 value not searched");
  });

  it("counts the values of each field in the details of a group", async () => {
    const { panel, state, table, toView, subscription } = openPanel(run);
    const open = (await table()).rows[0]?.id ?? "";
    subscription.choose?.(toView({ open }).choices);
    subscription.setVisibleRows([open]);
    const readFields = async () =>
      panel
        .details(state, open, toView({ tab: ROWS_TAB }))
        ?.sections.flatMap((one) => (one.kind === "table" ? one.rows : [])) ?? [];
    const fields = await eventually("the fields", readFields, (rows) => rows.length > 0);
    assert.deepEqual(Object.values(fields[1]?.cells ?? {}).map(cellText), ["total", "301", "2", "5 ×300, null"]);
  });

  it("names the unusual items in the details of a group", async () => {
    const changes = [...createOrders(80), createChange("order:80", undefined, '{"id":80}')].map((change, n) => ({
      ...change,
      after: { type: "string", ...change.after, expiresAt: 1_000 + (n % 40 === 7 ? 3_600 : 3_600_000) },
    }));
    const { panel, state, table, toView, subscription } = openPanel(changes);
    const open = (await table()).rows[0]?.id ?? "";
    subscription.choose?.(toView({ open }).choices);
    subscription.setVisibleRows([open]);
    await eventually(async () => {
      const sections = panel.details(state, open, toView({ tab: ROWS_TAB }))?.sections ?? [];
      assert.deepEqual(
        sections.flatMap((one) => (one.kind === "sentences" ? one.lines.slice(1).map((line) => line.text) : [])),
        [
          "Unusual: TTL: far smaller than most others (4 s in order:7 and 1 more)",
          "Unusual: total: missing, but present in 80 others (order:80)",
          "Unusual: total: null, but a number in 79 others (null in order:77)",
        ],
      );
    });
  });

  it("has a total for a deletion, however small its group", async () => {
    const added = [..."abcdefghijkl"].map((prefix) => createChange(`${prefix}:1`, undefined, "1"));
    const { overview } = await openPanel([...added, createChange("tariff:1", "1")]).table();
    assert.deepEqual(
      [listTotals(overview).at(-1)?.name, findBlock(overview, "totals")?.remarks?.[0]?.text],
      ["tariff:", "Showing 11 of 13"],
    );
  });

  it("separates a note from the difference", async () => {
    const { shows } = openPanel([{ ...paid, note: text("Replaced") }]);
    await shows(["cart: | ~1 | redis › db0", "1 | changed | Replaced · status: NEW → PAID"]);
  });

  it("sends and decodes only a few of many changes", async () => {
    const { table, decoded, subscription } = openPanel(createOrders(30_000));
    const { rows, extent } = await eventually(
      "the hints",
      () => table(),
      (one) => listCards(one.overview).length === 1,
    );
    assert.deepEqual([rows.length, extent?.text], [2_001, "2,000 of 30,000 rows · 28,000 not examined for hints"]);
    subscription.setVisibleRows([rows[1_501]?.id ?? ""]);
    await eventually("the visible row", async () => cellText((await table()).rows[1_501]?.cells.preview) !== "");
    assert.ok(decoded.size <= 2_051, `${decoded.size}`);
  });

  it("exports all changes of a group, also those without a row", async () => {
    const { panel, state, table } = openPanel(run, { found: [finding] });
    const ids = (await table()).rows.map(({ id }) => id);
    const { lines, jsonLines, coverage } = await panel.exported(state, ids);
    assert.deepEqual([lines.length, coverage?.gaps], [304, []]);
    assert.deepEqual(JSON.parse(jsonLines?.().split("\n")[0] ?? ""), {
      uri: "cluster://local/redis/0/lock:7",
      group: "lock:",
      name: "lock:7",
      kind: "added",
      findings: "lock-left",
      after: "owner",
    });
    assert.equal((await panel.exported(state, ids.slice(3, 4))).lines.length, 1);
  });

  it("opens both sides with a changed expiry, and says that a value was not kept", async () => {
    const change = createChange("cart:1", "1", null, { note: text("Its time to live was removed.") });
    const before = { type: "string", ...change.before, expiresAt: 60_000 };
    const { table, act, calls } = openPanel([{ ...change, before, after: { type: "string", expiresAt: null } }]);
    await act("diff", (await table()).rows[1]?.id ?? "");
    assert.deepEqual(calls, [
      {
        before: { content: "// Expires In: 1 min\n1", isJson: true },
        after: { content: "// Expires In: never\n// Not kept.\n", isJson: false },
      },
    ]);
  });

  it("calls a run clean only if everything was read and checked", async () => {
    const read = async (more: Partial<JudgedReport>, state: Partial<ShownState>) => {
      const { summary, overview } = await openPanel([paid], more, state).table();
      const block = findBlock(overview, "findings");
      return `${summary} | ${block?.title}. ${block?.remarks?.[0]?.text}`;
    };
    assert.equal(
      await read({}, {}),
      "1 change | No findings. The changes were checked only for: forgotten locks, missing expiry.",
    );
    assert.equal(
      await read({}, { phase: "checking", isPartial: true }),
      "1 change | No findings so far. Checking the rules…",
    );
    assert.match(await read({}, { isPartial: true }), /so far. Not all rules were checked/);
    assert.match(await read({}, { isPaused: true }), /so far. The program is paused/);
    assert.equal(
      await read({ coverage: coverageOf(1, gap(text("Refused."))) }, {}),
      "1 change · partial result | No findings in what could be read. The changes were checked only for: forgotten locks, missing expiry.",
    );
  });

  it("lists earlier findings, and never calls a run clean while one may be left", async () => {
    const read = async (status: "stillThere" | "gone" | "unknown", isRepeated = false) => {
      const { table } = openPanel([paid], {
        found: isRepeated ? [finding] : [],
        rechecked: [{ ...finding, status, isRepeated }],
      });
      const { summary, overview } = await table();
      assert.equal(listCards(overview)[0]?.rule, finding.rule);
      const listed = listCards(overview)
        .map(({ tag, tone }) => `${tag} ${tone}`)
        .join();
      return [summary, listed, findBlock(overview, "findings")?.title];
    };
    const still = ["1 change · 1 finding · 1 finding still there", "still there warning", "1 finding"];
    assert.deepEqual([await read("stillThere"), await read("stillThere", true)], [still, still]);
    assert.deepEqual(await read("unknown"), [
      "1 change · 1 earlier finding not checked",
      "not checked muted",
      "No new findings",
    ]);
    assert.deepEqual(await read("gone"), ["1 change · 1 finding gone", "gone muted", "No findings"]);
  });

  it("does not tag a finding about another field as still there", async () => {
    const lacking = (...paths: string[]) => ({ ...finding, symptom: { kind: "type", odd: "null", paths } });
    const { table } = openPanel([paid], {
      found: [lacking("floor"), lacking("email"), lacking("floor", "phone")],
      rechecked: [{ ...lacking("floor", "note"), status: "stillThere", isRepeated: true }],
    });
    assert.deepEqual(
      listCards((await table()).overview).map(({ tag }) => tag),
      ["still there", undefined, undefined],
    );
  });

  it("lists hints without a click, and narrows to one", async () => {
    const { table, shows } = openPanel(run);
    const { overview } = await eventually(
      "the hint",
      () => table(),
      (one) => listCards(one.overview).length === 1,
    );
    assert.match(listCards(overview)[0]?.text ?? "", /^total: null, but a number in 300 others/);
    assert.deepEqual(
      overview?.blocks.slice(0, 2).map(({ title }) => title),
      ["1 hint", "No findings"],
    );
    await shows(["order: | +1 | redis › db0", "77 | added | id: 77, total: null"], {
      facets: { finding: [listCards(overview)[0]?.show?.value ?? ""] },
    });
  });

  it("lists the one added key among changed ones first, each by the end that differs", async () => {
    const create = (id: string, before?: string) => createChange(`sum:daily-balance-of-${id}`, before, "2");
    const { lines } = openPanel([...[..."abcd"].map((id) => create(id, "1")), create("z")]);
    assert.deepEqual(
      (await lines()).slice(1).map((line) => line.split(" ")[0]),
      ["…z", "…a", "…b", "…c", "…d"],
    );
  });

  it("shows what was consumed although nothing was written", async () => {
    const consumed = [
      { address: lock.address, source: "purchases", consumed: 37n, isExact: true, text: text("37 of 40") },
    ];
    await openPanel([], { consumed }).shows(["purchases | 37 of 40"]);
  });

  it("excludes the place of a group or a warning, but offers no marked place that has changes", async () => {
    const other = { ...REDIS, path: ["5"] };
    const coverage = coverageOf(1, placeGap(other, text("Denied.")), placeGap(REDIS, text("Names only.")));
    const { table, act, calls } = openPanel([paid], { coverage });
    const { rows, missing } = await table();
    assert.deepEqual(
      missing.map(({ link }) => link?.label),
      ["Exclude redis/5", undefined],
    );
    for (const id of [rows[0]?.id, missing[0]?.link?.row]) await act("exclude", id ?? "");
    assert.deepEqual(calls.flat(), [{ ...REDIS, path: ["0", "cart:", ""] }, other]);
  });

  it("compares the lines of a file, or its metadata if one side is unknown", async () => {
    const cases: [FileText, string][] = [
      [{ before: "id\nann\n", after: "id\nbob\n" }, "+ bob, − ann"],
      [{ appended: "eve\n" }, "+ eve"],
      [{ after: "id\n" }, "length: 1 → 2"],
    ];
    for (const [content, difference] of cases) {
      const file: FileChange = { ...createChange("out:a", '{"length":1}', '{"length":2}'), text: content };
      await openPanel([file]).shows(["out: | ~1 | redis › db0", `a | changed | ${difference}`]);
    }
  });

  it("offers a restore after a comparison without a run", () => {
    const listButtons = (canRestore: boolean) =>
      openPanel(run, {}, {}, { canRestore })
        .frame()
        .heading?.buttons?.map(({ id }) => id);
    assert.deepEqual([listButtons(true), listButtons(false)], [["restoreCheckpoint"], []]);
  });

  it("offers to save and restore a checkpoint only if the marked places can have one", async () => {
    for (const system of systems) {
      const mark = { ...MARK, places: [root("local", system.id)] };
      const { heading } = openPanel(run, {}, { mark }, { run: { name: "Payouts", isTask: false } }).frame();
      const { overview } = await openPanel(run, {}, { mark, report: undefined }).table();
      const offers = [
        heading?.primary?.id,
        ...(findBlock(overview, "next")?.remarks ?? []).map(({ link }) => link?.action),
      ];
      assert.deepEqual(
        offers.filter((id) => id && id !== "mark"),
        system.hasCheckpoints ? ["restoreAndRunAgain", "saveCheckpoint"] : [],
        system.id,
      );
    }
  });

  it("offers to mark without a mark", async () => {
    const { table, frame } = openPanel([], {}, { phase: "none", mark: undefined, report: undefined });
    assert.deepEqual(
      [(await table()).summary, frame().heading?.primary?.label],
      ["There is no mark", "Mark Current State"],
    );
  });

  it("excludes only the busy places that it has named, and says when they were seen", async () => {
    const busy = [{ address: paid.address, name: "cart:1", wasBusyBefore: true }];
    const { table, act, calls } = openPanel(run, {}, { hasEnded: true }, { busy });
    const readOffer = async () => findBlock((await table()).overview, "others")?.remarks?.[0];
    const offer = await readOffer();
    assert.equal(offer?.text, "cart:1 was already changing before this run.");
    busy.push({ address: lock.address, name: "lock:7", wasBusyBefore: false });
    await act(offer?.link?.action ?? "", offer?.link?.row ?? "");
    assert.deepEqual(calls, [[paid.address]]);
    assert.equal((await readOffer())?.text, "cart:1, lock:7 kept changing after the program had ended.");
  });

  it("still says after a reload that a result is partial, and that something was excluded", async () => {
    const none = { total: 0, lines: [] };
    const kept = {
      places: [],
      comparedAt: 0,
      changes: 4,
      excluded: 2,
      ignored: 0,
      unchecked: 0,
      isPartial: true,
      findings: none,
      counts: none,
    };
    const { table, frame } = openPanel([], {}, { phase: "none", mark: undefined, report: undefined }, { kept });
    assert.deepEqual(
      frame()
        .heading?.facts.slice(0, 3)
        .map((fact) => fact.text.replace("{0}", `${fact.value}`)),
      ["4 changes", "Partial result", "2 excluded"],
    );
    assert.equal(findBlock((await table()).overview, "findings")?.title, "No findings in what could be read");
  });

  it("draws the user's level, counts what is ignored, and names an invalid setting", async () => {
    const found: Finding[] = [finding, { ...finding, rule: "no-expiry" }];
    const rules = { "lock-left": "error", "no-expiry": "off", typo: "off" };
    const { summary, overview, missing } = await openPanel(
      [],
      {},
      { report: createReport({ changes: [lock], found }, { rules }) },
    ).table();
    assert.equal(summary, "1 change · 1 finding · 1 ignored");
    assert.equal(listCards(overview)[0]?.tone, "error");
    assert.match(missing?.[0]?.text ?? "", /findings\.rules\.typo/);
  });
});
