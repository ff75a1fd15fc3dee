// What imports say about a position to resume at.
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";

export const foreignResumePoint = (): Failure =>
  new Failure({
    code: "invalid",
    what: text("The position to resume at does not belong to this import, so nothing was written."),
    fix: text("Copy it whole from the report, and use the same file and target, both unchanged."),
  });

/** For a position of release 0.4.0, which could not be told from that of a very similar file. */
export const LOOSE_POSITION: Text = text(
  "The position is from an older version, and does not identify its file. If it belongs to another file, the skipped items were never imported.",
);
