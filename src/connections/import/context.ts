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
}

/** What the importer of a format works with. */
export interface ImportContext extends Parsers {
  /** Only to see whether a variable is set: its value is never copied into a connection. */
  readonly env: Environment;
  /** Undefined if the file does not exist, or if it cannot be read or parsed, which is reported. */
  load<T>(file: string, parse: (content: string) => T): Promise<T | undefined>;
  /** Imports one section. A failure is reported and does not affect the others. */
  section(source: Source, read: () => Found | Promise<Found>): Promise<void>;
}

type Found = readonly FoundConnection[];

/** The reason must not quote the file's content, which may be a secret. */
export const skipped = (what: Text): Failure => new Failure({ code: "invalid", what });
