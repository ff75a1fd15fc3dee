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
  /** a Spring profile, Compose service, variable or nameservice */
  readonly section?: string;
  /** the section, if it is a profile of Spring or Quarkus */
  readonly profile?: string;
  /**
   * What the project's own settings say about it; absent if only its name gives a hint. A profile or file that is not
   * chosen is `inactive`, and a variable that another file replaces is `overridden`. Both are listed, but not preselected.
   */
  readonly use?: "active" | "inactive" | "overridden";
  /** Present if the section defines the server, and absent if it configures a client. */
  readonly container?: Container;
}

/** A Compose service as the other containers of its stack see it. */
export interface Container {
  /** the file that starts the stack: its Compose file, one that includes it, or devcontainer.json */
  readonly stack: string;
  readonly names: readonly string[];
  /** the ports in the container at which it serves clients */
  readonly ports: readonly string[];
  /** the files that the stack's services name in `env_file` */
  readonly envFiles: readonly string[];
  /** whether it starts only with a Compose profile, or is a further node of a cluster */
  readonly isOptional: boolean;
  /** the names of the stack's services, if the editor runs in one of them */
  readonly neighbors?: readonly string[];
}

/** What the importer of a format works with. */
export interface ImportContext extends Parsers {
  readonly root?: string;
  /** whether the user chose the file */
  readonly isChosen?: boolean;
  /** Only to see whether a variable is set: its value is never copied into a connection. */
  readonly env: Environment;
  /** Undefined if the file does not exist, or if it cannot be read or parsed, which is reported. */
  load<T>(file: string, parse: (content: string) => T): Promise<T | undefined>;
  /** Like `load`, for a file that may belong to another tool. A failure is reported only if the user chose the file. */
  peek<T>(file: string, parse: (content: string) => T): Promise<T | undefined>;
  /** Imports one section. A failure does not affect the others. It is reported, but for a guess only as in `peek`. */
  section(source: Source, read: () => Found | Promise<Found>, options?: { readonly isGuess?: boolean }): Promise<void>;
}

type Found = readonly FoundConnection[];

/** The reason must not quote the file's content, which may be a secret. */
export const skipped = (what: Text): Failure => new Failure({ code: "invalid", what });
