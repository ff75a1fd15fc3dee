import { commands, type Tab, TabInputText, type TextDocumentShowOptions, Uri, window } from "vscode";
import { type Address, addressFromUriParts, SCHEME, uriPath } from "../core/address";
import { isPin } from "../core/contract/entries";
import type { Node } from "../core/contract/system";
import { notAnAddress } from "../core/failure";

export function toUri(address: Address): Uri {
  return Uri.from({ scheme: SCHEME, authority: address.profile, path: uriPath(address), query: address.part ?? "" });
}

/** Throws a failure that names the uri if it is not an address. */
export function addressOfUri(uri: Uri): Address {
  const address = addressFromUriParts(uri);
  if (address) return address;
  throw notAnAddress(uri.toString());
}

/** The address of another part of the same document. */
export const partUri = (uri: Uri, part: string | undefined): Uri => toUri({ ...addressOfUri(uri), part });

/** The fragment of a `cluster://` document that shows the value formatted. It is saved like the exact one. */
const FORMATTED = "formatted";

export const formattedUri = (uri: Uri): Uri => uri.with({ fragment: FORMATTED });

export const exactUri = (uri: Uri): Uri => uri.with({ fragment: "" });

export const isFormatted = ({ scheme, fragment }: Uri): boolean => scheme === SCHEME && fragment === FORMATTED;

export const HEX_SCHEME = "cluster-hex";

export const hexUri = (uri: Uri): Uri => uri.with({ scheme: HEX_SCHEME, fragment: "" });

/** The scheme of read-only documents that show the bytes of a `cluster://` address decoded. */
export const DECODED_SCHEME = "cluster-decoded";

export interface DecodedTarget {
  /** the `cluster://` address, without its part unless that is a pin */
  readonly source: Uri;
  /** the part of the decoded document that is shown */
  readonly part?: string;
  /** the requested format, as in a rule; absent: chosen automatically */
  readonly as?: string;
}

export function decodedUri({ source, part, as }: DecodedTarget): Uri {
  const query = [isPin(source.query) && source.query, !isPin(part) && part, as && `as=${as}`].filter(Boolean).join("&");
  return Uri.from({ scheme: DECODED_SCHEME, authority: source.authority, path: source.path, query });
}

export function decodedTarget({ authority, path, query }: Uri): DecodedTarget {
  const pin = query.split("&", 1).find(isPin);
  const rest = pin ? query.slice(pin.length + 1) : query;
  const [, part, as] = /^(?:(?!as=)([^&]+))?&?(?:as=(.+))?$/s.exec(rest) ?? [];
  return { source: Uri.from({ scheme: SCHEME, authority, path, query: pin }), part, as };
}

/** The `cluster://` document whose bytes an exact, decoded or hex document shows; undefined for any other. */
export function sourceUri(uri: Uri): Uri | undefined {
  if (uri.scheme === DECODED_SCHEME) return decodedTarget(uri).source;
  return uri.scheme === SCHEME || uri.scheme === HEX_SCHEME ? uri.with({ scheme: SCHEME }) : undefined;
}

/** Opens an address as VS Code opens a file. `OpeningTabs` handles what the text editor cannot show. */
export async function openDocument(uri: Uri, options: TextDocumentShowOptions = { preview: true }): Promise<void> {
  await commands.executeCommand("vscode.open", uri, options);
}

export const SHOW_ENTRIES = "clusterObserver.showEntries";
export const SHOW_SERVER = "clusterObserver.showServer";
export const SHOW_QUEUES = "clusterObserver.showQueues";
export const SHOW_SEARCH = "clusterObserver.search";
export const SHOW_DIRECTORY = "clusterObserver.showDiskUsage";
/** A further argument of `SHOW_DIRECTORY`: the page opens at its rows. */
export const SHOW_ROWS = "rows";
/** A further argument of a command that opens a panel: it does not take the focus. */
export const PRESERVE_FOCUS = "preserveFocus";
/** A further argument of a command that opens a panel: it may reuse the preview tab. */
export const PREVIEW = "preview";

/** A further argument of `SHOW_ENTRIES`, with the type of the collection. Users choose the page or JSON for each type. */
export interface FormChoice {
  /** The collection opens in the form that was last chosen for this type. */
  readonly clicked?: string;
  /** The user has chosen the page for this type. */
  readonly chosen?: string;
}

/** Opens what a click on a readable row opens. */
export async function openRow(
  { address, opens, collectionType }: Pick<Node, "address" | "opens" | "collectionType">,
  options?: TextDocumentShowOptions,
): Promise<void> {
  const preview = options?.preview === false ? undefined : PREVIEW;
  if (opens === "queues") await commands.executeCommand(SHOW_QUEUES, toUri(address), preview);
  else if (opens === "entries")
    await commands.executeCommand(SHOW_ENTRIES, toUri(address), preview, {
      clicked: collectionType,
    } satisfies FormChoice);
  else await openDocument(toUri(address), options);
}

/** The text editor tabs of a document, in all groups. */
export function findTabs(uri: Uri): Tab[] {
  const key = uri.toString();
  return window.tabGroups.all
    .flatMap((group) => group.tabs)
    .filter(({ input }) => input instanceof TabInputText && input.uri.toString() === key);
}

/** The id in package.json of the editor that shows any file as a table. */
export const TABLE_EDITOR = "clusterObserver.table";
