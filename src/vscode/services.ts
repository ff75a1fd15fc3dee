import { join } from "node:path";
import {
  commands,
  type ExtensionContext,
  env,
  type LogOutputChannel,
  l10n,
  UIKind,
  version,
  window,
  workspace,
} from "vscode";
import type { Question } from "../connections/consent";
import { findComposeFile } from "../connections/project/compose-file";
import { RunningProfiles } from "../connections/running/running-profiles";
import {
  CONSENT_KEY,
  HAS_CONNECTED_KEY,
  HISTORY_FOLDER,
  LOCK_HOLDS_KEY,
  OPEN_FINDINGS_KEY,
  PREVIOUS_RUNS_KEY,
  PROGRAM_RUNS_KEY,
  RELAY_ANSWERS_KEY,
  SENT_RECORDS_KEY,
} from "../connections/stored";
import { shown } from "../core/bytes";
import { systemClock } from "../core/deadline";
import { formatVersions } from "../core/versions";
import { SentRecords } from "../observer/edits/transfer/sent-records";
import { createObserver, type Observer } from "../observer/observer";
import { findSystem } from "../systems/index";
import { Interruptions } from "./access/interruptions";
import { loadKerberos } from "./access/kerberos-module";
import { WorkspaceSchemas } from "./decoding/workspace-schemas";
import { DecodedDocuments } from "./documents/decoded-documents";
import { DocumentCache } from "./documents/document-cache";
import { Following } from "./documents/following";
import { OpeningTabs } from "./documents/opening-tabs";
import { WantedRows } from "./documents/wanted-rows";
import { localize } from "./localize";
import { confirm, report } from "./notifications";
import { readSources, setProfileStores } from "./profiles/profile-settings";
import type { ProjectFiles } from "./profiles/project-files";
import { ProjectStore } from "./profiles/project-store";
import { Secrets } from "./profiles/secrets";
import { SECTION, settings } from "./settings";
import { ContextFlag } from "./status-item";
import { listTerminals } from "./terminals";
import { Badges } from "./tree/badges";
import type { Menus } from "./tree/lost-rows";
import { MenuRows } from "./tree/menu-rows";

/** Shared by the parts of this folder; created once by `activate`. */
export interface Services {
  /** the id of this extension */
  readonly extension: string;
  readonly menus: Menus;
  /** Takes operations and reasons, never a secret or a value. */
  readonly log: LogOutputChannel;
  readonly secrets: Secrets;
  readonly project: ProjectStore;
  readonly running: RunningProfiles;
  /** Loads the readers of the workspace's configuration files. */
  loadProjectFiles(): Promise<ProjectFiles>;
  /** the product itself; this folder only draws, asks and registers */
  readonly observer: Observer;
  readonly consent: Observer["consent"];
  readonly profiles: Observer["profiles"];
  readonly interruptions: Interruptions;
  /** the schema files that rules of `decode` name */
  readonly schemas: WorkspaceSchemas;
  readonly documents: DocumentCache;
  /** the documents with decoded values */
  readonly decoded: DecodedDocuments;
  readonly following: Following;
  readonly openingTabs: OpeningTabs;
  readonly wantedRows: WantedRows;
  readonly sentRecords: SentRecords;
  readonly badges: Badges;
  readonly menuRows: MenuRows;
  /** Whether a connection has ever been opened in this workspace. Until then, nothing is shown unasked. */
  hasConnected(): boolean;
}

const loadEditorAccess = async () => (await import("./access/editor-access")).editorAccess;

/** Any other name of a remote is left out: in code-server, it is the host. */
const REMOTE_KINDS = [
  "ssh-remote",
  "wsl",
  "dev-container",
  "attached-container",
  "k8s-container",
  "codespaces",
  "tunnel",
];

export function formatEditorVersions(): string {
  const { remoteName } = env;
  const kind = REMOTE_KINDS.find((one) => one === remoteName) ?? "other";
  const place = remoteName === undefined ? "local" : `remote: ${kind}`;
  return formatVersions(`${env.appName} ${version} (${env.uiKind === UIKind.Web ? "browser" : "desktop"}, ${place})`);
}

export function createServices(context: ExtensionContext): Services {
  const log = window.createOutputChannel("Cluster Observer", { log: true });
  log.info(formatEditorVersions());
  const project = new ProjectStore(context.workspaceState);
  const running = new RunningProfiles();
  setProfileStores(project, running);
  const isRemote = env.remoteName !== undefined;
  const secrets = new Secrets(context.secrets, context.globalStorageUri.fsPath, isRemote, project, running);
  let projectFiles: Promise<ProjectFiles> | undefined;
  const loadProjectFiles = () => {
    projectFiles ??= import("./profiles/project-files").then(({ ProjectFiles }) => {
      const files = new ProjectFiles();
      context.subscriptions.push(files);
      return files;
    });
    return projectFiles;
  };
  const ask = ({ question, detail }: Question) =>
    confirm(localize(question), detail.map(localize).join("\n"), l10n.t("Allow"));
  const schemas = new WorkspaceSchemas();
  const interruptions = new Interruptions();
  const observer = createObserver({
    sources: readSources,
    environment: process.env,
    timeout: settings.timeout,
    setting: settings.of,
    storedSecret: (system, connection, field) => secrets.get(system, connection, field),
    // The log is also a file that may be printed in a terminal: control characters from servers are made visible.
    log: (line, level) => log[level](line.split("\n").map(shown).join("\n")),
    schemaFiles: schemas,
    findComposeFile(connection) {
      const system = findSystem(connection.system);
      const file = system && findComposeFile(project.state, connection, system);
      return file && workspace.asRelativePath(file);
    },
    consent: {
      load: () => context.workspaceState.get(CONSENT_KEY),
      store: (fingerprints) => context.workspaceState.update(CONSENT_KEY, fingerprints),
      ask,
    },
    containers: {
      isTrusted: () => workspace.isTrusted,
      getFolder: () => workspace.workspaceFolders?.[0]?.uri.fsPath,
      listClaims: async (connection, port) => (await loadProjectFiles()).listClaims(connection, port, project.state),
      noteUsualStack: (file) => void project.addUsualStack(file),
      relays: {
        load: () => context.globalState.get(RELAY_ANSWERS_KEY),
        store: (answers) => context.globalState.update(RELAY_ANSWERS_KEY, answers),
        ask: (question) => interruptions.add(ask(question)),
      },
    },
    historyFolder: join(context.globalStorageUri.fsPath, HISTORY_FOLDER),
    sharesLockHolds: true,
    lockHolds: {
      load: () => context.globalState.get(LOCK_HOLDS_KEY),
      store: (holds) => context.globalState.update(LOCK_HOLDS_KEY, holds),
    },
    openFindings: {
      load: () => context.workspaceState.get(OPEN_FINDINGS_KEY),
      store: (findings) => context.workspaceState.update(OPEN_FINDINGS_KEY, findings),
    },
    programRuns: {
      load: () => context.workspaceState.get(PROGRAM_RUNS_KEY),
      store: (runs) => context.workspaceState.update(PROGRAM_RUNS_KEY, runs),
    },
    listTerminals,
    previousRuns: {
      load: () => context.workspaceState.get(PREVIOUS_RUNS_KEY),
      store: (runs) => context.workspaceState.update(PREVIOUS_RUNS_KEY, runs),
    },
    askSsh: async (question, signal) => interruptions.add((await loadEditorAccess()).askSsh(question, signal)),
    editorProxy: async (url) => (await loadEditorAccess()).editorProxy(url),
    usesSystemCertificates: () => workspace.getConfiguration("http").get("systemCertificates", true),
    loadKerberos: () => loadKerberos(env.appRoot),
  });
  const { profiles, consent } = observer;
  const hasConnected = () => context.workspaceState.get(HAS_CONNECTED_KEY) === true;
  const connectedFlag = new ContextFlag("hasConnected");
  connectedFlag.set(hasConnected());
  context.subscriptions.push(
    {
      dispose: observer.onDidChangeState((connection) => {
        if (observer.state(connection).state !== "connected" || hasConnected()) return;
        void context.workspaceState.update(HAS_CONNECTED_KEY, true);
        connectedFlag.set(true);
      }),
    },
    { dispose: project.onDidChangeProfile(() => profiles.reload()) },
    { dispose: running.onDidChange(() => profiles.reload()) },
    workspace.onDidChangeConfiguration((event) => {
      if (["profiles", "decode"].some((name) => event.affectsConfiguration(`${SECTION}.${name}`))) profiles.reload();
    }),
  );
  const documents = new DocumentCache(observer);
  const decoded = new DecodedDocuments(observer, documents);
  const following = new Following(observer, documents, (error) => void report(error, log));
  const openingTabs = new OpeningTabs(log, decoded);
  const extension = context.extension.id;
  return {
    extension,
    menus: context.extension.packageJSON.contributes.menus,
    log,
    secrets,
    project,
    running,
    loadProjectFiles,
    consent,
    interruptions,
    observer,
    profiles,
    schemas,
    documents,
    decoded,
    following,
    openingTabs,
    hasConnected,
    wantedRows: new WantedRows(),
    sentRecords: new SentRecords({
      load: () => context.globalState.get(SENT_RECORDS_KEY),
      store: (sends) => context.globalState.update(SENT_RECORDS_KEY, sends),
    }),
    badges: new Badges(systemClock),
    menuRows: new MenuRows(systemClock, () => commands.executeCommand("list.toggleSelection")),
  };
}
