import assert from "node:assert/strict";
import { addCoverage, coverageOf, coverageWarning, gap, IN_PROGRESS, searchStatus } from "../../src/core/coverage";
import { verbatim } from "../../src/core/text";
import { say } from "../support/session";

const skipped = (why: string) => gap(verbatim(why), { count: 2, unit: "rows" });

describe("coverage", () => {
  it("names each reason once, with its total", () => {
    const page = coverageOf(5, skipped("Corrupt."), gap(verbatim("Encrypted.")), IN_PROGRESS);
    assert.equal(say(coverageWarning(addCoverage(page, page))), "4 rows were skipped. Corrupt. Encrypted.");
  });

  it("stays bounded without losing an amount", () => {
    const pages = Array.from({ length: 500 }, (_, page) => coverageOf(1, skipped(`Reason ${page}.`)));
    const { read, gaps } = pages.reduce(addCoverage);
    assert.deepEqual(
      [read, gaps.length, gaps.reduce((sum, { amount }) => sum + (amount?.count ?? 0), 0)],
      [500, 21, 1_000],
    );
  });

  it("makes a search complete only without gaps", () => {
    const states = [[], [skipped("Corrupt.")], [skipped("Corrupt."), IN_PROGRESS]].map(
      (gaps) => searchStatus(coverageOf(1, ...gaps), undefined).state,
    );
    assert.deepEqual(states, ["complete", "paused", "searching"]);
  });
});
