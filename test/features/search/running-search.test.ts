import assert from "node:assert/strict";
import type { SearchHit, SearchRequest, SearchStep } from "../../../src/core/contract/search";
import { coverageOf, IN_PROGRESS, searchStatus } from "../../../src/core/coverage";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { compileFilter } from "../../../src/features/search/filter";
import { inOrder, MAX_BYTES } from "../../../src/features/search/kept-hits";
import { PAGE, RunningSearch, type SearchPlan, type SearchSnapshot } from "../../../src/features/search/running-search";
import { ManualClock } from "../../support/manual-clock";
import { say } from "../../support/session";
import { itemOf } from "./items";

const hit = (offset: number): SearchHit => ({
  address: { profile: "test", connection: "kafka", path: ["topics", "orders", "0", `${offset}`] },
  time: offset,
  sequence: BigInt(offset),
  found: `${offset}`,
  item: itemOf({ value: `${offset}` }),
});

/** A log that grows, as a source would answer: five hits for each step. */
class Log {
  end = 1_000;
  readonly requests: SearchRequest[] = [];
  failure: Failure | undefined;

  step = async (request: SearchRequest): Promise<SearchStep> => {
    this.requests.push(request);
    if (this.failure) throw this.failure;
    const at = Number(request.cursor ?? this.end);
    const count = Math.min(request.limit, 5);
    const offsets = request.follow
      ? Array.from({ length: this.end - at }, (_, n) => at + n)
      : Array.from({ length: Math.min(count, at) }, (_, n) => at - 1 - n);
    const next = request.follow ? this.end : at - offsets.length;
    return {
      hits: offsets.map(hit),
      searched: request.follow ? [{ what: "orders/0", address: hit(0).address, from: 1_000n, to: BigInt(next) }] : [],
      progress: text("…"),
      ...searchStatus(coverageOf(0, request.follow || next === 0 ? undefined : IN_PROGRESS), `${next}`, request.follow),
      read: { records: offsets.length, bytes: 0 },
    };
  };
}

describe("a search that somebody watches", () => {
  const clock = new ManualClock();
  let log: Log;
  let last: SearchSnapshot | undefined;
  let search: RunningSearch;

  const begin = (plan: Partial<SearchPlan> = {}) => {
    log = new Log();
    const changed = () => {
      last = search.snapshot;
    };
    search = new RunningSearch({ filter: compileFilter({}), ...plan }, { step: log.step, changed, clock });
    return clock.pass(0);
  };
  afterEach(() => search.dispose());
  const offsets = () => inOrder([...(last?.hits ?? [])], "newest").map(({ found }) => Number(found));

  it("waits after a page, and goes on when it is asked to", async () => {
    await begin();
    assert.deepEqual([last?.state, offsets().length, offsets()[0]], ["enough", PAGE, 999]);
    search.more();
    await clock.pass(0);
    assert.deepEqual([last?.state, offsets().length, offsets().at(-1)], ["enough", 2 * PAGE, 1_000 - 2 * PAGE]);
  });

  it("reads its page although Live never catches up with the producer", async () => {
    log = new Log();
    const step = async (request: SearchRequest): Promise<SearchStep> => {
      const isBehind = request.follow && log.requests.length < 500;
      return { ...(await log.step(request)), ...(isBehind && { state: "searching" }) };
    };
    search = new RunningSearch({ filter: compileFilter({}), live: true }, { step, changed: () => {}, clock });
    await clock.pass(0);
    assert.equal(log.requests.slice(0, 500).filter(({ follow }) => !follow).length, PAGE / 5);
  });

  it("drops the hits of an earlier search that a complete one has not found again", async () => {
    log = new Log();
    log.end = 3;
    search = new RunningSearch({ filter: compileFilter({}) }, { step: log.step, changed: () => {}, clock });
    await search.remember([hit(1), hit(77)]);
    await clock.pass(0);
    assert.deepEqual(search.snapshot.hits.map(({ time }) => time).sort(), [0, 1, 2]);
  });

  it("does not count the hits of an earlier search towards its page", async () => {
    const started = begin();
    await search.remember(Array.from({ length: PAGE }, (_, offset) => hit(offset)));
    await started;
    assert.deepEqual([offsets().length, offsets()[0], offsets().at(-1)], [PAGE, 999, 1_000 - PAGE]);
  });

  it("says that it shows hits of an earlier search if it is stopped early", async () => {
    void begin();
    search.pause(true);
    await search.remember([hit(1)]);
    assert.match(say(search.snapshot.why), /from the previous search/);
  });

  it("keeps no small hit that is older than a large one that it has dropped", async () => {
    log = new Log();
    const large = itemOf({ value: "x".repeat(MAX_BYTES / 100) });
    const step = async (request: SearchRequest) => {
      const next = await log.step(request);
      return { ...next, hits: next.hits.map((one) => (one.time === 990 ? { ...one, item: large } : one)) };
    };
    search = new RunningSearch({ filter: compileFilter({}) }, { step, changed: () => {}, clock, share: 1 / 100 });
    await clock.pass(0);
    search.more();
    await clock.pass(0);
    last = search.snapshot;
    assert.deepEqual(offsets(), [999, 998, 997, 996, 995, 994, 993, 992, 991]);
    assert.equal(last.state, "enough");
  });

  it("orders hits of the same millisecond by their sequence", () => {
    const hits = [1n, 3n, 2n].map((sequence) => ({ ...hit(5), sequence }));
    assert.deepEqual(
      inOrder(hits, "newest").map(({ sequence }) => sequence),
      [3n, 2n, 1n],
    );
    assert.deepEqual(
      inOrder(hits, "oldest").map(({ sequence }) => sequence),
      [1n, 2n, 3n],
    );
  });

  it("counts in its progress what it has read by following", async () => {
    await begin({ live: true });
    assert.equal(say(last?.progress), "…");
    log.end += 3;
    await clock.pass(1_000);
    assert.equal(say(last?.progress), "…, and 3 written since");
  });

  it("says how far it is behind while it catches up", async () => {
    const behind: unknown[] = [];
    let [read, written] = [0n, 0n];
    const step = async ({ follow }: SearchRequest): Promise<SearchStep> => {
      if (follow && read < written) read += 400n;
      const searched = follow ? [{ what: "orders/0", address: hit(0).address, from: 0n, to: read, of: written }] : [];
      const coverage = coverageOf(0, read < written ? IN_PROGRESS : undefined);
      return {
        hits: [],
        searched,
        progress: text("…"),
        ...searchStatus(coverage, "0", follow),
        read: { records: 0, bytes: 0 },
      };
    };
    const changed = () => behind.push(search.snapshot.behind);
    search = new RunningSearch({ filter: compileFilter({}), live: true }, { step, changed, clock });
    await clock.pass(0);
    search.pause(true);
    [written, behind.length] = [1_200n, 0];
    search.pause(false);
    await clock.pass(0);
    assert.deepEqual(behind, [800n, 400n, undefined]);
  });

  it("follows what is written, and misses nothing that came while it began", async () => {
    await begin({ live: true });
    log.end += 3;
    await clock.pass(1_000);
    assert.deepEqual(offsets().slice(0, 4), [1_002, 1_001, 1_000, 999]);
    search.pause(true);
    log.end += 2;
    await clock.pass(5_000);
    assert.equal(offsets()[0], 1_002);
    search.pause(false);
    await clock.pass(0);
    assert.equal(offsets()[0], 1_004);
  });

  it("keeps what it has found when a step fails, and tries it again", async () => {
    await begin();
    log.failure = new Failure({ code: "timeout", what: text("No answer.") });
    search.more();
    await clock.pass(0);
    assert.deepEqual([last?.failure?.code, offsets().length], ["timeout", PAGE]);
    log.failure = undefined;
    search.more();
    await clock.pass(0);
    assert.deepEqual([last?.failure, offsets().length], [undefined, 2 * PAGE]);
  });
});
