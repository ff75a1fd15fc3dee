import { commands, l10n, TabInputCustom, type TextEditor, Uri, window } from "vscode";
import { SCHEME } from "../../core/address";
import { utf8 } from "../../core/bytes";
import type { SchemaText, ValueDecoder } from "../../core/contract/decoding";
import type { Preview } from "../../core/contract/system";
import { decodedJson } from "../../core/decoded-json";
import { Failure } from "../../core/failure";
import { count, size, text } from "../../core/text";
import { isAsWritten, mayBeEncoded } from "../../systems/kit/decoded-value";
import { schemaTitle } from "../documents/lenses";
import {
  addressOfUri,
  DECODED_SCHEME,
  hexUri,
  openDocument,
  partUri,
  sourceUri,
  TABLE_EDITOR,
  uriOf,
} from "../documents/uris";
import type { Reports } from "../edits/reports";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirmDone, copy, inform } from "../notifications";
import type { Services } from "../services";
import { type ClusterView, viewAt } from "../tree/cluster-view";
import { addressOfRow, type Row } from "../tree/rows";
import { type Command, pickOne } from "./command";
import { comparable } from "./comparable";
import { valueAt } from "./json-value-at";

/** The commands of open documents, and the comparison of two addresses. */
export function documentCommands(
  views: readonly ClusterView[],
  services: Services,
  reports: Reports,
): Record<string, Command> {
  let chosen: Uri | undefined;
  return {
    openPart: async (uri: Uri, part: string | undefined) => openDocument(partUri(uri, part)),
    refreshDocument: async (uri?: Uri) => {
      const open = clusterUri(uri);
      services.pool.allowRetry();
      // A table is read by its own editor, and only its visible part.
      if (open && open.toString() === tableUri()?.toString()) services.documents.refresh(open);
      else if (open) await services.documents.reload(open, new AbortController().signal);
    },
    follow: (uri: Uri | undefined = window.activeTextEditor?.document.uri) => uri && services.following.start(uri),
    stopFollowing: (uri: Uri | undefined = window.activeTextEditor?.document.uri) =>
      uri && services.following.stop(uri),
    openAsHex: async (target?: Uri | Row) => {
      const uri = targetUri(target);
      if (uri) await window.showTextDocument(hexUri(uri), { preview: true });
    },
    openSchema: async (target?: Uri | Row, title?: string) => {
      const uri = targetUri(target);
      const decoded = target instanceof Uri ? services.decoded.document(target)?.schemas : undefined;
      const schema = uri && (await chooseSchema(decoded ?? (await schemasAt(uri, services)), title));
      const found = schema?.file === undefined ? undefined : await services.schemas.find(schema.file);
      if (found) await openDocument(found.file);
      else if (schema) await reports.show(`${schemaTitle(schema)}.${schema.language}`, schema.text);
    },
    openAsTable: async (target?: Uri | Row) => {
      const uri = comparedUri(target) ?? window.activeTextEditor?.document.uri;
      if (uri) await commands.executeCommand("vscode.openWith", uri, TABLE_EDITOR, { preview: true });
    },
    revealInView: async (uri?: Uri) => {
      const open = clusterUri(uri);
      if (!open) return;
      const address = { ...addressOfUri(open), part: undefined };
      await viewAt(views, address, services.pool)?.reveal(address, new AbortController().signal);
    },
    selectForCompare: async (target?: Uri | Row) => {
      chosen = comparedUri(target);
      await commands.executeCommand("setContext", "clusterObserver.compareFrom", chosen !== undefined);
      if (chosen) confirmDone(l10n.t("Selected for comparison: {0}", title(chosen)));
    },
    compareWithSelected: async (target?: Uri | Row) => {
      const uri = comparedUri(target);
      if (!uri || !chosen) {
        await inform(l10n.t("Use “Select for Compare” on an item first."));
        return;
      }
      const [left, right] = await comparable(services, reports, chosen, uri);
      await commands.executeCommand("vscode.diff", left, right, `${title(chosen)} ↔ ${title(uri)}`);
    },
  };
}

const title = (uri: Uri): string => `${uri.authority}${uri.path}`;

function targetUri(target: Uri | Row | undefined): Uri | undefined {
  if (target && !(target instanceof Uri)) return uriOf(addressOfRow(target));
  return clusterUri(target);
}

/** What is compared may also be a data file on disk. */
const comparedUri = (target: Uri | Row | undefined): Uri | undefined =>
  targetUri(target) ?? (target instanceof Uri ? target : tableUri());

/** The `cluster://` address of the given document, or of the active one. */
function clusterUri(uri: Uri | undefined): Uri | undefined {
  const found = uri ?? tableUri() ?? window.activeTextEditor?.document.uri;
  return found && sourceUri(found);
}

/** The file or directory whose table is the active editor. */
function tableUri(): Uri | undefined {
  const input = window.tabGroups.activeTabGroup.activeTab?.input;
  return input instanceof TabInputCustom ? input.uri : undefined;
}

/** The schemas that the values of a document were decoded with. */
async function schemasAt(uri: Uri, { documents, pool }: Services): Promise<readonly SchemaText[]> {
  const address = addressOfUri(uri);
  const read = () =>
    pool.run(address, new AbortController().signal, (session, signal) =>
      session.read(address, { offset: 0, length: 1 }, signal),
    );
  return (documents.preview(uri) ?? (await read())).schemas ?? [];
}

/** @param title of the schema to choose without asking, if known */
async function chooseSchema(schemas: readonly SchemaText[], title?: string): Promise<SchemaText | undefined> {
  const items = schemas.map((schema) => ({ label: escapeMarkup(schemaTitle(schema)), schema }));
  const wanted = items.filter(({ schema }) => schemaTitle(schema) === title);
  const [first, ...others] = wanted.length ? wanted : items;
  if (first && (wanted.length || !others.length)) return first.schema;
  return (await pickOne(items, { none: l10n.t("Nothing here was decoded with a schema.") }))?.schema;
}

/** largest value that is copied to the clipboard */
const MAX_BYTES = 5 * 1024 * 1024;

/** Copies the value of a row; or, in a JSON document, the value that the cursor is in. */
export async function copyValue({ pool }: Services, target?: Row | Uri): Promise<void> {
  if (!target || target instanceof Uri) return copyField(window.activeTextEditor);
  const address = addressOfRow(target);
  const range = { offset: 0, length: MAX_BYTES };
  const { preview, meaning } = await pool.run(address, new AbortController().signal, async (session, signal) => {
    const read = session.readValue ? session.readValue(address, range, signal) : session.read(address, range, signal);
    const preview = await read;
    if (!preview || preview.isNull) throw new Failure({ code: "notFound", what: text("There is no value to copy.") });
    return { preview, meaning: await meaningIn(preview, session.decoder, signal) };
  });
  if (meaning !== undefined)
    return copy(meaning, localize(text("Decoded value copied: {0}", size(Buffer.byteLength(meaning)))));
  const { bytes, total, next, language } = preview;
  if (next !== undefined || (total ?? 0) > bytes.length) {
    throw new Failure({
      code: "tooLarge",
      what: text("The value is too large to copy."),
      why:
        total === undefined
          ? undefined
          : text("Its size is {0}; at most {1} can be copied.", size(total), size(MAX_BYTES)),
      fix: text("Open it, and copy the part that you need."),
    });
  }
  const decoded = utf8(bytes);
  if (decoded === undefined) {
    const said = text("The value is binary: {0} bytes were copied as Base64.", count(bytes.length));
    return copy(Buffer.from(bytes).toString("base64"), localize(said));
  }
  // Documents that we format ourselves end with a line break.
  await copy(language ? decoded.trimEnd() : decoded, localize(text("Value copied: {0}", size(bytes.length))));
}

/** A decoded value as text; undefined if there is nothing to decode. */
async function meaningIn(
  { bytes, total = bytes.length, thing }: Preview,
  decoder: ValueDecoder | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (!thing || !decoder || total > bytes.length || !mayBeEncoded(bytes, thing, decoder)) return undefined;
  const decoding = await decoder.decode(bytes, thing, signal);
  const { value } = decoding;
  if (isAsWritten(decoding) || value instanceof Uint8Array) return undefined;
  return typeof value === "string" ? value : decodedJson(value);
}

async function copyField(editor: TextEditor | undefined): Promise<void> {
  if (!editor || ![SCHEME, DECODED_SCHEME].includes(editor.document.uri.scheme)) return;
  const { document, selection } = editor;
  const value = valueAt(document.getText(), document.offsetAt(selection.active));
  if (value === undefined) await inform(l10n.t("There is no value at the cursor."));
  else await copy(value, localize(text("Value copied: {0}", size(Buffer.byteLength(value)))));
}
