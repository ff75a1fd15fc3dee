// What imports say about a position to resume at.
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";

export const foreignResumePoint = (): Failure =>
  new Failure({
    code: "invalid",
    what: text("The position to resume at does not belong to this import, so nothing was written."),
    fix: text("Copy it whole from the report, and use the same file and target, both unchanged."),
  });
