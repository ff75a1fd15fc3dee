// @needs kafka

import assert from "node:assert/strict";
import { servers } from "../../../../../dev/servers/shared";
import { english } from "../../../../../src/core/text";
import type { Observer } from "../../../../../src/observer/observer";
import { POLL_MS } from "../../../../../src/observer/pages/page-reading";
import { createPlainObserver } from "../../../../../src/observer/plain-host";
import { TableWriter } from "../../../../../src/vscode/panels/frame/table-writer";
import { selectTab } from "../../../../../src/vscode/panels/frame/tabs/select-tab";
import { listTopicFacts } from "../../../../../src/vscode/panels/pages/search/kinds/topic-facts";
import { AwaitedRecord } from "../../../../../src/vscode/panels/pages/search/page/awaited-record";
import { FACTS_DELAY_MS, type PageHost } from "../../../../../src/vscode/panels/pages/search/page/page-search";
import type { SearchKind } from "../../../../../src/vscode/panels/pages/search/page/search-kind";
import { createSearchPage } from "../../../../../src/vscode/panels/pages/search/page/search-page";
import { PanelSearch } from "../../../../../src/vscode/panels/pages/search/reading/panel-search";
import { searchFrame, searchTable } from "../../../../../src/vscode/panels/pages/search/rows/hit-rows";
import { buildSearchHeading } from "../../../../../src/vscode/panels/pages/search/rows/search-heading";
import { cellText } from "../../../../../src/webview/panel/lines";
import { type SearchChoices, WHOLE_HISTOGRAM } from "../../../../../src/webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { eventually } from "../../../../support/eventually";
import { ManualClock } from "../../../../support/manual-clock";
import { at } from "../../../../systems/kafka/opened";
import { Tools } from "../../../../systems/kafka/tools";
import { choices } from "../../../../webview/panel/example";

const sum = (counts: readonly number[] = []) => counts.reduce((all, count) => all + count, 0);

describe("the page of a topic", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const createTopic = tools.topicFactory("page");
  const write = (topic: string, length: number, partition = 0) =>
    tools.produce(
      topic,
      Array.from({ length }, (_, id) => ({ key: `${id}`, value: `{"id":${id}}` })),
      partition,
    );
  let observer: Observer;
  let clock: ManualClock;
  let close = () => {};

  beforeEach(() => {
    clock = new ManualClock();
    observer = createPlainObserver({
      profiles: [{ name: "p", connections: [{ system: "kafka", brokers: kafka.brokers }] }],
    });
  });
  afterEach(async () => {
    close();
    await observer.dispose();
  });
  after(() => tools.cleanUp());

  const getConnection = () => observer.connection(at()) ?? assert.fail();
  const listSent = () =>
    observer
      .sent(getConnection())
      .after(0)
      .map(({ operation }) => operation)
      .join();

  const search: SearchKind = {
    listFacts: listTopicFacts,
    frame: (reader, address, snapshot) => ({
      ...searchFrame(reader, false, snapshot),
      heading: buildSearchHeading(new TableWriter(reader), observer, address, snapshot, undefined),
    }),
    createSearch: (...parts) => new PanelSearch(...parts),
    table: (snapshot, view) => searchTable(snapshot, view, () => ""),
    details: () => undefined,
    exported: () => assert.fail(),
    act: () => assert.fail(),
  };

  /** Opens the page as its controller does. With a tab, it is restored on that tab, and has no search. */
  async function open(topic: string, tab?: string, mayPoll = true, onDidRead?: PageHost["onDidRead"]) {
    const address = at("topics", topic);
    const edits: unknown[] = [];
    const kind = createSearchPage(() => search, {
      listHidingRules: () => [],
      sessions: observer,
      lag: (await observer.monitors()).lag,
      clock,
      lagIntervalMs: () => 1_000,
      mayPoll: () => mayPoll,
      isProduction: () => !mayPoll,
      runEdit: async (id, { path }, answers) => void edits.push([id, path.join("/"), answers]),
      showLag: () => assert.fail(),
      showRange: () => assert.fail(),
      onDidRead,
      onDidEdit: () => () => {},
    });
    const view = { reader: english(), connection: address, choices: { ...choices, tab } };
    const page = kind.subscribe(address, { intervalMs: 1_000, listener() {} });
    close = () => page.dispose();
    page.choose?.(view.choices);
    page.set({ paused: false });
    if (!tab) page.search?.(buildQuery(EVERYTHING, true), true);
    const shown = () => selectTab(kind, address, page.state.snapshot, tab);
    const frame = () => shown().frame(view.reader, address, page.state.snapshot, view.choices);
    const facts = async () =>
      frame()
        .heading?.facts.map((fact) => fact.text.replace("{0}", `${fact.value}`))
        .join(" | ") ?? "";
    const table = async () => page.state.snapshot && shown().table(page.state.snapshot, view);
    return {
      page,
      frame,
      edits,
      find: (change: Partial<SearchChoices>) => page.search?.(buildQuery({ ...EVERYTHING, ...change }, true), false),
      /** Waits until the bars add up to a number of records. */
      async charts(total: number, status = "read") {
        const found = await eventually(
          `${total} records in the chart`,
          async () => (await table())?.search,
          (one) =>
            one?.histogram?.status === status &&
            sum(one.times?.counts) === total &&
            one.places[0]?.state !== "searching",
        );
        return found?.times ?? assert.fail();
      },
      act: (action: string, row = "") => shown().act(action, row, address, page.state.snapshot, view.reader),
      says: (pattern: RegExp) => eventually(`${pattern}`, facts, (line) => pattern.test(line)),
      async rows(...columns: string[]) {
        const loaded = await eventually("the rows", table, (one) => Boolean(one?.rows.length));
        return loaded?.rows.map(({ cells }) => columns.map((id) => cellText(cells[id])));
      },
    };
  }

  // Another test may have used transactions, after which every count of this cluster is a bound.
  it("reads its facts after the first rows, and follows a writer", async () => {
    const topic = await createTopic("facts", 2, { "retention.ms": "7200000" });
    await write(topic, 7);
    const { rows, says } = await open(topic);
    await rows();
    assert.doesNotMatch(listSent(), /DescribeLogDirs|ListGroups/);
    await clock.pass(FACTS_DELAY_MS);
    await says(/^(≤ )?7 records \| \d+ B \| Kept for 2 h \| JSON$/);
    await write(topic, 50, 1);
    await clock.pass(POLL_MS);
    await says(/^(≤ )?57 records \| ≤ 10 a second \|/);
  });

  it("does not poll while it is hidden or disconnected", async () => {
    const { page, rows, says } = await open(await createTopic("quiet"), "partitions");
    await Promise.all([rows(), says(/^0 records/)]);
    assert.notDeepEqual(clock.pending, []);
    page.set({ paused: true, isHidden: true });
    assert.deepEqual(clock.pending, []);
    await observer.disconnect(getConnection());
    page.set({ paused: false });
    await clock.pass(10 * POLL_MS);
    assert.equal(observer.state(getConnection()).state, "closed");
  });

  it("reads once in production, without the groups, and says when", async () => {
    const topic = await createTopic("compacted", 1, { "cleanup.policy": "compact" });
    await write(topic, 3);
    const { rows, says } = await open(topic, undefined, false);
    await rows();
    await clock.pass(FACTS_DELAY_MS);
    await says(/^3 records \| \d+ B \| Compacted \| JSON \| As of /);
    assert.deepEqual([clock.pending, listSent().match(/DescribeLogDirs|ListGroups/g)], [[], ["DescribeLogDirs"]]);
  });

  /** Writes 600 records, one a second, to two partitions in turn. */
  async function writeMinutes(topic: string) {
    const begin = Date.now() - 3_600_000;
    const records = Array.from({ length: 600 }, (_, id) => ({
      key: `k${id}`,
      value: "",
      partition: id % 2,
      timestamp: `${begin + id * 1_000}`,
    }));
    await tools.produce(topic, records);
    return records;
  }

  it("charts all records, lists those of a bar, and follows the partitions and a writer", async () => {
    const topic = await createTopic("chart", 2);
    const records = await writeMinutes(topic);
    const { rows, charts, find } = await open(topic);
    await rows();
    await clock.pass(FACTS_DELAY_MS);
    const { from, step, counts } = await charts(600);
    const edge = (bar: number) => ({ kind: "time", at: new Date(from + bar * step).toISOString() }) as const;
    find({ from: edge(3), to: edge(4), order: "oldest" });
    assert.ok((await charts(counts[3] ?? 0)).step < step);
    const inBar = records.filter(({ timestamp }) => Math.floor((Number(timestamp) - from) / step) === 3);
    assert.deepEqual(
      await rows("key"),
      inBar.map(({ key }) => [key]),
    );

    find({ partitions: "1", text: "k599" });
    const { title, matches } = await charts(300);
    assert.match(title ?? "", /^All records/);
    assert.deepEqual([sum(matches), matches?.at(-1)], [1, 1]);
    await write(topic, 5, 1);
    await eventually(async () => assert.equal(clock.pending.length, 2));
    await clock.pass(POLL_MS);
    await charts(305);
  });

  it("has exact figures once it has read all records, and bounds while a search leaves some out", async () => {
    const topic = await createTopic("exact", 1, { "cleanup.policy": "compact" });
    const begin = Date.now() - 3_600_000;
    await tools.produce(
      topic,
      Array.from({ length: 104 }, (_, id) => ({ key: `k${id}`, value: "", timestamp: `${begin + id * 1_000}` })),
    );
    const { rows, says, charts, find } = await open(topic);
    await rows();
    await clock.pass(FACTS_DELAY_MS);
    await says(/^104 records/);
    assert.equal((await charts(104)).precision, "exact");
    find({ text: "k7" });
    await says(/^≤ 104 records/);
    assert.equal((await charts(104)).precision, "upTo");
    find({});
    await says(/^104 records/);
    await tools.produce(topic, [{ key: "late", value: "" }]);
    await eventually(async () => {
      await clock.pass(POLL_MS);
      assert.match(await says(/records/), /^≤ 105 records/);
    });
  });

  it("counts its consumers exactly without waiting for the sidebar's next poll", async () => {
    const topic = await createTopic("counted");
    await write(topic, 1);
    const consumer = tools.client.consumer({ groupId: "page-counted", maxWaitTimeInMs: 100 });
    const { lag } = await observer.monitors();
    const subscribe = lag.subscribe.bind(lag);
    const intervalMs = 3_600_000;
    lag.subscribe = (address, options) => {
      const subscription = subscribe(address, { ...options, intervalMs });
      return Object.assign(Object.create(subscription), { set() {} });
    };
    try {
      await consumer.subscribe({ topic, fromBeginning: true });
      await new Promise((resolve) => {
        consumer.on(consumer.events.COMMIT_OFFSETS, resolve);
        void consumer.run({ eachMessage: async () => {} });
      });
      const sidebar = lag.subscribe(at(), { intervalMs, isSummary: true, listener() {} });
      await eventually(async () => assert.equal(sidebar.state.snapshot?.past?.state, "settled"));
      const { rows, frame } = await open(topic);
      await rows();
      await clock.pass(FACTS_DELAY_MS);
      await eventually(async () => assert.equal(frame().tabs?.all[1]?.count, "1"));
    } finally {
      await consumer.disconnect();
    }
  });

  it("charts only the listed rows in production, until it is asked for all", async () => {
    const topic = await createTopic("asked", 2);
    await writeMinutes(topic);
    const { page, rows, says, charts } = await open(topic, undefined, false);
    await rows();
    await clock.pass(FACTS_DELAY_MS);
    await says(/600 records/);
    await charts(200, "unasked");
    // The search, the facts and the sample that tells four-byte keys from numbers each ask for the two ends of the log,
    // and the search for its latest time.
    assert.equal(listSent().match(/ListOffsets/g)?.length, 7);
    page.more?.(WHOLE_HISTOGRAM);
    await charts(600);
    assert.deepEqual(clock.pending, []);
  });

  it("lists the consumers with their lag in this topic, and resets only its offsets", async () => {
    const [topic, other] = [await createTopic("read"), await createTopic("other")];
    for (const name of [topic, other]) {
      await write(name, 9);
      await tools.commit("page-both", name, [4]);
    }
    await tools.commit("page-elsewhere", other, [1]);
    const { rows, frame, act, edits } = await open(topic, "consumers", false);
    assert.deepEqual(await rows("group", "lag"), [["page-both", "5"]]);
    assert.equal(frame().tabs?.all[1]?.count, "1");
    await act("resetOffsets", "page-both");
    assert.deepEqual(edits, [["resetOffsets", "groups/page-both", { topic }]]);
  });

  it("lists a group that is assigned to the topic, but has commits only in another", async () => {
    const [topic, other] = [await createTopic("assigned"), await createTopic("committed")];
    await write(topic, 9);
    await tools.commit("page-new", other, [0]);
    const consumer = tools.client.consumer({ groupId: "page-new", maxWaitTimeInMs: 100 });
    try {
      await consumer.subscribe({ topics: [topic, other] });
      await consumer.run({ eachMessage: async () => {} });
      assert.deepEqual(await (await open(topic, "consumers")).rows("group", "members"), [["page-new", "1"]]);
    } finally {
      await consumer.disconnect();
    }
  });

  it("shows a sent record when it is visible again, and reads nothing before", async () => {
    const topic = await createTopic("sent");
    await write(topic, 9);
    const { page, rows } = await open(topic);
    await eventually(async () => assert.equal(page.state.status, "done"));
    page.set({ paused: true, isHidden: true });
    await write(topic, 1);
    const sent = listSent();
    page.showWritten?.([at("topics", topic, "0", "9")]);
    await clock.pass(POLL_MS);
    assert.equal(listSent(), sent);
    page.set({ paused: false });
    await eventually(async () => assert.equal((await rows())?.length, 10));
  });

  it("shows the records of a topic that is created after its page was opened", async () => {
    const { page } = await open("page-late");
    await eventually(async () => assert.equal(page.state.failure?.code, "notFound"));
    await write(await createTopic("late"), 3);
    await eventually(async () => {
      await clock.pass(POLL_MS);
      assert.equal(page.state.snapshot?.hits.length, 3);
    });
  });

  it("opens a sent record that newer ones have pushed off the first page", async () => {
    const topic = await createTopic("busy");
    await write(topic, 900);
    const opened: string[] = [];
    const awaited = new AwaitedRecord({
      show: (_topic, range) => find(range),
      openRow: (_topic, row) => opened.push(row),
    });
    const { find, rows } = await open(topic, undefined, true, (...read) => awaited.update(...read));
    await rows();
    awaited.show({ address: at("topics", topic, "0", "5"), topic: at("topics", topic), partition: 0, offset: 5n });
    await eventually(async () => assert.deepEqual(opened, [`cluster://p/kafka/topics/${topic}/0/5`]));
  });

  it("lists the partitions, and aims each edit at its row or at the topic", async () => {
    const topic = await createTopic("parts", 2);
    await write(topic, 4, 1);
    const { rows, frame, act, edits } = await open(topic, "partitions");
    assert.deepEqual(await rows("partition", "start", "end"), [
      ["0", "0", "0"],
      ["1", "0", "4"],
    ]);
    assert.deepEqual(
      frame().tabs?.all.map(({ label }) => label),
      ["Records", "Consumers", "Partitions", "Configuration"],
    );
    for (const row of ["1", "7"]) await act("deleteRecords", row);
    await act("addPartitions");
    assert.deepEqual(edits, [
      ["deleteRecords", `topics/${topic}/1`, {}],
      ["addPartitions", `topics/${topic}`, {}],
    ]);
  });

  it("lists the topic's own settings first, and drops its facts when it is deleted", async () => {
    const { page, rows, says } = await open(await createTopic("set", 1, { "segment.ms": "3600000" }), "configuration");
    const [first] = (await rows("setting", "value", "source", "description")) ?? [];
    assert.match(`${first}`, /^segment.ms,1 h \(3600000\),This topic,This configuration controls/);
    await tools.cleanUp();
    await eventually("the failure", async () => {
      await clock.pass(POLL_MS);
      return page.state.failure?.code === "notFound" && page.state.snapshot?.page?.summary.failure !== undefined;
    });
    await says(/^There is no topic page-set\.$/);
  });
});
