import { Disposable, type TextDocument, workspace } from "vscode";
import { SCHEME } from "../../core/address";
import { DECODED_SCHEME } from "../uris";
import { DRAFT_SCHEME } from "./draft-uri";

/** Schemes whose bytes VS Code decodes. It gets reports as text, and hex dumps are ASCII. */
const FILE_SCHEMES = [SCHEME, DECODED_SCHEME, DRAFT_SCHEME];

/** Documents that were reopened. VS Code keeps their encoding, so any later one is the user's choice. */
const reopened = new WeakMap<TextDocument, Promise<void>>();

export const isUtf8 = ({ encoding }: TextDocument): boolean => encoding === "utf8" || encoding === "utf8bom";

/** Keeps documents in UTF-8. VS Code guesses again with each refresh, and reports a new encoding as a change. */
export function keepUtf8(): Disposable {
  for (const document of workspace.textDocuments) void ensureUtf8(document);
  return Disposable.from(
    workspace.onDidOpenTextDocument(ensureUtf8),
    workspace.onDidChangeTextDocument(({ document }) => ensureUtf8(document)),
  );
}

/**
 * Reopens a document as UTF-8 if a setting has given it another encoding. Those settings describe the user's files, and
 * a file system cannot state an encoding of its own. Never rejects: `Saving` refuses a document that keeps another one.
 */
export async function ensureUtf8(document: TextDocument): Promise<void> {
  if (!FILE_SCHEMES.includes(document.uri.scheme)) return;
  if (!reopened.has(document) && !isUtf8(document) && !document.isDirty && isEncodingFromSettings(document))
    reopened.set(document, reopen(document));
  await reopened.get(document);
}

function isEncodingFromSettings(document: TextDocument): boolean {
  const files = workspace.getConfiguration("files", document);
  // UTF-16 is never a guess: VS Code recognizes it from the content, whatever the settings.
  const isGuessed = files.get("autoGuessEncoding") === true && !document.encoding.startsWith("utf16");
  return isGuessed || files.get("encoding") === document.encoding;
}

async function reopen(document: TextDocument): Promise<void> {
  const open = () => workspace.openTextDocument(document.uri, { encoding: "utf8" });
  try {
    // While an extension is still opening the document, VS Code joins that call and ignores the encoding.
    if (!isUtf8(await open())) await open();
  } catch {
    reopened.delete(document);
  }
}
