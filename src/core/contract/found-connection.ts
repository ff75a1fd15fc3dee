import type { Text } from "../text";
import type { Values } from "./system";

/** A connection that was read from a pasted string or a configuration file, and is not saved yet. */
export interface FoundConnection {
  readonly system: string;
  /** by field name; never contains a secret */
  readonly values: Values;
  /** by field name, for secret storage */
  readonly secrets: Readonly<Record<string, string>>;
  /** the names of the options that are not honored */
  readonly ignored: readonly string[];
  /** what was guessed or is still missing */
  readonly notes: readonly Text[];
}
