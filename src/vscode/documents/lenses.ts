import {
  CodeLens,
  type CodeLensProvider,
  type Command,
  type Disposable,
  EventEmitter,
  l10n,
  Range,
  type TextDocument,
  type Uri,
} from "vscode";
import { SCHEME } from "../../core/address";
import type { Preview } from "../../core/contract/system";
import { decodingText, problemText, schemaTitle } from "../../decoders/decoding-text";
import { AS_BYTES } from "../../observer/decoding/decoded-document";
import { isCompactJson } from "../../observer/decoding/json-value";
import type { Sessions } from "../../observer/sessions";
import { findSystem } from "../../systems/index";
import { isAsWritten } from "../../systems/kit/decoded-value";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import type { DecodedDocuments } from "./decoded-documents";
import type { DocumentCache } from "./document-cache";
import { openPart, otherParts } from "./part-links";
import { addressOfUri, DECODED_SCHEME, type DecodedTarget, decodedTarget, decodedUri, HEX_SCHEME } from "./uris";

const TOP = new Range(0, 0, 0, 0);

/** number of links to schemas, since the newest records of a topic may have many */
const SCHEMAS_MOST = 3;

/** The line above a document: its part, format and schema, with links. A lens leaves the content itself unchanged. */
export class DocumentLenses implements CodeLensProvider, Disposable {
  private readonly changed = new EventEmitter<void>();
  readonly onDidChangeCodeLenses = this.changed.event;

  constructor(
    private readonly sessions: Sessions,
    private readonly documents: DocumentCache,
    private readonly decoded: DecodedDocuments,
  ) {}

  refresh(): void {
    this.changed.fire();
  }

  provideCodeLenses({ uri }: TextDocument): CodeLens[] {
    if (uri.scheme === HEX_SCHEME) {
      const preview = this.documents.preview(uri.with({ scheme: SCHEME, fragment: "" }));
      return [...originOf(preview), decodeAs(uri)].map((command) => new CodeLens(TOP, command));
    }
    const commands = uri.scheme === DECODED_SCHEME ? this.aboveDecoded(uri) : this.aboveExact(uri);
    return commands.map((command) => new CodeLens(TOP, command));
  }

  private aboveExact(uri: Uri): readonly Command[] {
    const preview = this.documents.preview(uri);
    if (!preview) return [];
    const parts = otherParts(preview).map((link) => openPart(uri, link));
    const notice = preview.notice && escapeMarkup(localize(preview.notice));
    const title = notice && parts.length ? l10n.t("{0} (Find searches only this part)", notice) : notice;
    const schemas = (preview.schemas ?? []).slice(0, SCHEMAS_MOST).map(schemaTitle);
    return [
      ...originOf(preview),
      ...(title ? [{ title, command: "" }] : []),
      ...parts,
      ...(preview.hasEntries ? [command(l10n.t("Open as Table"), "showEntries", uri)] : []),
      ...schemas.map((name) => command(l10n.t("Schema {0}", escapeMarkup(name)), "openSchema", uri, name)),
      ...this.missingField(uri, preview),
      ...otherFormats(uri, preview),
    ];
  }

  /** Offers to add the setting that the connection needs to show more. */
  private missingField(uri: Uri, { lacks }: Preview): readonly Command[] {
    const connection = lacks === undefined ? undefined : this.sessions.connection(addressOfUri(uri));
    const field = connection && findSystem(connection.system)?.fields.find(({ name }) => name === lacks);
    if (!field) return [];
    const title = l10n.t("{0} is not set. Add it…", localize(field.label));
    return [command(title, "fillIn", uri, lacks)];
  }

  private aboveDecoded(uri: Uri): readonly Command[] {
    const document = this.decoded.document(uri);
    if (!document) return [];
    const { decoding, notice } = document;
    const { source, as } = decodedTarget(uri);
    const schema = decoding?.schema;
    const isRead = decoding?.format.at(-1) !== "bytes";
    return [
      ...originOf(document),
      said(decoding ? localize(decodingText(decoding)) : l10n.t("Decoded")),
      // If no format fits, the document itself has these lines.
      ...(isRead ? (decoding?.problems ?? []) : []).map((problem) =>
        said(localize(problemText(problem)), "$(warning) "),
      ),
      ...(notice ? [said(localize(notice))] : []),
      ...otherParts(document).map(({ title, part }) => open(title, { source, part, as })),
      ...(document.hasEntries ? [command(l10n.t("Open as Table"), "showEntries", source)] : []),
      ...(schema ? [command(l10n.t("Open Schema"), "openSchema", uri, schemaTitle(schema))] : []),
      ...(as && isRead ? [command(l10n.t("Remember…"), "rememberFormat", uri)] : []),
      command(
        document.hasEntries || (isRead && decoding && isAsWritten(decoding) && !document.isInRecord)
          ? l10n.t("Show Exact Text")
          : l10n.t("Show Bytes"),
        "showBytes",
        uri,
      ),
      ...(decoding ? [decodeAs(uri)] : []),
    ];
  }

  dispose(): void {
    this.changed.dispose();
  }
}

function otherFormats(uri: Uri, preview: Preview): readonly Command[] {
  const { decodable, hasBinaryValue } = preview;
  if (isCompactJson(preview)) return [open(l10n.t("Show Formatted"), { source: uri })];
  if (hasBinaryValue) return [open(l10n.t("Show Bytes"), { source: uri, as: AS_BYTES }), decodeAs(uri)];
  return decodable ? [open(l10n.t("Show Decoded"), { source: uri, part: uri.query })] : [];
}

const originOf = (preview: Preview | undefined): readonly Command[] =>
  preview?.origin ? [said(localize(preview.origin.label), "$(server) ")] : [];

const command = (title: string, id: string, ...args: readonly unknown[]): Command => ({
  title,
  command: `clusterObserver.${id}`,
  arguments: [...args],
});

const decodeAs = (uri: Uri): Command => command(l10n.t("Decode As…"), "decodeAs", uri);

const open = (title: string, target: DecodedTarget): Command => ({
  title,
  command: "vscode.open",
  arguments: [decodedUri(target)],
});

const said = (title: string, icon = ""): Command => ({ title: icon + escapeMarkup(title), command: "" });
