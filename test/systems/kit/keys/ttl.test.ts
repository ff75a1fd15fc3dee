import assert from "node:assert/strict";
import { parseDuration, parseTtl } from "../../../../src/systems/kit/keys/ttl";

const DURATIONS = {
  " 90 ": 90_000,
  "1.5": 1_500,
  "30 s": 30_000,
  "30\u3000s": 30_000,
  "1500ms": 1_500,
  "1.5ms": 2,
  "2 min": 120_000,
  "2m": 120_000,
  "2MIN": 120_000,
  "1.5h": 5_400_000,
  "1.5 h": 5_400_000,
  "1.1h": 3_960_000,
  "1 h 30 min": 5_400_000,
  "7d": 604_800_000,
  "1d12h": 129_600_000,
};

const INVALID = ["", "s", "-1", "1w", "1e3", "1e9", "1 30", "1h30", "1,000", ".5h", "1.5.5h", "30 s; DEL", "Infinity"];
const AMBIGUOUS = ["1M", "1 M", "1.5M", "1772620200", "1772620200.5", "1.500", "1.500 ms"];

describe("a typed duration", () => {
  it("is seconds, or a sum of units, with up to two decimals", () => {
    for (const parse of [parseDuration, parseTtl])
      for (const [typed, ms] of Object.entries(DURATIONS)) assert.equal(parse(typed), ms, typed);
  });

  it("is refused if it is invalid or ambiguous", () => {
    for (const parse of [parseDuration, parseTtl])
      for (const typed of [...INVALID, ...AMBIGUOUS]) assert.equal(typeof parse(typed), "object", typed);
  });
});

describe("a typed time to live", () => {
  it("may be none", () => {
    assert.equal(parseTtl("None"), "none");
  });

  it("is between a millisecond and 1,000 years", () => {
    for (const typed of ["0", "0s", "0.4ms", "999999999999d", `${"9".repeat(400)}s`])
      assert.equal(typeof parseTtl(typed), "object", typed);
  });
});
