import type { FeatureId, FeatureRows, System } from "../core/contract/system";

/**
 * The declaration of a feature, which is read before any of its code is loaded. `npm run manifest` generates its
 * commands, menus, settings and activation event from it. Command titles are `command.<id>` of package.nls*.json.
 */
export interface Feature {
  /** also names its panel, `clusterObserver.<id>`, and its settings, `clusterObserver.<id>.interval` */
  readonly id: FeatureId;
  readonly icon: string;
  /** the command that opens the panel */
  readonly show: string;
  /** the command that opens the panel at a row of the tree; absent: `show` does */
  readonly showRow?: string;
  /** true: the panel shows one marked row, never a whole connection */
  readonly needsRow?: boolean;
  /** true: one panel shows all connections of a profile */
  readonly perProfile?: boolean;
  /** true: a click on a row opens the panel in the preview tab, which these features share */
  readonly hasPreview?: boolean;
  /** a command on a whole profile */
  readonly showProfile?: string;
  /** The commands that open further pages of the feature, and the ID of the system if only one has those pages. */
  readonly pages?: {
    readonly commands: readonly string[];
    readonly system?: string;
    /** The context key that hides these commands from the palette while their pages would be empty. */
    readonly emptyKey?: string;
  };
  /** its position among the panels in a row's menu */
  readonly menuOrder: number;
  /** true: each row with the menu entry also has a button */
  readonly inline?: boolean;
  /** for a feature that monitors a whole connection while it is visible */
  readonly polling?: { readonly refresh: string; readonly interval: Interval };
  /** for a feature whose items can be watched in the background */
  readonly watches?: {
    readonly watch: string;
    readonly unwatch: string;
    readonly stop: string;
    readonly interval: Interval;
  };
  /** The commands of a recording, and the ID of the system that can record. */
  readonly recording?: {
    readonly start: string;
    readonly stop: string;
    readonly show: string;
    readonly system: string;
  };
  /** commands that change the server, on a row that the overlay marks with `edit`: command → icon */
  readonly edits?: Readonly<Record<string, string>>;
  /** further settings in seconds, `clusterObserver.<id>.<name>` */
  readonly limits?: Readonly<Record<string, Interval & { readonly max: number }>>;
  /** the id of the only system that supports `edits` */
  readonly editSystem?: string;
}

export type FeatureWith<Part extends keyof Feature> = Feature & Required<Pick<Feature, Part>>;

/** Seconds between two refreshes. */
export interface Interval {
  readonly fallback: number;
  readonly min: number;
}

export const MAX_SECONDS = 3_600;

export const lag = {
  id: "lag",
  icon: "graph-line",
  show: "showLag",
  pages: { commands: ["showJobs", "retryFailedJobs"], system: "redis", emptyKey: "hasNoJobs" },
  menuOrder: 1,
  polling: { refresh: "refreshLag", interval: { fallback: 5, min: 1 } },
  watches: { watch: "watchGroup", unwatch: "unwatchGroup", stop: "stopWatching", interval: { fallback: 30, min: 5 } },
} satisfies Feature;

/** Seconds that a lock may be held without a renewal before it gets a warning; 0: never. */
export const WARN_AFTER = { fallback: 300, min: 0, max: 604_800 };

export const locks = {
  id: "locks",
  icon: "lock",
  show: "showLocks",
  // The icon in a view's title passes the selected row along. `showLocks` uses only its connection.
  showRow: "showLocksOfRow",
  menuOrder: 1,
  polling: { refresh: "refreshLocks", interval: { fallback: 2, min: 1 } },
  watches: {
    watch: "watchLock",
    unwatch: "unwatchLock",
    stop: "stopWatchingLocks",
    interval: { fallback: 10, min: 2 },
  },
  recording: { start: "recordLocks", stop: "stopRecordingLocks", show: "showLockRecording", system: "redis" },
  edits: { releaseLock: "unlock", extendLock: "history" },
  limits: { warnAfter: WARN_AFTER },
  editSystem: "redis",
} satisfies Feature;

export const search = {
  id: "search",
  icon: "search",
  show: "search",
  showProfile: "findEverywhere",
  menuOrder: 0,
  inline: true,
  hasPreview: true,
} satisfies Feature;

export const usage = { id: "usage", icon: "graph", show: "analyse", menuOrder: 3 } satisfies Feature;

export const diskUsage = {
  id: "diskUsage",
  icon: "pie-chart",
  show: "showDiskUsage",
  menuOrder: 3,
  inline: true,
  hasPreview: true,
} satisfies Feature;

export const entries = {
  id: "entries",
  icon: "table",
  show: "showEntries",
  menuOrder: 0,
  needsRow: true,
  hasPreview: true,
} satisfies Feature;

export const listTable = {
  id: "listTable",
  icon: "table",
  show: "showListTable",
  menuOrder: 0,
  hasPreview: true,
} satisfies Feature;

export const queues = {
  id: "queues",
  icon: "inbox",
  show: "showQueues",
  menuOrder: 0,
  hasPreview: true,
} satisfies Feature;

export const health = {
  id: "health",
  icon: "heart",
  show: "showHealth",
  perProfile: true,
  menuOrder: 2,
  polling: { refresh: "refreshHealth", interval: { fallback: 10, min: 1 } },
  watches: {
    watch: "watchHealth",
    unwatch: "unwatchHealth",
    stop: "stopWatchingHealth",
    interval: { fallback: 30, min: 5 },
  },
} satisfies Feature;

export const overview = {
  id: "overview",
  icon: "dashboard",
  show: "showOverview",
  pages: { commands: ["showServer"] },
  perProfile: true,
  menuOrder: 0,
  polling: { refresh: "refreshOverview", interval: { fallback: 5, min: 1 } },
} satisfies Feature;

export const features: readonly Feature[] = [
  lag,
  locks,
  search,
  usage,
  diskUsage,
  entries,
  listTable,
  queues,
  health,
  overview,
];

/** The pages behind a feature's own: the jobs of a queue, the pending entries of a stream's group, one server, and a comparison. */
const FURTHER_PAGES = ["jobs", "pending", "server", "compare"] as const;

export type PanelId = FeatureId | (typeof FURTHER_PAGES)[number];

/** The panels that features add. Each is restored after a reload. */
export const PANEL_IDS: readonly PanelId[] = [...features.map(({ id }) => id), ...FURTHER_PAGES];

interface FeatureCommand {
  readonly id: string;
  readonly icon?: string;
  /** true: hidden in the palette */
  readonly needsRow?: boolean;
}

export function listFeatureCommands({
  icon,
  show,
  showRow,
  showProfile,
  pages,
  needsRow,
  polling,
  watches,
  recording,
  edits = {},
}: Feature): FeatureCommand[] {
  return [
    { id: show, icon, ...(needsRow && { needsRow }) },
    { id: showRow, icon, needsRow: true },
    { id: showProfile, icon },
    ...(pages?.commands ?? []).map((id) => ({ id })),
    { id: polling?.refresh, icon: "refresh" },
    { id: watches?.watch, icon: "eye", needsRow: true },
    { id: watches?.unwatch, icon: "eye-closed", needsRow: true },
    { id: watches?.stop },
    { id: recording?.start },
    { id: recording?.stop },
    { id: recording?.show },
    ...Object.entries(edits).map(([id, icon]) => ({ id, icon })),
  ].flatMap(({ id, ...rest }) => (id === undefined ? [] : { id, ...rest }));
}

/**
 * The commands that list a feature in the palette under the name of each system that offers it.
 */
export function listViewCommands({ id, show, polling, perProfile }: Feature, systems: readonly System[]) {
  const offering = polling && !perProfile ? systems.filter(({ offers }) => offers?.[id]) : [];
  return offering.map((system) => ({ id: `${system.id}.${show}`, system }));
}

export const listShortcuts = ({ id }: Feature, systems: readonly System[]) =>
  systems.flatMap((system) =>
    (system.offers?.[id]?.shortcuts ?? []).map((shortcut) => ({
      ...shortcut,
      id: `${system.id}.${shortcut.id}`,
      system,
    })),
  );

/** The rows of a system's tree that show the state of a feature, if there are any. */
export function findTreeRows({ id }: Feature, { offers }: System): FeatureRows<unknown> | undefined {
  const offer = offers?.[id];
  return offer && "row" in offer ? offer : undefined;
}
