import assert from "node:assert/strict";
import * as fc from "fast-check";
import { child, parseAddress, root, segmentText } from "../../../../../src/core/address";
import type { Route } from "../../../../../src/core/contract/overview";
import { Failure } from "../../../../../src/core/failure";
import { english, verbatim } from "../../../../../src/core/text";
import type { GroupLag, VerdictState } from "../../../../../src/features/lag/snapshot";
import type { ConnectionOverview } from "../../../../../src/observer/overview/snapshot";
import { overviewContent } from "../../../../../src/vscode/panels/pages/overview/overview-page";
import { FLOW_NODE_HEIGHT } from "../../../../../src/webview/panel/protocol/overview";
import { group, partition, snapshot, verdict } from "../lag/snapshot";
import { EXPIRED, STOCK } from "../locks/recording";
import { snapshot as lockSnapshot } from "../locks/snapshot";

const TOP = root("dev", "kafka");

const reader = (id: string, topic: string, state: VerdictState, more: Partial<GroupLag> = {}) =>
  group(id, [partition({ topic, lag: 3n })], { verdict: verdict(state), ...more });

interface Scene extends Partial<ConnectionOverview> {
  readonly rates?: Record<string, number>;
  readonly routes?: Route[];
  readonly written?: bigint;
}

function show(groups: GroupLag[], { rates = {}, routes, written = 0n, ...more }: Scene = {}) {
  const topics = { parent: child(TOP, "topics"), written: new Map(Object.keys(rates).map((name) => [name, written])) };
  const getTopicRates = (name: string) => [rates[name] ?? null];
  const connection: ConnectionOverview = {
    connection: { profile: { id: "dev", name: "dev", access: "observe" }, name: "kafka", system: "kafka", values: {} },
    isOpen: true,
    hasJobs: false,
    jobErrors: new Map(),
    lag: { snapshot: snapshot(groups) },
    metrics: {
      snapshot: { takenAt: 0, times: [], about: [], metrics: [], missing: [], topics, routes, getTopicRates },
    },
    ...more,
  };
  const { blocks = [] } = overviewContent({ connections: [connection], isPaused: false }, english()).overview ?? {};
  const [attention, flow, recent] = ["attention", "flow", "recent"].map((id) =>
    blocks.find((block) => block.id === id),
  );
  const { nodes = [], edges = [], height = 0 } = flow?.flows?.[0] ?? {};
  const { cards = [], remarks = [] } = attention ?? {};
  return { cards, remarks, recent, nodes, edges, height, omitted: flow?.remarks?.at(-1)?.text };
}

describe("the Overview", () => {
  it("says in one quiet line what was checked, and counts what is ignored", () => {
    const { cards, remarks } = show([reader("a", "t", "OK"), reader("b", "t", "STOPPED", { level: "off" })]);
    assert.deepEqual(cards, []);
    assert.deepEqual(remarks, [{ text: "No problem found. Checked: 2 groups or queues. · 1 ignored", tone: "ok" }]);
  });

  it("gives no tick while anything is unread, refused, not allowed, unknown or being measured", () => {
    const failure = new Failure({ code: "denied", what: verbatim("Denied.") });
    const measuring = { verdict: verdict("UNKNOWN", { inputs: { spanMs: 1 } }) };
    const pages = [
      ...[{}, { failure }, { needsConsent: true }].map((locks) => show([], { locks })),
      ...[{}, measuring].map((more) => show([reader("a", "t", "UNKNOWN", more)])),
    ];
    for (const { remarks } of pages) assert.equal(remarks[0]?.tone, "muted");
    assert.match(pages[1]?.remarks[1]?.note ?? "", /Denied/);
  });

  it("names the findings of a lock recording, although it may not read locks", () => {
    const { cards, remarks } = show([reader("a", "t", "OK")], { locks: { needsConsent: true }, recorded: [EXPIRED] });
    assert.match(JSON.stringify(cards), /both acted as its holder/);
    assert.doesNotMatch(JSON.stringify(remarks), /No problem found/);
  });

  it("names a lock with a long wait, although the sample has no row for it", () => {
    const { cards, remarks } = show([], { locks: { snapshot: { ...lockSnapshot(), awaited: [STOCK] } } });
    assert.match(JSON.stringify(cards), /lock:stock.*A client keeps waiting for it/);
    assert.doesNotMatch(JSON.stringify(remarks), /No problem found/);
  });

  it("does not say “No problem found” while it is still reading or measuring", () => {
    const healthy = reader("a", "t", "OK");
    const measured = reader("b", "t", "UNKNOWN", { verdict: verdict("UNKNOWN", { inputs: { spanMs: 1 } }) });
    assert.match(show([healthy], { locks: {} }).remarks[0]?.text ?? "", /^Checking Kafka/);
    assert.doesNotMatch(show([healthy, measured]).remarks[0]?.text ?? assert.fail(), /No problem found/);
    const lag = { snapshot: { ...snapshot([healthy]), past: { state: "reading", since: 0 } } } as const;
    assert.deepEqual(show([], { lag }).remarks, [{ text: "Checking Kafka…", tone: "muted" }]);
  });

  it("leads with the age of the oldest unread record if the wait is only a lower bound", () => {
    const describe = (isLowerBound: boolean) => {
      const silent = verdict("SILENT", { silentFor: 50_000, isLowerBound });
      return show([reader("a", "t", "SILENT", { verdict: silent, timeLag: { ms: 1_500_000, method: "record" } })])
        .cards[0]?.text;
    };
    assert.equal(describe(true), "The oldest unread record is 25 min old. why it is SILENT");
    assert.equal(describe(false), "why it is SILENT");
  });

  it("offers the record of a crash loop and its skip, also if it is malformed", () => {
    const looping = verdict("STALLED", { rejoins: 190, topic: "gps", partition: 0 });
    for (const malformed of [undefined, { name: "gps/0@900", topic: "gps", fault: verbatim("Cut off.") }]) {
      const [card] = show([reader("a", "gps", "STALLED", { verdict: looping, malformed })]).cards;
      assert.match(card?.text ?? "", malformed ? /^why it is STALLED.*Cut off\.$/ : /^why it is STALLED.*skip/);
      assert.deepEqual(
        card?.buttons?.map(({ label }) => label),
        ["Open Next Record", "Skip Next Record…", "Show Lag"],
      );
    }
  });

  it("ends the fault of a malformed record with one period, before the fix", () => {
    const cause = { id: "malformed-record", text: verbatim("It is malformed."), fix: verbatim("Skip it.") };
    for (const fault of ["Cut off", "Cut off."]) {
      const malformed = { name: "gps/0@900", topic: "gps", fault: verbatim(fault) };
      const [card] = show([reader("a", "gps", "STALLED", { malformed, cause })]).cards;
      assert.match(card?.text ?? "", /It is malformed\. Cut off\. Skip it\.$/);
    }
  });

  it("only notes a consumer that commits one too low", () => {
    const short = verdict("OK", { caveat: verbatim("Add 1."), inputs: { commitsOneShort: true } });
    const { cards, remarks } = show([reader("a", "t", "OK", { verdict: short }), reader("b", "t", "OK")]);
    assert.deepEqual(
      [cards, remarks[1]?.text, remarks[1]?.note],
      [[], "The commits of a seem to be one too low.", "Add 1."],
    );
  });

  it("notes consumers that keep rejoining before their first commit", () => {
    const looping = reader("a", "t", "NO_COMMIT", { verdict: verdict("NO_COMMIT", { inputs: { rejoins: 9 } }) });
    assert.match(show([looping, reader("b", "t", "NO_COMMIT")]).remarks[1]?.text ?? "", /of a keep rejoining/);
  });

  it("notes causes beside harmless verdicts, lost records first, and omits unstable members that have a card", () => {
    const withCause = (name: string, state: VerdictState, id: string) =>
      reader(name, "t", state, { cause: { id, text: verbatim("Why."), fix: verbatim("Fix.") } });
    const { remarks } = show([
      withCause("a", "OK", "unstable-members"),
      withCause("b", "FALLING_BEHIND", "unstable-members"),
      withCause("c", "OK", "unwritten-topic"),
      withCause("d", "OK", "deleted-unread"),
    ]);
    assert.deepEqual(
      remarks.filter(({ note }) => note === "Why. Fix.").map(({ text }) => text),
      [
        "Records were probably deleted before d read them.",
        "The consumers of c may read the wrong topic.",
        "The members of a keep leaving and rejoining.",
      ],
    );
  });

  it("lists what has ended, newest first, and lets no crowd of groups hide a restart", () => {
    const base = { names: [], text: verbatim("Over."), from: 0 };
    const groups = ["a", "b", "c", "d", "d"].map((id, at) => ({ ...base, kind: "group" as const, id, to: at + 1 }));
    const ended = [...groups, { ...base, kind: "server" as const, id: "", to: 0 }];
    const { cards, remarks } = show([], { recent: { ended, watchedSince: 0 } }).recent ?? {};
    assert.deepEqual(
      cards?.map(({ subject, text, buttons }) => `${subject} ${text} ${buttons?.[0]?.action}`),
      ["d Over. It had 1 other incident. lag", "c Over. lag", "b Over. lag", "Kafka Over. server"],
    );
    assert.equal(remarks?.[0]?.text, "1 more in Kafka: a");
  });

  it("leads with the longest incident of a group, and not with the last", () => {
    const base = { kind: "group", id: "a", names: [] } as const;
    const ended = [
      { ...base, text: verbatim("Crashed."), from: 0, to: 17 },
      { ...base, text: verbatim("Stopped."), from: 20, to: 22 },
    ];
    const { cards } = show([], { recent: { ended, watchedSince: 0 } }).recent ?? {};
    assert.equal(cards?.[0]?.text, "Crashed. It had 1 other incident.");
  });

  it("says since when it knows, and offers to read a past that is read only on request", () => {
    const recent = { ended: [], watchedSince: Date.now() };
    const describe = (state: "settled" | "onRequest", since: number) =>
      show([], { recent, lag: { snapshot: { ...snapshot([]), past: { state, since } } } }).recent?.remarks?.[0];
    assert.match(describe("settled", 0)?.text ?? "", /^Past lag in Kafka is known for the last hour/);
    assert.equal(describe("settled", 0)?.link, undefined);
    assert.equal(describe("onRequest", recent.watchedSince)?.link?.label, "Read the Last Hour");
  });

  it("puts the worst first, and lets no crowd of stopped groups hide another finding", () => {
    const stopped = Array.from({ length: 100 }, (_, n) => reader(`old${n}`, "t", "STOPPED"));
    const { cards, remarks } = show([
      reader("slow", "t", "FALLING_BEHIND"),
      ...stopped,
      reader("hung", "t", "STALLED"),
    ]);
    assert.deepEqual(
      cards.map(({ subject }) => subject),
      ["hung", "old0", "old1", "old2", "slow"],
    );
    assert.equal(remarks[0]?.text, "97 more findings about lag in Kafka.");
  });

  it("names dead letters instead of the missing consumer, and leads to their queue", () => {
    const stopped = reader("dead", "t", "STOPPED");
    const describe = (sources: string[], isUpperBound = false) => {
      const deadLetters = { count: 3, sources, isUpperBound };
      const [card] = show([{ ...stopped, sample: { ...stopped.sample, deadLetters } }]).cards;
      return `${card?.text} ${card?.buttons?.[0]?.label}`;
    };
    assert.equal(describe(["refunds"]), "3 dead letters from refunds. Show Queue");
    assert.equal(describe(["refunds", "mail"], true), "Up to 3 dead letters from refunds or mail. Show Queue");
  });

  it("leads to a group whatever its name", () => {
    for (const id of ["a/b ~2F", "](command:x)", "..", "仓库"]) {
      const row = show([reader(id, "t", "STALLED")]).cards[0]?.buttons?.[0]?.row ?? "";
      assert.deepEqual(parseAddress(row)?.path.map(segmentText), [id]);
    }
  });

  it("shows the troubled and the busiest of 10,000 topics, and counts the others", () => {
    const rates = Object.fromEntries(Array.from({ length: 10_000 }, (_, n) => [`t${n}`, n]));
    const groups = Object.keys(rates).map((topic, n) => reader(`g${n}`, topic, n ? "OK" : "STALLED"));
    const { nodes, omitted } = show(groups, { rates });
    const expected = [0, 9993, 9994, 9995, 9996, 9997, 9998, 9999].flatMap((n) => [`g${n}`, `t${n}`]);
    assert.deepEqual(nodes.map(({ name }) => name).sort(), expected.sort());
    assert.equal(omitted, "Left out for Kafka: 9,992 topics, 9,992 groups.");
  });

  it("shows a quiet topic of dead letters that has been written to, without calling it a problem", () => {
    const rates = { "payments.dlq": 0, "logins.failed": 0, audit: 0 };
    const { nodes, cards } = show([], { rates, written: 3n });
    assert.deepEqual(
      nodes.map(({ link }) => link.label),
      ["payments.dlq, dead letters, up to 3 records."],
    );
    assert.deepEqual([cards, show([], { rates }).nodes], [[], []]);
  });

  it("leaves out no troubled group for a busy one, if all of them fit", () => {
    const stalled = Array.from({ length: 7 }, (_, n) => reader(`hung${n}`, "t", "STALLED"));
    const rates = { a: 1, b: 2, c: 3 };
    const { nodes } = show([...stalled, ...Object.keys(rates).map((topic) => reader(topic, topic, "OK"))], { rates });
    assert.equal(nodes.filter(({ name }) => name.startsWith("hung")).length, 7);
  });

  it("draws new rates before the lag has been read again", () => {
    const groups = [reader("a", "x", "OK")];
    const lag = { snapshot: snapshot(groups) };
    for (const x of [1, 9]) assert.deepEqual(show([], { lag, rates: { x } }), show(groups, { rates: { x } }));
  });

  it("describes each box with its arrows, and moves none when rates and verdicts change", () => {
    const before = show([reader("a", "x", "OK"), reader("b", "y", "OK")], { rates: { x: 9, y: 1 } }).nodes;
    const after = show([reader("b", "y", "STALLED"), reader("a", "x", "OK")], { rates: { x: 1, y: 9 } }).nodes;
    assert.deepEqual(
      after.map(({ id, y }) => [id, y]),
      before.map(({ id, y }) => [id, y]),
    );
    const labels = after.map(({ link }) => link.label);
    for (const label of ["y, topic, 9/s. Read by b.", "b, Stalled · lag 3. Reads y."])
      assert.ok(labels.includes(label));
  });

  it("lays out any routes without overlaps, also cycles and repeated bindings", async () => {
    const end = fc.record({
      kind: fc.constantFrom("queue", "exchange"),
      name: fc.constantFrom("a", "b", "c", "__proto__", "\u0001"),
      address: fc.constant(TOP),
    });
    const check = (routes: Route[]) => {
      const { nodes, edges, height } = show([], { routes });
      assert.equal(
        nodes.length,
        new Set(routes.flatMap(({ from, to }) => [from.kind + from.name, to.kind + to.name])).size,
      );
      for (const [at, { column, y }] of nodes.entries()) {
        const next = nodes[at + 1];
        assert.ok(y >= FLOW_NODE_HEIGHT / 2 && y + FLOW_NODE_HEIGHT / 2 <= height);
        if (next?.column === column) assert.ok(next.y - y >= FLOW_NODE_HEIGHT);
      }
      for (const { points } of edges)
        for (const [at, { column }] of points.slice(1).entries())
          assert.equal(Math.abs(column - (points[at]?.column ?? 0)), 1);
    };
    await fc.assert(fc.property(fc.array(fc.record({ from: end, to: end, isDeadLetter: fc.boolean() })), check));
  });
});
