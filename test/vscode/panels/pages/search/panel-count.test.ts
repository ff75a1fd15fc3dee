import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { type Address, child, root } from "../../../../../src/core/address";
import type { SearchHit, SearchRequest, SearchStep } from "../../../../../src/core/contract/search";
import { coverageOf, gap, IN_PROGRESS, searchStatus } from "../../../../../src/core/coverage";
import { english, verbatim } from "../../../../../src/core/text";
import { Groups } from "../../../../../src/features/count/groups";
import { csv } from "../../../../../src/observer/exports/csv";
import type { Sessions } from "../../../../../src/observer/sessions";
import { GroupLister } from "../../../../../src/vscode/count/group-lister";
import { buildGroupsView, exportGroups } from "../../../../../src/vscode/count/groups-view";
import { keptSearch } from "../../../../../src/vscode/panels/frame/messages";
import { PanelSearch } from "../../../../../src/vscode/panels/pages/search/reading/panel-search";
import type { SearchChoices } from "../../../../../src/webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { type CountChoices, formatShare, openGroup } from "../../../../../src/webview/shared/count";
import { itemOf } from "../../../../features/search/items";
import { eventually } from "../../../../support/eventually";
import { ManualClock } from "../../../../support/manual-clock";
import { say } from "../../../../support/session";

const BY_STATUS: CountChoices = { by: ["value.status"], onlyDuplicates: false };
const ORDERS = ["PAID", "BUSY", "PAID", "DECLINED", "PAID", "BUSY"].map((status) => `{"status":"${status}"}`);

/** A panel over these values. Its source reads one in each step, and waits before the one at `source.waitsAt`. */
function openPanel(values: readonly string[], rules: readonly string[] = [], place = root("p", "kafka")) {
  const source = { waitsAt: -1, requests: [] as SearchRequest[], skipped: 0 };
  const searchStep = async (address: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> => {
    const { filter, sink, cursor = "0" } = request;
    const at = Number(cursor);
    do await setImmediate(undefined, { signal });
    while (sink && at === source.waitsAt);
    source.requests.push(request);
    const item = itemOf({ key: `K-${at}`, value: values[at] });
    const found = await filter.matches(item);
    const hits: SearchHit[] = [];
    const result = sink && typeof found === "string" ? await sink.prepare(item) : found;
    if (typeof result === "function") result();
    else if (typeof result === "string") hits.push({ address: child(address, cursor), found: result, item });
    else if (result) source.skipped++;
    const next = at + 1 < values.length ? `${at + 1}` : undefined;
    const gaps = [next ? IN_PROGRESS : undefined, source.skipped ? gap(verbatim("Skipped.")) : undefined];
    const read = { records: 1, bytes: 0 };
    return { hits, searched: [], progress: verbatim(""), read, ...searchStatus(coverageOf(at, ...gaps), next) };
  };
  const options = { intervalMs: 1_000, listener: () => {} };
  const panel = new PanelSearch(
    { searchStep, connection: ({ connection }) => ({ system: connection }) } as Sessions,
    place,
    () => rules,
    options,
  );
  const view = () => {
    const count = panel.state.snapshot?.count;
    return count && buildGroupsView(count, english());
  };
  return {
    panel,
    source,
    search: (choices: Partial<SearchChoices>, now?: number, isRestored = false) =>
      panel.search(buildQuery({ ...EVERYTHING, ...choices }, true, now), isRestored),
    async says(summary: string) {
      await eventually(summary, async () => view()?.summary === summary);
      return view() ?? assert.fail();
    },
  };
}

describe("a count in Search", () => {
  it("fills in while it reads, is partial when stopped, and continues where it was", async () => {
    const { panel, source, search, says } = openPanel(ORDERS);
    source.waitsAt = 3;
    search({ count: BY_STATUS });
    await says("3 items in 2 groups so far");
    panel.set({ paused: true });
    await says("Partial count · 3 items in 2 groups");
    source.waitsAt = -1;
    panel.set({ paused: false });
    const { groups } = await says("6 items in 3 groups");
    assert.deepEqual(
      groups.map(({ values, count }) => `${values} ${count}`),
      ["PAID 3", "BUSY 2", "DECLINED 1"],
    );
    assert.equal(panel.state.status, "done");
  });

  it("shows a group's rows in the counted range, and its groups again without reading", async () => {
    const { panel, source, search, says } = openPanel(ORDERS);
    const from = { kind: "ago", ms: 100 } as const;
    search({ count: BY_STATUS, from }, 1_000);
    const { groups } = await says("6 items in 3 groups");
    search({ count: openGroup(BY_STATUS, groups[1] ?? assert.fail()), from }, 2_000);
    await eventually("the rows", async () => panel.state.status === "done");
    assert.deepEqual(panel.state.snapshot?.hits.map(({ item }) => item.text("key")).sort(), ["K-1", "K-5"]);
    assert.deepEqual(source.requests.at(-1)?.from, { time: 900 });
    const duplicates = { ...BY_STATUS, onlyDuplicates: true };
    search({ count: duplicates, from }, 3_000);
    await says("2 repeated values in 6 items");
    assert.equal(source.requests.length, 12);
    search({ count: duplicates, from }, 4_000);
    await says("2 repeated values in 6 items");
    assert.deepEqual([source.requests.length, source.requests.at(-1)?.from], [18, { time: 3_900 }]);
  });

  it("counts again after the conditions were changed among the rows of a group", async () => {
    const { search, says } = openPanel(ORDERS);
    search({ count: BY_STATUS });
    const { groups } = await says("6 items in 3 groups");
    search({ count: openGroup(BY_STATUS, groups[0] ?? assert.fail()) });
    search({ count: openGroup(BY_STATUS, groups[0] ?? assert.fail()), text: "busy" });
    search({ count: BY_STATUS, text: "busy" });
    await says("2 items in 1 group");
  });

  it("leaves out what the user's rules hide, and reads contents for them", async () => {
    const { panel, source, search, says } = openPanel(ORDERS, ['status = "PAID"']);
    search({ count: { by: ["key"], onlyDuplicates: true } });
    const { empty } = await says("No duplicates in 3 items");
    assert.equal(empty, "No duplicates: every value of key occurs once.");
    assert.deepEqual([panel.state.snapshot?.hidden, source.requests[0]?.sink?.readsContents], [3, true]);
  });

  it("adds up several places, each with a sink of its own", async () => {
    const { source, search, says } = openPanel(ORDERS);
    search({ count: BY_STATUS, places: ["cluster://p/one", "cluster://p/other"] });
    await says("12 items in 3 groups");
    assert.equal(new Set(source.requests.map(({ sink }) => sink)).size, 2);
  });

  it("stays stopped when its panel is shown again", async () => {
    const { panel, source, search, says } = openPanel(ORDERS);
    panel.set({ paused: true });
    search({ count: BY_STATUS }, undefined, true);
    await says("Partial count · 0 items in 0 groups");
    assert.deepEqual([panel.state.status, source.requests], ["paused", []]);
  });

  it("does not claim that there are no duplicates if something was skipped", async () => {
    const { search, says } = openPanel(['{"status":"PAID"}', '{"status":"PAID",']);
    search({ count: { ...BY_STATUS, onlyDuplicates: true } });
    const { empty } = await says("Partial count · 0 repeated values in 1 item");
    assert.equal(empty, "No duplicates in the part that was counted.");
  });

  it("is stored with the search, and dropped alone if it is invalid", () => {
    assert.deepEqual(keptSearch({ ...EVERYTHING, count: BY_STATUS }), { ...EVERYTHING, count: BY_STATUS });
    assert.deepEqual(keptSearch({ ...EVERYTHING, count: { by: 1 } }), EVERYTHING);
  });
});

describe("listed groups", () => {
  async function list(groups: Groups, by: string, measure?: string) {
    const lister = new GroupLister(groups, () => {});
    lister.update({ onlyDuplicates: false, isReading: false });
    await eventually("the list", async () => lister.isCurrent);
    return { by: [by], measure, listed: lister.listed, state: "complete" } as const;
  }

  it("are throttled while the count reads, but not at its end", async () => {
    const [clock, groups] = [new ManualClock(), new Groups(false)];
    const totals: unknown[] = [];
    const lister = new GroupLister(groups, () => totals.push(lister.listed?.total), clock);
    for (const isReading of [true, true, true, true, false]) {
      groups.add(["a"]);
      lister.update({ onlyDuplicates: false, isReading });
      await clock.pass(100);
    }
    assert.deepEqual(totals, [1, 3, 5]);
  });

  it("tell values apart that look alike, and export them whole", async () => {
    const groups = new Groups(true);
    groups.measure(groups.add([5], 2), "0.10");
    for (const value of ["5", null]) groups.add([value]);
    const snapshot = await list(groups, "count", "total");
    const rows = buildGroupsView(snapshot, english()).groups;
    assert.deepEqual(
      rows.flatMap(({ values }) => values),
      ["5", '"5"', null],
    );
    const ids = rows.slice(0, 2).map(({ id }) => id);
    const exported = exportGroups(snapshot, ids, coverageOf(4));
    assert.equal(
      csv(exported).text,
      "count,_count,share,sum,min,max,mean\r\n5,2,0.5,0.10,0.10,0.10,0.10\r\n5,1,0.25,,,,\r\n",
    );
    const [, second = ""] = exported.jsonLines?.().split("\n") ?? [];
    assert.deepEqual(JSON.parse(second), {
      count: "5",
      _count: 1,
      share: 0.25,
      sum: null,
      min: null,
      max: null,
      mean: null,
    });
  });

  it("keep null and the empty text apart in CSV", async () => {
    const groups = new Groups(false);
    for (const value of [null, ""]) groups.add([value]);
    const snapshot = await list(groups, "city");
    const ids = buildGroupsView(snapshot, english()).groups.map(({ id }) => id);
    assert.equal(csv(exportGroups(snapshot, ids, coverageOf(2))).text, 'city,count,share\r\n,1,0.5\r\n"",1,0.5\r\n');
  });

  it("quote the text NaN, and not the numbers that JSON lacks", async () => {
    const groups = new Groups(false);
    for (const value of [Number.NaN, "NaN", Number.NEGATIVE_INFINITY]) groups.add([value]);
    const { groups: rows } = buildGroupsView(await list(groups, "ratio"), english());
    assert.deepEqual(
      rows.flatMap(({ values }) => values),
      ["NaN", '"NaN"', "-Infinity"],
    );
  });

  it("say so if there are more of them, also in an export", async () => {
    const groups = new Groups(false);
    for (let value = 0; value <= 10_000; value++) groups.add([value]);
    const snapshot = await list(groups, "id");
    const { cut, groups: rows } = buildGroupsView(snapshot, english());
    assert.equal(cut, "Only the largest 10,000 of 10,001 groups are listed.");
    const ids = rows.map(({ id }) => id);
    assert.equal(exportGroups(snapshot, ids, coverageOf(0)).coverage?.gaps.length, 1);
  });

  it("have a share that is never rounded to nothing or everything", () => {
    const format = new Intl.NumberFormat("en", { style: "percent", maximumFractionDigits: 1 });
    assert.deepEqual(
      [0.00001, 0.5, 0.99999, 1].map((part) => formatShare(part, format)),
      ["< 0.1%", "50%", "> 99.9%", "100%"],
    );
  });
});

describe("a range in Search", () => {
  const from = { kind: "ago", ms: 100 } as const;
  const REDIS = root("p", "redis");

  it("is refused for a count of items without times", async () => {
    const { panel, source, search } = openPanel(ORDERS, [], child(REDIS, "0"));
    search({ count: BY_STATUS, from });
    await eventually("the failure", () => panel.state.status === "failed");
    assert.deepEqual([panel.state.failure?.code, source.requests], ["unsupported", []]);
  });

  it("gets a hint only if some hits ignore it", async () => {
    const readHint = async (place: Address, choices: Partial<SearchChoices>) => {
      const { panel, search } = openPanel(ORDERS, [], place);
      search(choices);
      await eventually("the end", () => panel.state.status === "done");
      return panel.state.snapshot?.hint;
    };
    assert.match(say(await readHint(child(REDIS, "0"), { from })), /^Hits may be outside the range/);
    assert.equal(await readHint(child(REDIS, "0"), {}), undefined);
    assert.equal(await readHint(child(REDIS, "0"), { from, text: "absent" }), undefined);
    assert.equal(await readHint(child(REDIS, "channels", "channel", "news"), { from }), undefined);
    assert.equal(await readHint(root("p", "kafka"), { from }), undefined);
  });
});
