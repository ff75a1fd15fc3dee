import assert from "node:assert/strict";
import * as fc from "fast-check";
import { CallFilter } from "../../../../src/systems/redis/locks/feed/call-filter";
import { ClockOffsets } from "../../../../src/systems/redis/locks/feed/clock-offsets";
import { LineGrouper } from "../../../../src/systems/redis/locks/feed/line-groups";
import { MAX_WAITING_WEIGHT, TimeMerge } from "../../../../src/systems/redis/locks/feed/time-merge";
import { print, read, word } from "../profiler/printed-lines";
import { KeptEvents } from "./feed-promises";

const ORIGIN = { master: "m", nameDatabase: String };

/** @param lines each a client and its words */
function feed(lines: readonly string[], sink = new KeptEvents()): KeptEvents {
  const filter = new CallFilter(ORIGIN, sink);
  const grouper = new LineGrouper((group) => filter.take(group, 0));
  const printed = lines.map((line) => line.split(" ")).map(([client, ...words]) => print(words, client));
  for (const line of read(printed.join(""), 50)) grouper.take(line, undefined);
  grouper.close();
  return sink;
}

describe("the calls in the lines of MONITOR", () => {
  it("keep a slow script whole while other clients log in", () => {
    const { lines } = feed(["h:1 eval s 1 lock", "lua get lock", "h:2 auth x", "h:2 multi", "lua del lock"]);
    assert.deepEqual(lines, ["EVAL 1 lock > GET lock > DEL lock"]);
  });

  it("include a script that is wanted itself, and of a long one the commands on its arguments", () => {
    const sink = Object.assign(new KeptEvents(), { wants: (command: string) => command === "EVAL" });
    const work = Array.from({ length: 4_000 }, () => "lua incr n");
    feed(["h:1 eval s 0", "h:1 eval s 0", "lua get a", "h:1 eval s 1 b", "lua get b", ...work, "lua del b"], sink);
    assert.deepEqual(sink.lines, ["EVAL 0 > GET a", "EVAL 1 b > GET b > DEL b"]);
  });

  it("lose nothing after a MULTI whose connection has closed", () => {
    const { lines } = feed(["h:1 multi", "h:1 get lock", "h:2 del lock", "h:1 pttl lock"]);
    assert.deepEqual(lines, ["GET lock", "DEL lock", "PTTL lock"]);
  });

  it("are refused if a script on a lock has no caller", () => {
    assert.deepEqual(feed(["h:1 get lock", "lua get other"]).lines, ["GET lock"]);
    assert.throws(() => feed(["h:1 get other", "lua del lock"]), { code: "unsupported" });
  });

  it("split a script on very many locks only between two keys", () => {
    const inner = Array.from({ length: 9_000 }, (_, at) => [`GET lock:${at}`, `DEL lock:${at}`]).flat();
    const { calls } = feed(["h:1 eval s 0", ...inner.map((command) => `lua ${command}`)]);
    assert.deepEqual(
      calls.map((call) => call.inner?.[0]?.[0]),
      ["GET", "GET"],
    );
    assert.deepEqual(
      calls.flatMap((call) => call.inner?.map((words) => words.join(" "))),
      inner,
    );
  });

  it("are offered to the sink as if they had been split", async () => {
    await fc.assert(
      fc.property(fc.array(fc.oneof(word, fc.constantFrom("nX", ' "NX"', "NX ", '" "NX'))), (args) => {
        const asked: unknown[] = [];
        const filter = new CallFilter(ORIGIN, {
          wants: (command, first, has) => !asked.push(command, first, has("NX")),
          take() {},
        });
        for (const line of read(print(["set", ...args])))
          new LineGrouper((group) => filter.take(group, 0)).take(line, undefined);
        assert.deepEqual(asked, ["SET", args[0] ?? "", args.some((one) => /^nx$/i.test(one))]);
      }),
    );
  });
});

describe("the times of several servers", () => {
  it("are shifted alike if their clocks may agree", () => {
    const offsets = new ClockOffsets();
    const ranges = [
      { min: -3, max: 9 },
      { min: 4_990, max: 5_010 },
      { min: 4_998, max: 5_040 },
    ];
    assert.deepEqual(
      ranges.map((range) => offsets.choose(range)),
      [0, 5_000, 5_000],
    );
  });

  it("are merged, and the oldest pass early if too many wait", () => {
    const [merge, passed] = [new TimeMerge(), [] as number[]];
    const [even, odd] = [0, 1].map(() => merge.addSequence((_, at) => passed.push(at)));
    for (const at of [2, 4, 6, 1, 3]) (at % 2 ? odd : even)?.({ weight: MAX_WAITING_WEIGHT / 4 }, at);
    assert.deepEqual(passed, [1]);
    merge.release(4);
    assert.deepEqual(passed, [1, 2, 3, 4]);
  });
});
