import type { Dirent } from "node:fs";
import type { FoundConnection } from "../../core/contract/found-connection";
import { Failure } from "../../core/failure";
import type { Text } from "../../core/text";
import type { Environment } from "../profile";

export type Properties = ReadonlyMap<string, string>;

/** The systems' own parsers, which this layer may not import. */
export interface Parsers {
  parseConnectionString(input: string, system?: string): readonly FoundConnection[];
  fromClientProperties(properties: Readonly<Record<string, string>>): FoundConnection | undefined;
}

export interface Source {
  readonly file: string;
  /** The part of the file: a Spring profile, Compose service, variable or nameservice. */
  readonly section?: string;
  /** The name of the section, if it is a profile of Spring or Quarkus. */
  readonly profile?: string;
  /**
   * Whether the project's own settings use this source; absent if only its name gives a hint. A profile or file that is
   * not chosen is "inactive", and a variable that another file replaces is "overridden". Both are listed, but not
   * preselected.
   */
  readonly use?: "active" | "inactive" | "overridden";
  /** The container, if the section defines the server. It is absent if the section configures a client. */
  readonly container?: Container;
}

/** A Compose service as the other containers of its stack see it. */
export interface Container {
  /** The file that starts the stack: its Compose file, one that includes it, or devcontainer.json. */
  readonly stack: string;
  readonly names: readonly string[];
  /** The ports in the container at which it serves clients. */
  readonly ports: readonly string[];
  /** The files that the stack's services name in `env_file`. */
  readonly envFiles: readonly string[];
  /** True if the service starts only with a Compose profile, or is a further node of a cluster. */
  readonly isOptional: boolean;
  /** True if only its Compose profile keeps the service from starting by default. */
  readonly needsProfile?: boolean;
  /** True if the source's file only overrides the service, or is merged with the file that defines it. */
  readonly isDefinedElsewhere?: boolean;
  /** The names of the stack's services, if the editor runs in one of them. */
  readonly neighbors?: readonly string[];
  /** The ports that it publishes at a fixed port of the host, or undefined if it publishes none at all. */
  readonly fixedPorts?: readonly FixedPort[];
}

export interface FixedPort {
  readonly port: number;
  readonly hostPort: number;
}

/** A port of the host at which a project's Compose file publishes a server. */
export interface DefinedPort extends FixedPort {
  /** The file that defines the service, and the one that starts its stack. */
  readonly file: string;
  readonly stack: string;
  readonly service: string;
}

/** What the importer of a format works with. */
export interface ImportContext extends Parsers {
  readonly root?: string;
  /** True if the user chose the file. */
  readonly isChosen?: boolean;
  /** See `ScanHost.hasEngine`. */
  readonly hasEngine?: boolean;
  /** The environment, only for checking whether a variable is set. No value is ever copied into a connection. */
  readonly env: Environment;
  /**
   * Reads and parses a file. Returns undefined if it does not exist, or after reporting that it cannot be read or
   * parsed.
   */
  load<T>(file: string, parse: (content: string) => T): Promise<T | undefined>;
  /**
   * Works like `load`, for a file that may belong to another tool. A failure is reported only if the user chose the
   * file.
   */
  peek<T>(file: string, parse: (content: string) => T): Promise<T | undefined>;
  /** The entries of a folder. It is empty if they cannot be read. */
  readonly listFolder: (folder: string) => Promise<readonly Dirent[]>;
  /**
   * Imports one section, whose failure is reported and does not affect the others. With `isGuess`, it is reported only
   * if the user chose the file.
   */
  section(source: Source, read: () => Found | Promise<Found>, options?: { readonly isGuess?: boolean }): Promise<void>;
}

type Found = readonly FoundConnection[];

/**
 * Creates the failure that skips a file or section. The reason must not quote the file's content, which may be a
 * secret.
 */
export const skipped = (what: Text): Failure => new Failure({ code: "invalid", what });
