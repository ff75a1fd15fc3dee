// Generates `contributes` and `activationEvents` of package.json, the texts of fields in package.nls, and tables of the
// manual from the systems and features. `npm run manifest` writes; a test checks that nothing is left to write.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Edit } from "../src/core/contract/edit";
import type { System } from "../src/core/contract/system";
import { findFixedPath } from "../src/core/contract/system";
import { RECORDS_FILE_ENDING } from "../src/core/input/records-file-name";
import { fill, inEnglish, type LocaleContext, render } from "../src/core/text";
import { BASELINE_FILES, buildSchema } from "../src/features/changes/baseline/schema";
import { PANEL_IDS } from "../src/features/features";
import { systems } from "../src/systems/index";
import { SEARCH_JOB_IDS, SEARCH_JOBS } from "../src/vscode/command-kit/search-jobs";
import { CONSOLE_LANGUAGE, OPEN_CONSOLE, RUN_LINES } from "../src/vscode/console/console-ids";
import { OWN_LANGUAGES, SAVE_SETTINGS } from "../src/vscode/documents/save-settings";
import { PROFILE_YELLOW } from "../src/vscode/theme-color";
import { TRANSFERS } from "../src/vscode/transfer/transfer-rows";
import { withAliases } from "./manifest/aliases";
import { withButtonCommands } from "./manifest/buttons";
import { configuration, fieldWords, profileWords, ruleWords } from "./manifest/configuration";
import {
  CONSOLE_COMMANDS,
  CONSOLE_CONDITIONS,
  CONSOLE_GRAMMARS,
  CONSOLE_LANGUAGES,
  CONSOLE_SETTINGS,
  IN_CONSOLE,
  LUA_FILE_ITEM,
} from "./manifest/console";
import { IN_DRAFT, IN_OTHER_DRAFT, IN_RECORD_DRAFT, IN_RECORDS_FILE } from "./manifest/drafts";
import { type Entry, ID, IN_TREE, item, rowOfSystem, toKeyPrefix } from "./manifest/entry";
import {
  FEATURE_COMMANDS,
  FEATURE_ROW_COMMANDS,
  FEATURE_VIEW_COMMANDS,
  featureCategory,
  featurePaletteItems,
  featureProfileItems,
  featureRowItems,
  featureTitleItems,
  IN_PREVIEW,
  IN_SHARED_PANEL,
  SHORTCUTS,
} from "./manifest/features";
import { withFolding } from "./manifest/folding";
import { keybindings, TREE_KEYS } from "./manifest/keybindings";
import { rowActionItems } from "./manifest/rows";
import { SCHEMA_CATEGORY, SCHEMA_COMMANDS, SCHEMA_FILE_ITEMS, SCHEMA_PALETTE_ITEMS } from "./manifest/schemas";
import { submenus, withSubmenus } from "./manifest/submenus";
import { views, walkthrough } from "./manifest/views";
import { GENERATED_PARTS, withGeneratedPart } from "./manual/generated-pages";

/** Commands of the palette: id → icon. Their titles are `command.<id>` of package.nls.json. */
const COMMANDS: Readonly<Record<string, string | undefined>> = {
  addProfile: "add",
  addConnection: "add",
  importConnections: "desktop-download",
  findProjectServers: undefined,
  editProfile: "edit",
  removeProfile: "trash",
  testConnection: "debug-start",
  connect: "plug",
  disconnect: "debug-disconnect",
  setPassword: "key",
  lookOnLocalhost: "search",
  openProfilesSetting: "settings-gear",
  refresh: undefined,
  clearFilter: undefined,
  refreshAll: "refresh",
  goToAddress: undefined,
  openName: undefined,
  moreCommands: undefined,
  copySearchLink: undefined,
  copySearchCommand: undefined,
  addSearchFavorite: "star-empty",
  keepPanelOpen: "pin",
  showLog: undefined,
  openManual: undefined,
  reportProblem: undefined,
  showSent: "list-ordered",
  refreshDocument: "refresh",
  follow: "pulse",
  stopFollowing: "debug-pause",
  openAsHex: undefined,
  openSchema: undefined,
  decodeAs: undefined,
  openAsTable: "table",
  revealInView: undefined,
  switchDocumentProfile: undefined,
  copyValue: undefined,
  selectForCompare: undefined,
  compareWithSelected: undefined,
  allowEditing: "unlock",
  allowAgents: undefined,
  allowRelays: undefined,
  copyMcpConfiguration: undefined,
  produceDraft: "play",
  sendDraft: "play",
  resetDraft: "discard",
  changeDraftTopic: "arrow-swap",
  removeDraftFailureHeaders: undefined,
  saveDraftToFile: undefined,
  produceFile: "play",
  produceEntry: undefined,
  selectFileConnection: undefined,
  askBeforeSending: undefined,
  runTaskAndShowChanges: "play",
  showChangesOfEachRun: undefined,
  markNow: "bookmark",
  markAndAsk: undefined,
  showChanges: "diff",
  clearMark: undefined,
  saveCheckpoint: undefined,
  restoreCheckpoint: undefined,
  restoreAndRunAgain: undefined,
  deleteCheckpoints: undefined,
  undoEdit: undefined,
  deleteUndoCopies: undefined,
  compare: undefined,
  ...Object.fromEntries(SEARCH_JOB_IDS.map((id) => [id, undefined])),
  ...CONSOLE_COMMANDS,
  ...SCHEMA_COMMANDS,
  ...FEATURE_COMMANDS,
  ...FEATURE_VIEW_COMMANDS,
  showServer: "dashboard",
};

/** Commands that only make sense on a row. */
const ROW_COMMANDS: Readonly<Record<string, string | undefined>> = {
  open: "go-to-file",
  openAsJson: undefined,
  openFolder: undefined,
  openToSide: "split-horizontal",
  refreshNode: "refresh",
  copyName: undefined,
  copyAddress: undefined,
  copyLink: undefined,
  findInWorkspace: undefined,
  addSparkCheckpoint: undefined,
  addFavorite: undefined,
  removeFavorite: "close",
  renameFavorite: undefined,
  openFavorite: undefined,
  acceptOffer: undefined,
  dismissOffer: "close",
  copyPortsLine: undefined,
  showContainers: undefined,
  loadMore: undefined,
  resume: "debug-continue",
  pause: "debug-pause",
  retry: "refresh",
  filterOf: undefined,
  explain: undefined,
  showTrouble: undefined,
  openPart: undefined,
  openLink: undefined,
  fillIn: undefined,
  rememberFormat: undefined,
  showBytes: undefined,
  ...Object.fromEntries(Object.keys(TREE_KEYS).map((id) => [id, undefined])),
  ...FEATURE_ROW_COMMANDS,
};

/** Commands that are too rare for the palette, or that its “Refresh” stands for. Menus and buttons have them. */
const MENU_ONLY = ["showSent", "refreshAll", "refreshDocument"];

const FILTER_COMMANDS: Readonly<Record<string, string>> = { filter: "filter", clearFilter: "clear-all" };

const editKey = (system: System, edit: Edit): string => `edit.${system.id}.${edit.id}`;

const filterKey = (system: System): string => `filter.${system.id}`;

const filterWords = (reader: LocaleContext): Record<string, string> =>
  Object.fromEntries(systems.map((system) => [filterKey(system), render(system.filter, reader)] as const));

const editWords = (reader: LocaleContext): Record<string, string> =>
  Object.fromEntries(
    systems.flatMap((system) =>
      (system.edits ?? []).map((edit) => [editKey(system, edit), render(edit.title, reader)] as const),
    ),
  );

const IS_READ_ONLY = "!(viewItem =~ / editable\\b/)";

const CATEGORY = "Cluster Observer";

function command(id: string, icon: string | undefined, title = `%command.${id}%`, category = findCategory(id)): Entry {
  return {
    command: `${ID}.${id}`,
    title,
    category,
    ...(icon ? { icon: `$(${icon})` } : {}),
  };
}

/** The palette sorts by category and title: what belongs to a system is found under its name. */
function commands(): Entry[] {
  const perSystem = systems.flatMap((system) => [
    ...Object.entries(FILTER_COMMANDS).map(([id, icon]) =>
      command(`${system.id}.${id}`, icon, id === "filter" ? `%${filterKey(system)}%` : `%command.${id}%`),
    ),
    ...listToggleCommands(system).map((id) => command(id, undefined, undefined, system.title)),
    ...system.goTo.map((way) => command(`${system.id}.${way.id}`, way.canFilter ? "filter" : "go-to-search")),
    ...Object.keys(system.menus?.fixedRows ?? {}).map((id) => command(`${system.id}.${id}`, undefined)),
    ...(system.edits ?? []).map((edit) => command(`${system.id}.${edit.id}`, undefined, `%${editKey(system, edit)}%`)),
  ]);
  return [
    ...Object.entries({ ...COMMANDS, ...ROW_COMMANDS }).map(([id, icon]) => command(id, icon)),
    ...SHORTCUTS.map(({ id, rows }) => command(id, rows?.icon, `%shortcut.${id}%`)),
    ...perSystem,
    ...TRANSFERS.map(({ system, id }) => command(`${system}.${id}`, undefined, `%command.${id}%`)),
  ];
}

function findCategory(id: string): string {
  // Its title in the palette names the system.
  if (id === OPEN_CONSOLE) return CATEGORY;
  if (id in SCHEMA_COMMANDS) return SCHEMA_CATEGORY ?? CATEGORY;
  return featureCategory(id) ?? systems.find((system) => id.startsWith(`${system.id}.`))?.title ?? CATEGORY;
}

/** The ID of the “Go to” command that also filters. */
const findFilterBox = ({ goTo }: System): string | undefined => goTo.find(({ canFilter }) => canFilter)?.id;

/** The commands that switch a setting of a system. */
const listToggleCommands = ({ id, settings = [] }: System): string[] =>
  settings.flatMap(({ toggle }) => (toggle === undefined ? [] : `${id}.${toggle}`));

function menus(): Record<string, Entry[]> {
  const row = (pattern: string) => `${IN_TREE} && viewItem =~ /${pattern}/`;
  const profileRow = row("^profile ");
  const savedProfileRow = row("^profile (?!running)");
  const document = "resourceScheme == cluster";
  const hasBytes = `resourceScheme =~ /^cluster-(hex|decoded)$/ || (${document} && ${ID}.hasBytes)`;
  const asTable = `activeCustomEditorId =~ /^${ID}\\./`;
  const hexable = `${document} && (${ID}.hasBytes || ${asTable})`;
  const readable = "resourceScheme =~ /^cluster(-decoded)?$/";
  const anyDocument = "resourceScheme =~ /^cluster(-hex|-decoded)?$/";
  const inSearch = `${IN_SHARED_PANEL} && ${ID}.panelKind == search`;
  const senders = Object.entries({
    produceDraft: IN_RECORD_DRAFT,
    sendDraft: IN_OTHER_DRAFT,
    produceFile: IN_RECORDS_FILE,
  });
  const followable = `${anyDocument} && !activeCustomEditorId && !${ID}.isFollowing`;
  const followed = `${anyDocument} && ${ID}.isFollowing`;
  const dataFile = `resourceExtname =~ /^\\.(${DATA_FILES.join("|")})$/i`;
  // Hive and Flink write files without an extension.
  const textTable =
    "resourceFilename =~ /^[^.]+$|\\.(csv|tsv|psv|tab|txt|dat|json|jsonl|ndjson|seq|gz|zst|bz2|lz4|snappy|deflate)$/i";
  const localTable = `resourceScheme =~ /^(file|vscode-remote)$/ && ${textTable}`;
  const tabular = `(${document} && ${ID}.hasBytes) || (${localTable} && !activeCustomEditorId)`;
  const inCode = `${ID}.hasConnections && !(resourceScheme =~ /^cluster/)`;
  return {
    commandPalette: withFolding([
      ...[...Object.keys(ROW_COMMANDS), ...MENU_ONLY].map((id) => ({ command: `${ID}.${id}`, when: "false" })),
      { command: `${ID}.clearMark`, when: `${ID}.canClearMark` },
      { command: `${ID}.markAndAsk`, when: `${ID}.hasTraceAnswers` },
      { command: `${ID}.openName`, when: `${ID}.hasConnections && editorIsOpen` },
      { command: `${ID}.openAsHex`, when: hexable },
      { command: `${ID}.openSchema`, when: `${document} && ${ID}.hasSchema` },
      { command: `${ID}.decodeAs`, when: hasBytes },
      { command: `${ID}.openAsTable`, when: tabular },
      { command: `${ID}.copyValue`, when: `${anyDocument} && !activeCustomEditorId` },
      ...["addSearchFavorite", "copySearchLink", "copySearchCommand"].map((id) => ({
        command: `${ID}.${id}`,
        when: inSearch,
      })),
      { command: `${ID}.keepPanelOpen`, when: IN_PREVIEW },
      ...senders.map(([id, when]) => ({ command: `${ID}.${id}`, when })),
      { command: `${ID}.resetDraft`, when: IN_DRAFT },
      { command: `${ID}.changeDraftTopic`, when: IN_RECORD_DRAFT },
      { command: `${ID}.removeDraftFailureHeaders`, when: IN_RECORD_DRAFT },
      { command: `${ID}.saveDraftToFile`, when: IN_RECORD_DRAFT },
      { command: `${ID}.selectFileConnection`, when: IN_RECORDS_FILE },
      { command: `${ID}.produceEntry`, when: IN_RECORDS_FILE },
      { command: `${ID}.askBeforeSending`, when: `${ID}.skipsQuestions` },
      { command: `${ID}.follow`, when: followable },
      { command: `${ID}.stopFollowing`, when: followed },
      { command: `${ID}.revealInView`, when: anyDocument },
      { command: `${ID}.switchDocumentProfile`, when: `${anyDocument} && !activeCustomEditorId` },
      ...["selectForCompare", "compareWithSelected"].map((id) => ({
        command: `${ID}.${id}`,
        when: `${anyDocument} || ${asTable}`,
      })),
      { command: `${ID}.compare`, when: `${ID}.hasConnections || ${asTable}` },
      ...Object.entries(SEARCH_JOBS).map(([id, own]) => ({
        command: `${ID}.${id}`,
        when: own.map((system) => `${ID}.${system}.shown`).join(" || "),
      })),
      ...SCHEMA_PALETTE_ITEMS,
      ...featurePaletteItems(),
      ...systems.flatMap(systemPaletteItems),
    ]),
    "view/title": [
      // Without a profile, the welcome view has the ways to add one.
      item("addConnection", `${IN_TREE} && ${ID}.hasProfiles`, "navigation@1"),
      item("addProfile", IN_TREE, "0_add@1"),
      item("lookOnLocalhost", IN_TREE, "0_add@4"),
      item("importConnections", IN_TREE, "0_add@2"),
      item("findProjectServers", IN_TREE, "0_add@3"),
      item("dismissOffer", `view == ${ID}.offerView`, "navigation@1"),
      item("refreshAll", `${IN_TREE} && ${ID}.hasProfiles`, "navigation@3"),
      item("openProfilesSetting", IN_TREE, "1_settings@1"),
      item("goToAddress", IN_TREE, "2_go@1"),
      item("moreCommands", IN_TREE, "2_go@2"),
      item("showLog", IN_TREE, "3_log@1"),
      item("openManual", IN_TREE, "3_log@2"),
      item("reportProblem", IN_TREE, "3_log@3"),
      ...featureTitleItems(),
    ],
    "view/item/context": [
      item("editProfile", savedProfileRow, "inline@1"),
      item("editProfile", savedProfileRow, "1_profile@1"),
      item("addConnection", savedProfileRow, "1_profile@2"),
      item("allowAgents", savedProfileRow, "1_profile@3"),
      item("allowEditing", `${savedProfileRow} && ${IS_READ_ONLY}`, "1_profile@3"),
      item("removeProfile", profileRow, "9_remove@1"),
      ...rowActionItems(),
      item("removeFavorite", row("^favorite"), "inline@1"),
      item("renameFavorite", row("^favorite"), "7_edit@1"),
      item("removeFavorite", row("^favorite"), "9_remove@1"),
      item("refreshNode", row("^(node .*expandable|connection)"), "inline@9"),
      item("refreshNode", row("^(node .*expandable|connection)"), "4_refresh@1"),
      item("testConnection", row("^connection\\.failed"), "inline@1"),
      item("showServer", row("^connection\\.(?!failed)"), "inline@0"),
      item("showServer", row("^connection"), "1_panel@0"),
      item("testConnection", row("^connection"), "5_connection@1"),
      item("disconnect", row("^connection\\.connected"), "5_connection@2"),
      item("setPassword", row("^connection"), "5_connection@3"),
      item("showSent", row("^connection"), "5_connection@4"),
      item("editProfile", row("^connection"), "6_profile@1"),
      ...systems.flatMap((system) =>
        system.goTo.map((way, index) =>
          item(`${system.id}.${way.id}`, `${rowOfSystem(system)} && viewItem =~ /^connection/`, `1_go@${index}`),
        ),
      ),
      ...systems.flatMap((system) => {
        const connection = `${IN_TREE} && viewItem =~ /^connection.* system:${system.id}$/`;
        return [
          item(`${system.id}.${findFilterBox(system) ?? "filter"}`, connection, "inline@3"),
          item(`${system.id}.clearFilter`, `${connection} && ${toKeyPrefix(system)}.filtered`, "inline@4"),
          ...(findFilterBox(system) ? [] : [item(`${system.id}.filter`, connection, "4_show@0")]),
          item(`${system.id}.clearFilter`, `${connection} && ${toKeyPrefix(system)}.filtered`, "4_show@1"),
          ...listToggleCommands(system).map((id, index) => item(id, connection, `4_show@${index + 2}`)),
        ];
      }),
      ...SHORTCUTS.filter(findFixedPath).map(({ id, system }) =>
        item(id, `${rowOfSystem(system)} && viewItem =~ /^connection/`, "1_panel@8"),
      ),
      ...featureRowItems(),
      ...featureProfileItems(profileRow),
      item("markNow", profileRow, "1_panel@9"),
      item("pause", row("^note partial.scanning"), "inline@1"),
      item("resume", row("^note partial.resume"), "inline@1"),
      item("testConnection", row("^note failure"), "inline@1"),
      item("testConnection", row("^note failure"), "1_connection@1"),
      item("retry", row("^note failure"), "inline@2"),
    ],
    "editor/title": [
      item("refreshDocument", readable, "navigation@1"),
      item("addSearchFavorite", inSearch, "navigation@1"),
      item("copySearchLink", inSearch, "1_cluster@1"),
      item("copySearchCommand", inSearch, "1_cluster@2"),
      item("keepPanelOpen", IN_PREVIEW, "navigation@0"),
      ...senders.map(([id, when]) => item(id, when, "navigation@1")),
      item(RUN_LINES, `resourceLangId == ${CONSOLE_LANGUAGE}`, "navigation@1"),
      LUA_FILE_ITEM,
      item("follow", followable, "navigation@2"),
      item("stopFollowing", followed, "navigation@2"),
      item("revealInView", readable, "1_cluster@1"),
      item("openAsHex", hexable, "1_cluster@2"),
      item("openSchema", `${document} && ${ID}.hasSchema`, "1_cluster@3"),
      item("decodeAs", hasBytes, "1_cluster@4"),
      item("openAsTable", tabular, "1_cluster@5"),
      ...SCHEMA_FILE_ITEMS,
    ],
    "explorer/context": [
      item("openAsTable", "explorerResourceIsFolder && resourceScheme =~ /^(file|vscode-remote)$/", "8_cluster@1"),
      item("openAsTable", `!explorerResourceIsFolder && ${textTable}`, "navigation@25"),
      ...SCHEMA_FILE_ITEMS,
    ],
    "editor/context": [
      item(RUN_LINES, IN_CONSOLE, "navigation@1"),
      LUA_FILE_ITEM,
      item("copyValue", `${readable} && editorLangId =~ /^(cluster-)?json$/`, "9_cutcopypaste@9"),
      item("openName", inCode, "8_cluster@1"),
      item("findEverywhere", inCode, "8_cluster@2"),
      ...SCHEMA_FILE_ITEMS,
    ],
    "editor/title/context": [
      item("revealInView", readable, "1_cluster@1"),
      item("compare", dataFile, "1_cluster@2"),
      item("selectForCompare", dataFile, "1_cluster@2"),
      item("compareWithSelected", `${dataFile} && ${ID}.compareFrom`, "1_cluster@3"),
    ],
  };
}

/** The commands of a system are in the palette only while it is in use. */
function systemPaletteItems(system: System): Entry[] {
  const prefix = `${ID}.${system.id}.`;
  const inUse = `${toKeyPrefix(system)}.shown`;
  return commands().flatMap((entry) => {
    const command = String(entry.command);
    if (!command.startsWith(prefix)) return [];
    const id = command.slice(prefix.length);
    const inEditor = CONSOLE_CONDITIONS[`${system.id}.${id}`];
    if (inEditor) return { command, when: inEditor };
    const edit = system.edits?.find((candidate) => candidate.id === id);
    if (edit?.isMenuOnly) return { command, when: "false" };
    if (id in FILTER_COMMANDS && (id !== "filter" || findFilterBox(system))) return { command, when: "false" };
    // It needs selected rows.
    if (id === "saveToFile") return { command, when: "false" };
    const fixedRows = system.menus?.fixedRows ?? {};
    const list =
      fixedRows[id] ?? Object.values(fixedRows).find(({ childKind }) => childKind && edit?.on.includes(childKind));
    if (list?.needs) return { command, when: `${toKeyPrefix(system)}.has.${list.segment}` };
    // Edits are also listed while every profile is read-only: the command then offers to allow editing.
    return { command, when: inUse };
  });
}

/** The console's languages, and those in which nothing is saved automatically (`src/vscode/documents/languages.ts`). */
function ownLanguages(): Entry {
  const { json, text } = OWN_LANGUAGES;
  return {
    languages: [
      { id: json, aliases: ["%language.json%"], configuration: "./media/grammars/json.language-configuration.json" },
      { id: text, aliases: ["%language.text%"] },
      ...CONSOLE_LANGUAGES,
      // Like a draft, a records file may have comments.
      { id: "jsonc", filenamePatterns: [`*${RECORDS_FILE_ENDING}`] },
    ],
    grammars: [
      { language: json, scopeName: "source.json.cluster-observer", path: "./media/grammars/json.tmLanguage.json" },
      ...CONSOLE_GRAMMARS,
    ],
    configurationDefaults: {
      ...Object.fromEntries([json, text].map((id) => [`[${id}]`, SAVE_SETTINGS])),
      ...CONSOLE_SETTINGS,
      "workbench.editor.customLabels.patterns": TAB_LABELS,
    },
  };
}

/** A tab would only say `111` or `configuration`. VS Code matches paths without their scheme, so these are narrow. */
const TAB_LABELS = {
  "/*/topics/*/[0-9]*/[0-9]*": `${variable("dirname(1)")}/${variable("dirname")}@${variable("filename")}`,
  "/*/topics/*/configuration": `${variable("dirname")} ${variable("filename")}`,
};

function variable(name: string): string {
  return `\${${name}}`;
}

/** Files that nobody reads as text open as a table; any other can be opened as one by hand. */
const DATA_FILES = ["parquet", "orc", "avro", "seq"];

function customEditors(): Entry[] {
  const displayName = "%editor.data%";
  // `.seq` is also the extension of DNA sequences, which are text.
  const selector = DATA_FILES.filter((ending) => ending !== "seq").map((ending) => ({
    filenamePattern: `*.${ending}`,
  }));
  return [
    { viewType: `${ID}.data`, displayName, selector, priority: "default" },
    { viewType: `${ID}.table`, displayName, selector: [{ filenamePattern: "*" }], priority: "option" },
  ];
}

export const BASELINE_SCHEMA = "media/baseline.schema.json";

/** That file as it should be, as text. */
export const baselineSchema = (): string =>
  written({ $schema: "http://json-schema.org/draft-07/schema#", ...buildSchema(inEnglish) });

export function contributes(): Entry {
  return {
    ...views(),
    walkthroughs: [walkthrough()],
    "markdown.previewStyles": ["./media/manual.css"],
    ...withButtonCommands(...withAliases(commands(), withSubmenus(menus()))),
    submenus: submenus(),
    keybindings: keybindings(),
    configuration: configuration(),
    customEditors: customEditors(),
    colors: [
      {
        id: PROFILE_YELLOW,
        description: "%color.profileYellow%",
        defaults: { light: "#B88A00", highContrastLight: "#B88A00", dark: "#E5C100", highContrast: "#E5C100" },
      },
    ],
    mcpServerDefinitionProviders: [{ id: `${ID}.mcp`, label: CATEGORY }],
    yamlValidation: [{ fileMatch: [...BASELINE_FILES], url: `./${BASELINE_SCHEMA}` }],
    ...ownLanguages(),
  };
}

/** VS Code derives the events of commands, views and custom editors from `contributes`. */
const activationEvents = (): string[] => [
  // A launch waits for this event, so even the first one of a window is marked.
  "onDebug",
  "onFileSystem:cluster",
  "onFileSystem:cluster-decoded",
  "onFileSystem:cluster-draft",
  "onFileSystem:cluster-hex",
  // Links in terminals, hovers in code and the connection for agents have no activation event of their own.
  "onStartupFinished",
  ...PANEL_IDS.map((id) => `onWebviewPanel:${ID}.${id}`),
  `onWebviewPanel:${ID}.changes`,
  "onUri",
];

/** package.json as it should be, as text. */
export function manifest(current: string): string {
  return written({ ...JSON.parse(current), activationEvents: activationEvents(), contributes: contributes() });
}

/**
 * A package.nls file as it should be, as text: what is said of fields comes from the systems.
 * @param translations English → the file's language; absent for English
 */
export function words(current: string, translations?: Readonly<Record<string, string>>): string {
  const kept = Object.entries(JSON.parse(current)).filter(([key]) => !/^(field|edit|filter|rule|shortcut)\./.test(key));
  const reader = translations
    ? {
        translate: (message: string, ...args: string[]) => fill(translations[message] ?? message, ...args),
        locale: "zh-cn",
      }
    : { translate: fill, locale: "en" };
  return written({
    ...Object.fromEntries(kept),
    ...profileWords({ ...reader, now: 0 }),
    ...fieldWords({ ...reader, now: 0 }),
    ...ruleWords({ ...reader, now: 0 }),
    ...editWords({ ...reader, now: 0 }),
    ...filterWords({ ...reader, now: 0 }),
    ...Object.fromEntries(SHORTCUTS.map(({ id, title }) => [`shortcut.${id}`, render(title, { ...reader, now: 0 })])),
  });
}

const written = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

if (require.main === module) {
  const path = (name: string) => join(__dirname, "..", name);
  const read = (name: string) => readFileSync(path(name), "utf8");
  const chinese = JSON.parse(read("l10n/bundle.l10n.zh-cn.json"));
  writeFileSync(path("package.json"), manifest(read("package.json")));
  writeFileSync(path("package.nls.json"), words(read("package.nls.json")));
  writeFileSync(path("package.nls.zh-cn.json"), words(read("package.nls.zh-cn.json"), chinese));
  writeFileSync(path(BASELINE_SCHEMA), baselineSchema());
  for (const part of GENERATED_PARTS) writeFileSync(path(part.page), withGeneratedPart(read(part.page), part));
}
