import assert from "node:assert/strict";
import { Failure } from "../../../src/core/failure";
import { english, render, type Text, text } from "../../../src/core/text";
import { formatReport, formatSummary, summarizeOutcome } from "../../../src/vscode/edits/outcome";

const words = (part: Text): string => render(part, english());
const failure = (name: string) =>
  new Failure({ code: "denied", what: text("{0} was not deleted.", name), fix: text("Ask its owner.") });

describe("what came of an edit", () => {
  it("is said in short: the first failure, what is left, how much more there is, what was done", () => {
    const outcome = {
      done: [text("2 files were deleted.")],
      failed: [failure("/a"), failure("/b")],
      left: [text("/c")],
      changed: [],
    };
    assert.equal(
      formatSummary(outcome, words),
      "/a was not deleted. Ask its owner. /c There is 1 more problem. 2 files were deleted.",
    );
  });

  it("puts an unconfirmed change first, and does not call it failed", () => {
    const lost = new Failure({ code: "cancelled", what: text("No response."), unconfirmed: true });
    const outcome = { done: [], failed: [failure("/a"), lost], left: [], changed: [] };
    assert.equal(formatSummary(outcome, words), "Not confirmed: No response. There is 1 more problem.");
    assert.match(formatReport(outcome, words), /^Not confirmed\n {2}No response\.\n\nFailed\n {2}\/a/);
  });

  it("hides the counts of what went well after a failure, but not that there were changes, nor a loss", () => {
    const done = ["added", "replaced", "deleted", "renamed"].map((verb) => text("28 keys were {0}.", verb));
    const outcome = {
      headline: text("Incomplete."),
      done,
      warnings: [text("1 key expired.")],
      failed: [failure("/a")],
      left: [],
      changed: [],
    };
    assert.equal(
      formatSummary(outcome, words),
      "Incomplete. /a was not deleted. Ask its owner. 1 key expired. Some changes were made.",
    );
    assert.equal(summarizeOutcome(outcome, words).hasDetails, true);
    assert.match(formatReport(outcome, words), /1 key expired.*28 keys were added/s);
    assert.equal(summarizeOutcome({ ...outcome, done: [] }, words).hasDetails, false);
    assert.equal(summarizeOutcome({ ...outcome, failed: [] }, words).severity, "warning");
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
      "Failed",
      "  /a was not deleted. Ask its owner.",
      "Not done",
      "  /c",
      "Done",
      "  One",
    ]);
  });
});
