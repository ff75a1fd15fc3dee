import type { Uri } from "vscode";
import { type Address, SCHEME } from "../../core/address";
import type { Edit } from "../../core/contract/edit";
import { systems } from "../../systems/index";
import { addressOfUri, toUri } from "../uris";

/** The scheme of documents in which the input of an edit is written. */
export const DRAFT_SCHEME = "cluster-draft";

const ENDING = ".jsonc";

/** The target's uri with a file name for the tab, such as `orders-2-1042.jsonc`. The query is the ID of the edit. */
export function draftUri(editId: string, target: Address): Uri {
  const uri = toUri(target);
  const name = uri.path.split("/").slice(3).join("-");
  return uri.with({ scheme: DRAFT_SCHEME, path: `${uri.path}/${name}${ENDING}`, query: editId });
}

/** No two systems have drafts with the same ID, so this works before the profiles are read. */
export const findDraftEdit = ({ query }: Uri): Edit | undefined =>
  systems.flatMap(({ edits = [] }) => edits).find(({ id, opens }) => opens === "draft" && id === query);

/** False for the folders above a draft. */
export const isDraftFile = ({ path }: Uri): boolean => path.endsWith(ENDING);

export const draftTarget = (uri: Uri): Address =>
  addressOfUri(uri.with({ scheme: SCHEME, path: uri.path.replace(/\/[^/]*$/, ""), query: "" }));
