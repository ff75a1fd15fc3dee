import { TabInputText, type Uri, window } from "vscode";
import { SCHEME } from "../../core/address";
import { AS_BYTES } from "../../observer/decoding/decoded-document";
import type { Command } from "../command-kit/command";
import { chooseFormat } from "../decoding/choose-format";
import { rememberFormat } from "../decoding/remember-format";
import type { Services } from "../services";
import { addressOfRow, type Row } from "../tree/rows";
import { DECODED_SCHEME, type DecodedTarget, decodedTarget, decodedUri, HEX_SCHEME, toUri } from "../uris";

/** The commands for values that are not text. */
export function decodeCommands({
  schemas,
  documents,
  decoded,
  profiles,
  openingTabs,
}: Services): Record<string, Command> {
  return {
    decodeAs: async (target?: Uri | Row) => {
      const source = findSourceUri(target);
      const as = source && (await chooseFormat(schemas));
      if (as) await replace(target, { source, as });
    },
    rememberFormat: async (uri: Uri) => {
      const { source, as } = decodedTarget(uri);
      const name = decoded.document(uri)?.source?.name;
      const profile = profiles.byId(source.authority);
      if (!as || name === undefined || !profile) return;
      if (await rememberFormat(profile, name, as)) await replace(uri, { source });
    },
    showBytes: async (uri: Uri) => {
      const { source, part } = decodedTarget(uri);
      if (decoded.document(uri)?.isInRecord) return replace(uri, { source, as: AS_BYTES });
      const address = source.with({ query: part ?? "" });
      await openingTabs.showExact(address, (await documents.read(address, new AbortController().signal)).part);
    },
  };
}

/** The `cluster://` address of a row, of a document, or of the one in front. */
function findSourceUri(target: Uri | Row | undefined): Uri | undefined {
  if (target && "type" in target) return toUri(addressOfRow(target));
  const uri = target ?? window.activeTextEditor?.document.uri;
  if (uri?.scheme === DECODED_SCHEME) return decodedTarget(uri).source;
  return uri && [SCHEME, HEX_SCHEME].includes(uri.scheme) ? uri.with({ scheme: SCHEME, query: "" }) : undefined;
}

/** Decodes a document in another way, and opens the result in place of it. */
async function replace(target: Uri | Row | undefined, wanted: DecodedTarget): Promise<void> {
  const before = target && "type" in target ? undefined : (target ?? window.activeTextEditor?.document.uri);
  const next = decodedUri(wanted);
  await window.showTextDocument(next, { preview: true });
  if (!before || before.scheme === SCHEME || before.toString() === next.toString()) return;
  const tabs = window.tabGroups.activeTabGroup.tabs;
  const left = tabs.filter(({ input }) => input instanceof TabInputText && input.uri.toString() === before.toString());
  await window.tabGroups.close(left, true);
}
