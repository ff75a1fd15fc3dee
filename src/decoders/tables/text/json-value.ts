import { randomUUID } from "node:crypto";
import { utf8 } from "../../../core/bytes";
import { type Decoded, Tagged } from "../../../core/decoded";
import { NOT_JSON } from "../../../core/not-json";
import { type Text, text } from "../../../core/text";
import { DecodeError, LimitError } from "../../budget";
import { parseJson } from "../../values/json";

const DAMAGED = text("Some JSON records are truncated or malformed, so their fields are missing.");

/** A record that is no JSON is shown as it is: logs have such lines between others. */
export function readJsonRecord(record: Buffer, warn: (why: Text) => void): Decoded {
  const source = utf8(record);
  try {
    if (source !== undefined) return /NaN|Infinity/.test(source) ? parseNonFinite(source) : parseJson(source);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (error instanceof LimitError) warn(error.why);
    else if (/^\s*\{\s*("|$)/.test(source ?? "")) warn(DAMAGED);
  }
  return new Tagged(NOT_JSON, source ?? record.toString());
}

const MARKER = randomUUID();

/** Python writes `NaN` and `Infinity`, which JSON lacks. They pass through the parser as marked strings. */
function parseNonFinite(source: string): Decoded {
  let inString = false;
  const marked = source.replace(/\\.|"|(NaN|-?Infinity)(?!\s*:)/g, (token, word?: string) => {
    if (token === '"') inString = !inString;
    return word && !inString ? `"${MARKER}${word}"` : token;
  });
  return restore(parseJson(marked));
}

function restore(value: Decoded): Decoded {
  if (typeof value === "string") return value.startsWith(MARKER) ? Number(value.slice(MARKER.length)) : value;
  if (Array.isArray(value)) return value.map(restore);
  if (value instanceof Tagged) return new Tagged(value.tag, restore(value.value));
  return value instanceof Map ? new Map([...value].map(([name, item]) => [name, restore(item)])) : value;
}
