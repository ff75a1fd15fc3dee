import { arq } from "./arq";
import { asynq } from "./asynq";
import { bull, bullmq } from "./bull";
import { celery } from "./celery";
import { dramatiq } from "./dramatiq";
import type { JobLibrary } from "./library";
import { rq } from "./rq";
import { sidekiq } from "./sidekiq";

export const JOB_LIBRARIES: readonly JobLibrary[] = [celery, sidekiq, bullmq, bull, rq, dramatiq, asynq, arq];

/** One expression for several, because it runs on every key. */
export const joinPatterns = (patterns: readonly (RegExp | undefined)[]): RegExp =>
  new RegExp([...new Set(patterns.flatMap((pattern) => pattern?.source ?? []))].join("|"));

const CLUE = joinPatterns(JOB_LIBRARIES.map(({ clue }) => clue));

/** Whether a scan must keep a key, because it may reveal a queue. */
export const isQueueClue = (key: string): boolean => CLUE.test(key);
