import { bull, bullmq } from "./bull";
import type { JobLibrary } from "./library";

export const JOB_LIBRARIES: readonly JobLibrary[] = [bullmq, bull];

const CLUE = new RegExp([...new Set(JOB_LIBRARIES.map(({ clue }) => clue.source))].join("|"));

/** Whether a scan must keep a key, because it may reveal a queue. */
export const isQueueClue = (key: string): boolean => CLUE.test(key);
