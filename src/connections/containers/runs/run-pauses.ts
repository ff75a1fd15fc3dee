// The pauses of a container's run. Events give their times, while a list only says whether one lasts.
import type { RunEvidence } from "./run-evidence";

type Run = RunEvidence["run"];

const MAX_PAUSES = 20;

const isPaused = ({ pauses }: Run): boolean => pauses.length > 0 && pauses.at(-1)?.to === undefined;

/** Takes an event. A list may have shown its pause already. */
export function setPaused(run: Run, begins: boolean, at: number): void {
  const last = run.pauses.at(-1);
  if (begins) {
    dropOpenPause(run);
    run.pauses = [...run.pauses.slice(1 - MAX_PAUSES), { from: at }];
  } else if (last && isPaused(run)) run.pauses = run.pauses.with(-1, { ...last, to: at });
}

/** Takes a list that shows a pause, whose event may be gone. */
export function notePaused(run: Run, now: number): void {
  if (isPaused(run)) return;
  const from = run.pauses.at(-1)?.to ?? run.from;
  // Without the run's start, nothing limits that of the pause.
  if (from > 0) run.pauses = [...run.pauses.slice(1 - MAX_PAUSES), { from, seenAt: now }];
}

/** Forgets a pause that has ended at an unknown time. */
export function dropOpenPause(run: Run): void {
  if (isPaused(run)) run.pauses = run.pauses.slice(0, -1);
}
