// What can be done with a key, a file, a topic or any other row of a server. `npm run manifest` writes the menus of the
// trees from this list, and pages build theirs from it (`page-menu.ts`). Both then run the same command.
import { CONNECTION_KIND, type System } from "../../core/contract/system";
import { type Feature, features, findTreeRows, listShortcuts } from "../../features/features";
import { systems } from "../../systems/index";
import { OPEN_CONSOLE } from "../console/console-ids";
import { TRANSFERS } from "../transfer/transfer-rows";
import { ANY_NODE, type RowFilter } from "../tree/context-value";

/** A command on the rows that its filter selects. The command's title is its label. */
export interface RowAction extends RowFilter {
  /** The ID of the command, without `clusterObserver.`. */
  readonly command: string;
  /** Its section and position in the menu, as VS Code writes them: `2_copy@1`. Without it, it is only a button. */
  readonly group?: string;
  /** Its position among the buttons of a tree's row. */
  readonly button?: number;
  /** The ID of the only system that has it. */
  readonly system?: string;
  /** The tree offers it only while this context key is set. */
  readonly when?: string;
  /** True if it takes several rows at once. */
  readonly many?: boolean;
  /** True if a click on the tree's row opens the same page, so that only the menus of pages need it. */
  readonly repeatsClick?: boolean;
}

const ANY_ROW = [ANY_NODE, CONNECTION_KIND];
/** Beside “Open as Table”, a bare “Open” would not say what it opens. */
const TABLES = ["tabular", "entries:offered"];

const listKinds = (select: (system: System) => readonly string[] | undefined): string[] =>
  systems.flatMap((system) => select(system) ?? []);

const listCompareActions = (rows: RowFilter): readonly RowAction[] => [
  { ...rows, command: "compare", group: "3_compare@0" },
  { ...rows, command: "selectForCompare", group: "3_compare@1" },
  { ...rows, command: "compareWithSelected", group: "3_compare@2", when: "compareFrom" },
];

const COMMON_ACTIONS: readonly RowAction[] = [
  {
    command: "open",
    button: 1,
    has: ["readable"],
    lacks: [...TABLES, ...listKinds(({ menus }) => menus?.withoutOpenButton)],
  },
  { command: "open", group: "1_open@1", has: ["readable"], lacks: TABLES },
  { command: "openAsJson", group: "1_open@1", has: ["readable", "entries:offered"] },
  { command: "openToSide", group: "1_open@2", has: ["readable"] },
  { command: "decodeAs", group: "1_open@3", has: ["bytes"] },
  { command: "decodeAs", group: "1_open@3", on: listKinds(({ menus }) => menus?.decodable) },
  { command: "openSchema", group: "1_open@4", has: ["schema"] },
  { command: "openAsHex", group: "1_open@5", has: ["bytes"] },
  { command: "openAsTable", group: "1_open@6", has: ["tabular"] },
  { command: "addSparkCheckpoint", group: "1_panel@8", has: ["expandable", "tabular"] },
  {
    command: "markNow",
    group: "1_panel@9",
    on: [CONNECTION_KIND, ...listKinds(({ offers }) => offers?.search?.marked ?? offers?.search?.menu)],
  },
  { command: "copyValue", group: "2_copy@0", has: ["copyable"] },
  { command: "copyName", group: "2_copy@1" },
  { command: "copyAddress", group: "2_copy@2", on: ANY_ROW },
  { command: "copyLink", group: "2_copy@3", on: ANY_ROW },
  { command: "addFavorite", group: "2_copy@4", on: ANY_ROW },
  { command: "findInWorkspace", group: "2_copy@5", on: listKinds(({ names }) => names?.kinds) },
  ...listCompareActions({ has: ["readable"] }),
  ...listCompareActions({ has: ["tabular"], lacks: ["readable"] }),
];

const EDIT_GROUPS = ["create", "change", "transfer", "remove"] as const;

/** The edits and transfers of a system. In a read-only profile, “Allow Editing…” replaces those that write. */
function listEditActions({ id: system, edits = [] }: System): RowAction[] {
  const actions = [
    ...edits.map(({ id, on, reads, group, onlyInTrash, many }, index) => ({
      command: `${system}.${id}`,
      group: `7_${EDIT_GROUPS.indexOf(group)}${group}@${index}`,
      on,
      has: [...(onlyInTrash ? ["trashed"] : []), ...(reads ? [] : ["editable"])],
      many,
    })),
    ...TRANSFERS.filter((one) => one.system === system).map(({ id, on, many }, index) => ({
      command: `${system}.${id}`,
      group: `7_2transfer@${edits.length + index}`,
      on,
      has: id === "importItems" ? ["editable"] : [],
      many,
    })),
  ];
  const changed = new Set(actions.flatMap(({ on, has }) => (has.includes("editable") ? on : [])));
  return [...actions, { command: "allowEditing", group: "7_9allow@1", on: [...changed], lacks: ["editable"] }];
}

/** The actions that open the page of a feature, and those that watch or change its items. */
export function listFeatureActions(feature: Feature, system: System): RowAction[] {
  const { id, show, showRow: command = show, menuOrder, needsRow, inline, watches, edits = {} } = feature;
  const offer = system.offers?.[id];
  if (!offer || feature.perProfile) return [];
  const { row, list } = findTreeRows(feature, system) ?? {};
  const group = `1_panel@${menuOrder}`;
  const on = [CONNECTION_KIND, row, list, ...offer.menu].filter((kind) => kind !== undefined);
  const ifMarked = (own: string | undefined, mark: string, section: string) =>
    own && row && { command: own, group: section, on: [row], has: [`${id}:${mark}`] };
  const changes = system.id === (feature.editSystem ?? system.id) ? Object.keys(edits) : [];
  return [
    row && list && { command, button: 2, on: [row, list] },
    !needsRow && { command, group, on, ...(inline && { button: 1 }) },
    offer.onMarkedRows && {
      command,
      group,
      has: [`${id}:offered`],
      repeatsClick: needsRow,
      ...(offer.onMarkedRows !== "menu" && { button: 2 }),
    },
    ...listShortcuts(feature, [system]).map(
      ({ id: own, rows }) =>
        rows && {
          command: own,
          group,
          repeatsClick: rows.repeatsClick,
          on: [...rows.places, ...rows.lists],
          ...(rows.icon && { button: 1 }),
        },
    ),
    ifMarked(watches?.watch, "unwatched", "1_panel@2"),
    ifMarked(watches?.unwatch, "watched", "1_panel@2"),
    ...changes.map((change) => ifMarked(change, "edit", "7_edit@1")),
  ].filter((action) => typeof action === "object");
}

const listSystemActions = (system: System): RowAction[] => [
  ...(system.loadConsole
    ? [{ command: OPEN_CONSOLE, group: "1_panel@8", on: [CONNECTION_KIND, ...(system.menus?.console ?? [])] }]
    : []),
  ...listCompareActions({ on: system.menus?.compared ?? [], lacks: ["readable"] }),
  ...listEditActions(system),
  ...features.flatMap((feature) => listFeatureActions(feature, system)),
];

export const ROW_ACTIONS: readonly RowAction[] = [
  ...COMMON_ACTIONS,
  ...systems.flatMap((system) => listSystemActions(system).map((action) => ({ ...action, system: system.id }))),
].filter(({ on }) => on?.length !== 0);
