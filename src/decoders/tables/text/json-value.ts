import { utf8 } from "../../../core/bytes";
import { type Text, text } from "../../../core/text";
import { type Decoded, Tagged } from "../../../core/values/decoded";
import { NOT_JSON } from "../../../core/values/not-json";
import { DecodeError, LimitError } from "../../budget";
import { parseNonFiniteJson } from "../../values/json";

const DAMAGED = text("Some JSON records are truncated or malformed, so their fields are missing.");

/** A record that is no JSON is shown as it is: logs have such lines between others. */
export function readJsonRecord(record: Buffer, warn: (why: Text) => void): Decoded {
  const loose = record.toString();
  const source = loose.includes("\ufffd") ? utf8(record) : loose;
  try {
    if (source !== undefined) return parseNonFiniteJson(source);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (error instanceof LimitError) warn(error.why);
    else if (/^\s*\{\s*("|$)/.test(source ?? "")) warn(DAMAGED);
  }
  return new Tagged(NOT_JSON, loose);
}
