// The data that libraries keep for themselves. Its fields come and go with the state of a job or session, and it
// quotes calls and errors, so it says nothing about the values of the application.
import type { ItemName } from "../contract/changes";
import { JOB_LIBRARIES, joinPatterns } from "./job-queues/libraries";
import { findOwningService } from "./kafka-services";
import { isStreamsTopic } from "./kafka-streams";

/** The keys of libraries that have no file in job-queues/. */
const OTHER_KEYS = /^\{?(?:saq|bq|huey|resque|hangfire|redbeat|spring:session)\}?[:.]|^redisson_/;
const KEY = joinPatterns([OTHER_KEYS, ...JOB_LIBRARIES.map(({ defaultKeys }) => defaultKeys)]);
const EXPIRING_AFTER_JOB = joinPatterns([
  /^saq:job:/,
  ...JOB_LIBRARIES.map(({ expiringAfterJob }) => expiringAfterJob),
]);

/** Fields that identify a library's value under any name, since most prefixes are settings. */
const SIGNATURES: readonly (readonly string[])[] = [
  ...new Set(JOB_LIBRARIES.flatMap(({ signatures = [] }) => signatures)),
  // Laravel
  ["displayName", "job", "maxTries"],
  // Agenda
  ["nextRunAt", "priority", "name"],
];

export const isBookkeepingName = ({ path, member }: ItemName): boolean =>
  member === undefined
    ? KEY.test(path)
    : path.startsWith("_") || isStreamsTopic(path) || findOwningService(path) !== undefined;

/** @param paths of the fields of one value */
export const isBookkeepingValue = (paths: Pick<ReadonlySet<string>, "has">): boolean =>
  SIGNATURES.some((signature) => signature.every((path) => paths.has(path)));

/** Whether a library sets and removes the time to live of a key by the state of its job. */
export const expiresAfterJob = (key: string): boolean => EXPIRING_AFTER_JOB.test(key);
