// @gate
// Random values of the usual types, from the real writers. write-fixtures.ts makes them, also for another seed.
import assert from "node:assert/strict";
import { Counter } from "../../../src/features/count/counter";
import { NEVER, say } from "../../support/session";
import { listFaults } from "./answers";
import { readSeries, type Series } from "./fixtures";
import { PLACES, type Place } from "./places";

async function ask(series: Series, place: Place, expression: string, measure?: string) {
  const counter = new Counter({ by: [], measure }, { expression, timeZone: "UTC" });
  const stored = series.stored.map(({ bytes, flags }) => ({ bytes: Buffer.from(bytes, "base64"), flags }));
  const warning = await place.count(stored, counter);
  const { total, groups, gaps } = await counter.groups.list(1, 1, NEVER);
  const doubts = [warning, ...gaps.map(({ why }) => say(why)), say(counter.filter.explainAbsentFields?.(total > 0))];
  return { total, sum: groups[0]?.sum, doubt: doubts.join("") };
}

describe("a count of what real writers have stored", () => {
  for (const [writer, all] of Map.groupBy(readSeries(), (series) => series.writer))
    it(`gives the writer's answer, or says that it cannot: ${writer}`, async () => {
      const faults: string[] = [];
      for (const series of all)
        for (const place of PLACES[writer])
          faults.push(...(await listFaults(series, place, (...question) => ask(series, place, ...question))));
      assert.deepEqual(faults, []);
    });
});

describe("a directory of pandas", () => {
  const askPandas = (type: string, expression: string, measure?: string) => {
    const series = readSeries().find((one) => one.writer === "pandas" && one.type === type) as Series;
    return ask(series, PLACES.pandas[0] as Place, expression, measure).then((answer) => ({ series, ...answer }));
  };

  it("adds durations in one unit, and names it", async () => {
    const { series, sum, doubt } = await askPandas("timedelta", "", "field");
    assert.deepEqual([sum, doubt], [series.sum, "The durations in “field” are numbers in the unit ns."]);
  });

  it("names an index that is only in the metadata", async () => {
    assert.match((await askPandas("RangeIndex", "other > 1")).doubt, /index “field” only in the file's metadata/);
  });
});
