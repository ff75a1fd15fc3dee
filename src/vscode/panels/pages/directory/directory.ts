import { type Address, child, containsAddress, formatAddress } from "../../../../core/address";
import { render, type Text, text } from "../../../../core/text";
import type { DiskSnapshot } from "../../../../features/disk-usage/disk-task";
import { diskUsage as feature } from "../../../../features/features";
import type { Frame } from "../../../../webview/panel/protocol/messages";
import { localize } from "../../../localize";
import { copy } from "../../../notifications";
import { openDocument, PREVIEW, SHOW_ROWS, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel } from "../../frame/feature";
import { NO_ROWS } from "../../frame/kind";
import type { Panels } from "../../frame/panels";
import type { PageTab, TabbedKind } from "../../frame/tabs/select-tab";
import { createFilesTab } from "./files-tab";
import { GO_UP, writeHeading } from "./heading";
import { copyPath, listOffers, type OfferContext } from "./offers";
import { createOpenFilesTab } from "./open-files-tab";
import { DirectoryReading, type DirectorySnapshot, type DirectoryStart, hasData, TABS } from "./reading";
import { SizeRequests } from "./size-requests";

/** The page of a directory. Its feature keeps the ID of Disk Usage, which commands and stored tabs contain. */
export function activateDirectory(context: FeatureContext): void {
  const sizes = new SizeRequests();
  const panels: Panels<DirectorySnapshot> = addPanel(context, feature, {
    kind: createPage({ ...context, showTab: (directory, tab) => panels.show(directory, { tab }) }, sizes, (from, to) =>
      panels.navigate(from, to),
    ),
    noConnection: text("No profile has an HDFS connection."),
    flagged(flags, directory) {
      if (!flags.includes(PREVIEW)) sizes.request(directory);
      return { tab: flags.includes(SHOW_ROWS) ? TABS.rows : TABS.files };
    },
  });
}

/** Its rows, details and exports come from `createGrid`. */
const createGridTab = (id: string, label: Text, body: Frame["body"]): PageTab<DirectorySnapshot> => ({
  id,
  label,
  frame: () => ({ body, columns: [], actions: [], noRows: "" }),
  table: async ({ takenAt }) => ({ ...NO_ROWS, takenAt }),
  details: () => undefined,
  exported: () => ({ header: [], lines: [] }),
});

const DATA_TABS = [
  createGridTab(TABS.rows, text("Rows"), "grid"),
  createGridTab(TABS.fields, text("Fields"), "gridFields"),
];

function createPage(
  context: OfferContext,
  sizes: SizeRequests,
  navigate: (from: Address, to: Address) => boolean,
): TabbedKind<DirectorySnapshot> {
  const { services, editor, reveal } = context;
  /** Passes measurements from a directory's page to that of the next directory, by its address. */
  const starts = new Map<string, DirectoryStart>();
  const goTo = (from: Address, to: Address, start: DirectoryStart = {}): void => {
    starts.set(formatAddress(to), start);
    if (!navigate(from, to)) starts.delete(formatAddress(to));
  };
  const goUp = (from: Address, depth: number, snapshot?: DirectorySnapshot): void => {
    const { path } = child(from);
    const start = path.slice(depth).reduce<DiskSnapshot | undefined>((below) => below?.parent, snapshot);
    goTo(from, { ...from, path: path.slice(0, depth) }, { ...start, wantsSizes: snapshot?.wantsSizes });
  };
  return {
    id: feature.id,
    title: text("Directory"),
    onePer: "address",
    subscribe(directory, { listener }) {
      const key = formatAddress(directory);
      const start = { wantsSizes: sizes.take(directory), ...starts.get(key) };
      starts.delete(key);
      const edits = editor.onDidEdit((changed) => {
        reading.showEdited(changed);
        // The grid follows only its own address, but its rows also come from subdirectories.
        const inside = changed.filter((one) => containsAddress(directory, one)).map((one) => formatAddress(one));
        if (inside.length && !inside.includes(key)) services.documents.refresh(toUri(directory));
      });
      const reading: DirectoryReading = new DirectoryReading(services.observer, directory, listener, start, () => {
        edits.dispose();
        forget();
      });
      const forget = sizes.add(directory, reading);
      return reading;
    },
    async createGrid(directory, post) {
      const { DataFileView } = await import("../../../data/data-view");
      return new DataFileView(
        toUri(directory),
        services,
        post,
        text("The Files tab lists what the directory contains."),
      );
    },
    listTabs: (_directory, snapshot) => [
      createFilesTab(snapshot),
      ...DATA_TABS.map((tab) => ({ ...tab, isHidden: !hasData(snapshot) })),
      createOpenFilesTab(snapshot),
    ],
    addHeading(frame, reader, directory, snapshot) {
      const offers = listOffers(context, directory, snapshot).map(({ id, label, icon, isButton }) => ({
        id,
        label: render(label, reader),
        icon,
        hasLabel: isButton,
      }));
      const buttons = offers.filter(({ hasLabel }) => hasLabel);
      const menu = offers.filter(({ hasLabel }) => !hasLabel);
      return {
        ...frame,
        updates: "onRequest",
        heading: { ...writeHeading(reader, directory, snapshot), buttons, menu },
      };
    },
    async act(action, row, directory, snapshot) {
      const address = child(directory, ...row.split("/"));
      const command = snapshot?.openFiles?.value?.command;
      if (action.startsWith(GO_UP)) goUp(directory, Number(action.slice(GO_UP.length)), snapshot);
      else if (action === "measure") snapshot?.reading.measure();
      else if (action === "copyCommand" && command) await copy(command, localize(text("Copied")));
      else if (row === "")
        await listOffers(context, directory, snapshot)
          .find(({ id }) => id === action)
          ?.run();
      else if (action === "enter") goTo(directory, address, { parent: snapshot, wantsSizes: snapshot?.wantsSizes });
      else if (action === "open") await openDocument(toUri(address));
      else if (action === "reveal") await reveal(address);
      else if (action === "copyPath") await copyPath(address);
    },
  };
}
