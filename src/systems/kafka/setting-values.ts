import { DURATION_UNITS, hasAmbiguousUnit, normalizeDuration } from "../../core/input/duration";
import { type Text, text, verbatim } from "../../core/text";
import type { TopicSetting } from "./client/configs";

/** What is typed or chosen to remove the topic's own value. */
export const DEFAULT = "default";
const UNLIMITED = "unlimited";

/** The largest unit first. */
type Units = readonly (readonly [name: string, factor: bigint])[];

const DURATIONS: Units = Object.entries(DURATION_UNITS)
  .map(([name, ms]) => [name, BigInt(ms)] as const)
  .reverse();
const SIZES: Units = [
  ["TB", 2n ** 40n],
  ["GB", 2n ** 30n],
  ["MB", 2n ** 20n],
  ["KB", 2n ** 10n],
  ["B", 1n],
];
const MAX_LONG = 2n ** 63n - 1n;

const findUnits = (name: string): Units | undefined =>
  name.endsWith(".ms") ? DURATIONS : name.endsWith(".bytes") ? SIZES : undefined;

/** In other settings, -1 is invalid or means something else. */
const hasUnlimited = (name: string): boolean => name === "retention.ms" || name === "retention.bytes";

/** A value as it can be typed, without rounding: `36 h`. */
export function formatSetting(name: string, value: string): string {
  if (value === "-1" && hasUnlimited(name)) return UNLIMITED;
  if (!/^[1-9]\d*$/.test(value) || BigInt(value) === MAX_LONG) return value;
  // Weeks can be typed, but retention is usually stated in days.
  const unit = findUnits(name)?.find(([unit, factor]) => unit !== "w" && BigInt(value) % factor === 0n);
  return unit ? `${BigInt(value) / unit[1]} ${unit[0]}` : value;
}

/** The same with Kafka's own number: `1 d (86400000)`. */
export function describeSetting(name: string, value: string | undefined): Text {
  if (value === undefined) return text("unknown");
  const formatted = formatSetting(name, value);
  const isSame = formatted === value || formatted.startsWith(`${value} `);
  return verbatim(isSame ? formatted || '""' : `${formatted} (${value})`);
}

/** The value to send, or why the input is invalid. The brokers validate everything but units. */
export function parseSetting(name: string, input: string): string | Text {
  const typed = input.trim();
  const units = findUnits(name);
  if (typed === "") return text("Enter a value.");
  if (!units) return typed;
  if (typed.toLowerCase() === UNLIMITED && hasUnlimited(name)) return "-1";
  const amount = /^-?\d{1,19}$/.test(typed) ? BigInt(typed) : parseAmount(typed, units);
  if (typeof amount !== "bigint") return amount;
  return amount > MAX_LONG ? text("This value is too large.") : String(amount);
}

function parseAmount(input: string, units: Units): bigint | Text {
  const isDuration = units === DURATIONS;
  if (isDuration && hasAmbiguousUnit(input))
    return text("“M” could mean minutes or months. Write 10m for minutes, or 30d for days.");
  const typed = isDuration ? normalizeDuration(input) : input;
  const malformed = isDuration
    ? text("Enter a duration such as {0}.", listExamples(units))
    : text("Enter a size such as {0}.", listExamples(units));
  // Three decimals could be a thousands separator.
  const term = /(\d{1,19})(?:\.(\d{1,2}))? *([a-z]+) */gy;
  const terms = [...typed.toLowerCase().matchAll(term)];
  if (terms.reduce((length, [whole]) => length + whole.length, 0) !== typed.length) return malformed;
  let hundredths = 0n;
  for (const [, whole = "", decimals = "", unit = ""] of terms) {
    const wanted = unit.replace(/^([kmgt])ib$/, "$1b");
    const factor = units.find(([known]) => known.toLowerCase() === wanted)?.[1];
    if (!factor) return malformed;
    hundredths += BigInt(whole + decimals.padEnd(2, "0")) * factor;
  }
  return hundredths / 100n;
}

const listExamples = (units: Units): string =>
  units === DURATIONS ? "7 d, 12 h, 30 min, 500 ms" : "1 GB, 512 MB, 100 KB";

/** What can be typed for a duration or size; undefined for other settings. */
export function settingExamples(name: string): string | undefined {
  const units = findUnits(name);
  return units && [listExamples(units), ...(hasUnlimited(name) ? [UNLIMITED] : [])].join(", ");
}

export interface CleanupPolicy {
  /** retention applies */
  readonly deletes: boolean;
  readonly compacts: boolean;
}

export function parsePolicy(value: string): CleanupPolicy {
  const parts = value.split(",").map((part) => part.trim());
  return { deletes: parts.includes("delete"), compacts: parts.includes("compact") };
}

const COMMON = ["retention.ms", "retention.bytes", "cleanup.policy", "max.message.bytes", "min.insync.replicas"];

/** The common settings come first, then those that the topic sets. */
export const settingRank = ({ name, source }: TopicSetting): number =>
  COMMON.includes(name) ? COMMON.indexOf(name) : COMMON.length + Number(source !== "topic");
