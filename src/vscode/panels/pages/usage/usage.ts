import { type Address, child } from "../../../../core/address";
import type { Edit } from "../../../../core/contract/edit";
import { text } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { usage as feature } from "../../../../features/features";
import { PausableScan } from "../../../../features/pausable-scan";
import { compileFilter } from "../../../../features/search/filter";
import { type UsageSnapshot, UsageTask } from "../../../../features/usage/usage-task";
import { findSystem } from "../../../../systems/index";
import type { SearchChoices } from "../../../../webview/panel/protocol/search";
import { EVERYTHING } from "../../../../webview/panel/search/choices";
import { openDocument, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel } from "../../frame/feature";
import type { PanelKind } from "../../frame/kind";
import type { Panels } from "../../frame/panels";
import { editMatches } from "../search/actions/edit-matches";
import { describeFacets, searchLastingKeys } from "./lasting-keys";
import { exportedUsage, usageDetails } from "./usage-details";
import { FIND_LASTING, keyAt, keysOfSum, listUsageMatches, usageFrame, usageTable } from "./usage-rows";

/** The time between two updates of the panel during a scan. */
const UPDATE_INTERVAL_MS = 1_000;

type ShowSearch = (address: Address, search: SearchChoices) => void;

/** The Keys panel: what takes the memory of a server, what never expires, and what nobody uses. */
export function activateUsage(context: FeatureContext, showSearch: ShowSearch): void {
  const panels: Panels<UsageSnapshot> = addPanel(context, feature, {
    kind: usagePanel(context, () => panels, showSearch),
    pickTitle: text("Analyze Keys"),
    noConnection: text("No profile has a connection whose keys can be analyzed."),
  });
}

function usagePanel(
  { services: { observer }, reveal, editor }: FeatureContext,
  getPanels: () => Panels<UsageSnapshot>,
  showSearch: ShowSearch,
): PanelKind<UsageSnapshot> {
  const keyAddress = ({ table, top }: UsageSnapshot, id: string): Address | undefined => {
    const index = keyAt(table, id);
    return index === undefined ? undefined : child(top, table.nameAt(index));
  };
  /** what the profile allows to do with a key */
  const editsAt = (address: Address): readonly Edit[] => {
    const { profile, system = "" } = observer.connection(address) ?? {};
    const { edits = [], offers } = findSystem(system) ?? {};
    const kind = offers?.usage?.keyKind;
    return profile?.access === "edit" && kind ? edits.filter(({ on }) => on.includes(kind)) : [];
  };
  return {
    id: feature.id,
    title: inSense("list", text("Keys")),
    // The analysis of a Redis connection covers one database.
    scopeOf: ({ top }, { path }) => (path.length ? undefined : top),
    onePer: "address",
    gone: text("This key is no longer in the list."),
    frame: (reader, address, snapshot, choices) => usageFrame(reader, editsAt(address), snapshot, choices),
    subscribe: (address, { listener }) => {
      const createTask = () => new UsageTask((...request) => observer.measureKeys(...request), address);
      return new PausableScan({ createTask, listener, updateIntervalMs: UPDATE_INTERVAL_MS });
    },
    table: usageTable,
    details: usageDetails,
    exported: exportedUsage,
    listMatches: listUsageMatches,
    async act(action, id, address, snapshot) {
      if (!snapshot) return;
      const choices = keysOfSum(snapshot.table, id);
      if (action === "keysOf" && choices) return getPanels().show(address, choices);
      if (action === FIND_LASTING && choices) {
        const { place, conditions } = searchLastingKeys(address, snapshot.top, choices);
        return showSearch(place, { ...EVERYTHING, conditions });
      }
      const key = keyAddress(snapshot, id);
      if (!key) return;
      if (action === "open") await openDocument(toUri(key));
      else if (action === "reveal") await reveal(key);
    },
    async wrapItemEdit(run) {
      const page = getPanels().active;
      if (await run()) page?.refresh();
    },
    async actOnAll(action, ids, snapshot) {
      const keys = ids.flatMap((id) => keyAddress(snapshot, id) ?? []);
      const edit = editsAt(snapshot.top).find(({ id }) => id === action);
      if (!edit?.onMatches || !keys.length) return;
      // The analysis may be old, so a key whose type or expiry no longer passes the filter is left alone.
      const page = getPanels().active;
      const expression = describeFacets(page?.chosen.facets ?? {});
      const source = editMatches(observer, {
        place: snapshot.top,
        test: expression ? { filter: compileFilter({ expression }), readsValues: false } : undefined,
        accepts: edit.onMatches.accepts,
        rows: keys,
        takesAll: false,
        readAgain: () => page?.refresh(),
      });
      await editor.run(edit, [snapshot.top], {}, source);
    },
  };
}
