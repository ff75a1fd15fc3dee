import { type ExtensionContext, env, type LogOutputChannel, window } from "vscode";
import { type SessionHost, SessionPool } from "../connections/session-pool";
import { shown } from "../core/bytes";
import { systems } from "../systems/index";
import { Interruptions } from "./access/interruptions";
import { loadKerberos } from "./access/kerberos-module";
import { RuledDecoder } from "./decoding/ruled-decoder";
import { WorkspaceSchemas } from "./decoding/workspace-schemas";
import { DecodedDocuments } from "./documents/decoded-documents";
import { DocumentCache } from "./documents/document-cache";
import { Following } from "./documents/following";
import { OpeningTabs } from "./documents/opening-tabs";
import { WantedRows } from "./documents/wanted-rows";
import { report } from "./notifications";
import { Consent } from "./profiles/consent";
import { Profiles } from "./profiles/profiles";
import { Secrets } from "./profiles/secrets";
import { settings } from "./settings";

/** Shared by the parts of this folder; created once by `activate`. */
export interface Services {
  /** the id of this extension */
  readonly extension: string;
  /** Takes operations and reasons, never a secret or a value. */
  readonly log: LogOutputChannel;
  readonly secrets: Secrets;
  readonly consent: Consent;
  readonly host: SessionHost;
  readonly interruptions: Interruptions;
  readonly pool: SessionPool;
  readonly profiles: Profiles;
  /** the schema files that rules of `decode` name */
  readonly schemas: WorkspaceSchemas;
  readonly documents: DocumentCache;
  /** the documents with decoded values */
  readonly decoded: DecodedDocuments;
  readonly following: Following;
  readonly openingTabs: OpeningTabs;
  readonly wantedRows: WantedRows;
}

const loadEditorAccess = async () => (await import("./access/editor-access")).editorAccess;

export function createServices(context: ExtensionContext): Services {
  const log = window.createOutputChannel("Cluster Observer", { log: true });
  const secrets = new Secrets(context.secrets, context.globalStorageUri.fsPath, env.remoteName !== undefined);
  const consent = new Consent(context.workspaceState);
  const schemas = new WorkspaceSchemas();
  const interruptions = new Interruptions();
  const host: SessionHost = {
    timeout: () => settings.timeout(),
    setting: (system, name, fallback) => settings.of(system, name, fallback),
    secret: (system, connection, field) => secrets.get(system, connection, field),
    // The log is also a file that may be printed in a terminal: control characters from servers are made visible.
    log: (line) => log.info(line.split("\n").map(shown).join("\n")),
    askSsh: async (question, signal) => interruptions.add((await loadEditorAccess()).askSsh(question, signal)),
    editorProxy: async (url) => (await loadEditorAccess()).editorProxy(url),
    loadKerberos: () => loadKerberos(env.appRoot),
    assertAllowed: (connection) => consent.assertAllowed(connection),
    decoder: (profile, registry) => new RuledDecoder(() => profiles.rulesOf(profile), schemas, registry),
  };
  const pool = new SessionPool(systems, host);
  const profiles = new Profiles(pool);
  const documents = new DocumentCache(pool);
  const decoded = new DecodedDocuments(pool, documents);
  const following = new Following(documents, (error) => void report(error, log));
  const openingTabs = new OpeningTabs(log, decoded);
  const extension = context.extension.id;
  return {
    extension,
    log,
    secrets,
    consent,
    host,
    interruptions,
    pool,
    profiles,
    schemas,
    documents,
    decoded,
    following,
    openingTabs,
    wantedRows: new WantedRows(),
  };
}
