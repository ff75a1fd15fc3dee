import assert from "node:assert/strict";
import { type Address, formatAddress, parseAddress } from "../../../src/core/address";
import type { SearchHit, SearchQuery, SearchRequest } from "../../../src/core/contract/search";
import type { Node, Session } from "../../../src/core/contract/system";
import { compileFilter } from "../../../src/features/search/filter";
import { NEVER, say } from "../../support/session";

/** All rows below an address. Asserts that they are complete, and that each has an address of its own. */
export async function listAll(session: Session, parent: Address, limit: number, filter?: string): Promise<Node[]> {
  const rows: Node[] = [];
  let cursor: string | undefined;
  do {
    const { nodes, next, coverage } = await session.children(parent, { limit, cursor, filter }, NEVER);
    assert.ok(nodes.length <= limit, `${nodes.length} rows`);
    assert.deepEqual(coverage.gaps, []);
    rows.push(...nodes);
    cursor = next;
  } while (cursor !== undefined);
  assert.equal(new Set(rows.map(({ address }) => formatAddress(address))).size, rows.length);
  return rows;
}

/** All hits of a search, which must be complete. */
export async function searchAll(
  session: Session,
  top: Address,
  query: SearchQuery,
  more: Partial<SearchRequest> = {},
): Promise<SearchHit[]> {
  const filter = compileFilter(query);
  const hits: SearchHit[] = [];
  for (let cursor: string | undefined; ;) {
    const step = (await session.search?.search(top, { filter, limit: 1_000, cursor, ...more }, NEVER)) ?? assert.fail();
    hits.push(...step.hits);
    cursor = step.cursor;
    if (step.state === "complete") return hits;
    assert.equal(step.state, "searching", say(step.why));
  }
}

/** The document at an address that has been through its text, as that of an editor has. */
export async function readJson(session: Session, address: Address): Promise<Record<string, unknown>> {
  const parsed = parseAddress(formatAddress(address)) ?? assert.fail();
  return JSON.parse(Buffer.from((await session.read(parsed, { offset: 0, length: 1e6 }, NEVER)).bytes).toString());
}
