// @needs redis own:redis

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import { child, root } from "../../../src/core/address";
import { inEnglish } from "../../../src/core/text";
import { Exclusion } from "../../../src/features/changes/exclusion";
import { BusyWatch } from "../../../src/features/changes/runs/busy-watch";
import { readLastResult, toLastResult } from "../../../src/features/changes/runs/last-result";
import { takeMark } from "../../../src/observer/changes/take-mark";
import { Checkpoints } from "../../support/checkpoints";
import { NEVER } from "../../support/session";
import { writer } from "../../systems/redis/own-server";

const DB = 7;
const PLACE = child(root("p", "redis"), `${DB}`);

describe("what outlasts a run", () => {
  const { redis } = servers();
  const client = writer(redis, DB);
  let saves: Checkpoints;

  beforeEach(async () => {
    await client.flushdb();
    saves = new Checkpoints([{ system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` }]);
  });

  afterEach(() => saves.close());

  after(async () => {
    await client.flushdb();
    client.disconnect();
  });

  async function run(program: () => Promise<unknown>) {
    const mark = await takeMark(saves.call.observer, [PLACE], { allowTrace: () => true }, NEVER);
    await program();
    return { mark, report: await mark.compare({ shapes: { runName: "payouts" } }, NEVER) };
  }

  /** @param write is called once in each period, instead of waiting */
  async function watch(own: readonly string[], write: (period: number, busy: BusyWatch) => Promise<unknown>) {
    const { mark, report } = await run(() => client.mset(own.flatMap((key) => [key, "run"])));
    let period = 0;
    const busy: BusyWatch = new BusyWatch(() => write(period++, busy));
    await busy.watch(mark, report.changes);
    return { busy, report, found: busy.list(mark), names: busy.list(mark).map(({ name }) => name) };
  }

  it("finds what another program keeps writing, which the report and a restore then leave out", async () => {
    const checkpoint = await saves.save(PLACE);
    const own = ["payout:1", "stats:payouts"];
    const { busy, report, found, names } = await watch([...own, "ratelimit:99"], (period) =>
      client.mset(`ratelimit:${period}`, 1, "stats:plays", period, "tick", period),
    );
    assert.deepEqual(names, ["ratelimit:*", "stats:plays", "tick"]);
    assert.ok(found.every(({ wasBusyBefore }) => !wasBusyBefore));
    const { mark } = await run(async () => {});
    assert.deepEqual(
      busy.list(mark).map(({ wasBusyBefore }) => wasBusyBefore),
      [true, true, true],
    );
    const excluded = found.map(({ address }) => address);
    assert.deepEqual(
      new Exclusion(excluded)
        .apply(report)
        .report.changes.map(({ name }) => name.path)
        .sort(),
      own,
    );
    await saves.restore(checkpoint, { excluded });
    assert.deepEqual(await client.mget(...own, "ratelimit:99", "tick"), [null, null, "run", "3"]);
  });

  it("offers neither a single write, nor a worker that has finished", async () => {
    const { names } = await watch(["job:9"], (period) => client.set(period < 3 ? `job:${period}` : "note:1", 1));
    assert.deepEqual(names, []);
  });

  it("offers no prefix that would hide the program's own keys", async () => {
    assert.deepEqual((await watch(["show:1:payout"], (period) => client.incr(`show:${period}:plays`))).names, []);
  });

  it("does not count a period in which the next run began", async () => {
    const { names } = await watch(["payout:9"], (period, busy) => {
      if (period === 1) busy.stop();
      return client.incr(`payout:${period}`);
    });
    assert.deepEqual(names, []);
  });

  it("keeps the findings and all differences, those of shape first, and no value", async () => {
    const ids = [1, 2, 3, 4, 5, 6];
    await client.set("cache:1", "private");
    await run(async () => {
      await client.multi().del("cache:1").set("audit:1", "private").exec();
      for (const id of ids) await client.set(`payout:${id}`, '{"cents":5}', "EX", 3_600);
    });
    const state = await run(async () => {
      await client.mset("audit:2", "private", "audit:3", "private");
      for (const id of ids) await client.set(`payout:${id}`, '{"cents":"private"}');
    });
    const stored = JSON.stringify(toLastResult({ phase: "marked", ...state }, undefined, inEnglish));
    assert.doesNotMatch(stored, /private/);
    const result = readLastResult(JSON.parse(stored));
    assert.deepEqual(
      result?.differences?.lines.map(
        ({ pattern, aspect, values }) => `${pattern.split("/")[2]} ${aspect}: ${values[1]}`,
      ),
      ["payout:* time to live: none", "payout:* field “cents”: text", "cache:* deleted: 0", "audit:* written: 2"],
    );
    assert.ok(result?.findings.lines.some(({ rule }) => rule === "no-expiry"));
    assert.equal(result?.changes, 8);
    assert.equal(readLastResult({ ...result, findings: 3 }), undefined);
  });
});
