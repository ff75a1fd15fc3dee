import { type Address, shownPath } from "../../core/address";
import { survivesEditing, utf8 } from "../../core/bytes";
import type { DocumentPart } from "../../core/contract/document";
import { joinSentences, type Text, text } from "../../core/text";

export const canBeSaved = ({ writable, bytes }: DocumentPart): boolean => writable === true && survivesEditing(bytes);

/** Says why a document cannot be saved, although its profile allows edits. */
export const explainReadOnly = ({ path }: Address, part: DocumentPart): Text =>
  joinSentences(text("{0} cannot be edited as a document.", shownPath(path.slice(-1))), findObstacle(part));

function findObstacle({ writable, bytes, begin, next, language }: DocumentPart): Text {
  if (language === undefined && (begin !== undefined || next !== undefined))
    return text("It is larger than the setting {0}, so only a part is shown.", "clusterObserver.previewSize");
  if (!writable) return text("Its size, type or location does not allow that.");
  return utf8(bytes) === undefined || bytes.includes(0)
    ? text("It is not UTF-8 text, and saving could not keep its encoding.")
    : text("It has mixed or unusual line endings, which saving could not keep.");
}
