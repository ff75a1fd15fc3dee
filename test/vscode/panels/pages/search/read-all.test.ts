import assert from "node:assert/strict";
import { type Address, child, root } from "../../../../../src/core/address";
import type { SearchRequest, SearchStep } from "../../../../../src/core/contract/search";
import { coverageOf, IN_PROGRESS, searchStatus } from "../../../../../src/core/coverage";
import { Failure } from "../../../../../src/core/failure";
import { verbatim } from "../../../../../src/core/text";
import { exportedHits } from "../../../../../src/observer/exports/hit-export";
import type { Sessions } from "../../../../../src/observer/sessions";
import { readAll } from "../../../../../src/vscode/panels/pages/search/reading/read-all";
import { exportCoverage } from "../../../../../src/vscode/panels/pages/search/rows/search-view";
import { buildQuery, EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { itemOf } from "../../../../features/search/items";

const ITEM = itemOf({ key: "K-1", value: '{"status":"PAID"}' });

/** Reads a source of this many items, which pauses before the first one. */
function read(total: number, agrees = true, onStep: (reading: AbortController) => void = () => {}) {
  const reading = new AbortController();
  const searchStep = async (address: Address, { cursor, limit }: SearchRequest): Promise<SearchStep> => {
    const step = { hits: [], searched: [], progress: verbatim(""), read: { records: 0, bytes: 0 } };
    if (!cursor) return { ...step, ...searchStatus(coverageOf(0, { why: verbatim("Trace."), state: "resume" }), "0") };
    onStep(reading);
    const [from, to] = [Number(cursor), Math.min(total, Number(cursor) + limit)];
    const hits = Array.from({ length: to - from }, (_, at) => ({
      address: child(address, `${from + at}`),
      found: "",
      item: ITEM,
    }));
    return {
      ...step,
      hits,
      ...(to < total ? searchStatus(coverageOf(to, IN_PROGRESS), `${to}`) : searchStatus(coverageOf(to), undefined)),
    };
  };
  const sessions = { searchStep, connection: () => undefined } as unknown as Sessions;
  return readAll(sessions, root("p", "kafka"), buildQuery(EVERYTHING, true), async () => agrees, reading.signal);
}

describe("a search without a panel", () => {
  it("reads all pages, and decodes them for the export", async () => {
    const snapshot = (await read(450)) ?? assert.fail();
    const { lines } = exportedHits(snapshot.hits);
    assert.equal(lines.length, 450);
    assert.deepEqual(JSON.parse(String(lines[449]?.[3])), { status: "PAID" });
    assert.deepEqual(exportCoverage(snapshot).gaps, []);
  });

  it("ends with a gap after 10,000 items", async () => {
    const snapshot = (await read(10_500)) ?? assert.fail();
    assert.equal(snapshot.hits.length, 10_000);
    assert.equal(exportCoverage(snapshot).gaps.length, 1);
  });

  it("reads nothing after a refusal, and gives no part when it is canceled or fails", async () => {
    assert.equal(await read(450, false, () => assert.fail()), undefined);
    assert.equal(await read(450, true, (reading) => reading.abort()), undefined);
    const fail = () => {
      throw new Failure({ code: "closed", what: verbatim("Lost.") });
    };
    await assert.rejects(read(450, true, fail), { code: "closed" });
  });
});
