import { utf8 } from "../../core/bytes";
import type { DocumentPart } from "../../core/contract/system";
import { isJsonText } from "../../core/json-layout";

/** Whether a document is the exact and complete text of a JSON object or array. */
export function isJsonValue({ bytes, language, begin, next }: DocumentPart): boolean {
  if (language !== undefined || begin !== undefined || next !== undefined) return false;
  if (!/^\s*[{[]/.test(Buffer.from(bytes.subarray(0, 64)).toString("latin1"))) return false;
  return isJsonText(utf8(bytes) ?? "");
}

/** Whether a document is a JSON object or array in one line, as programs store it. Other JSON already has the layout that its author chose. */
export const isCompactJson = (part: DocumentPart): boolean =>
  !part.bytes.subarray(0, -1).includes(0x0a) && isJsonValue(part);
