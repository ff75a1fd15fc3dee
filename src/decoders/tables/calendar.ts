/**
 * Java's old date classes count by the Julian calendar before 15 October 1582, and know no local mean time before 1900.
 * Hive and Spark have stored their counts, which read as other dates in ISO 8601.
 */
import { BoundedMap } from "../../core/collections/bounded-map";
import { getOrCreate } from "../../core/collections/group-by";
import { text } from "../../core/text";
import { DecodeError } from "../budget";

const DAY_SECONDS = 86_400;
/** 1582-10-15, and the Julian 0000-03-01, in days since 1970 */
const FIRST_GREGORIAN_DAY = -141_427;
const JULIAN_EPOCH_DAY = -719_470;
/** 1900-01-01, in seconds since 1970 */
export const FIRST_ZONED_SECOND = -2_208_988_800;

/** The day that has the same date in ISO 8601. A Julian leap day that it lacks becomes 1 March, as in Spark. */
export function rebaseDay(day: number): number {
  if (day >= FIRST_GREGORIAN_DAY) return day;
  // In years that begin with March, the calendars differ by the leap days of whole centuries.
  const year = Math.floor((4 * (day - JULIAN_EPOCH_DAY) + 3) / 1461);
  return day + 2 - Math.floor(year / 100) + Math.floor(year / 400);
}

/** The wall-clock time that Java's old classes show in `zone`, as seconds since 1970 in ISO 8601. */
export function legacyLocalTime(zone: string, seconds: number): number {
  const local = seconds + (seconds < FIRST_ZONED_SECOND ? standardOffset(zone) : zoneOffset(zone, seconds));
  const day = Math.floor(local / DAY_SECONDS);
  return local + (rebaseDay(day) - day) * DAY_SECONDS;
}

/** The instant with the wall-clock time that its writer in `zone` saw. @param value in units of 10^-digits seconds */
export function rebaseInstant(value: number | bigint, digits: number, zone: string): number | bigint {
  if (value >= FIRST_ZONED_SECOND * 10 ** digits) return value;
  const unit = 10n ** BigInt(digits);
  const seconds = Number((BigInt(value) - unit + 1n) / unit);
  const local = legacyLocalTime(zone, seconds);
  return BigInt(value) + BigInt(local - zoneOffset(zone, local - zoneOffset(zone, local)) - seconds) * unit;
}

/** The writer's time zone, if the metadata of a Parquet or Avro file says that Spark wrote that kind in the old calendar. */
export function sparkLegacyZone(
  metadata: ReadonlyMap<string, string | undefined>,
  kind: "DateTime" | "INT96",
): string | undefined {
  const version = Number.parseFloat(metadata.get("org.apache.spark.version") ?? "");
  const isLegacy = version < (kind === "INT96" ? 3.1 : 3) || metadata.has(`org.apache.spark.legacy${kind}`);
  return isLegacy ? (metadata.get("org.apache.spark.timeZone") ?? "UTC") : undefined;
}

/** Whether the metadata of a Parquet file says that Hive wrote its dates in the old calendar. */
export const hasHiveLegacyDates = (metadata: ReadonlyMap<string, string | undefined>): boolean =>
  metadata.get("writer.date.proleptic") === "false";

const MAX_KNOWN_DAYS = 50_000;

/** The offsets of one zone, for many values. Asking `Intl` for each would cost more than the rest of a row. */
export class ZoneOffsets {
  /** By day, the zone's offset at its start. */
  private readonly byDay = new BoundedMap<number, number>(MAX_KNOWN_DAYS);

  constructor(private readonly zone: string) {}

  /** Like `zoneOffset`. */
  at(seconds: number): number {
    const day = Math.floor(seconds / DAY_SECONDS);
    const offset = this.atStart(day);
    return offset === this.atStart(day + 1) ? offset : zoneOffset(this.zone, seconds);
  }

  private atStart(day: number): number {
    return this.byDay.get(day) ?? getOrCreate(this.byDay, day, () => zoneOffset(this.zone, day * DAY_SECONDS));
  }
}

/** An unknown zone fails the rows that need it, which a scan cannot report. */
export function isKnownZone(zone = ""): boolean {
  try {
    zoneOffset(zone, 0);
    return true;
  } catch {
    return false;
  }
}

/** Today's offset without daylight saving time. */
function standardOffset(zone: string): number {
  const year = new Date().getUTCFullYear();
  return Math.min(...[0, 6].map((month) => zoneOffset(zone, Date.UTC(year, month) / 1_000)));
}

const zones = new Map<string, Intl.DateTimeFormat>();

/** Seconds that clocks of a time zone are ahead of UTC. */
export function zoneOffset(zone: string, seconds: number): number {
  if (/^(UTC|GMT|Etc\/UTC|)$/.test(zone) || Number.isNaN(new Date(seconds * 1_000).getTime())) return 0;
  // Java accepts fixed offsets such as GMT+8, which Intl does not.
  const [, sign, hours, minutes = 0] = /^(?:GMT|UTC)?([+-])(\d\d?):?(\d\d)?$/.exec(zone) ?? [];
  if (sign) return (sign === "-" ? -60 : 60) * (Number(hours) * 60 + Number(minutes));
  const format = zones.get(zone) ?? zoneFormat(zone);
  zones.set(zone, format);
  const parts = new Map(format.formatToParts(seconds * 1_000).map(({ type, value }) => [type, value]));
  const part = (name: Intl.DateTimeFormatPartTypes) => Number(parts.get(name));
  const year = parts.get("era") === "BC" ? 1 - part("year") : part("year");
  const local = new Date(0);
  // Date.UTC would take the years 0 to 99 for those of the last century.
  local.setUTCFullYear(year, part("month") - 1, part("day"));
  local.setUTCHours(part("hour"), part("minute"), part("second"));
  return local.getTime() / 1_000 - Math.floor(seconds);
}

function zoneFormat(timeZone: string): Intl.DateTimeFormat {
  const numeric = "numeric" as const;
  const clock = { hour: numeric, minute: numeric, second: numeric, hourCycle: "h23" } as const;
  try {
    return new Intl.DateTimeFormat("en", {
      ...clock,
      timeZone,
      year: numeric,
      month: numeric,
      day: numeric,
      era: "short",
    });
  } catch {
    throw new DecodeError(text("Unknown time zone “{0}”.", timeZone));
  }
}
