// Saves documents to their servers. Auto-save never writes to a server, and saving changes only what was typed.
//
// An extension can override VS Code's settings for a language but not for a document, so documents that can be saved
// have languages of their own while a setting would save or change them (languages.ts). encoding.ts reopens a document
// that VS Code has not read as UTF-8.

import { createHash } from "node:crypto";
import {
  EndOfLine,
  type TextDocument,
  TextDocumentSaveReason,
  type TextDocumentWillSaveEvent,
  TextEdit,
  type Uri,
  window,
  workspace,
} from "vscode";
import { type Address, SCHEME } from "../../core/address";
import { isRecord } from "../../core/collections/is-record";
import type { DocumentPart } from "../../core/contract/document";
import { ANY_VERSION } from "../../core/contract/entries";
import { Failure, hasCode } from "../../core/failure";
import { text } from "../../core/text";
import { unformatValue } from "../../observer/decoding/formatted-value";
import { addressOfUri, isFormatted } from "../uris";
import type { DocumentCache } from "./document-cache";
import { isUtf8 } from "./encoding";
import { canBeSaved } from "./savable";

/** Asks for confirmation and writes. Resolves with false if it was not confirmed; rejects with a `Failure`. */
type Write = (address: Address, content: Uint8Array, loaded: Uint8Array) => Promise<boolean>;

/** Decides which documents can be saved, and saves them. */
export class Saving {
  /** why VS Code is about to save a document, by its URI */
  private readonly reasons = new Map<string, TextDocumentSaveReason>();

  constructor(
    private readonly documents: DocumentCache,
    private readonly write: Write,
  ) {}

  /** Called before VS Code compares what it has loaded with the server. */
  willSave(event: TextDocumentWillSaveEvent): void {
    const { document, reason } = event;
    if (document.uri.scheme !== SCHEME) return;
    this.documents.prepareSave(document.uri);
    this.reasons.set(document.uri.toString(), reason);
    // VS Code takes the line ending from the content. A value of one line gets that of `files.eol` or of Windows.
    const wasOneLine = this.documents.part(document.uri)?.bytes.includes(0x0a) === false;
    if (wasOneLine && document.eol === EndOfLine.CRLF)
      event.waitUntil(Promise.resolve([TextEdit.setEndOfLine(EndOfLine.LF)]));
  }

  /** Shows the value as the server returns it: JSON is formatted again. */
  didSave({ uri }: TextDocument): void {
    if (uri.scheme === SCHEME) this.documents.refresh(uri);
  }

  mayWrite(uri: Uri): boolean {
    const part = this.documents.part(uri);
    return part !== undefined && canBeSaved(part);
  }

  /** VS Code has compared versions before this call, so the cached content is what the user has seen. */
  async save(uri: Uri, edited: Uint8Array): Promise<void> {
    const key = uri.toString();
    const reason = this.reasons.get(key);
    this.reasons.delete(key);
    // No reason is announced for another extension's `workspace.fs.writeFile`, nor for an auto-save that began before
    // activation or in a custom editor. An auto-save always has unsaved changes.
    const isAutoSave = reason === undefined ? hasUnsavedChanges(key) : reason !== TextDocumentSaveReason.Manual;
    const loaded = this.documents.part(uri);
    // VS Code could not compare a text that it restored after a restart. If the value cannot be read, say why.
    if (!loaded) await this.documents.read(uri, new AbortController().signal);
    if (!this.mayWrite(uri)) throw readOnly(uri);
    const open = workspace.textDocuments.find((document) => document.uri.toString() === key);
    // VS Code shows this once, keeps the text unsaved, and does not try again by itself.
    if (isAutoSave) throw new Failure({ code: "forbidden", what: AUTO_SAVE });
    if (!loaded) throw notCompared();
    if (open && !isUtf8(open)) throw otherEncoding(open.encoding);
    const content = isFormatted(uri) ? unformatValue(loaded, edited) : edited;
    if (Buffer.from(content).equals(loaded.bytes)) return;
    const isConfirmed = await this.writeOrOverwrite(addressOfUri(uri), content, loaded).catch((error: unknown) => {
      // Someone else may have written, and “Revert File” has to show that at once.
      this.documents.expire(uri);
      throw error;
    });
    if (!isConfirmed) {
      this.documents.markShown(uri);
      throw notConfirmed();
    }
    this.documents.saved(uri, content);
    if (reason === undefined) this.documents.refresh(uri);
  }

  /** A field that a program keeps writing never passes the comparison, so a conflict leads to a plan without it. */
  private async writeOrOverwrite(address: Address, content: Uint8Array, loaded: DocumentPart): Promise<boolean> {
    try {
      return await this.write(loaded.anchor ? { ...address, part: loaded.anchor } : address, content, loaded.bytes);
    } catch (error) {
      const mayOverwrite = loaded.savesByField && hasCode(error, "changed");
      if (mayOverwrite && (await this.write({ ...address, part: ANY_VERSION }, content, loaded.bytes))) return true;
      throw error;
    }
  }
}

export function hasUnsavedChanges(key: string): boolean {
  const tabs = window.tabGroups.all.flatMap((group) => group.tabs);
  return (
    workspace.textDocuments.some(({ uri, isDirty }) => isDirty && uri.toString() === key) ||
    tabs.some(({ input, isDirty }) => isDirty && isRecord(input) && String(input.uri ?? input.modified) === key)
  );
}

/**
 * The size that VS Code is told for a value that can be saved. Before it saves, VS Code compares time and size with
 * what it loaded, also after a restart. A change that keeps the length would go unnoticed and be overwritten, so a
 * fraction below a half, computed from the bytes and the anchor, is added to the size.
 */
export function sizeToCompare({ bytes, anchor = "" }: DocumentPart): number {
  const print = createHash("sha256").update(bytes).update(anchor).digest().readUInt32BE();
  return bytes.length + print / 2 ** 33;
}

const notCompared = (): Failure =>
  new Failure({
    code: "changed",
    what: text("Nothing was saved: the value could not be compared with the one on the server."),
    fix: text("Save it again."),
  });

export const readOnly = (uri: Uri): Failure =>
  new Failure({
    code: "forbidden",
    what: text("{0} is read-only.", uri.path),
    fix: text("Only values that are shown in full can be saved, in a profile with “access”: “edit”."),
  });

export const AUTO_SAVE = text("Auto Save does not write to servers. Save this value manually.");

const otherEncoding = (encoding: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("The editor would write this text as {0}, but it was read as UTF-8.", encoding),
    fix: text("Choose “Reopen with Encoding”, UTF-8, in the status bar."),
  });

const notConfirmed = (): Failure =>
  new Failure({
    code: "cancelled",
    what: text("Nothing was saved because it was not confirmed. Your text is still in the editor."),
  });
