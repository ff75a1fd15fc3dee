import { type Address, child, formatAddress, segmentText, toParentAddress } from "../../../core/address";
import { text } from "../../../core/text";
import { createDiskTask, type DiskSnapshot } from "../../../features/disk-usage/disk-task";
import { Measurement } from "../../../features/disk-usage/measurement";
import { diskUsage as feature } from "../../../features/features";
import { PausableScan } from "../../../features/pausable-scan";
import { localize } from "../../localize";
import { copy } from "../../notifications";
import type { FeatureContext } from "../context";
import { addPanel } from "../feature";
import type { PanelKind } from "../kind";
import { diskDetails, exportedDiskUsage } from "./disk-details";
import { diskFrame, diskTable, listDiskMatches } from "./disk-rows";

/** The time between two updates of the panel during a scan. */
const UPDATE_INTERVAL_MS = 500;

/** The Disk Usage panel: which children of a directory take the most space. */
export function activateDiskUsage(context: FeatureContext): void {
  const panels = addPanel(context, feature, {
    kind: diskUsagePanel(context, (from, to): boolean => panels.navigate(from, to)),
    noConnection: text("No profile has an HDFS connection."),
  });
}

function diskUsagePanel(
  { services: { observer }, reveal }: FeatureContext,
  navigate: (from: Address, to: Address) => boolean,
): PanelKind<DiskSnapshot> {
  const source = observer.diskUsage;
  /** passes measurements from a directory's scan to that of the next directory, by its address */
  const starts = new Map<string, Partial<DiskSnapshot>>();
  const goTo = (from: Address, to: Address, start: Partial<DiskSnapshot> = {}): void => {
    starts.set(formatAddress(to), start);
    if (!navigate(from, to)) starts.delete(formatAddress(to));
  };
  return {
    id: feature.id,
    title: text("Disk Usage"),
    perAddress: true,
    gone: text("This entry is no longer in the list."),
    frame: diskFrame,
    subscribe(directory, { listener }) {
      const key = formatAddress(directory);
      const start = starts.get(key);
      starts.delete(key);
      const createTask = (from: Partial<DiskSnapshot> = {}) =>
        createDiskTask({ ...from, measurement: from.measurement ?? new Measurement(source, directory) });
      return new PausableScan({ createTask, task: createTask(start), listener, updateIntervalMs: UPDATE_INTERVAL_MS });
    },
    table: diskTable,
    details: diskDetails,
    exported: exportedDiskUsage,
    listMatches: listDiskMatches,
    async act(action, name, directory, snapshot) {
      const parent = toParentAddress(directory);
      if (action === "up" && parent) return goTo(directory, parent, snapshot?.parent);
      if (!snapshot?.measurement.rows.has(name)) return;
      const address = child(directory, name);
      if (action === "enter") goTo(directory, address, { parent: snapshot });
      else if (action === "reveal") await reveal(address);
      else if (action === "copyPath")
        await copy(`/${address.path.map(segmentText).join("/")}`, localize(text("Path copied")));
    },
  };
}
