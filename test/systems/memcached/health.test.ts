import assert from "node:assert/strict";
import * as fc from "fast-check";
import { root } from "../../../src/core/address";
import { buildHealthSample } from "../../../src/systems/memcached/health/sample";
import { memcached } from "../../../src/systems/memcached/system";
import { healthOf, verdictOn } from "../../support/health";
import { openSystem, using } from "../../support/session";
import { answering } from "./fake-server";

const TOP = root("p", "memcached");
const MB = 1 << 20;

const statsOf = (values: Record<string, string | number>) =>
  new Map(Object.entries({ limit_maxbytes: 2 * MB, ...values }).map(([name, value]) => [name, `${value}`]));

describe("the health of Memcached", () => {
  /** A server that answers `stats` with these lines, and rejects its subcommands. */
  async function healthWith(stats: string) {
    const responses = new Map([
      ["version", "VERSION 1.6.18\r\n"],
      ["stats", `${stats}END\r\n`],
    ]);
    let health: Awaited<ReturnType<typeof healthOf>> | undefined;
    await answering(
      (line) => responses.get(line) ?? "ERROR\r\n",
      async (server) => {
        health = await using(openSystem(memcached, "memcached", { server }, {}), healthOf);
      },
    );
    return health ?? assert.fail("no sample");
  }

  it("is unknown behind a proxy", async () => {
    for (const stats of ["STAT uptime 5\r\n", "STAT limit_maxbytes 1\r\nSTAT proxy_conn_requests 0\r\n"]) {
      const { summary, tolerates } = await healthWith(stats);
      assert.match(summary, /^Unknown: The servers behind the proxy/);
      assert.equal(tolerates, null);
    }
  });

  it("does without the settings where they are blocked", async () => {
    const { state, missing } = await healthWith("STAT limit_maxbytes 1\r\n");
    assert.deepEqual([state, missing.length], ["available", 1]);
  });

  it("counts beyond 2^53, and not across a reset", async () => {
    const textsFor = async (before: string, now: string) => {
      const previous = { takenAt: 0, stats: statsOf({ evictions: before }) };
      const readings = { takenAt: 5_000, stats: statsOf({ evictions: now }), settings: new Map(), previous };
      return (await verdictOn(buildHealthSample(readings, "a:1", TOP))).findings.map(({ text }) => text);
    };
    assert.deepEqual(await textsFor("9007199254740992", "9007199254740993"), ["1 key was evicted in the last 5 s."]);
    assert.deepEqual(await textsFor("100", "3"), []);
  });

  it("warns of refused writes and connections only while their counters grow", async () => {
    const rulesAt = async (total: number) => {
      const previous = { takenAt: 0, stats: statsOf({ store_no_memory: 5, rejected_connections: 5 }) };
      const stats = statsOf({ store_no_memory: total, rejected_connections: total });
      const sample = buildHealthSample({ takenAt: 1, stats, settings: new Map(), previous }, "a:1", TOP);
      return (await verdictOn(sample)).findings.map(({ rule }) => rule).sort();
    };
    assert.deepEqual(await rulesAt(6), ["connections-rejected", "writes-refused"]);
    assert.deepEqual(await rulesAt(5), []);
  });

  it("needs a refused write or a full class, and no free page, to be out of memory", async () => {
    const stateFor = async (stats: Record<string, number>, freeChunks: number) => {
      const previous = { takenAt: 0, stats: statsOf({ store_no_memory: 0 }) };
      const slabs = statsOf({ total_malloced: 2 * MB, "39:free_chunks": freeChunks });
      const readings = { takenAt: 1, stats: statsOf(stats), settings: new Map(), slabs, previous };
      return (await verdictOn(buildHealthSample(readings, "a:1", TOP))).state;
    };
    assert.equal(await stateFor({}, 0), "unavailable");
    assert.equal(await stateFor({ slab_global_page_pool: 1 }, 0), "available");
    assert.equal(await stateFor({}, 1), "available");
    assert.equal(await stateFor({ store_no_memory: 1 }, 1), "unavailable");
  });

  it("is judged whatever the statistics contain", () => {
    const names = ["limit_maxbytes", "total_malloced", "1:free_chunks", "evictions", "store_no_memory", "maxconns"];
    const values = fc.oneof(fc.string(), fc.constant("0"), fc.bigInt().map(String));
    const stats = fc
      .array(fc.tuple(fc.constantFrom(...names, "curr_connections", "rejected_connections"), values))
      .map((pairs) => new Map(pairs));
    return fc.assert(
      fc.property(stats, stats, async (now, other) => {
        const readings = {
          takenAt: 1,
          stats: now,
          settings: other,
          slabs: other,
          previous: { takenAt: 0, stats: other },
        };
        assert.doesNotMatch(JSON.stringify(await verdictOn(buildHealthSample(readings, "a:1", TOP))), /NaN|undefined/);
      }),
    );
  });
});
