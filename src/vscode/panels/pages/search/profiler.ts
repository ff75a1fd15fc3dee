// The Search panel at the address of a profiler: its confirmation, and what replaces the rows and actions of a search.
import { l10n } from "vscode";
import type { Address } from "../../../../core/address";
import type { ProfilerOffer } from "../../../../core/contract/system";
import { hitId } from "../../../../features/search/kept-hits";
import { findSystem } from "../../../../systems/index";
import { localize } from "../../../localize";
import { confirm, copy } from "../../../notifications";
import type { Services } from "../../../services";
import { openDocument, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import type { PanelKind } from "../../frame/kind";
import { confirmProfiling } from "../monitors/profiler-consent";
import { commandDetails, commandFrame, commandTable } from "./command-rows";
import type { PlacesSnapshot } from "./panel-search";

export const findProfiler = ({ observer }: Services, address: Address): ProfilerOffer | undefined =>
  findSystem(observer.connection(address)?.system ?? "")?.offers?.search?.profilerAt?.(address);

/** Says what a profiler costs. False if the user declines. */
export async function confirmProfiler({ services, extension }: FeatureContext, address: Address): Promise<boolean> {
  const offer = findProfiler(services, address);
  const profile = services.profiles.byId(address.profile);
  if (!offer || !profile) return false;
  const question = profile.production
    ? l10n.t("Start the profiler in the production profile {0}?", profile.name)
    : l10n.t("Start the profiler in {0}?", profile.name);
  return confirmProfiling(extension.globalState, profile.production, () =>
    confirm(question, localize(offer.cost), l10n.t("Start Profiler")),
  );
}

export function withProfilers(
  search: PanelKind<PlacesSnapshot>,
  { services }: FeatureContext,
): PanelKind<PlacesSnapshot> {
  const find = (snapshot: PlacesSnapshot | undefined, id: string) => snapshot?.hits.find((hit) => hitId(hit) === id);
  return {
    ...search,
    needsRequest: (address) => findProfiler(services, address) !== undefined,
    frame(reader, address, snapshot, choices) {
      const frame = search.frame(reader, address, snapshot, choices);
      return findProfiler(services, address) ? { ...commandFrame(reader, snapshot), heading: frame.heading } : frame;
    },
    table(snapshot, view) {
      const offer = findProfiler(services, view.connection);
      return offer ? commandTable(snapshot, view, offer) : search.table(snapshot, view);
    },
    details(snapshot, id, view) {
      const offer = findProfiler(services, view.connection);
      if (!offer) return search.details(snapshot, id, view);
      const hit = find(snapshot, id);
      return hit && commandDetails(hit, view.reader, offer);
    },
    async act(action, id, address, snapshot, reader) {
      if (!findProfiler(services, address)) return search.act(action, id, address, snapshot, reader);
      const { keyAddress, line } = find(snapshot, id)?.command ?? {};
      if (action === "openKey" && keyAddress) await openDocument(toUri(keyAddress));
      else if (action === "copyCommand" && line) await copy(line, l10n.t("Command copied"));
    },
  };
}
