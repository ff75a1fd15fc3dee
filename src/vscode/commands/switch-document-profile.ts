import { window } from "vscode";
import { pickCounterpart } from "../command-kit/pick-counterpart";
import type { Services } from "../services";
import {
  addressOfUri,
  DECODED_SCHEME,
  decodedTarget,
  decodedUri,
  HEX_SCHEME,
  hexUri,
  openDocument,
  sourceUri,
  toUri,
} from "../uris";

/** Opens the active document in another profile. It starts at its first part, since a cursor belongs to one server. */
export async function switchDocumentProfile(services: Services): Promise<void> {
  const uri = window.activeTextEditor?.document.uri;
  const shown = uri && sourceUri(uri);
  const target = shown && (await pickCounterpart(services, addressOfUri(shown)));
  if (!uri || !target) return;
  const source = toUri(target);
  // The other value may have another format, so only one that the user has chosen is kept.
  const as = uri.scheme === DECODED_SCHEME ? decodedTarget(uri).as : undefined;
  const document = as ? decodedUri({ source, as }) : uri.scheme === HEX_SCHEME ? hexUri(source) : source;
  await openDocument(document, { preview: false });
}
