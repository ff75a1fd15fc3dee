import type { ScanTask } from "../pausable-scan";
import type { Measurement } from "./measurement";

/** The measurement grows in place; each update of the panel gets a new snapshot of it. */
export interface DiskSnapshot {
  readonly takenAt: number;
  readonly measurement: Measurement;
  /** what the panel showed before the user went into this directory, so that going up measures nothing again */
  readonly parent?: DiskSnapshot;
}

/** The scan of a directory: a new measurement, or one that the panel showed before. */
export function createDiskTask(
  start: Partial<DiskSnapshot> & Pick<DiskSnapshot, "measurement">,
): ScanTask<DiskSnapshot> {
  const { measurement, parent } = start;
  let { takenAt = Date.now() } = start;
  return {
    get isDone() {
      return measurement.isDone;
    },
    run: (signal, onProgress) =>
      measurement.run(signal, () => {
        takenAt = Date.now();
        onProgress();
      }),
    takeSnapshot: () => (measurement.isListed ? { measurement, parent, takenAt } : undefined),
  };
}
