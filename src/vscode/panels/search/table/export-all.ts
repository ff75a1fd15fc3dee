import { shownPath } from "../../../../core/address";
import { exportMatches } from "../../../../observer/exports/export-matches";
import type { Observer } from "../../../../observer/observer";
import { fileName } from "../../../deliver-rows";
import { saveTable } from "../../../save-table";
import type { PlacesSnapshot } from "../panel-search";

/** Saves all matches of a page as CSV, also those that are not loaded. */
export async function exportAll(
  observer: Observer,
  { places: [place], selectMatches, sort }: PlacesSnapshot,
): Promise<void> {
  if (!place || !selectMatches) return;
  await saveTable(`${fileName(shownPath(place.address.path))}.csv`, (...output) =>
    exportMatches(observer, { ...selectMatches(place.address), sort }, ...output),
  );
}
