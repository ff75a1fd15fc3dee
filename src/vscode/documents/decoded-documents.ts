import {
  type Disposable,
  EventEmitter,
  languages,
  type TextDocument,
  type TextDocumentContentProvider,
  type Uri,
  workspace,
} from "vscode";
import { looksBinary, utf8 } from "../../core/bytes";
import type { DocumentPart } from "../../core/contract/document";
import { isFailure, paragraph } from "../../core/failure";
import {
  type DecodedDocument,
  decodeValue,
  MAX_VALUE_BYTES,
  type ReadValue,
} from "../../observer/decoding/decoded-document";
import { isFullyFormatted } from "../../observer/decoding/formatted-value";
import { isCompactJson } from "../../observer/decoding/json-value";
import type { Sessions } from "../../observer/sessions";
import { isAsWritten, mayBeEncoded } from "../../systems/kit/decoded-value";
import { localize } from "../localize";
import { settings } from "../settings";
import { addressOfUri, DECODED_SCHEME, type DecodedTarget, decodedTarget, decodedUri, formattedUri } from "../uris";
import { detectLanguage } from "./detect-language";
import type { DocumentCache } from "./document-cache";

/** milliseconds for which a prepared document can be used by its editor */
const REMEMBERED = 3_000;

/** VS Code does not tell when an editor no longer waits for a document. */
const NEVER = new AbortController().signal;

/** Provides the documents with decoded values, which exist beside those with the exact bytes. */
export class DecodedDocuments implements TextDocumentContentProvider, Disposable {
  private readonly changed = new EventEmitter<Uri>();
  readonly onDidChange = this.changed.event;
  private readonly wasRead = new EventEmitter<void>();
  readonly onDidRead = this.wasRead.event;
  /** the document that `prepare` has read for the editor that opens next */
  private prepared: { readonly key: string; readonly document: DecodedDocument; readonly at: number } | undefined;
  /** open documents, by their address */
  private readonly known = new Map<string, DecodedDocument>();
  private readonly subscriptions: readonly Disposable[];

  constructor(
    private readonly sessions: Sessions,
    private readonly documents: DocumentCache,
  ) {
    this.subscriptions = [
      workspace.onDidOpenTextDocument((document) => this.setLanguage(document)),
      workspace.onDidCloseTextDocument(({ uri, isClosed }) => {
        if (isClosed) this.known.delete(uri.toString());
      }),
      documents.onDidChangeFile((changes) => {
        const sources = new Set(changes.flatMap(({ uri }) => [uri, uri.with({ query: "" })]).map(String));
        this.refresh((uri) => sources.has(decodedTarget(uri).source.toString()));
      }),
    ];
  }

  /** Decodes open documents again, after rules or schemas have changed. */
  refresh(isMeant: (uri: Uri) => boolean = () => true): void {
    this.prepared = undefined;
    for (const { uri } of workspace.textDocuments)
      if (uri.scheme === DECODED_SCHEME && isMeant(uri)) this.changed.fire(uri);
  }

  document(uri: Uri): DecodedDocument | undefined {
    return this.known.get(uri.toString());
  }

  async provideTextDocumentContent(uri: Uri): Promise<string> {
    try {
      const { prepared } = this;
      this.prepared = undefined;
      const isPrepared = prepared?.key === uri.toString() && Date.now() - prepared.at < REMEMBERED;
      const document = isPrepared ? prepared.document : await this.decode(decodedTarget(uri), NEVER);
      this.known.set(uri.toString(), document);
      this.wasRead.fire();
      return utf8(document.bytes) ?? "";
    } catch (error) {
      throw isFailure(error) ? new Error(paragraph(error, localize)) : error;
    }
  }

  /**
   * Decodes a document that is being opened, and keeps the result for its editor. Returns the uri to open instead, or
   * undefined if decoding changes nothing. If decoding only formats JSON, that uri is the formatted document, which can
   * be saved. Rejects with a `Failure` if the value cannot be read.
   * @param isFile a file's JSON is shown as it is written
   */
  async prepare(exact: Uri, part: DocumentPart, isFile = false): Promise<Uri | undefined> {
    const needsLayout = !isFile && isCompactJson(part);
    if (!needsLayout && !(await this.mayBeEncoded(exact, part))) return undefined;
    const uri = decodedUri({ source: exact, part: exact.query });
    const document = await this.decode(decodedTarget(uri), NEVER);
    const { decoding } = document;
    if ((needsLayout || part.hasEntries) && isJustJson(document) && isFullyFormatted(part, document.bytes)) {
      this.documents.shareWithFormatted(exact);
      return formattedUri(exact);
    }
    const key = uri.toString();
    this.prepared = { key, document, at: Date.now() };
    // An editor that is already open still shows the old content.
    if (workspace.textDocuments.some((open) => open.uri.toString() === key)) this.changed.fire(uri);
    return needsLayout || !decoding || decoding.problems?.length || !isAsWritten(decoding) ? uri : undefined;
  }

  private async mayBeEncoded(uri: Uri, { bytes, begin, source, language, decodable }: DocumentPart): Promise<boolean> {
    if (language !== undefined || !source) return decodable === true;
    // A part from the middle does not tell the format of the whole.
    if (begin !== undefined) return false;
    const decoder = await this.sessions.decoder(addressOfUri(uri), NEVER);
    return decoder !== undefined && mayBeEncoded(bytes, source, decoder);
  }

  private async decode({ source, part, as }: DecodedTarget, signal: AbortSignal): Promise<DecodedDocument> {
    const address = { ...addressOfUri(source), part };
    const range = { offset: 0, length: settings.previewSize(), lines: true };
    const read = await this.readValue(source, signal);
    const { bytes, language, origin, total = bytes.length } = read.value;
    // A session decodes the members of its own collections.
    if (language !== undefined) {
      const decoded = { ...range, decoded: true };
      return this.sessions.read(address, decoded, signal);
    }
    if (total > bytes.length && !as && !looksBinary(bytes))
      return (await this.documents.read(source.with({ query: part ?? "" }), signal)).part;
    const document = await decodeValue(read, { address, range, as, localize }, this.sessions, signal);
    return origin ? { ...document, origin } : document;
  }

  /** Reads a whole value, or the beginning of one that is too large; for a collection, its document. */
  private async readValue(source: Uri, signal: AbortSignal): Promise<ReadValue> {
    const address = addressOfUri(source);
    const range = { offset: 0, length: MAX_VALUE_BYTES };
    const decoder = await this.sessions.decoder(address, signal);
    // Tombstones, and the documents of groups and brokers, have no value of their own.
    const value = await this.sessions.readInnerValue(address, range, signal);
    if (value && !value.isNull) return { value, decoder, isInRecord: true };
    const { part } = await this.documents.read(source, signal);
    const { bytes, language, total = bytes.length } = part;
    if (language !== undefined || total <= bytes.length || total > MAX_VALUE_BYTES) return { value: part, decoder };
    const whole = await this.sessions.read(address, range, signal);
    return { value: whole, decoder };
  }

  private async setLanguage(document: TextDocument): Promise<void> {
    if (document.uri.scheme !== DECODED_SCHEME) return;
    const language = this.document(document.uri)?.language ?? detectLanguage(document.uri.path);
    if (document.languageId !== language) await languages.setTextDocumentLanguage(document, language);
  }

  dispose(): void {
    for (const one of [...this.subscriptions, this.changed, this.wasRead]) one.dispose();
  }
}

/** A value with a rule, a schema or a problem needs the decoded document, which names them. */
const isJustJson = ({ decoding }: DecodedDocument): boolean =>
  !decoding || (isAsWritten(decoding) && !decoding.problems?.length);
