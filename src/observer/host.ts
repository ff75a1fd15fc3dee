import type { Question } from "../connections/consent";
import type { RelayPrompt } from "../connections/containers/relay-consent";
import type { ContainerRouteHost } from "../connections/dialer/containers/locators";
import type { RouteHost } from "../connections/dialer/route";
import type { OutageHost } from "../connections/outage";
import type { Environment, Source } from "../connections/profile";
import type { SessionHost } from "../connections/session-pool";
import type { StoredHold } from "../connections/stored";
import type { ListStore } from "../core/collections/list-store";
import type { SchemaFiles } from "../decoders/schemas/schema-file";

/**
 * What the observer needs from the program that runs it. A host only supplies data and prompts: the rules for consent,
 * secrets and redaction are in the observer, so that no host can forget them.
 */
export interface ObserverHost extends RouteHost, Pick<SessionHost, "setting" | "loadKerberos"> {
  /** The raw values of a setting, by the scope that defines them. Call `profiles.reload` after a change. */
  sources(setting: "profiles" | "decode" | "findings"): readonly Source[];
  /** The variables that `${env:NAME}` can name. */
  readonly environment: Environment;
  /** Writes one line, from which known secrets are already removed. */
  log(line: string, level: "debug" | "info" | "error"): void;
  /** Reads a stored secret. Without it, secrets come only from the environment and from commands. */
  readonly storedSecret?: SessionHost["secret"];
  /** The access to the schema files that decoding rules name, if the host has any. */
  readonly schemaFiles?: SchemaFiles;
  /** The prompts and storage for consent. Without them, connections from untrusted settings are never opened. */
  readonly consent?: ConsentHost;
  /** The editor's own storage for the starts of lock holds. */
  readonly lockHolds?: HoldStore;
  /**
   * The folder in which monitors keep their history across a reload. Only the editor has one, so that a check on the
   * command line does not depend on what a window has seen.
   */
  readonly historyFolder?: string;
  /** The store that keeps the findings of a run for the next one. Without it, they stay in memory. */
  readonly openFindings?: ListStore<unknown>;
  /** The store that keeps the shapes of runs for the next ones. Without it, they stay in memory. */
  readonly previousRuns?: ListStore<unknown>;
  /** The store that keeps the debugger's pauses and the user's stops across a reload. */
  readonly programRuns?: ListStore<unknown>;
  /** Lists the editor's terminals, each with the process ID of its shell. */
  listTerminals?(): Promise<readonly { readonly name: string; readonly pid: number }[]>;
  /** True if the starts of lock holds are shared with the user's other processes. See `monitors/holds-folder.ts`. */
  readonly sharesLockHolds?: boolean;
  /**
   * True if the files of this machine have addresses. Only the command line sets it, whose user can read them anyway.
   */
  readonly hasLocalFiles?: boolean;
  readonly findComposeFile?: OutageHost["findComposeFile"];
  /** Without it, the container engine is never used. */
  readonly containers?: ContainersHost;
}

export interface ContainersHost extends Pick<ContainerRouteHost, "getFolder" | "listClaims" | "noteUsualStack"> {
  /** False in a workspace that the user does not trust. */
  isTrusted(): boolean;
  /** How the user is asked about relays, or the answer for all projects. */
  readonly relays: RelayPrompt | boolean;
}

export type HoldStore = ListStore<StoredHold>;

export interface ConsentHost {
  /** The value that `store` has stored last; undefined at first. */
  load(): unknown;
  store(fingerprints: readonly string[]): PromiseLike<void>;
  /** Resolves with true if the user allows the connection. */
  ask(question: Question): Promise<boolean>;
}
