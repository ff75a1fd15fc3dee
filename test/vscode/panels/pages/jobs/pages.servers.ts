// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { root } from "../../../../../src/core/address";
import type { Job, JobState } from "../../../../../src/core/contract/job-queues";
import type { PendingRow } from "../../../../../src/core/contract/pending";
import { english } from "../../../../../src/core/text";
import { chooseState, listQueues, readJobList } from "../../../../../src/features/jobs/job-list";
import { jobFigures } from "../../../../../src/features/lag/job-rows";
import { ListFeed, type ListSnapshot, type ListSource } from "../../../../../src/features/lag/list-feed";
import type { LagService } from "../../../../../src/observer/monitors/lag-service";
import type { Observer } from "../../../../../src/observer/observer";
import { createPlainObserver } from "../../../../../src/observer/plain-host";
import { toChange } from "../../../../../src/vscode/panels/pages/jobs/job-actions";
import { buildJobDetails } from "../../../../../src/vscode/panels/pages/jobs/job-details";
import { buildJobFrame } from "../../../../../src/vscode/panels/pages/jobs/job-frame";
import { buildJobTable, readJobCell } from "../../../../../src/vscode/panels/pages/jobs/job-table";
import { exportJobs } from "../../../../../src/vscode/panels/pages/jobs/list-export";
import { buildPendingTable } from "../../../../../src/vscode/panels/pages/pending/pending-rows";
import { cellText, filterRows } from "../../../../../src/webview/panel/lines";
import { replayScenario } from "../../../../core/frameworks/job-queues/replay";
import { fillBullQueue } from "../../../../support/bull-queue";
import { eventually } from "../../../../support/eventually";
import { NEVER } from "../../../../support/session";
import { evictByUse } from "../../../../systems/redis/evict-by-use";
import { type OwnServer, ownServer, writer } from "../../../../systems/redis/own-server";

const REDIS = root("dev", "redis");
const VIEW = {
  reader: english(),
  connection: REDIS,
  choices: { filter: "", facets: {}, intervalMs: 1_000, paused: false, utc: false },
};

describe("the pages of jobs and pending entries", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;
  let service: LagService;
  let allowsTrace: boolean;

  before(async () => {
    server = await ownServer();
    redis = writer(server);
  });
  beforeEach(async () => {
    await redis.acl("SETUSER", "default", "+@all");
    await redis.flushall();
    const connections = [{ system: "redis", url: server.url }];
    observer = createPlainObserver({ profiles: [{ name: "dev", connections }], timeoutMs: 600_000 });
    service = (await observer.monitors()).lag;
    allowsTrace = true;
  });
  afterEach(() => observer.dispose());
  after(async () => {
    redis?.disconnect();
    await server?.stop();
  });

  function follow<T, Tab extends string>(source: Omit<ListSource<T, Tab>, "subscribe" | "allowsTrace">) {
    const feed = new ListFeed<T, Tab>(
      { ...source, subscribe: (options) => service.subscribe(REDIS, options), allowsTrace: () => allowsTrace },
      { intervalMs: 200, listener: () => {} },
    );
    const until = async (accept: (snapshot: ListSnapshot<T, Tab>) => unknown = ({ list }) => list) => {
      await eventually("the list", () => Boolean(feed.state.snapshot && accept(feed.state.snapshot)));
      return feed.state.snapshot ?? assert.fail();
    };
    return { feed, until, hasRows: (rows: number) => until(({ list }) => list?.items.size === rows) };
  }

  const followJobs = () =>
    follow<Job, JobState>({
      chooseSubject: (lag) => listQueues(lag)[0]?.sample.id,
      chooseTab: (wanted, group) => chooseState(wanted, group && jobFigures(group.sample)),
      countedTab: "failed",
      read: (request, signal) => service.jobs.readList(REDIS, request, signal),
    });

  const failJobs = (length: number) =>
    fillBullQueue(server.port, {
      failed: Array.from({ length }, (_, order) => ({ order })),
      waiting: 2,
      charge: () => assert.fail("declined"),
    });

  for (const [library, unrecorded] of Object.entries({
    bullmq: [],
    bull: [],
    rq: [],
    sidekiq: ["Started"],
    dramatiq: ["Started"],
    asynq: ["Added", "Started"],
  }))
    it(`open the failed jobs of ${library}, with the times that it stores`, async () => {
      const replay = await replayScenario(server.port, library, "failed");
      const snapshot = await followJobs()
        .until()
        .finally(() => replay.close());
      const { tabs, columns, selection } = buildJobFrame(english(), REDIS, snapshot);
      assert.deepEqual([tabs?.selected, columns[0]?.label, !selection], ["failed", "Failed", library === "dramatiq"]);
      const { rows, fields, facets } = await buildJobTable(snapshot, VIEW);
      assert.equal(`${rows.length}`, tabs?.all.find(({ id }) => id === "failed")?.count);
      assert.ok(fields?.columns.length);
      // Dramatiq does not store the error of the last attempt.
      assert.match(facets[0]?.options[0]?.label ?? "", library === "dramatiq" ? /^not recorded$/ : /declined/);
      const { sections = [] } = buildJobDetails(snapshot, rows[0]?.id ?? "", english(), () => []) ?? {};
      const facts = sections.flatMap((section) => (section.kind === "facts" ? section.facts : []));
      assert.deepEqual(
        facts.filter(({ value }) => value === "not recorded").map(({ label }) => label),
        unrecorded,
      );
    });

  for (const library of ["celery", "arq"])
    it(`do not claim that ${library} has no failed jobs`, async () => {
      const replay = await replayScenario(server.port, library, "busy");
      const { feed, until } = followJobs();
      feed.choose({ tab: "failed" });
      const { tabs, noRows } = buildJobFrame(english(), REDIS, await until().finally(() => replay.close()));
      assert.equal(tabs?.all.find(({ id }) => id === "failed")?.count, undefined);
      assert.match(noRows, /keeps no list/);
    });

  it("count the loaded jobs by cause, and retry exactly those of one", async () => {
    const failed = Array.from({ length: 1_020 }, (_, n) => ({ n, body: "x".repeat(1_000) }));
    let n = 0;
    const charge = () => assert.fail(++n % 10 ? `SMTP timeout after ${n * 37} ms` : `Invalid address user${n}@`);
    await fillBullQueue(server.port, { failed, charge });
    const { hasRows } = followJobs();
    const first = await hasRows(1_000);
    assert.equal((await buildJobTable(first, VIEW)).facets[0]?.label, "Causes among the 1,000 loaded jobs");
    assert.equal(buildJobFrame(english(), REDIS, first).toolbar?.at(-1)?.label, "Retry All (1,020)…");
    assert.equal(
      buildJobFrame(english(), REDIS, first).selection?.at(-1)?.matching?.label,
      "Retry {0} Matching… (Loaded Only)",
    );
    first.loadMore?.();
    const all = await hasRows(1_020);
    const { rows, facets } = await buildJobTable(all, VIEW);
    const { label, options } = facets[0] ?? assert.fail();
    assert.deepEqual(
      [label, ...options.map((one) => `${one.count} ${one.label}`)],
      ["Causes", "918 SMTP timeout after … ms", "102 Invalid address …"],
    );
    const jobs = filterRows(rows, { filter: "", facets: { cause: [options[1]?.value ?? ""] } }).flatMap(
      ({ id }) => all.list?.items.get(id) ?? [],
    );
    assert.deepEqual(
      new Set(toChange(all, "retry", jobs)?.jobs?.map(({ id }) => id)),
      new Set(Array.from({ length: 102 }, (_, at) => `${at + 1}0`)),
    );
    const job = jobs[0] ?? assert.fail();
    assert.deepEqual(readJobCell(job, "field:body"), { value: failed[0]?.body });
    assert.deepEqual(
      ["id", "arguments", "field:body"].map((column) => readJobCell({ ...job, arguments: undefined }, column)?.isPart),
      [undefined, true, true],
    );
  });

  it("keep the tab and the open job after it has left, and never take an empty selection for all", async () => {
    await failJobs(1);
    const { feed, hasRows } = followJobs();
    const [open = ""] = (await hasRows(1)).list?.items.keys() ?? [];
    feed.choose({ open });
    await redis.del("bull:invoices:failed");
    const snapshot = await hasRows(0);
    const details = buildJobDetails(snapshot, open, english(), () => []);
    assert.match(JSON.stringify(details?.sections), /has left the list.*declined.*1 of 1/);
    assert.deepEqual([snapshot.tab, details?.actions.includes("retry")], ["failed", false]);
    assert.equal(toChange(snapshot, "remove", []), undefined);
  });

  it("show what a finished job has returned", async () => {
    await failJobs(1);
    await redis.rename("bull:invoices:failed", "bull:invoices:completed");
    await redis.hset("bull:invoices:1", "returnvalue", "9007199254740993");
    const { feed, hasRows } = followJobs();
    feed.choose({ tab: "finished" });
    const [row] = (await buildJobTable(await hasRows(1), VIEW)).rows;
    assert.deepEqual([row?.cells.result, row?.cells.error], ["9007199254740993", ""]);
  });

  it("follow only the counts until the trace of reading jobs is allowed", async () => {
    await failJobs(3);
    // This rules out CLIENT NO-TOUCH in every version.
    await redis.acl("SETUSER", "default", "-client");
    await evictByUse(redis);
    allowsTrace = false;
    const { until, hasRows } = followJobs();
    const { list } = await hasRows(3);
    for (const failed of [2, 1]) {
      await redis.zpopmax("bull:invoices:failed");
      const snapshot = await until(({ group }) => group && jobFigures(group.sample)?.failed === failed);
      assert.equal(snapshot.list, list);
      assert.match(JSON.stringify(buildJobFrame(english(), REDIS, snapshot).heading), /Rows read/);
    }
    allowsTrace = true;
    await hasRows(1);
  });

  it("load more jobs, and say if a worker has shifted the pages", async () => {
    await fillBullQueue(server.port, { waiting: 1_200 });
    const { hasRows, feed } = followJobs();
    const first = await hasRows(100);
    assert.equal((await buildJobTable(first, VIEW)).extent?.text, "First 100 of 1,200");
    assert.equal(exportJobs(first, []).coverage?.gaps.length, 1);
    first.loadMore?.();
    (await hasRows(1_000)).loadMore?.();
    const { id = "", list, heldBy } = await hasRows(1_200);
    assert.deepEqual([list?.hasMore, list?.hasShifted, heldBy], [false, false, "size"]);
    feed.dispose();
    const shifted = await readJobList({ id, tab: "waiting", limit: 10_000 }, (request) =>
      service.jobs.readJobs(REDIS, request, NEVER).finally(() => redis.rpop("bull:invoices:wait")),
    );
    assert.equal(shifted.hasShifted, true);
  });

  it("report jobs that the user may not read, instead of an empty list", async () => {
    await failJobs(1);
    await redis.acl("SETUSER", "default", "-zrevrange");
    const { feed, until } = followJobs();
    const snapshot = await until(() => feed.state.failure);
    assert.deepEqual([feed.state.status, feed.state.failure?.code], ["failed", "denied"]);
    assert.equal(buildJobFrame(english(), REDIS, snapshot).noRows, "The jobs were not read.");
  });

  it("tell a pending entry that was deleted from one that may not be read", async () => {
    for (const n of [1, 2]) await redis.xadd("events", `${n}-0`, "n", n);
    await redis.xadd("events", "3-0", "n", "a", "n", "b");
    await redis.xgroup("CREATE", "events", "audit", "0");
    await redis.xreadgroup("GROUP", "audit", "ann", "STREAMS", "events", ">");
    await redis.xdel("events", "1-0");
    const { until } = follow<PendingRow, string>({
      chooseSubject: () => "0/events/audit",
      chooseTab: () => "all",
      read: (request, signal) => service.listPending(REDIS, request, signal),
    });
    const readValues = async () =>
      (await buildPendingTable(await until(), VIEW)).rows.map(({ cells }) => cellText(cells.fields)).join("|");
    assert.match(await readValues(), /^deleted from the stream\|.*"2".*\|.*"a".*"b"/);
    await redis.acl("SETUSER", "default", "-xrange");
    await eventually(async () => assert.equal(await readValues(), "not read|not read|not read"));
  });
});
