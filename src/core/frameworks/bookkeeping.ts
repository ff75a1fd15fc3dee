// The data that libraries keep for themselves. Its fields come and go with the state of a job or session, and it
// quotes calls and errors, so it says nothing about the values of the application.
import type { ItemName } from "../contract/changes";
import { findOwningService } from "./kafka-services";
import { isStreamsTopic } from "./kafka-streams";

const KEY =
  /^\{?(?:rq|saq|arq|bull|bq|asynq|dramatiq|huey|resque|hangfire|redbeat|_kombu|spring:session)\}?[:.]|celery-task(?:set)?-meta-|^unacked(?:_index)?$|^redisson_/;

/** Fields that identify a library's value under any name, since most prefixes are settings. */
const SIGNATURES: readonly (readonly string[])[] = [
  // BullMQ's jobs and events
  ["opts", "data", "timestamp"],
  ["event", "jobId", "prev"],
  // Sidekiq
  ["jid", "class", "args"],
  // Celery's messages and results
  ["properties.delivery_tag", "body"],
  ["date_done", "traceback"],
  // Dramatiq
  ["actor_name", "message_id"],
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
