import { Selection, type TextEditor, TextEditorRevealType, type Uri, window } from "vscode";
import { isContinuation } from "../../../../../core/bytes";
import type { SearchHit } from "../../../../../core/contract/search";
import { compileHighlight } from "../../../../../webview/panel/search/highlight";
import type { DocumentCache } from "../../../../documents/document-cache";
import { ensureUtf8 } from "../../../../documents/encoding";
import { settings } from "../../../../settings";
import { openDocument, partUri, sourceUri, toUri } from "../../../../uris";
import type { PlacesSnapshot } from "../reading/snapshot";

/** A search reads parts of this size, and an editor's parts may be smaller. */
const SEARCHED_PART_BYTES = 1024 * 1024;
/** How long a decoded document may take to replace the one that was opened. */
const REPLACEMENT_MS = 10_000;

/** Opens the part of a hit's document that has the match, and selects the text if the editor shows it as it was typed. */
export async function openMatch(
  documents: DocumentCache,
  hit: SearchHit,
  wanted: PlacesSnapshot["wanted"],
): Promise<void> {
  const hinted = toUri({ ...hit.address, part: hit.part });
  const pattern = compileHighlight(wanted);
  if (!pattern) return openDocument(hinted);
  const uri = (await findPart(documents, hinted, pattern)) ?? hinted;
  const visited = new Set<string>();
  const select = (editor: TextEditor | undefined) => {
    if (!editor || sourceUri(editor.document.uri)?.path !== uri.path || visited.has(String(editor.document.uri)))
      return;
    visited.add(String(editor.document.uri));
    void ensureUtf8(editor.document).then(() => selectFirst(editor, pattern));
  };
  const listener = window.onDidChangeActiveTextEditor(select);
  setTimeout(() => listener.dispose(), REPLACEMENT_MS);
  await openDocument(uri);
  select(window.activeTextEditor);
}

async function findPart(documents: DocumentCache, first: Uri, pattern: RegExp): Promise<Uri | undefined> {
  const { signal } = new AbortController();
  let uri = first;
  for (let read = 0; read <= SEARCHED_PART_BYTES; read += settings.previewSize()) {
    const { bytes, begin, language, next } = (await documents.read(uri, signal)).part;
    if (pattern.test(Buffer.from(bytes).toString())) {
      if (begin === undefined || language !== undefined) return uri;
      // A search's parts may begin inside a character, and the editor would take such a part for binary.
      return partUri(uri, `${begin + bytes.findIndex((byte) => !isContinuation(byte))}`);
    }
    if (next === undefined) break;
    uri = partUri(uri, next);
  }
  return undefined;
}

function selectFirst(editor: TextEditor, pattern: RegExp): void {
  const { document } = editor;
  const match = pattern.exec(document.getText());
  if (!match) return;
  editor.selection = new Selection(
    document.positionAt(match.index),
    document.positionAt(match.index + match[0].length),
  );
  editor.revealRange(editor.selection, TextEditorRevealType.InCenterIfOutsideViewport);
}
