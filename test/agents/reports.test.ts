// @needs nothing @gate

import assert from "node:assert/strict";
import { REPORTS, type ToolCall } from "../../src/agents/reports";
import { pickLines } from "../support/mcp";

const COMPLETE = { complete: true, coverage: { read: 1, gaps: [] } };

/** A call whose operations return these results, one after the other. */
const callWith = (options: ToolCall["options"], ...results: object[]): ToolCall => ({
  options,
  address: "cluster://p/c",
  run: async () => results.shift() as never,
});

describe("the report of a tool", () => {
  it("begins with the findings, and ends with the rest of their 100,000 addresses", async () => {
    const uris = Array.from({ length: 100_000 }, (_, index) => `cluster://p/c/${index}`);
    const result = {
      ...COMPLETE,
      total: 3,
      warnings: [],
      unchecked: [],
      previous: [],
      groups: [],
      consumed: [],
      jobQueues: [],
      findings: [{ rule: "no-expiry", text: "No TTL.", uris }],
    };
    const changes = [
      { uri: "large", kind: "added", after: "x".repeat(5_000) },
      { uri: "small", kind: "deleted" },
    ];
    const first = await REPORTS.changes(callWith({}, { ...result, changes, cursor: "1:2" }));
    const last = await REPORTS.changes(callWith({ cursor: "1:2" }, { ...result, changes: [] }));
    assert.deepEqual(
      first.lines.map((line) => line.split(" ", 1)[0]),
      ["result", "finding", "deleted", "added"],
    );
    const lines = [...first.lines, ...last.lines];
    const leading = pickLines<{ uris: string[] }>(lines, "finding").flatMap((finding) => finding.uris);
    assert.deepEqual([...leading, ...pickLines<{ uri: string }>(lines, "affected").map(({ uri }) => uri)], uris);
  });

  it("continues a scan for names before the first page, but not one that has paused", async () => {
    const page = (state: string) => ({
      nodes: [],
      complete: false,
      coverage: { read: 0, gaps: [{ why: "Scanned 10 keys.", resumable: true, state }] },
    });
    const ended = await REPORTS.list(callWith({}, page("scanning"), { ...COMPLETE, nodes: [] }));
    assert.deepEqual([ended.hasGaps, ended.advice], [false, undefined]);
    const paused = await REPORTS.list(callWith({}, page("resume")));
    assert.ok(paused.hasGaps);
    assert.match(paused.advice ?? "", /resume: true/);
  });
});
