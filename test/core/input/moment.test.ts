import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isRelativeTime, parseMoment } from "../../../src/core/input/moment";
import { TIME_EXAMPLES } from "../../../src/core/input/time-examples";
import { inEnglish } from "../../../src/core/text";
import { parseStreamStart } from "../../../src/features/entries/parse-start";
import { parsePosition } from "../../../src/observer/operations/parse-position";
import { parseSince } from "../../../src/observer/operations/parse-since";
import { parseTime } from "../../../src/systems/kafka/edits/offsets/parse-time";
import { pinTimes } from "../../../src/vscode/panels/frame/pin-times";

const MINUTE = 60_000;

function parse(input: string, now = "2026-03-04T18:00Z", zone = "Europe/Berlin"): string {
  const time = parseMoment(input, zone, Date.parse(now));
  return typeof time === "number" ? new Date(time).toISOString().slice(5, 16) : inEnglish(time);
}

/** Instants at which clocks change: by an hour, by half an hour, at midnight, and in two zones never. */
const CHANGES = [
  ["Europe/Berlin", "2026-03-29T01:00Z"],
  ["Europe/Berlin", "2026-10-25T01:00Z"],
  ["Australia/Lord_Howe", "2026-04-04T15:00Z"],
  ["America/Santiago", "2026-04-05T03:00Z"],
  ["America/Santiago", "2026-09-06T04:00Z"],
  ["Asia/Kathmandu", "2026-01-01T00:00Z"],
  ["Pacific/Kiritimati", "2028-03-01T00:00Z"],
] as const;

describe("a typed time", () => {
  it("is in the current year of its zone if it has none", () => {
    const newYear = Date.parse("2026-12-31T23:30Z");
    assert.equal(parseMoment("01-01 00:10:15", "Europe/Berlin", newYear), Date.parse("2026-12-31T23:10:15Z"));
    assert.equal(parseMoment("01-01 00:10:15", "UTC", newYear), Date.parse("2026-01-01T00:10:15Z"));
    assert.ok(isRelativeTime("02-29 10:00:00"));
  });

  it("may be a duration ago, a day or a time of day", () => {
    for (const input of ["10m", "-10m", "10 min ago", "10 Minutes Ago", "１０分钟前"])
      assert.equal(parse(input), "03-04T17:50", input);
    for (const input of ["17:25", "17:25:00.000", "5:25 pm", "today 17:25", "今天下午5:25", "17：25", "16:25Z"])
      assert.equal(parse(input), "03-04T16:25", input);
    assert.equal(parse("now"), "03-04T18:00");
    assert.equal(parse("Yesterday"), "03-02T23:00");
    assert.equal(parse("23:00"), "03-04T22:00");
  });

  it("is on the date of its own offset", () => {
    assert.equal(parse("01:00+08:00"), "03-04T17:00");
    assert.equal(parse("17:00 UTC", undefined, "Asia/Shanghai"), "03-04T17:00");
  });

  it("is never guessed", () => {
    for (const input of ["", "10", "-10", "+10m", "in 10m", "10M", "17.25", "ago", "todays", "today 17", "17:25 CST"])
      assert.match(parse(input), /is not a time/, input);
    assert.match(parse("24:00"), /hours are 00 to 23/);
    assert.match(parse("02:30", "2026-03-29T12:00Z"), /skipped by a clock change/);
  });

  it("is the instant that the zone's clock showed, also around a clock change", async () => {
    const nearChange = fc.oneof(fc.integer({ min: -90, max: 90 }), fc.integer({ min: -1_500, max: 1_500 }));
    const property = fc.property(
      fc.constantFrom(...CHANGES),
      nearChange,
      fc.nat(1_380),
      ([timeZone, change], shift, age) => {
        const { format } = new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "short" });
        const instant = Date.parse(change) + shift * MINUTE;
        const now = instant + age * MINUTE;
        const [date = "", clock = ""] = format(instant).split(" ");
        const isRepeated = [-60, -30, 30, 60].some((by) => format(instant + by * MINUTE) === format(instant));
        const relative = format(now).startsWith(date) ? clock : `yesterday ${clock}`;
        for (const input of [relative, format(instant)]) {
          const time = parseMoment(input, timeZone, now);
          if (isRepeated) assert.match(typeof time === "number" ? "" : inEnglish(time), /occurs twice/);
          else assert.equal(time, instant, input);
          assert.equal(isRelativeTime(input), input === relative);
        }
        for (const input of [`${age}m`, `${instant}`, new Date(instant).toISOString()])
          assert.equal(parseMoment(input, timeZone, now), instant, input);
      },
    );
    await fc.assert(property, { numRuns: 150 });
  });

  it("means the same in every field, for each example of the help", () => {
    const now = new Date(2026, 2, 5, 20).getTime();
    const expected = [
      [5, 19, 50],
      [5, 17, 25],
      [4, 17, 25],
      [4, 10, 30],
    ];
    for (const [index, input] of TIME_EXAMPLES.split(", ").entries()) {
      const time = new Date(2026, 2, ...(expected[index] ?? [])).getTime();
      assert.equal(parseTime(input, now), BigInt(time));
      assert.equal(parsePosition("--from", input, undefined, now), time);
      assert.equal(parseSince("--since", input, now), time);
      assert.deepEqual(parseStreamStart(input, undefined, now), { start: { id: `${time}` } });
      if (isRelativeTime(input)) assert.deepEqual(pinTimes({ from: { at: input } }, now).from, { time });
    }
  });
});
