import { ConfigurationTarget, workspace } from "vscode";
import { type FeatureWith, type Interval, MAX_SECONDS } from "../features/features";

export const SECTION = "clusterObserver";
export const LIVE_TREES = "liveTrees";
const CONFIRM_CELL_EDITS = "confirmCellEdits";
export const CONTAINERS_ENABLED = "containers.enabled";
export const SEARCHES = "searches";
export const UNDO_SIZE = "undo.maxSize";
export const MARK_ON_DEBUG = "changes.markOnDebug";
export const CHECKPOINT_BEFORE_FIRST_RUN = "changes.checkpointBeforeFirstRun";
export const EXCLUDED_PLACES = "changes.exclude";

/** Largest page of a tree: more rows would make the workbench stutter. */
const MAX_PAGE_SIZE = 500;

/** The settings, read whenever they are needed, so that changes take effect at once. */
export const settings = {
  /** milliseconds that one call to a server may take */
  timeout: (): number => clamp(read("timeout", 10), 1, 600) * 1000,
  /** rows of one page */
  pageSize: (): number => clamp(read("pageSize", MAX_PAGE_SIZE), 10, MAX_PAGE_SIZE),
  /** whether the trees follow the servers of a profile */
  followsServer: (isProduction: boolean): boolean => {
    const value = read<string>(LIVE_TREES, "exceptProduction");
    return value === "always" || (value !== "never" && !isProduction);
  },
  /** False: a routine edit of one cell is not confirmed. Only the user's own settings can say so. */
  confirmsCellEdits: (): boolean =>
    workspace.getConfiguration(SECTION).inspect(CONFIRM_CELL_EDITS)?.globalValue !== false,
  /** The bytes that the copies for Undo may take together. */
  undoSize: (): number => clamp(read(UNDO_SIZE, 512), 0, 65_536) * 1024 * 1024,
  /** true: strings in code that are known names have a hover */
  hover: (): boolean => read<boolean>("hover", true),
  /** bytes of one part of a document */
  previewSize: (): number => clamp(read("previewSize", 1024), 16, 16 * 1024) * 1024,
  /** milliseconds between two refreshes of a feature */
  interval: ({ id, polling }: FeatureWith<"polling">): number => readInterval(`${id}.interval`, polling.interval),
  watchInterval: ({ id, watches }: FeatureWith<"watches">): number =>
    readInterval(`${id}.watchInterval`, watches.interval),
  /** expressions: records that fulfil one of them are hidden in searches */
  hidden: (): readonly string[] => workspace.getConfiguration(SECTION).get<string[]>("search.hide", []),
  /** the profiles and places that are marked before a debug session */
  markOnDebug: (): readonly string[] => readEntries(MARK_ON_DEBUG),
  /** true: a run first saves a checkpoint of its places, unless there is one */
  checkpointBeforeFirstRun: (): boolean => read<boolean>(CHECKPOINT_BEFORE_FIRST_RUN, false),
  /** the places that the Changes panel leaves out */
  excludedPlaces: (): readonly string[] => readEntries(EXCLUDED_PLACES),
  of: <T extends string | number | boolean>(system: string, name: string, fallback: T): T =>
    read(`${system}.${name}`, fallback),
};

/** Tells this workspace's files in the global storage from those of others. All windows without a folder share one ID. */
export const getWorkspaceId = (): string =>
  (workspace.workspaceFile ?? workspace.workspaceFolders?.[0]?.uri)?.toString() ?? "";

/** Writes a setting of the workspace, or without one the user's. */
export async function saveProjectSetting(name: string, value: unknown): Promise<void> {
  const target = workspace.workspaceFolders?.length ? ConfigurationTarget.Workspace : ConfigurationTarget.Global;
  await workspace.getConfiguration(SECTION).update(name, value, target);
}

export async function setConfirmsCellEdits(confirms: boolean): Promise<void> {
  await workspace
    .getConfiguration(SECTION)
    .update(CONFIRM_CELL_EDITS, confirms ? undefined : false, ConfigurationTarget.Global);
}

function readEntries(name: string): readonly string[] {
  const entries = workspace.getConfiguration(SECTION).get<unknown>(name);
  return [entries].flat().filter((entry): entry is string => typeof entry === "string" && entry !== "");
}

function read<T extends string | number | boolean>(name: string, fallback: T): T {
  const value = workspace.getConfiguration(SECTION).get<T>(name);
  return typeof value === typeof fallback && value !== undefined ? value : fallback;
}

const readInterval = (name: string, { fallback, min }: Interval): number =>
  clamp(read(name, fallback), min, MAX_SECONDS) * 1000;

const clamp = (value: number, min: number, max: number): number =>
  Math.min(max, Math.max(min, Math.floor(value) || min));
