import { type Disposable, languages, type TextDocument, workspace } from "vscode";
import { SCHEME } from "../../core/address";
import type { DocumentPart } from "../../core/contract/document";
import { isJsonValue } from "../../observer/decoding/json-value";
import { localize } from "../localize";
import { inform } from "../notifications";
import { detectLanguage } from "./detect-language";
import type { DocumentCache } from "./document-cache";
import { DRAFT_SCHEME, findDraftEdit } from "./draft-uri";
import { canBeSaved } from "./savable";
import { changesTextOnSave, OWN_LANGUAGES, SAVE_SETTINGS } from "./save-settings";
import { AUTO_SAVE } from "./saving";

/**
 * Sets the language of documents, and explains once that auto-save does not write them. A document that can be saved
 * gets one of `OWN_LANGUAGES` only while a setting requires it, because it loses the features of its usual language.
 *
 * Unsaved text that comes back with a window is still auto-saved: VS Code asks about auto-save before this extension
 * runs, and keeps the answer as long as the document is open. `Saving` refuses then.
 */
export class DocumentLanguages implements Disposable {
  private warned = false;
  /** the language that a document would have without `OWN_LANGUAGES` */
  private readonly usual = new WeakMap<TextDocument, string>();
  private readonly subscriptions: readonly Disposable[];

  constructor(private readonly documents: DocumentCache) {
    this.subscriptions = [
      workspace.onDidOpenTextDocument((document) => this.set(document)),
      workspace.onDidChangeTextDocument(({ document }) => this.warnOnce(document)),
      workspace.onDidChangeConfiguration((event) => {
        if (Object.keys(SAVE_SETTINGS).some((name) => event.affectsConfiguration(name))) this.setAll();
      }),
    ];
    this.setAll();
  }

  /** Documents that we format ourselves have that language, whatever their file extension. */
  async set(document: TextDocument): Promise<void> {
    const { uri, languageId } = document;
    if ((uri.scheme !== SCHEME && uri.scheme !== DRAFT_SCHEME) || hasOwnLanguage(document)) return;
    const part = this.documents.part(uri);
    const usual = (part && contentLanguage(part)) ?? languageId;
    this.usual.set(document, usual);
    // Restored unsaved changes belong to a value that could be saved.
    const savable = uri.scheme === DRAFT_SCHEME || (part ? canBeSaved(part) : document.isDirty);
    const settings = workspace.getConfiguration(undefined, { uri, languageId: usual });
    const needsOwn = savable && (this.wouldAutoSaveToServer(document) || changesTextOnSave(settings));
    const extendsJson = uri.scheme === DRAFT_SCHEME && findDraftEdit(uri)?.extendsJson;
    const language = needsOwn || extendsJson ? OWN_LANGUAGES[/^json/.test(usual) ? "json" : "text"] : usual;
    if (languageId !== language) await languages.setTextDocumentLanguage(document, language);
  }

  private setAll(): void {
    for (const document of workspace.textDocuments) void this.set(document);
  }

  private wouldAutoSaveToServer(document: TextDocument): boolean {
    const { uri } = document;
    const languageId = this.usual.get(document);
    const scope = languageId ? { uri, languageId } : uri;
    return uri.scheme === SCHEME && workspace.getConfiguration("files", scope).get("autoSave") !== "off";
  }

  private warnOnce(document: TextDocument): void {
    if (this.warned || !document.isDirty || !hasOwnLanguage(document) || !this.wouldAutoSaveToServer(document)) return;
    this.warned = true;
    void inform(localize(AUTO_SAVE));
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
  }
}

function contentLanguage(part: DocumentPart): string | undefined {
  // Protobuf is not built in, and each extension has its own ID for it.
  if (part.language === "proto") return detectLanguage(".proto");
  return part.language ?? (isJsonValue(part) ? "json" : undefined);
}

const hasOwnLanguage = ({ languageId }: TextDocument): boolean =>
  Object.values(OWN_LANGUAGES).some((id) => id === languageId);
