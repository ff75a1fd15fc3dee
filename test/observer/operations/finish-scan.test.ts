import assert from "node:assert/strict";
import type { ApiGap } from "../../../src/api";
import { finishScan, type ScanOptions } from "../../../src/observer/operations/finish-scan";

/** The requests of a listing whose pages have gaps in these states, all with the same sentence. */
async function listRequests(states: readonly ApiGap["state"][], options: ScanOptions = {}): Promise<object[]> {
  const requests: object[] = [];
  const list = async (request: object) => {
    const state = states[requests.push(request) - 1];
    const gaps = state ? [{ why: "Scanned 10 keys.", state, resumable: state !== "final" }] : [];
    return { why: "Scanned 10 keys.", coverage: { read: 0, gaps } };
  };
  await finishScan(list, { refresh: true }, options);
  return requests;
}

describe("finishing a scan for names", () => {
  it("resumes a running scan without starting it again", async () => {
    assert.deepEqual(await listRequests(["scanning"]), [{ refresh: true }, { refresh: false, resume: true }]);
  });

  it("resumes a paused scan only on request, and never a final gap", async () => {
    assert.equal((await listRequests(["resume", "final"])).length, 1);
    assert.equal((await listRequests(["resume", "final"], { resumesPaused: true })).length, 2);
  });

  it("gives up without progress, and when its time is over", async () => {
    assert.ok((await listRequests(Array(100).fill("scanning"))).length < 100);
    assert.equal((await listRequests(["scanning"], { maxMs: 0 })).length, 1);
  });
});
