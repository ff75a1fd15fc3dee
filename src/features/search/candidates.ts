// The values that may pass a comparison, for servers that filter. It mirrors equality.ts and ordering.ts, and
// test/shortcuts/mongodb-filters.ts checks that it leaves out nothing that they accept.

import type { Candidates, Interval, Spellings } from "../../core/contract/constraint";
import { escapePattern } from "../../core/names/matcher";
import { listIdEncodings, listWholeEncodings, splitAtUuid } from "../../core/names/stored-forms";
import { DAY_MS } from "../../core/time-units";
import { isNumber, normalizeNumber } from "../../core/values/compare-numbers";
import type { TimeOperand } from "./compare-times";

const ALL = [{}];

export const ANY_VALUE: Candidates = {
  numbers: ALL,
  times: ALL,
  localTimes: ALL,
  texts: "any",
  spellings: [],
  identifiers: "any",
  constants: [true, false, null],
};

/** The ways in which `=` reads its operand. */
export interface EqualOperand {
  readonly readings: readonly string[];
  /** Set if texts that spell this number in another way are equal, too. */
  readonly spelledNumber?: string;
  readonly time?: TimeOperand;
  readonly constant?: boolean | null;
  /** True: it resembles a time, a number or a duration, so that other values may leave it undecided. */
  readonly isAmbiguous?: boolean;
}

/** Longer operands make patterns that servers reject. */
const MAX_LENGTH = 1_000;
/** Text that may stand for a list, an object, escaped or invalid bytes, or a date whose year has six digits. */
const NO_SCALAR = /^[[{]|^[+-]\d{6}-|\\x|[\0\ufffd\p{Cs}]/u;

/** Undefined if any value may be equal. */
export function listEqualCandidates(operand: EqualOperand): Candidates | undefined {
  const { spelledNumber, time, constant, isAmbiguous } = operand;
  const readings = [...new Set(operand.readings)];
  if (readings.some((reading) => reading.length > MAX_LENGTH || NO_SCALAR.test(reading))) return undefined;
  const numbers = readings.flatMap((reading) => [reading, splitAtUuid(reading)?.[1] ?? ""]).filter(isNumber);
  // A time also equals a number of seconds since 1970.
  const hasAnyNumber = readings.includes("NaN") || ((time || isAmbiguous) && !readings.some(isNumber));
  return {
    numbers: hasAnyNumber ? ALL : [...new Set(numbers)].map((number) => ({ from: number, to: number })),
    times: isAmbiguous ? ALL : time ? [time.instants] : [],
    localTimes: isAmbiguous ? ALL : time ? [time.localTimes] : [],
    texts: isAmbiguous ? "any" : readings,
    spellings: [
      ...(spelledNumber === undefined ? [] : [spellNumber(spelledNumber)]),
      ...(time ? [spellTime(time)] : []),
      ...(typeof constant === "boolean"
        ? [{ prefixes: listCases(`${constant}`.charAt(0)), pattern: `^${constant}$` }]
        : []),
      ...readings.flatMap(spellUuid),
    ],
    // The digits of an ObjectId can be a duration.
    identifiers: isAmbiguous ? "any" : readings.flatMap(listIdentifiers),
    constants: constant === undefined ? [] : [constant],
  };
}

/** Values of other types than the operand's are undecided, or are converted, so they all remain candidates. */
export function listOrderedCandidates(wanted: string, time: TimeOperand | undefined, isAbove: boolean): Candidates {
  const open = <Bound>({ from, to }: Interval<Bound>) => [isAbove ? { from } : { to }];
  return {
    ...ANY_VALUE,
    ...(isNumber(wanted) && { numbers: open({ from: wanted, to: wanted }) }),
    ...(time && { times: open(time.instants), localTimes: open(time.localTimes) }),
    constants: [true, false],
  };
}

const listIdentifiers = (reading: string): readonly Uint8Array[] =>
  /^[\da-f]{24}$/.test(reading) ? [Buffer.from(reading, "hex")] : listWholeEncodings(reading).map(({ bytes }) => bytes);

/** What `Number` skips around a number. */
export const SPACES =
  "\t\n\v\f\r \xa0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u2028\u2029\u202f\u205f\u3000\ufeff";
/** More leading digits would hardly narrow the range of an index any further. */
const MAX_PREFIX_LENGTH = 12;

/** `7` is also written `007`, `+7.0`, `.7e1` and `0x7`. */
function spellNumber(number: string): Spellings {
  const { digits = "" } = normalizeNumber(number) ?? {};
  const first = digits.slice(0, MAX_PREFIX_LENGTH);
  const pointed = Array.from(first, (_, at) => (at ? `${first.slice(0, at)}.` : first));
  const decimal = `[0.]*${[...digits].join("\\.?")}${digits && "[0.]*"}(?:e[+-]?\\d+)?`;
  return {
    prefixes: [...SPACES, ..."+-.0", ...(digits ? pointed : ["Infinity"])],
    pattern: `^[${SPACES}]*[+-]?(?:${decimal}|0[box][\\da-f]+|Infinity)[${SPACES}]*$`,
  };
}

/** A text has a time as a date in any zone, or as digits since 1970. */
function spellTime({ from, to }: TimeOperand): Spellings {
  const years = new Set<string>();
  const patterns: string[] = [];
  for (let at = from - DAY_MS; at < to + 2 * DAY_MS; at += DAY_MS) {
    const date = new Date(at);
    const year = `${date.getUTCFullYear()}`.padStart(4, "0");
    years.add(year);
    patterns.push(`${year}\\D0?${date.getUTCMonth() + 1}\\D0?${date.getUTCDate()}`);
  }
  // The first four of ten digits stay the same for eleven days.
  const seconds = [...new Set([from, to].map((at) => `${Math.floor(at / 1e9)}`))];
  return {
    prefixes: [...years, ...seconds],
    pattern: `^(?:${patterns.join("|")}|(?:${seconds.join("|")})[\\d.]{6,}$)`,
  };
}

/** The beginning of a UUID, with at most four letters, since each one doubles the number of its cases. */
const UUID_PREFIX = /^\d*(?:[a-f]\d*){0,4}/i;

/** A UUID is written in any case, with or without dashes and braces, or in Base64. */
function spellUuid(reading: string): readonly Spellings[] {
  const [before = "", digits, after = ""] = splitAtUuid(reading) ?? [];
  if (!digits) return [];
  const encoded = listIdEncodings(reading).flatMap(({ bytes }) => [
    bytes.toString("base64").replace(/=+$/, ""),
    bytes.toString("base64url"),
  ]);
  const starts = listCases(UUID_PREFIX.exec(digits.slice(0, 8))?.[0] ?? "").map((start) => before + start);
  const written = `(?:urn:uuid:|\\{)?${escapePattern(before)}${[...digits].join("-?")}${escapePattern(after)}`;
  return [
    {
      prefixes: [...new Set([...starts, ...encoded, "{", ...listCases("ur")])],
      pattern: `^(?:${[written, ...encoded.map(escapePattern)].join("|")})[}=]*$`,
    },
  ];
}

const listCases = (text: string): readonly string[] =>
  [...text].reduce(
    (starts, letter) => [
      ...new Set(starts.flatMap((start) => [start + letter.toLowerCase(), start + letter.toUpperCase()])),
    ],
    [""],
  );
