import { l10n, window } from "vscode";
import { type Address, shownPath } from "../../../../../core/address";
import { clip, shown } from "../../../../../core/bytes";
import { chosenBy } from "../../../../../core/collections/group-by";
import type { SearchHit } from "../../../../../core/contract/search";
import { plural, text } from "../../../../../core/text";
import { hitId } from "../../../../../features/search/kept-hits";
import type { Selection } from "../../../../../observer/edits/transfer/export-items";
import type { Observer } from "../../../../../observer/observer";
import { findSystem } from "../../../../../systems/index";
import type { Action } from "../../../../../webview/shared/heading";
import { pickOne } from "../../../../command-kit/command";
import { escapeMarkup } from "../../../../escape-markup";
import { localize } from "../../../../localize";
import { formatPlace } from "../../../../transfer/questions";
import { canExport } from "../../../../transfer/transfer-rows";
import { type TransferHost, Transfers } from "../../../../transfer/transfers";
import type { ShownRows } from "../../../frame/kind";
import { isTransient } from "../../../frame/place-offer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { compileNameMatch } from "./match-actions";

const ACTIONS = {
  exportItems: { title: text("Export for Import…"), icon: "export" },
  copyTo: { title: text("Copy To…"), icon: "copy" },
};

export const isTransfer = (action: string): action is keyof typeof ACTIONS => Object.hasOwn(ACTIONS, action);

/** The action, if the matches can be transferred. */
export function offerTransfer(
  id: keyof typeof ACTIONS,
  observer: Observer,
  snapshot: PlacesSnapshot | undefined,
): Action[] {
  if (!snapshot?.places.some(({ address, table }) => hasItems(observer, address) && !table?.isComputed)) return [];
  return [{ id, label: localize(ACTIONS[id].title), icon: ACTIONS[id].icon }];
}

/** Whether the matches in a place are whole, stored items, unlike the entries of a key and the messages of a channel. */
function hasItems(observer: Observer, place: Address): boolean {
  const system = findSystem(observer.connection(place)?.system ?? "");
  return canExport(system?.id) && !system?.offers?.search?.hasEntries?.(place) && !isTransient(observer, place);
}

/** Exports or copies the matches of one place: the checked ones, or else all, the listed ones, or some of them. */
export async function transferMatches(
  host: TransferHost,
  action: keyof typeof ACTIONS,
  snapshot: PlacesSnapshot,
  { listed, open, checked }: ShownRows & { readonly listed: readonly string[] },
): Promise<void> {
  const { places, selectMatches } = snapshot;
  const { observer } = host.services;
  const title = localize(ACTIONS[action].title).replace(/…$/, "");
  const items = places
    .filter(({ address }) => hasItems(observer, address))
    .map(({ address, hits }) => ({
      label: escapeMarkup(formatPlace(observer, address)),
      description: localize(plural(hits.length, "1 match", "{0} matches")),
      address,
      hits,
    }));
  const place = places.length > 1 ? await pickOne(items, { title, placeHolder: l10n.t("Select a place") }) : items[0];
  if (!place || !selectMatches) return;
  const all = selectMatches(place.address);
  // A copy writes, so it first offers the keys that an edit would take.
  const keys = action === "copyTo" ? compileNameMatch(snapshot) : undefined;
  const byName = keys && all.search && { ...all, search: { ...all.search, keys } };
  const hits = chosenBy(checked ?? listed, place.hits, hitId);
  const selection = checked ? selectHits(all, hits) : await askMatches(title, { all, byName }, hits, open);
  if (selection) await new Transfers(host, observer.connection(place.address)?.system ?? "")[action](selection);
}

async function askMatches(
  title: string,
  { all, byName }: { readonly all: Selection; readonly byName?: Selection },
  listed: readonly SearchHit[],
  open?: string,
): Promise<Selection | undefined> {
  const everything = {
    label: l10n.t("All Matches"),
    detail: l10n.t("Searches the whole range again, without a limit."),
  };
  const named = {
    label: l10n.t("All Matches by Name"),
    detail: l10n.t("Leaves out the keys that have the text only in their value."),
  };
  const loaded = {
    label: l10n.t("Listed Matches"),
    description: localize(plural(listed.length, "1 match", "{0} matches")),
  };
  const some = { label: l10n.t("Select Matches…") };
  const chosen = await pickOne([...(byName ? [named] : []), everything, ...(listed.length ? [loaded, some] : [])], {
    title,
  });
  if (chosen === named) return byName;
  if (chosen === everything) return all;
  const hits = chosen && (chosen === some ? await pickHits(title, listed, open) : listed);
  return hits && selectHits(all, hits);
}

const selectHits = (all: Selection, hits: readonly SearchHit[]): Selection | undefined =>
  hits.length ? { ...all, search: undefined, hits: toPages(hits) } : undefined;

async function pickHits(title: string, hits: readonly SearchHit[], open?: string): Promise<SearchHit[] | undefined> {
  const items = hits.map((hit) => ({
    label: escapeMarkup(shownPath(hit.address.path.slice(1))),
    description: escapeMarkup(describeHit(hit)),
    picked: hitId(hit) === open,
    hit,
  }));
  const options = { title, canPickMany: true, matchOnDescription: true, ignoreFocusOut: true } as const;
  return (await window.showQuickPick(items, options))?.map(({ hit }) => hit);
}

/** The address of a record lacks its key. */
function describeHit({ item, found }: SearchHit): string {
  const key = item.facts.has("offset") ? item.text("key") : undefined;
  return [key, found].flatMap((part) => (part ? shown(clip(part, 100)) : [])).join(" · ");
}

/** Can be read again, as after a corrected target. */
const toPages = (hits: readonly SearchHit[]): AsyncIterable<readonly SearchHit[]> => ({
  async *[Symbol.asyncIterator]() {
    yield hits;
  },
});
