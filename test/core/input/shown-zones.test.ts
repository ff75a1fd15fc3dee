import assert from "node:assert/strict";
import { getUserZone, notePageInUtc, setUserZone } from "../../../src/core/input/shown-zones";
import { clockTime, english, inEnglish, render, type Text, time, zonedTime } from "../../../src/core/text";
import { parseTime } from "../../../src/systems/kafka/edits/offsets/parse-time";
import { parseTtl } from "../../../src/systems/kit/keys/ttl";
import { valueAt } from "../../../src/systems/mongodb/bson/elements";
import { parseContent } from "../../../src/systems/mongodb/edits/typed-document";

const NOW = Date.parse("2026-03-04T12:00:00Z");
const HOUR_MS = 3_600_000;

const explain = (result: bigint | number | string | Text) =>
  typeof result === "object" ? inEnglish(result) : `${result}`;

function parseDate(typed: string): bigint | undefined {
  return valueAt(parseContent(Buffer.from(`{ at: ${typed} }`)).document, "at")?.bytes.readBigInt64LE();
}

describe("a time that is typed into an edit", () => {
  const machineZone = getUserZone();
  const page = {};

  afterEach(() => {
    setUserZone(machineZone);
    notePageInUtc(page, false);
  });

  it("is in the window's zone", () => {
    for (const [zone, instant] of [
      ["Asia/Tokyo", "2026-03-04T01:30:00Z"],
      ["America/Sao_Paulo", "2026-03-04T13:30:00Z"],
    ] as const) {
      setUserZone(zone);
      assert.equal(parseTime("2026-03-04 10:30", NOW), BigInt(Date.parse(instant)));
      assert.equal(parseTtl("tomorrow 10:30", NOW), Date.parse(instant) + 24 * HOUR_MS - NOW);
      assert.equal(parseDate('new Date("2026-03-04T10:30")'), BigInt(Date.parse(instant)));
    }
  });

  for (const [when, zone, isInUtc, reason] of [
    ["the window's zone is unknown", undefined, false, /has no time zone/],
    ["a page shows UTC", "Asia/Tokyo", true, /may be in Asia\/Tokyo, or in UTC/],
  ] as const)
    it(`needs its own zone while ${when}`, () => {
      setUserZone(zone);
      notePageInUtc(page, isInUtc);
      for (const typed of ["2026-03-04 10:30", "2026-03-04", "yesterday 10:30", "today"])
        assert.match(explain(parseTime(typed, NOW)), reason);
      assert.match(explain(parseTtl("tomorrow 10:30", NOW)), reason);
      assert.throws(() => parseDate('new Date("2026-03-04T10:30")'), reason);

      for (const typed of ["2026-03-04 20:00+09:00", "11:00Z", "1h", `${NOW - HOUR_MS}`])
        assert.equal(parseTime(typed, NOW), BigInt(NOW - HOUR_MS));
      assert.equal(parseTtl("1h", NOW), HOUR_MS);
      for (const typed of ['new Date("2026-03-04T12:00Z")', 'ISODate("2026-03-04T12:00")'])
        assert.equal(parseDate(typed), BigInt(NOW));
    });

  it("can be copied from a plan, and from a window whose zone is unknown", () => {
    setUserZone(undefined);
    const unknown = { ...english(), timeZone: "UTC", namesZone: true, hourCycle: "h23", now: NOW } as const;
    const shown = [
      render(zonedTime(NOW), { ...english(), timeZone: "Asia/Kolkata" }),
      ...[zonedTime, time, clockTime].map((figure) => render(figure(NOW), unknown)),
    ];
    assert.deepEqual(shown, [
      "2026-03-04 17:30:00.000 UTC+05:30",
      "2026-03-04 12:00:00.000 UTC",
      "Mar 4, 2026, 12:00:00 UTC",
      "12:00:00 UTC",
    ]);
    for (const typed of shown) assert.equal(parseTime(typed, NOW), BigInt(NOW));
  });
});
