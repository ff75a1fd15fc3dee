import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import { type Chain, parseChain } from "../../decoders/rule";
import type { Call } from "./call";

/** Checks and parses the option `as`. */
export function parseFormat({ mask }: Pick<Call, "mask">, format: string | undefined): Chain | undefined {
  if (format === undefined) return undefined;
  if (mask)
    throw new Failure({
      code: "forbidden",
      what: text("Agents cannot choose a format, since another one could show masked fields."),
      fix: text("The user can add a decoding rule to the profile."),
    });
  try {
    return parseChain(format);
  } catch (error) {
    throw error instanceof DecodeError ? new Failure({ code: "invalid", what: error.why }) : error;
  }
}
