import { type Text, text } from "../../../core/text";
import type { LockStatus } from "../../../features/locks/snapshot";
import type { LockPoint } from "../../../features/locks/trends";
import type { Section } from "../../../webview/panel/protocol/sections";
import type { TableWriter } from "../table-writer";
import { inTrouble, stateWord } from "./lock-rows";

type Values = readonly (number | null)[];

interface Line {
  readonly title: Text;
  readonly label: Text;
  readonly unit: Text;
  readonly values: Values;
}

/** A chart of a lock's samples; empty if they have nothing to draw. */
export function lockChart(lock: LockStatus, points: readonly LockPoint[], write: TableWriter): Section[] {
  const line = chooseLine(lock, points);
  if (!line) return [];
  return [
    {
      kind: "chart",
      id: "chart",
      title: write.say(line.title),
      unit: write.say(line.unit),
      times: points.map(({ at }) => at),
      series: [{ label: write.say(text("{0} ({1})", line.label, line.unit)), values: line.values }],
      ...(inTrouble(lock) && { tone: stateWord(lock).tone }),
    },
  ];
}

/**
 * The time to live shows whether the holder renews the lock. Without one, the waiters show whom it blocks, and the hold
 * time shows how often it changes hands.
 */
function chooseLine(lock: LockStatus, points: readonly LockPoint[]): Line | undefined {
  const ttls = points.map(({ ttlMs }) => ttlMs);
  if (lock.ttlMs !== null && ttls.some(Boolean))
    return { title: text("Time to Live"), label: text("Time left"), ...scaleDurations(ttls) };
  const waiters = points.map((point) => point.waiters);
  if (waiters.some(Boolean))
    return { title: text("Waiters over Time"), label: text("Known waiters"), unit: text("clients"), values: waiters };
  const holds = points.map(({ heldForMs }) => heldForMs);
  // One uninterrupted hold would only draw time against time.
  if (!holds.some((held, at) => (held ?? 0) < (holds[at - 1] ?? 0))) return undefined;
  return { title: text("Hold Time"), label: text("Held for at least"), ...scaleDurations(holds) };
}

const SECONDS = { ms: 1_000, unit: text("seconds") };
const LARGER_UNITS = [
  { ms: 3_600_000, unit: text("hours") },
  { ms: 60_000, unit: text("minutes") },
];
/** A unit is used when the largest value is at least this many of it. */
const MIN_UNITS = 3;

/** Converts milliseconds to a unit that suits them. They are rounded down, so a lower bound stays one. */
function scaleDurations(values: Values): Pick<Line, "unit" | "values"> {
  const max = Math.max(...values.map((value) => value ?? 0));
  const { ms, unit } = LARGER_UNITS.find((one) => max >= MIN_UNITS * one.ms) ?? SECONDS;
  return { unit, values: values.map((value) => (value === null ? null : Math.floor((value * 100) / ms) / 100)) };
}
