import assert from "node:assert/strict";
import type { TimeZone } from "../../../src/core/input/time";
import type { ValueTest } from "../../../src/features/search/condition";
import { parseExpression } from "../../../src/features/search/expression";
import { type CellType, parseColumnType } from "../../../src/tables/spark/cell-types";
import { type Domain, findDomain } from "../../../src/tables/spark/domains";
import { findRanges } from "../../../src/tables/spark/ranges";
import { Random } from "../../support/random";

function divide(type: string, comparison: string, zone: TimeZone = "UTC") {
  const domain = findDomain(parseColumnType(type, false) as CellType) as Domain;
  const { test, outline = {} } = parseExpression(`x ${comparison}`, zone).form as ValueTest;
  return { domain, test, ranges: findRanges(domain, test, outline) };
}

/** The first and last value of each range that matches. */
function listMatching(...question: Parameters<typeof divide>) {
  const { domain, ranges } = divide(...question);
  const show = (ordinal: bigint) => (({ digits }) => digits)(Object(domain.decode(ordinal))) ?? domain.decode(ordinal);
  return ranges.filter(({ result }) => result === true).map(({ from, to }) => [show(from), show(to)]);
}

describe("the ranges of values that meet a comparison", () => {
  it("are exact beyond the digits of a double", () => {
    assert.deepEqual(listMatching("int64", "= 9007199254740993"), [[9007199254740993n, 9007199254740993n]]);
    assert.deepEqual(listMatching("int64", "= 7.5"), []);
    assert.deepEqual(listMatching("decimal(5, 2)", "> 299.995"), [["300.00", "999.99"]]);
  });

  it("take a float as it is shown", () => {
    assert.deepEqual(listMatching("float", "= 0.1"), [[0.1, 0.1]]);
  });

  it("have a day of 23 hours at a clock change, but 24 for times without a zone", () => {
    const day = ["= 2026-03-29", "Europe/Berlin"] as const;
    assert.deepEqual(listMatching("timestamp[us, UTC]", ...day), [
      ["2026-03-28T23:00:00Z", "2026-03-29T21:59:59.999999Z"],
    ]);
    assert.deepEqual(listMatching("timestamp[us]", ...day), [["2026-03-29T00:00:00", "2026-03-29T23:59:59.999999"]]);
  });

  it("have both minutes of a repeated hour", () => {
    assert.deepEqual(listMatching("timestamp[us, UTC]", '= "2026-10-25 02:30"', "Europe/Berlin"), [
      ["2026-10-25T00:30:00Z", "2026-10-25T00:30:59.999999Z"],
      ["2026-10-25T01:30:00Z", "2026-10-25T01:30:59.999999Z"],
    ]);
  });

  it("read a long as a time since 1970, in each unit", () => {
    assert.deepEqual(listMatching("int64", "= 2026-03-29T00:00:00Z"), [
      [1774742400, 1774742400],
      [1774742400000, 1774742400999],
      [1774742400000000, 1774742400999999],
      [1774742400000000000n, 1774742400999999999n],
    ]);
  });

  it("agree with our own test on random values", () => {
    const random = new Random(1);
    const types = [
      "int64",
      "decimal(12, 2)",
      "decimal(38, 18)",
      "float",
      "double",
      "date",
      "timestamp[us]",
      "timestamp[us, UTC]",
      "timestamp[ns, UTC]",
    ];
    const operands = [
      "0",
      "-7.5",
      "1e2",
      "0x10",
      "1774742400000",
      "Oslo",
      "Infinity",
      "2026-03-29",
      '"2026-03-29 02:30"',
      '"2026-10-25 02:30"',
      "2026-03-29T10:00:00.000001500Z",
    ];
    for (let round = 0; round < 150; round++) {
      const question = [
        random.pick(types),
        `${random.pick(["=", "<", "<=", ">", ">="])} ${random.pick(operands)}`,
        random.pick(["UTC", "Europe/Berlin"]),
      ] as const;
      // An order needs a time that occurs once.
      if (/^[<>].*02:30/.test(question[1]) && question[2] !== "UTC") continue;
      const { domain, test, ranges } = divide(...question);
      const centers = [
        0n,
        ...ranges.map(({ from }) => from),
        domain.locate("time", "1774742400000000000") ?? 1774742400000n,
      ];
      for (let sample = 0; sample < 100; sample++) {
        const ordinal = random.pick(centers) + BigInt(random.pick([1, -1]) * random.spread(2 ** 52));
        const range = ranges.find(({ from, to }) => from <= ordinal && ordinal <= to);
        const truth = range && test(domain.decode(ordinal));
        assert.equal(
          range?.result,
          typeof truth === "object" ? "undecided" : truth,
          `${question.join(" ")} at ${ordinal}`,
        );
      }
    }
  });
});
