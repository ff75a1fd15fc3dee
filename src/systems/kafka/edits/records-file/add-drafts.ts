// Adds drafts to a records file. It works on their text, so comments and the digits of numbers stay as they are.
import { applyEdits, createScanner, type Edit, type Node } from "jsonc-parser";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { parseInput } from "../../../../decoders/encode/json-input";
import { Problems } from "../../../../decoders/encode/problems";
import { invalid } from "../../../kit/edits";
import { MAX_DOCUMENT_LENGTH } from "../compose/draft-fields";
import { TOO_LARGE } from "./parse-file";
import { escapePlaceholders } from "./placeholders";
import { findField, findRecordList, parseOutline } from "./recognize-file";

const INDENT = "\n    ";

/** See `RecordsLanguage.addDrafts`. */
export function addDrafts(content: string, drafts: readonly string[], topic: string): string {
  const file = content.trim() ? content : `{\n  "topic": ${JSON.stringify(topic)},\n  "records": []\n}\n`;
  const notRecords = text("The file is not a valid records file.");
  const root = requireObject(file, notRecords);
  const list = findRecordList(root);
  if (!list) throw invalid(notRecords);
  const entries = drafts.map((draft) => toEntry(draft, topic, findField(root, "topic")?.value));
  const last = list.children?.at(-1);
  const close = endOf(list) - 1;
  const comma = last && findComma(file, last) === undefined ? [{ offset: endOf(last), length: 0, content: "," }] : [];
  const head = applyEdits(file.slice(0, close), comma).trimEnd();
  const added = `${head}${INDENT}${entries.join(`,${INDENT}`)}\n  ${file.slice(close)}`;
  if (Buffer.byteLength(added) > MAX_DOCUMENT_LENGTH) throw invalid(TOO_LARGE);
  return added;
}

function toEntry(draft: string, topic: string, fileTopic: unknown): string {
  const root = requireObject(draft, text("The draft is not a JSON object."));
  const edits = ["key", "headers", "value"].flatMap((name) => escapeStrings(findField(root, name)));
  const named = findField(root, "topic");
  const own = named?.value ?? topic;
  // The topic moves to the first line, or is left to the file.
  if (own !== fileTopic)
    edits.push({ offset: root.offset, length: 1, content: `{\n  "topic": ${JSON.stringify(own)},` });
  if (named?.parent) edits.push(removeField(draft, named.parent));
  return applyEdits(draft.slice(0, endOf(root)), edits)
    .slice(root.offset)
    .replace(/\r?\n/g, INDENT);
}

function escapeStrings(node: Node | undefined): Edit[] {
  if (node?.type !== "string") return node?.children?.flatMap(escapeStrings) ?? [];
  const { offset, length, value } = node;
  const escaped = escapePlaceholders(value);
  return escaped === value ? [] : [{ offset, length, content: JSON.stringify(escaped) }];
}

/** Also removes the field's line, unless something else is on it. */
function removeField(content: string, field: Node): Edit {
  const end = findComma(content, field) ?? endOf(field);
  const offset = /[\r\n]/.test(content.charAt(end)) ? content.slice(0, field.offset).trimEnd().length : field.offset;
  return { offset, length: end - offset, content: "" };
}

const endOf = ({ offset, length }: Node): number => offset + length;

/** The position after the comma that follows a node, if there is one. */
function findComma(content: string, node: Node): number | undefined {
  const scanner = createScanner(content, true);
  scanner.setPosition(endOf(node));
  scanner.scan();
  return content[scanner.getTokenOffset()] === "," ? scanner.getPosition() : undefined;
}

function requireObject(content: string, what: Text): Node {
  const root = new Problems().catch(() => parseInput(content)) && parseOutline(content);
  if (root?.type === "object") return root;
  throw new Failure({ code: "invalid", what, fix: text("Correct the problem that is marked in it.") });
}
