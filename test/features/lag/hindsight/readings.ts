// What the poller has recorded, and what follows from it for the moments between its readings.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** By partition, such as `steady/1`. */
type Offsets = Readonly<Record<string, number>>;

/** Each number was true at some moment between `from` and `to`. */
export interface Reading {
  readonly from: number;
  readonly to: number;
  /** The middle of the request for the end offsets. */
  readonly endsAt: number;
  readonly ends: Offsets;
  readonly groups: Readonly<Record<string, { readonly commits: Offsets; readonly clients: readonly string[] }>>;
}

export type Range = readonly [low: number, high: number];

/** Records and commits get their timestamps before a reader can see them, so bounds include some more readings. */
const MARGIN = 2;

export const readingsFile = (dir: string): string => join(dir, "readings.jsonl");

export function loadReadings(dir: string): Reading[] {
  const lines = readFileSync(readingsFile(dir), "utf8").split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Reading);
}

/** The readings from the last one before a moment to the first one after it. A slow machine spreads them further. */
export function listAround(readings: readonly Reading[], at: number, margin = MARGIN): Reading[] {
  const before = readings.findLastIndex(({ to }) => to <= at);
  const after = readings.findIndex(({ from }) => from >= at);
  return readings.slice(Math.max(0, before), after < 0 ? undefined : after + 1 + margin);
}

/** The least and the most that a group's lag can have been. A partition without a commit may have any lag up to its end. */
export function boundLag(readings: readonly Reading[], id: string, topic: string, at: number): Range {
  const around = listAround(readings, at);
  let [low, high] = [0, 0];
  for (const name of [0, 1, 2].map((partition) => `${topic}/${partition}`)) {
    const ends = around.map((reading) => reading.ends[name] ?? 0);
    const commits = around.map(({ groups }) => groups[id]?.commits[name]);
    low += Math.max(0, Math.min(...ends) - Math.max(...commits.map((offset) => offset ?? Infinity)));
    high += Math.max(...ends) - Math.min(...commits.map((offset) => offset ?? 0));
  }
  return [low, high];
}

/** The lag on a topic with a constant rate. Undefined if the group committed between the readings around the moment. */
export function interpolateLag(readings: readonly Reading[], id: string, at: number): number | undefined {
  const around = listAround(readings, at, 1);
  const [first, last] = [around.findLast(({ endsAt }) => endsAt <= at), around.find(({ endsAt }) => endsAt > at)];
  const commits = Object.entries(first?.groups[id]?.commits ?? {});
  const isStill = around.every(({ groups }) => commits.every(([name, offset]) => groups[id]?.commits[name] === offset));
  if (!first || !last || commits.length < 3 || !isStill) return undefined;
  const lagOf = ({ ends }: Reading) => commits.reduce((sum, [name, offset]) => sum + (ends[name] ?? 0) - offset, 0);
  return lagOf(first) + ((lagOf(last) - lagOf(first)) * (at - first.endsAt)) / (last.endsAt - first.endsAt);
}

/** For each change of a value, the period in which it happened. */
export function boundChanges(readings: readonly Reading[], read: (reading: Reading) => unknown): Range[] {
  return readings.flatMap((reading, index): Range[] => {
    const previous = readings[index - 1];
    if (!previous || read(previous) === read(reading)) return [];
    return [[(readings[index - 1 - MARGIN] ?? previous).from, (readings[index + MARGIN] ?? reading).to]];
  });
}
