import { commands, l10n, TabInputCustom, TabInputText, Uri, window } from "vscode";
import type { SchemaText } from "../../core/contract/decoding";
import { schemaTitle } from "../../decoders/decoding-text";
import { type Command, pickOne } from "../command-kit/command";
import type { Reports } from "../edits/reports";
import { escapeMarkup } from "../escape-markup";
import type { Services } from "../services";
import { addressOfRow, type Row } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import {
  addressOfUri,
  hexUri,
  openDocument,
  partUri,
  SHOW_DIRECTORY,
  SHOW_ROWS,
  sourceUri,
  TABLE_EDITOR,
  toUri,
} from "../uris";

/** The commands of open documents. */
export function documentCommands(sidebar: Sidebar, services: Services, reports: Reports): Record<string, Command> {
  return {
    openPart: async (uri: Uri, part: string | undefined) => openDocument(partUri(uri, part)),
    refreshDocument: async (uri?: Uri) => {
      const open = clusterUri(uri);
      services.observer.allowRetry();
      // A table is read by its own editor, and only its visible part.
      if (open && open.toString() === tableUri()?.toString()) services.documents.refresh(open);
      else if (open) await services.documents.reload(open, new AbortController().signal);
    },
    follow: (given?: Uri, titleBar?: { readonly groupId: number }) => {
      // The title bar passes the previous document if the next one has finished loading just after the click.
      const isOutdated =
        titleBar && !window.visibleTextEditors.some(({ document }) => `${document.uri}` === `${given}`);
      const uri = loadingUri() ?? (isOutdated ? undefined : given) ?? window.activeTextEditor?.document.uri;
      return uri && services.following.start(uri);
    },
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
      const node = !(target instanceof Uri) && target?.type === "node" ? target.node : undefined;
      if (node?.tabular && node.expandable) await commands.executeCommand(SHOW_DIRECTORY, target, SHOW_ROWS);
      else if (uri) await commands.executeCommand("vscode.openWith", uri, TABLE_EDITOR, { preview: true });
    },
    revealInView: async (uri?: Uri) => {
      const open = clusterUri(uri);
      if (!open) return;
      const address = { ...addressOfUri(open), part: undefined };
      await sidebar.reveal(address, new AbortController().signal);
    },
  };
}

function targetUri(target: Uri | Row | undefined): Uri | undefined {
  if (target && !(target instanceof Uri)) return toUri(addressOfRow(target));
  return clusterUri(target);
}

/** What is compared may also be a data file on disk. */
export const comparedUri = (target: Uri | Row | undefined): Uri | undefined =>
  targetUri(target) ?? (target instanceof Uri ? target : tableUri());

/** The `cluster://` address of the given document, or of the active one. */
function clusterUri(uri: Uri | undefined): Uri | undefined {
  const found = uri ?? tableUri() ?? window.activeTextEditor?.document.uri;
  return found && sourceUri(found);
}

/** The document of the active tab while it loads. Until then, VS Code's active editor is still the previous one. */
function loadingUri(): Uri | undefined {
  const input = window.tabGroups.activeTabGroup.activeTab?.input;
  if (!(input instanceof TabInputText) || !sourceUri(input.uri)) return undefined;
  return String(window.activeTextEditor?.document.uri) === String(input.uri) ? undefined : input.uri;
}

/** The file or directory whose table is the active editor. */
function tableUri(): Uri | undefined {
  const input = window.tabGroups.activeTabGroup.activeTab?.input;
  return input instanceof TabInputCustom ? input.uri : undefined;
}

/** The schemas that the values of a document were decoded with. */
async function schemasAt(uri: Uri, { documents, observer }: Services): Promise<readonly SchemaText[]> {
  const address = addressOfUri(uri);
  const read = () => observer.read(address, { offset: 0, length: 1 }, new AbortController().signal);
  return (documents.part(uri) ?? (await read())).schemas ?? [];
}

/** @param title of the schema to choose without asking, if known */
async function chooseSchema(schemas: readonly SchemaText[], title?: string): Promise<SchemaText | undefined> {
  const items = schemas.map((schema) => ({ label: escapeMarkup(schemaTitle(schema)), schema }));
  const wanted = items.filter(({ schema }) => schemaTitle(schema) === title);
  const [first, ...others] = wanted.length ? wanted : items;
  if (first && (wanted.length || !others.length)) return first.schema;
  return (await pickOne(items, { none: l10n.t("Nothing here was decoded with a schema.") }))?.schema;
}
