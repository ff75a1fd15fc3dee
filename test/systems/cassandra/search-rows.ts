import assert from "node:assert/strict";
import type { Address } from "../../../src/core/address";
import type { SearchHit, SearchQuery, SearchRequest } from "../../../src/core/contract/search";
import type { Session } from "../../../src/core/contract/system";
import { compileFilter } from "../../../src/features/search/filter";
import { NEVER, say } from "../../support/session";

/** Searches to the end, as the page of a table does. */
export async function searchRows(
  session: Session,
  address: Address,
  query: SearchQuery,
  more: Partial<SearchRequest> = {},
) {
  const filter = compileFilter(query);
  const hits: SearchHit[] = [];
  for (let cursor: string | undefined; ;) {
    const step = await session.search?.search(address, { filter, cursor, limit: 500, table: {}, ...more }, NEVER);
    assert.ok(step);
    hits.push(...step.hits);
    cursor = step.cursor;
    if (cursor) continue;
    const documents = hits.map(({ item }) => item.text("value") ?? "null");
    return {
      paths: hits.map(({ address: { path } }) => path.slice(2).join("/")),
      documents,
      rows: documents.map((json): Record<string, unknown> => JSON.parse(json)),
      gaps: step.coverage.gaps.map(({ why, amount }) => `${amount?.count}: ${say(why)}`).sort(),
      table: step.table,
      facts: step.table?.facts.map(say).join(" · ") ?? "",
      hint: say(filter.explainAbsentFields?.(hits.length > 0)),
    };
  }
}
