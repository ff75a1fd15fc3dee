// Objects that stand for a scalar by their fields alone, whichever format or class they have. The scalar is a further
// reading: the fields can still be compared, as in `due.day = 2`.
import { offsetAt, readTime } from "../../core/input/time";
import { DAY_MS, HOUR_MS } from "../../core/time-units";
import type { Decoded } from "../../core/values/decoded";
import { openJacksonTime } from "./wrapped-times";

type Fields = ReadonlyMap<Decoded, Decoded>;

interface ObjectShape {
  /** The fields that the object must have, in the order of the arguments of `open`. */
  readonly names: readonly string[];
  /** The further fields that it may have. */
  readonly others?: readonly string[];
  open(values: readonly Decoded[]): string | undefined;
}

const SHAPES: readonly ObjectShape[] = [
  // google.type.Date, and a LocalDate as Gson writes it
  { names: ["year", "month", "day"], open: (parts) => (parts.includes(0) ? undefined : openJacksonTime(parts)) },
  // google.type.TimeOfDay
  {
    names: ["hours", "minutes", "seconds", "nanos"],
    open: (parts) => openJacksonTime([1970, 1, 1, ...parts])?.slice("1970-01-01T".length),
  },
  // google.type.Decimal
  {
    names: ["value"],
    open: ([digits]) =>
      typeof digits === "string" && /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i.test(digits) ? digits : undefined,
  },
  // PHP's DateTime and its subclasses, also in JSON. Carbon adds the others.
  {
    names: ["date", "timezone_type", "timezone"],
    others: ["dumpLocale", "dumpDateProperties", "constructedObjectId"],
    open: openPhpTime,
  },
];

const MAX_FIELDS = Math.max(...SHAPES.map(({ names, others = [] }) => names.length + others.length));

/** The time or number that an object stands for, as text. Undefined for any other object. */
export function readObjectContent(fields: Fields): string | undefined {
  if (fields.size > MAX_FIELDS) return undefined;
  const shape = SHAPES.find(
    ({ names, others = [] }) =>
      names.every((name) => fields.has(name)) &&
      fields.size === names.length + others.filter((name) => fields.has(name)).length,
  );
  return shape?.open(shape.names.map((name) => fields.get(name) ?? null));
}

/** The hours that the usual abbreviations are ahead of UTC in PHP, where each has one offset all year. */
const PHP_ABBREVIATIONS: ReadonlyMap<Decoded | undefined, number> = new Map(
  Object.entries({ Z: 0, UTC: 0, GMT: 0, CET: 1, CEST: 2, EST: -5, EDT: -4, PST: -8, PDT: -7 }),
);

/** The zone is an offset (type 1), an abbreviation (2), or a name (3). PHP reads a repeated local time as the earlier one. */
function openPhpTime([date, type, zone]: readonly Decoded[]): string | undefined {
  const local = typeof date === "string" ? readTime(date) : undefined;
  if (typeof local !== "object" || typeof zone !== "string") return undefined;
  if (type === 1) return `${date}${zone}`;
  const hours = type === 2 ? PHP_ABBREVIATIONS.get(zone) : undefined;
  const offset = type === 3 ? findOffset(local.wallClock, zone) : hours === undefined ? undefined : hours * HOUR_MS;
  if (offset === undefined) return undefined;
  const micros = `${local.nanos / 1_000}`.padStart(3, "0");
  return new Date(local.wallClock - offset).toISOString().replace("Z", `${micros}Z`);
}

function findOffset(wallClock: number, zone: string): number | undefined {
  try {
    const offsets = [-DAY_MS, DAY_MS].map((shift) => offsetAt(wallClock + shift, zone));
    return offsets.find((offset) => offsetAt(wallClock - offset, zone) === offset);
  } catch (error) {
    // The name is no zone that this runtime knows.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
