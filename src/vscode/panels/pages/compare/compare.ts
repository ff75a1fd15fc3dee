// Compare With…: it chooses the second place, and opens the page of the differences, or the diff editor for single items.
import type { Uri } from "vscode";
import type { Address } from "../../../../core/address";
import { notAnAddress } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { mapPair, SIDES } from "../../../../features/compare/difference";
import { assertComparable, findSharedParts } from "../../../../observer/compare/subject";
import { isLocalAddress } from "../../../../observer/local-files/addresses";
import type { FeatureContext } from "../../frame/context";
import type { PanelKind } from "../../frame/kind";
import { Panels } from "../../frame/panels";
import { TableWriter } from "../../frame/table-writer";
import { ACTIONS, buildFrame, buildTable, exportDifferences, identifyDifference } from "./difference-rows";
import { type OpenContext, openDifference, openSide, showDiff, showSettings } from "./open-difference";
import { pickOther } from "./pick-other";
import { Places, readPageAddress, toPageAddress, toPlace, toPlaceUri } from "./places";
import { type ComparisonSnapshot, openComparison } from "./reading";

/** Every panel has an interval, although this one never polls. */
const INTERVAL_MS = 1_000;

export function activateCompare(feature: FeatureContext, showSearch: OpenContext["showSearch"]) {
  const places = new Places(feature.services);
  const context: OpenContext = { ...feature, places, showSearch };
  const panels = new Panels(createKind(context), feature, () => INTERVAL_MS);
  feature.addRestorer("compare", (panel, state) => panels.restore(panel, state));
  feature.extension.subscriptions.push(panels, places);

  async function open(one: Uri, other: Uri): Promise<void> {
    const [a, b] = [one, other].map(toPlace);
    if (!a || !b) return showDiff(context, one, other);
    const subjects = await places.findSubjects({ a, b }, new AbortController().signal);
    const parts = findSharedParts(subjects);
    const hasDocuments = SIDES.every((side) => subjects[side].node?.readable);
    if (parts.includes("value") || (!parts.length && hasDocuments)) return showDiff(context, one, other);
    assertComparable(subjects);
    panels.show(toPageAddress({ a, b }));
  }

  /** @param selected What “Select for Compare” has chosen. */
  async function compareWith(uri: Uri, selected: Uri | undefined): Promise<void> {
    const place = toPlace(uri);
    if (!place) throw notAnAddress(uri.toString());
    const chosen = await pickOther(feature.services, places, place, selected && toPlace(selected));
    if (chosen) await open(toPlaceUri(chosen.a), toPlaceUri(chosen.b));
  }

  return { open, compareWith };
}

function createKind(context: OpenContext): PanelKind<ComparisonSnapshot> {
  const { places } = context;
  const name = (page: Address) => places.name(readPageAddress(page));
  return {
    id: "compare",
    title: text("Compare"),
    onePer: "address",
    subjectAt: (page) => Object.values(name(page)).join(" ↔ "),
    listProfiles: (page) =>
      Object.values(readPageAddress(page)).flatMap((place) => (isLocalAddress(place) ? [] : place.profile)),
    subscribe: (page, { listener }) => openComparison(places, readPageAddress(page), listener),
    frame: (reader, page, snapshot) => buildFrame(new TableWriter(reader), name(page), snapshot),
    table: (snapshot, { reader }) => buildTable(new TableWriter(reader), snapshot),
    details: () => undefined,
    exported: exportDifferences,
    async act(action, row, _page, snapshot) {
      if (!snapshot) return;
      const { subjects, differences, reading } = snapshot;
      if (action === ACTIONS.readRest) return reading.readRest();
      if (action === ACTIONS.readValues) return reading.readValues();
      const addresses = mapPair(subjects, ({ address }) => address);
      if (action === ACTIONS.diff && subjects.a.kind !== "files") return showSettings(context, addresses);
      if (action === ACTIONS.diff) return showDiff(context, toPlaceUri(addresses.a), toPlaceUri(addresses.b));
      const difference = differences.find((one) => identifyDifference(one) === row);
      const side = SIDES.find((one) => ACTIONS[one] === action);
      if (difference)
        await (side ? openSide(context, subjects, difference, side) : openDifference(context, subjects, difference));
    },
  };
}
