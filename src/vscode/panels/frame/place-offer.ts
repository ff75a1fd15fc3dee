// What systems declare about the places that a panel searches.
import { type Address, formatAddress } from "../../../core/address";
import type { Edit } from "../../../core/contract/edit";
import type { PageEdit, PlaceOffer, SearchUnit } from "../../../core/contract/place-page";
import type { Sessions } from "../../../observer/sessions";
import { findSystem } from "../../../systems/index";
import type { SearchChoices } from "../../../webview/panel/protocol/search";
import type { Action } from "../../../webview/shared/heading";
import type { TableWriter } from "./table-writer";

const findSystemAt = (sessions: Sessions, place: Address) => findSystem(sessions.connection(place)?.system ?? "");

export const findSearchOffer = (sessions: Sessions, place: Address) => findSystemAt(sessions, place)?.offers?.search;

export const findPlaceOffer = (sessions: Sessions, place: Address): PlaceOffer | undefined =>
  findSearchOffer(sessions, place)?.placeAt?.(place);

export const findEdit = (sessions: Sessions, place: Address, id: string): Edit | undefined =>
  findSystemAt(sessions, place)?.edits?.find((edit) => edit.id === id);

/** Whether a panel searches only the place that it was opened for. */
export const isOnlyPlace = (address: Address, search: Pick<SearchChoices, "places"> | undefined): boolean =>
  (search?.places ?? []).every((place) => place === formatAddress(address));

/** Undefined if the places differ in it. The parts of a collection have another name for each of its types. */
export function findUnit(sessions: Sessions, places: readonly Address[]): SearchUnit | undefined {
  const [first, ...others] = places.map((place) => {
    const offer = findSearchOffer(sessions, place);
    return offer?.hasEntries?.(place) ? undefined : (offer?.placeAt?.(place)?.unit ?? offer?.unit);
  });
  return others.every((unit) => unit === first) ? first : undefined;
}

/** A read-only profile has them too: there, an edit first offers to allow editing. */
export const listEditActions = (
  write: TableWriter,
  sessions: Sessions,
  place: Address,
  edits: readonly PageEdit[],
): readonly Action[] =>
  edits.flatMap(({ id, label, icon, isDefault }) => {
    const edit = findEdit(sessions, place, id);
    return edit ? [{ id, label: write.say(label ?? edit.title), icon, ...(isDefault && { isDefault }) }] : [];
  });

/** What can be followed but has no range, such as a channel, stores nothing. */
export function isTransient(sessions: Sessions, place: Address): boolean {
  const { follows, hasTimes } = findSearchOffer(sessions, place) ?? {};
  return Boolean(follows?.(place) && !hasTimes);
}
