import assert from "node:assert/strict";
import { Failure } from "../../../src/core/failure";
import { english, render, type Text, text } from "../../../src/core/text";
import { formatReport, formatSummary } from "../../../src/observer/edits/outcome";

const words = (part: Text): string => render(part, english());
const failure = (name: string) =>
  new Failure({ code: "denied", what: text("{0} was not deleted.", name), fix: text("Ask its owner.") });

describe("what came of an edit", () => {
  it("is said in short: what was done, the first failure, how much more there is", () => {
    const outcome = {
      done: [text("2 files were deleted.")],
      failed: [failure("/a"), failure("/b")],
      left: [text("/c")],
      changed: [],
    };
    assert.equal(
      formatSummary(outcome, words),
      "2 files were deleted. /a was not deleted. Ask its owner. /c The report lists 1 more problem.",
    );
  });

  it("puts an unconfirmed change first, and does not call it failed", () => {
    const lost = new Failure({ code: "cancelled", what: text("No response."), unconfirmed: true });
    const outcome = { done: [], failed: [failure("/a"), lost], left: [], changed: [] };
    assert.equal(formatSummary(outcome, words), "Not confirmed: No response. The report lists 1 more problem.");
    assert.match(formatReport(outcome, words), /^Not confirmed\n {2}No response\.\n\nFailed\n {2}\/a/);
  });

  it("is only what was done where all went well", () => {
    const outcome = { done: [text("Deleted.")], failed: [], left: [], changed: [] };
    assert.equal(formatSummary(outcome, words), "Deleted.");
  });

  it("is written in full, each thing on its line", () => {
    const report = formatReport(
      { done: [text("One")], failed: [failure("/a")], left: [text("/c")], changed: [] },
      words,
    );
    assert.deepEqual(report.split("\n").filter(Boolean), [
      "Done",
      "  One",
      "Failed",
      "  /a was not deleted. Ask its owner.",
      "Not started",
      "  /c",
    ]);
  });
});
