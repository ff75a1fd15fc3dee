import { DAY_MS } from "../../../core/time-units";
import { buildNumeric, toTimes } from "../../column-numbers";
import type { Values } from "../../column-scan";
import { isoDate, isoTime } from "../../times";
import { FIRST_ZONED_SECOND, legacyLocalTime, rebaseDay, rebaseInstant, ZoneOffsets, zoneOffset } from "../calendar";
import { getInteger, type Integers } from "./runs";

/** 2015-01-01 in seconds since 1970: times are counted from there */
const EPOCH = 1_420_070_400;
/** By the last three bits of the nanoseconds, the zeros that were cut off. */
const ZEROS = [1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8];

export const buildDates = (days: Integers, isLegacyCalendar: boolean): Values =>
  buildNumeric(
    days.doubles.length,
    (slot) => isoDate(isLegacyCalendar ? rebaseDay(days.doubles[slot] as number) : getInteger(days, slot)),
    () => toTimes(days.doubles.slice(), DAY_MS),
  );

export const buildLocalTimes = (micros: Integers): Values =>
  buildNumeric(
    micros.doubles.length,
    (slot) => isoTime(getInteger(micros, slot), 6, ""),
    () => toTimes(micros.doubles.slice(), 1e-3),
  );

/** Converts stored timestamps to the wall-clock time of their writer, or with the suffix "Z" to UTC. */
export class WriterClock {
  private epoch: number | undefined;
  private readonly offsets: ZoneOffsets;

  constructor(
    private readonly zone: string,
    private readonly isLegacyCalendar: boolean,
    private readonly suffix: "Z" | "",
  ) {
    this.offsets = new ZoneOffsets(zone);
  }

  /** @throws {DecodeError} if there are values, and the zone is unknown */
  buildTimes(seconds: Float64Array, nanos: Float64Array): Values {
    if (seconds.length > 0) this.epoch ??= EPOCH - zoneOffset(this.zone, EPOCH);
    const value = (slot: number) => {
      const nano = decodeNanos(nanos[slot] as number);
      const local = this.toShown(seconds[slot] as number, nano);
      if (nano % 1_000 === 0 && Math.abs(local) < 9e9 && Math.abs(nano) < 1e9)
        return isoTime(local * 1e6 + nano / 1_000, 6, this.suffix);
      if (!Number.isSafeInteger(local)) return null;
      return isoTime(BigInt(local) * 1_000_000_000n + BigInt(nano), 9, this.suffix);
    };
    const toMillis = (second: number, slot: number) => {
      const nano = decodeNanos(nanos[slot] as number);
      return Math.abs(nano) < 1e9 ? this.toShown(second, nano) * 1_000 + nano / 1e6 : Number.NaN;
    };
    return buildNumeric(seconds.length, value, () => toTimes(seconds.map(toMillis), 1));
  }

  private toShown(stored: number, nano: number): number {
    let second = stored + (this.epoch ?? EPOCH);
    // Writers round towards zero, also before 1970.
    if (second < 0 && nano > 999_999) second--;
    const isLegacy = this.isLegacyCalendar && second < FIRST_ZONED_SECOND && Number.isSafeInteger(second);
    if (this.suffix) return isLegacy ? Number(rebaseInstant(second, 0, this.zone)) : second;
    return isLegacy ? legacyLocalTime(this.zone, second) : second + this.offsets.at(second);
  }
}

/** The library in C++, which pyarrow uses, writes negative nanoseconds before 1970. */
const decodeNanos = (stored: number): number => Math.floor(stored / 8) * (ZEROS[stored & 7] as number);
