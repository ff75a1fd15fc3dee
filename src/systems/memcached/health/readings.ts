import type { Failure } from "../../../core/failure";
import { parseTotal } from "../../kit/metrics";
import type { Stats } from "../client/stats";

export interface Counters {
  readonly takenAt: number;
  readonly stats: Stats;
}

export interface Readings extends Counters {
  readonly settings: Stats | Failure;
  /** only read if evictions are off */
  readonly slabs?: Stats | Failure;
  /** of a recent sample, to tell what is happening from what has happened since the start */
  readonly previous?: Counters;
}

/** How much a counter has grown since the previous sample. Undefined if it has not, or if that is unknown. */
export function computeGrowth({ stats, previous }: Readings, name: string): bigint | undefined {
  const [now, before] = [parseTotal(stats.get(name)), parseTotal(previous?.stats.get(name))];
  return now !== undefined && before !== undefined && now > before ? now - before : undefined;
}

/** Milliseconds since the previous sample. */
export const sampleInterval = ({ takenAt, previous }: Readings): number => takenAt - (previous?.takenAt ?? takenAt);

export const evictsNothing = (settings: Stats): boolean => settings.get("evictions") === "off";
