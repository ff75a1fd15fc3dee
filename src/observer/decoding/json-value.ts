import { utf8 } from "../../core/bytes";
import type { DocumentPart } from "../../core/contract/document";
import { isJsonText } from "../../core/json/json-layout";
import type { Text } from "../../core/text";
import { showSecondReading } from "../../decoders/classify";
import { findJsonError } from "../../decoders/json-error";

const isWholeValue = ({ language, begin, next }: DocumentPart): boolean =>
  language === undefined && begin === undefined && next === undefined;

/** What is wrong or doubtful in the value that a document shows. JSON that was read in part is not judged. */
export const findValueWarning = (part: DocumentPart): Text | undefined =>
  isWholeValue(part)
    ? (findJsonError(part.bytes) ?? (part.source && showSecondReading(part.bytes, part.source)))
    : part.warning;

/** Whether a document is the exact and complete text of a JSON object or array. */
export function isJsonValue(part: DocumentPart): boolean {
  if (!isWholeValue(part)) return false;
  const { bytes } = part;
  if (!/^\s*[{[]/.test(Buffer.from(bytes.subarray(0, 64)).toString("latin1"))) return false;
  return isJsonText(utf8(bytes) ?? "");
}

/** Whether a document is a JSON object or array in one line, as programs store it. Other JSON already has the layout that its author chose. */
export const isCompactJson = (part: DocumentPart): boolean =>
  !part.bytes.subarray(0, -1).includes(0x0a) && isJsonValue(part);
