import { segment, segmentText } from "../../address";
import type { JobQueue } from "../../contract/job-queues";
import { JOB_LIBRARIES } from "./libraries";
import type { JobLibrary, QueueName } from "./library";

export function toJobQueue(db: number, { name: library }: JobLibrary, { prefix, name }: QueueName): JobQueue {
  return { id: `${db}/${library.toLowerCase()}/${segment(prefix)}/${segment(name)}`, db, library, prefix, name };
}

/** Undefined if the ID is not that of a job queue. The queue need not exist. */
export function parseQueueId(id: string): JobQueue | undefined {
  const [, db, libraryId, ...escaped] = /^(\d{1,9})\/([^/]+)\/([^/]+)\/([^/]+)$/.exec(id) ?? [];
  const library = JOB_LIBRARIES.find(({ name }) => name.toLowerCase() === libraryId);
  const [prefix, name] = escaped.map(segmentText);
  if (!library || prefix === undefined || name === undefined) return undefined;
  return toJobQueue(Number(db), library, { prefix, name });
}

export function getLibrary(queue: JobQueue): JobLibrary {
  const library = JOB_LIBRARIES.find(({ name }) => name === queue.library);
  if (!library) throw new Error(`Unknown job library: ${queue.library}`);
  return library;
}

export const getWaitingKey = (queue: JobQueue): string => getLibrary(queue).listKeys(queue).waiting;
