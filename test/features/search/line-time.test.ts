import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { WrittenTime } from "../../../src/core/input/time";
import { readLineTime, readRowTime } from "../../../src/features/search/line-time";

const MODIFIED = Date.UTC(2026, 2, 5);
/** Ends with Z only if the zone is known. */
const format = (time: WrittenTime | undefined) =>
  time &&
  new Date(time.wallClock - (time.offset ?? 0)).toISOString().slice(0, time.offset === undefined ? -1 : undefined);
const read = (line: string) => format(readLineTime(line, MODIFIED));

const LINES = {
  "2026-03-04T10:30:00.250Z": [
    "2026-03-04T10:30:00.250Z\tO-1",
    "2026-03-04T18:30:00.250+08:00  INFO 1 --- [main]",
    "2026-03-04 10:30:00.250 UTC [7] LOG:",
    'level=info time="2026-03-04T05:30:00.25-05:00" msg=paid',
    '{"order":{"time":"2020-01-01T00:00:00Z"},"@timestamp":"2026-03-04T10:30:00.250Z"}',
    `{"time":${Date.UTC(2026, 2, 4, 10, 30, 0, 250)}}\r`,
    `{"time":12,"ts":${Date.UTC(2026, 2, 4, 10, 30) / 1000}.25}`,
  ],
  "2026-03-04T10:30:00.000Z": ['10.0.0.1 - ada [04/Mar/2026:03:30:00 -0700] "GET /"'],
  "2026-03-04T10:30:00.250": [
    "[2026-03-04 10:30:00,250] INFO paid",
    "INFO  [main] 2026-03-04 10:30:00,250 paid",
    "I, [2026-03-04T10:30:00.250000 #7]",
    "04-Mar-2026 10:30:00.250 INFO",
    "1:M 04 Mar 2026 10:30:00.250 * Ready",
    "I0304 10:30:00.250000 7 main.go:1]",
    "[Wed Mar 04 10:30:00.250000 2026] [core:error]",
    "2026-03-04 10:30:00.250 CST paid",
  ],
  "2026-03-04T22:30:00.000": [
    "2026/03/04 22:30:00 -12 points",
    "2026-03-04 22:30:00,12,Ada",
    "Mar  4 22:30:00 host",
    "26/03/04 22:30:00 INFO",
    "Mar 04, 2026 10:30:00 PM shop.Main",
  ],
  "2025-12-31T23:00:00.000": ["Dec 31 23:00:00 host"],
};

describe("the time of a log line", () => {
  it("is read from common formats, with a zone only if the line has one", () => {
    for (const [time, lines] of Object.entries(LINES)) for (const line of lines) assert.equal(read(line), time, line);
    assert.equal(format(readRowTime(new Map([["ts", "2026-03-04T10:30:00Z"]]), MODIFIED)), "2026-03-04T10:30:00.000Z");
  });

  it("is unknown without a certain date, and is never a time in the message", () => {
    for (const line of [
      "10:30:00.250 INFO",
      "O-1 is due 2026-03-04 10:30:00",
      "2026-02-30 10:30:00",
      "04/03/26 10:30:00",
      '{"due":"2026-03-04T10:30:00Z"}',
      '{"time":"2026-03-04"}',
      '{"time":',
    ])
      assert.equal(read(line), undefined, line);
  });

  it("equals what Date wrote, whatever follows", async () => {
    const date = fc.date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true });
    await fc.assert(
      fc.property(date, fc.string(), (at, rest) => read(`${at.toISOString()} ${rest}`) === at.toISOString()),
    );
  });
});
