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
import type { DocumentPart } from "../../core/contract/document";
import type { Text } from "../../core/text";
import { decodingText, problemText, schemaTitle } from "../../decoders/decoding-text";
import { AS_BYTES } from "../../observer/decoding/decoded-document";
import { findValueWarning, isCompactJson } from "../../observer/decoding/json-value";
import type { Sessions } from "../../observer/sessions";
import { findSystem } from "../../systems/index";
import { findDecodedJsonError, isAsWritten } from "../../systems/kit/decoded-value";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import {
  addressOfUri,
  DECODED_SCHEME,
  type DecodedTarget,
  decodedTarget,
  decodedUri,
  type FormChoice,
  formattedUri,
  HEX_SCHEME,
  isFormatted,
} from "../uris";
import type { DecodedDocuments } from "./decoded-documents";
import type { DocumentCache } from "./document-cache";
import type { DocumentHeaders } from "./headers";
import { openPart, otherParts } from "./part-links";

const TOP = new Range(0, 0, 0, 0);

const OTHER_FORMS = ["clusterObserver.showBytes", "clusterObserver.decodeAs"];

/** number of links to schemas, since the newest records of a topic may have many */
const MAX_SCHEMAS = 3;

/** The line above a document: its facts, part, format and schema, with links and edits. A lens is no part of the text. */
export class DocumentLenses implements CodeLensProvider, Disposable {
  private readonly changed = new EventEmitter<void>();
  readonly onDidChangeCodeLenses = this.changed.event;

  constructor(
    private readonly sessions: Sessions,
    private readonly documents: DocumentCache,
    private readonly decoded: DecodedDocuments,
    private readonly headers: DocumentHeaders,
  ) {}

  refresh(): void {
    this.changed.fire();
  }

  provideCodeLenses({ uri }: TextDocument): CodeLens[] {
    void this.headers.load(uri);
    const facts = this.headers.describe(uri);
    const content = this.aboveContent(uri);
    // A narrow editor cuts off the end of the line, so the links to other forms of the value come after its edits.
    const isForm = ({ command }: Command) => OTHER_FORMS.includes(command);
    const commands = [
      ...this.headers.listUpdate(uri),
      ...this.headers.listTable(uri),
      ...(facts ? [labelLens(facts)] : []),
      ...content.filter((one) => !isForm(one)),
      ...this.headers.listEdits(uri),
      ...content.filter(isForm),
      ...this.headers.listFollow(uri),
    ];
    return commands.map((command) => new CodeLens(TOP, command));
  }

  private aboveContent(uri: Uri): readonly Command[] {
    if (uri.scheme !== HEX_SCHEME) return uri.scheme === DECODED_SCHEME ? this.aboveDecoded(uri) : this.aboveExact(uri);
    return [...readSourceLenses(this.documents.part(uri.with({ scheme: SCHEME, fragment: "" }))), decodeAs(uri)];
  }

  private aboveExact(uri: Uri): readonly Command[] {
    const part = this.documents.part(uri);
    if (!part) return [];
    const parts = otherParts(part).map((link) => openPart(uri, link));
    const notice = part.notice && escapeMarkup(localize(part.notice));
    const title = notice && parts.length ? l10n.t("{0} (Find searches only this part)", notice) : notice;
    const schemas = (part.schemas ?? []).slice(0, MAX_SCHEMAS).map(schemaTitle);
    return [
      ...readSourceLenses(part),
      ...warningLenses(findValueWarning(part)),
      ...(title ? [{ title, command: "" }] : []),
      ...parts,
      ...tableLenses(uri, part),
      ...schemas.map((name) => command(l10n.t("Schema {0}", escapeMarkup(name)), "openSchema", uri, name)),
      ...this.missingField(uri, part),
      ...otherFormats(uri, part),
    ];
  }

  /** Offers to add the setting that the connection needs to show more. */
  private missingField(uri: Uri, { lacks }: DocumentPart): readonly Command[] {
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
      ...readSourceLenses(document),
      labelLens(decoding ? localize(decodingText(decoding)) : l10n.t("Decoded")),
      // If no format fits, the document itself has these lines.
      ...(isRead ? (decoding?.problems ?? []) : []).map(problemText).flatMap(warningLenses),
      ...warningLenses(decoding && findDecodedJsonError(decoding)),
      ...(notice ? [labelLens(localize(notice))] : []),
      ...otherParts(document).map(({ title, part }) => open(title, { source, part, as })),
      ...tableLenses(source, document),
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

function otherFormats(uri: Uri, part: DocumentPart): readonly Command[] {
  const { decodable, hasBinaryValue } = part;
  if (isFormatted(uri))
    return [command(l10n.t("Show Exact Text"), "showBytes", uri), ...(part.hasEntries ? [] : [decodeAs(uri)])];
  if (isCompactJson(part))
    return [{ title: l10n.t("Show Formatted"), command: "vscode.open", arguments: [formattedUri(uri)] }];
  if (hasBinaryValue) return [open(l10n.t("Show Bytes"), { source: uri, as: AS_BYTES }), decodeAs(uri)];
  return decodable ? [open(l10n.t("Show Decoded"), { source: uri, part: uri.query })] : [];
}

const tableLenses = (uri: Uri, { hasEntries, collectionType }: DocumentPart): readonly Command[] =>
  hasEntries
    ? [command(l10n.t("Open as Table"), "showEntries", uri, { chosen: collectionType } satisfies FormChoice)]
    : [];

const readSourceLenses = (part: DocumentPart | undefined): readonly Command[] =>
  part?.origin ? [labelLens(localize(part.origin.label), "$(server) ")] : [];

const warningLenses = (warning: Text | undefined): readonly Command[] =>
  warning ? [labelLens(localize(warning), "$(warning) ")] : [];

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

const labelLens = (title: string, icon = ""): Command => ({ title: icon + escapeMarkup(title), command: "" });
