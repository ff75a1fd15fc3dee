import type { Address } from "../../../core/address";
import type { SearchHit, SearchRequest } from "../../../core/contract/search";
import type { FollowedSessions } from "./arrivals";
import { Follower } from "./follower";
import { mayPass, pauseAfter } from "./pace";

/**
 * Resolves to the first match that is written from now on. It waits out a restart of the server.
 * @param mayLook Asked before each look. If it says no, the result is undefined.
 */
export async function findNextMatch(
  sessions: FollowedSessions,
  place: Address,
  request: Omit<SearchRequest, "limit" | "cursor">,
  signal: AbortSignal,
  mayLook: () => boolean = () => true,
): Promise<SearchHit | undefined> {
  const follower = new Follower(sessions, place);
  let cursor: string | undefined;
  let failures = 0;
  while (mayLook()) {
    const begin = performance.now();
    try {
      const step = await follower.step({ ...request, limit: 1, cursor }, signal);
      if (step.hits[0]) return step.hits[0];
      cursor = step.cursor;
      failures = 0;
    } catch (error) {
      if (cursor === undefined || signal.aborted || !mayPass(error)) throw error;
      failures++;
    }
    await pauseAfter({ begin, failures }, signal);
  }
  return undefined;
}
