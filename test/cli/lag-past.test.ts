import assert from "node:assert/strict";
import { thinPast } from "../../src/agents/thin-past";
import { drawCurve } from "../../src/cli/output/lag-past";
import { printLag } from "../../src/cli/output/monitors";
import { createTerminal } from "../../src/cli/output/terminal";
import { inEnglish, verbatim } from "../../src/core/text";
import type { LagEvent } from "../../src/features/lag/past/story";
import { apiLag } from "../../src/observer/operations/lag";
import { parseSince } from "../../src/observer/operations/parse-since";
import { createRandom } from "../tables/random-parquet";
import { group, snapshot, TAKEN_AT } from "../vscode/panels/pages/lag/snapshot";

const ago = (minutes: number): number => TAKEN_AT - minutes * 60_000;
const OUTAGE: LagEvent = { kind: "outage", from: ago(9), text: verbatim("No members\u001b."), isTrouble: true };

function readSince(since: number | undefined) {
  const points = [30, 20, 10, 0].map((minutes) => ({ at: ago(minutes), lag: 30 - minutes }));
  const story = (from: number) => ({ points: points.filter(({ at }) => at >= from), members: [], events: [OUTAGE] });
  const past = { state: "settled", since: ago(30), why: verbatim("The log was compacted.") } as const;
  return apiLag({ ...snapshot([group("billing", [], { story })]), past }, [], inEnglish, [], since);
}

describe("lag with since", () => {
  it("takes a duration, a time or milliseconds since 1970, and rejects other numbers", () => {
    for (const given of ["1h", "-60m", "1 hour ago", "2026-11-24T11:00Z", ago(60), `${ago(60)}`])
      assert.equal(parseSince("since", given, TAKEN_AT), ago(60));
    for (const given of [3_600_000, ago(60) / 1_000, ago(-1), Number.NaN, "", "0s", "1M"])
      assert.throws(() => parseSince("since", given, TAKEN_AT), { code: "invalid" });
  });

  it("begins with a null only if less is known than was requested, and stays complete", () => {
    const listLags = (since?: number) => readSince(since).groups[0]?.past?.map(({ lag }) => lag);
    assert.deepEqual(listLags(ago(60)), [null, "0", "10", "20", "30"]);
    assert.deepEqual(listLags(ago(25)), ["10", "20", "30"]);
    assert.equal(listLags(), undefined);
    const { history, complete } = readSince(ago(60));
    assert.deepEqual(
      [history, complete],
      [{ since: ago(60), knownSince: ago(30), why: "The log was compacted." }, true],
    );
  });

  it("draws unknown, zero and a small lag differently, and no line across a gap", () => {
    const lags = { 0: null, 2: "0", 4: "0", 5: "1", 7: null, 9: "800" };
    const past = Object.entries(lags).map(([at, lag]) => ({ at: Number(at), lag }));
    assert.equal(drawCurve(past, 0, 10, 10), "··___▁···█");
  });

  it("prints the curve, escaped events, and since when it knows", () => {
    let written = "";
    const stream = { write: (chunk: string | Uint8Array) => (written += chunk) };
    printLag(readSince(ago(60)), createTerminal(stream, stream, {}));
    assert.match(
      written,
      /billing +·{20}_\S+█ +30\n.*What happened\n +billing\n.* to now: No members.*Known since .*compacted/s,
    );
    assert.ok(!written.includes("\u001b"));
  });

  it("keeps the peak and the gaps of a curve that is thinned for an agent", () => {
    const random = createRandom(1);
    for (let round = 0; round < 200; round++) {
      const past = Array.from({ length: 300 }, (_, at) => ({
        at,
        lag: random(100) < round % 10 ? null : `${random(10_000)}`,
      }));
      const max = 9 + random(100);
      const kept = thinPast(past, max);
      const [peak, keptPeak] = [past, kept].map((points) => Math.max(...points.map(({ lag }) => Number(lag))));
      assert.ok(kept.length <= max, `${kept.length} of ${max}`);
      assert.equal(keptPeak, peak);
      for (const [index, { at, lag }] of kept.entries())
        if (lag && kept[index + 1]?.lag) assert.ok(past.slice(at, kept[index + 1]?.at).every((one) => one.lag));
    }
  });
});
