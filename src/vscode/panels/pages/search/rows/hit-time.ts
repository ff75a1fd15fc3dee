import type { SearchHit } from "../../../../../core/contract/search";
import { offsetAt, resolveInstant, type TimeZone, type WrittenTime } from "../../../../../core/input/time";
import { type Text, text, timestamp } from "../../../../../core/text";
import { readLineTime, readRowTime } from "../../../../../features/search/line-time";
import { getParts } from "../../../../../observer/search/hit-parts";

/** The time that the panel shows for a hit. For programs, a file always has its modification time. */
export interface HitTime {
  /** milliseconds since 1970 */
  readonly at: number;
  /** "file": it is the file's modification time · "zone": the line names no zone, so the reader's is assumed */
  readonly caveat?: "file" | "zone";
}

/** The table is written again after each step of a search. */
const known = new WeakMap<SearchHit, { readonly zone: TimeZone; readonly time: HitTime | undefined }>();

/** The time of a row is known once `readParts` has resolved for it. */
export function findHitTime(hit: SearchHit, highlight: RegExp | undefined, zone: TimeZone): HitTime | undefined {
  if (!hit.file) return hit.time === undefined ? undefined : { at: hit.time };
  const cached = known.get(hit);
  if (cached && cached.zone === zone) return cached.time;
  const written = readMatchTime(hit, highlight);
  const ofFile = hit.time === undefined ? undefined : ({ at: hit.time, caveat: "file" } as const);
  const time = written ? resolve(written, zone) : ofFile;
  if (getParts(hit)) known.set(hit, { zone, time });
  return time;
}

function readMatchTime(hit: SearchHit, highlight: RegExp | undefined): WrittenTime | undefined {
  if (hit.file?.row !== undefined) return readRowTime(getParts(hit)?.value ?? null, hit.time);
  const content = hit.item.text("value") ?? "";
  const at = highlight?.exec(content)?.index;
  if (at === undefined) return undefined;
  const end = content.indexOf("\n", at);
  return readLineTime(content.slice(content.lastIndexOf("\n", at) + 1, end < 0 ? undefined : end), hit.time);
}

function resolve(written: WrittenTime, zone: TimeZone): HitTime {
  const instant = resolveInstant(written, zone);
  // In the hour of a clock change, either offset is a guess.
  const at = typeof instant === "number" ? instant : written.wallClock - offsetAt(written.wallClock, zone);
  return written.offset === undefined ? { at, caveat: "zone" } : { at };
}

export function describeHitTime({ at, caveat }: HitTime): Text {
  if (caveat === "file")
    return text("{0}, when the file was modified. No time was found for the match.", timestamp(at));
  return caveat ? text("{0} as written, in an unknown time zone", timestamp(at)) : timestamp(at);
}
