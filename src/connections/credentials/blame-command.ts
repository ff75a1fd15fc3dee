import type { Values } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";

/** Systems advise entering a rejected password again, which changes nothing while a command provides it. */
export function blamePasswordCommand(failure: Failure, { passwordCommand }: Values): Failure {
  const { code, field = "password" } = failure;
  if (!passwordCommand || code !== "authentication" || field !== "password") return failure;
  const fix = text("The password comes from “passwordCommand”. Check what it prints, and the field “user”.");
  return new Failure({ ...failure, fix, field: "passwordCommand", cause: failure.cause });
}
