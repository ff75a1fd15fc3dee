/**
 * The keys and formats of what the extension stores. Released versions have written this data, so a change here must
 * still read the fixtures in test/upgrades/releases. VS Code stores three more things on the extension's behalf:
 * settings (package.json), the addresses of tabs (core/address.ts) and webview state (`Choices` in the panel protocol).
 */

/**
 * The `workspaceState` key of a `string[]` with the fingerprints of the connections, `allowTrace` fields and `agents`
 * that the user has allowed.
 */
export const CONSENT_KEY = "allowedConnections";

/**
 * The only defaults that are part of a fingerprint: those that 2d283405 hashed, then those that 163ce28 hashed.
 * Never add a field: that would revoke consent and lose secrets.
 */
export const HASHED_DEFAULTS = {
  current: ["kafka.ssl", "hdfs.allowHttpDataNodes", "memcached.tls", "mongodb.tls", "cassandra.tls", "zookeeper.tls"],
  legacy: ["kafka.ssl"],
} as const;

/** The `workspaceState` key of a `StoredProject`. */
export const PROJECT_KEY = "project";

/** The user's decisions about the servers that the workspace's files name. They contain no secrets. */
export interface StoredProject {
  /** A UUID, which is part of the keys of its profiles' secrets. */
  readonly id: string;
  /** The project's profile, written like an entry of `clusterObserver.profiles`. */
  readonly profile?: Readonly<Record<string, unknown>>;
  /** The profiles of its further environments, such as staging. Unlike `profile`, they do not follow the files. */
  readonly environments?: readonly Readonly<Record<string, unknown>>[];
  readonly accepted: readonly AcceptedServer[];
  /** The `key` of each dismissed part of an offer (`connections/project/offer.ts`). */
  readonly dismissed: readonly string[];
  /** The Compose files whose usual project a fixed port has reached. No project from `-p` may take its place. */
  readonly usualStacks?: readonly string[];
}

/** A server as the files described it when the user connected. It tells a changed file from an edited profile. */
export interface AcceptedServer {
  readonly system: string;
  readonly endpoint: string;
  /** The places that name the server, each as `path#section`. */
  readonly sources: readonly string[];
  /** The Compose file that defines the server. Versions before 0.9.0 did not store it. */
  readonly composeFile?: string;
  readonly values: Readonly<Record<string, unknown>>;
  /** The names of the fields for which the files had a secret. */
  readonly secretFields: readonly string[];
}

/** The `globalState` key of a `StoredRelayAnswers`. */
export const RELAY_ANSWERS_KEY = "relayAnswers";

/** Whether relays may run, by `identifyRelayScope` of `containers/relay-consent.ts`. */
export type StoredRelayAnswers = Readonly<Record<string, boolean>>;

/** The `workspaceState` key of a feature's `StoredWatch[]`. */
export const watchesKey = (feature: string): string => `${feature}.watches`;

export interface StoredWatch {
  /** The connection's address, as `cluster://profile/connection`. */
  readonly connection: string;
  /** The watched consumer group, or the lock as `[db/]name[@host:port[/db]]` with the name escaped as in an address. */
  readonly id: string;
  /** The state of the last notification: a lag verdict, `free`, `leaked`, `held <holder>` or `warned <holder>`. */
  readonly told?: unknown;
}

/**
 * Escapes `](` in a stored lock name, which build 163ce28 did not do. The names of consumer groups are never escaped.
 */
export const upgradeWatchId = (key: string, id: string): string =>
  key === watchesKey("locks") ? id.replaceAll("](", "]~28") : id;

/** The `workspaceState` key of a `string[]` with the addresses of a tree's expanded rows, oldest first. */
export const expandedRowsKey = (system: string): string => `${system}.expandedRows`;

/**
 * The `workspaceState` key of the `cluster://profile/connection` to which the workspace's files for a system are sent.
 */
export const fileConnectionKey = (system: string): string => `${system}.fileConnection`;

/** The `workspaceState` key of a `string[]` with the routine questions before sending that the user has turned off. */
export const SKIPPED_QUESTIONS_KEY = "skippedQuestions";

/** The `workspaceState` key of the ID of the profile that the Go to commands start in. */
export const LAST_PROFILE_KEY = "lastProfile";

/** The `workspaceState` key of a `StoredTraces`. */
export const MARK_TRACES_KEY = "markTraces";

/**
 * Whether marks may read values although that leaves a trace, by `cluster://profile/connection endpoint`. The endpoint
 * is part of the key, so that an answer does not apply to another server.
 */
export type StoredTraces = Readonly<Record<string, boolean>>;

/** The `workspaceState` key of a flag that is set once a connection has been opened in this workspace. */
export const HAS_CONNECTED_KEY = "hasConnected";

/**
 * The key of a flag that stops the offer of marks before debug sessions. In `workspaceState`, the offer was made in
 * this workspace. In `globalState`, it is never made.
 */
export const MARK_OFFERED_KEY = "markOnDebugOffered";

/**
 * The `globalState` key of a flag that is set once the user has been told what a profiler costs, and has started one.
 */
export const PROFILER_CONFIRMED_KEY = "profilerConfirmed";

/** The `globalState` key of a `StoredHold[]`. It is a cache: without it, locks only show a shorter hold time. */
export const LOCK_HOLDS_KEY = "lockHolds";

/**
 * The folder in the user's home with the files `holds-UUID.json`. Each has a `StoredHold[]`, which other versions may
 * read.
 */
export const HOLDS_FOLDER = [".cluster-observer", "locks"] as const;

/** The digest of a lock's database, name and value; then since when it is held and when it expires, in milliseconds since 1970. */
export type StoredHold = readonly [digest: string, since: number, end: number];

/**
 * The folder in global storage that caches the monitors' history. A file `lag-SERVERS-UUID.json` has a `GroupMemory[]`
 * (`features/lag/past/memory.ts`), and `locks-SERVERS-UUID.json` a `Sighting[]` (`features/locks/sightings.ts`).
 * SERVERS is a digest.
 */
export const HISTORY_FOLDER = "history";

/** The `workspaceState` key of the findings to check again. See `features/changes/history/open-findings.ts`. */
export const OPEN_FINDINGS_KEY = "openFindings";

/** The folder in the user's home with the command line's open findings, in one file for each working directory. */
export const FINDINGS_FOLDER = [".cluster-observer", "findings"] as const;

/** The `workspaceState` key of the shapes of the last runs. See `features/changes/history/previous-runs.ts`. */
export const PREVIOUS_RUNS_KEY = "previousRuns";

/** The `workspaceState` key of the programs that were debugged or stopped lately. See `observer/programs/stored-runs.ts`. */
export const PROGRAM_RUNS_KEY = "programRuns";

/** The `workspaceState` key of the last result of the Changes panel. See `features/changes/runs/last-result.ts`. */
export const LAST_RESULT_KEY = "lastResult";

/** The `globalState` key of a `string[]` with the types of collections that a click opens as JSON, such as `hash`. */
export const JSON_TYPES_KEY = "jsonCollectionTypes";

/**
 * The `workspaceState` key of the fields that the user has chosen as columns: a `string[]` for each
 * `<panel> <address>`.
 */
export const CHOSEN_FIELDS_KEY = "chosenFields";

/**
 * The `workspaceState` key of a `StoredEdit[]` with the running edits. Any that are there at startup have no known result.
 */
export const RUNNING_EDITS_KEY = "runningEdits";

/**
 * The record of a running edit. It has neither input nor plan: those may hold secrets, and an edit never continues
 * without a new confirmation.
 */
export interface StoredEdit {
  /** The title of the edit's progress notification. */
  readonly title: string;
  /** The name of the edit's first target, or of the profile if it changes several connections. */
  readonly place: string;
  /** The address of `place`. */
  readonly address: string;
}

/** The `globalState` key of a `StoredSend[]`, oldest first. */
export const SENT_RECORDS_KEY = "sentRecords";

/** The records of one partition that one edit has sent again. It has neither keys nor values. */
export interface StoredSend {
  /** The address of the partition. */
  readonly from: string;
  /** The address of the topic that got the copies. */
  readonly to: string;
  /** When they were sent, in milliseconds since 1970. */
  readonly at: number;
  /** The first and the last offset of each range, in ascending order. */
  readonly offsets: readonly (readonly [first: string, last: string])[];
  /** The range of their timestamps. A record outside of it belongs to a later topic of the same name. */
  readonly times: readonly [earliest: number, latest: number];
}

/** The `globalState` key of a `StoredFavorite[]`. */
export const FAVORITES_KEY = "favorites";

export interface StoredFavorite {
  /** The address of a row, or of the place that a search starts at. */
  readonly address: string;
  readonly label: string;
  /** The name of a codicon. */
  readonly icon: string;
  /** True if a click opens the item's document. Otherwise it reveals the row. */
  readonly isDocument?: boolean;
  /** True if a click opens the table of the item's entries instead. */
  readonly opensEntries?: boolean;
  /** The `SearchChoices` of the panel protocol, if the favorite is a search. */
  readonly search?: unknown;
}

/** The file in global storage with the machine's UUID, which is part of each secret key. */
export const MACHINE_ID_FILE = "machine-id";

/** The folder in global storage with the saved drafts of edits, each named by the SHA-256 of its uri. */
export const DRAFTS_FOLDER = "drafts";

/**
 * The folder with a `.redis` file for each console. It is in the workspace's storage, or in global storage if there is
 * no workspace.
 */
export const CONSOLES_FOLDER = "consoles";

/** The folder in global storage with a subfolder for each checkpoint. See `observer/edits/checkpoints/checkpoint.ts`. */
export const CHECKPOINTS_FOLDER = "checkpoints";

/** The folder in global storage with a subfolder for each edit that can be undone. See `observer/edits/undo/`. */
export const UNDO_FOLDER = "undo";

/**
 * The files in global storage that start the MCP server. Users have their path in the configuration of their agents.
 */
export const LAUNCHER_FILES = { posix: "cluster-observer", windows: "cluster-observer.cjs" } as const;

/**
 * The folder in the user's home where each running window that allows agents has a `StoredWindow` in a file
 * `NAME.json`.
 */
export const WINDOWS_FOLDER = [".cluster-observer", "windows"] as const;

/** The record by which an MCP server finds a window. A server of another version may read it. */
export interface StoredWindow {
  /** An ID that is the same for all windows of an editor with this workspace, and after a reload. */
  readonly id: string;
  /** The paths of the workspace's folders. */
  readonly folders: readonly string[];
  /** The name of the machine. */
  readonly host: string;
  /** When the window began to listen, in milliseconds since 1970. */
  readonly since: number;
  /** The path of the socket or pipe. */
  readonly socket: string;
  /** The secret that a client sends. */
  readonly token: string;
  /** The secret that the window responds with. */
  readonly proof: string;
}

export interface SecretOwner {
  readonly system: string;
  readonly endpoint: string;
  readonly user: string;
  readonly field: string;
  /** The connection's fingerprint, if it comes from untrusted settings. */
  readonly fingerprint?: string;
  /** The fields of the route, if the connection goes through SSH or a proxy, or into a Compose stack. */
  readonly route?: Readonly<Record<string, string>>;
  /** The project, if the connection belongs to a project's profile. */
  readonly project?: string;
}

/** Builds the key of a secret in VS Code's secret storage. The keys of build 163ce28 have no `scope`. */
export function secretKey(owner: SecretOwner, ...scope: [machine: string, security: string] | []): string {
  const { system, endpoint, user, field, fingerprint, route, project } = owner;
  const limits = [fingerprint, route, project].filter(Boolean);
  return JSON.stringify(["secret", system, endpoint, user, field, ...limits, ...scope]);
}
