// The commands that a server has answered with an error. They are evidence and no finding: a program may expect them.
import type { Address } from "../../core/address";
import type { FailedCommand } from "../../core/contract/changes";
import { plural, type Text, text, verbatim } from "../../core/text";

export interface CountedFailure extends FailedCommand {
  /** The connection, since the server counts the errors of all its databases and clients. */
  readonly address: Address;
}

/** Builds a phrase such as "3 LPUSH commands failed (WRONGTYPE)". It quotes no stored value. */
export function describeFailure({ command, count, codes, isExact }: FailedCommand): Text {
  const name = verbatim(command);
  const sentence = isExact
    ? plural(count, "1 {1} command failed", "{0} {1} commands failed", name)
    : plural(count, "At least 1 {1} command failed", "At least {0} {1} commands failed", name);
  if (!codes.length) return sentence;
  const alternatives = codes.map((code): Text => verbatim(code)).reduce((one, other) => text("{0} or {1}", one, other));
  return text("{0} ({1})", sentence, alternatives);
}
