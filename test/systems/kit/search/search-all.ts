import assert from "node:assert/strict";
import { type Address, segmentBytes } from "../../../../src/core/address";
import type { SearchHit, SearchQuery, SearchSource, SearchStep } from "../../../../src/core/contract/search";
import { isUnanswered } from "../../../../src/core/failure";
import { compileFilter } from "../../../../src/features/search/filter";
import { NEVER, say } from "../../../support/session";

/** Searches to the end. @param retries how often a step may be repeated because the server did not respond */
export async function searchAll(
  source: SearchSource | undefined,
  address: Address,
  query: SearchQuery,
  { limit = 50, retries = 0, entries = false } = {},
) {
  assert.ok(source);
  const filter = compileFilter(query);
  const names: string[] = [];
  const allHits: SearchHit[] = [];
  // A step without room for hits only returns the cursor, with which a failed first step can be repeated.
  let step: SearchStep = await source.search(address, { filter, entries, limit: 0 }, NEVER);
  for (let left = retries; step.cursor !== undefined;) {
    try {
      step = await source.search(address, { filter, entries, limit, cursor: step.cursor }, NEVER);
      allHits.push(...step.hits);
      names.push(...step.hits.map((hit) => Buffer.from(segmentBytes(hit.address.path.at(-1) ?? "")).toString()));
    } catch (error) {
      if (!isUnanswered(error) || left-- <= 0) throw error;
    }
  }
  return { ...step, filter, allHits, found: names, names: names.toSorted(), why: say(step.why) };
}
