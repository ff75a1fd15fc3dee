// Hive's timestamps have no zone. It stores them as instants, records its own zone since 3.1.2, and converts back to that
// zone wherever it reads.

import type { AdjustTime } from "../../schemas/avro";
import { isKnownZone, ZoneOffsets } from "../calendar";

/** A reviver for the schema, which gives each timestamp the type of a clock time. */
export const toClockTimes = (name: string, value: unknown): unknown =>
  name === "logicalType" && value === "timestamp-millis" ? "local-timestamp-millis" : value;

/** The conversion to the times that Hive shows. Undefined if the file has no timestamps of Hive, or no known zone. */
export function readHiveTimes(metadata: ReadonlyMap<string, string>, schema: string): AdjustTime | undefined {
  const zone = metadata.get("writer.time.zone");
  if (!zone || !schema.includes('"timestamp-millis"') || !isKnownZone(zone)) return undefined;
  const offsets = new ZoneOffsets(zone);
  return (value, { kind }) => {
    if (kind !== "local-timestamp" || typeof value !== "number") return value;
    return value + offsets.at(Math.floor(value / 1_000)) * 1_000;
  };
}
