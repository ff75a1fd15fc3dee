// The counts that have stopped at a front end's time limit. They stay in memory, since their groups do not fit a cursor.
import { randomUUID } from "node:crypto";
import type { ApiCount } from "../../api";
import { BoundedMap } from "../../core/collections/bounded-map";
import { getOrCreate } from "../../core/collections/group-by";
import { expiredCursor } from "../../core/failure";

const MAX_PAUSED = 4;

export interface PartialCount extends ApiCount {
  readonly cursor?: string;
}

/** `fields` pauses in the same way, with its own result. */
type Proceed<Result = object> = (endsAt: number, signal: AbortSignal) => Promise<Result>;

const paused = new WeakMap<object, BoundedMap<string, Proceed>>();

/**
 * Returns the cursor that continues a count.
 * @param owner the mask under which it has counted
 */
export function keepCount(owner: object, proceed: Proceed): string {
  const cursor = randomUUID();
  getOrCreate(paused, owner, () => new BoundedMap<string, Proceed>(MAX_PAUSED)).set(cursor, proceed);
  return cursor;
}

/** A cursor works once, since a count that has failed halfway may have counted a part of its step. */
export function takeCount<Result = PartialCount>(owner: object, cursor: string): Proceed<Result> {
  const proceed = paused.get(owner)?.get(cursor);
  paused.get(owner)?.delete(cursor);
  if (proceed) return proceed as Proceed<Result>;
  throw expiredCursor();
}
