import type { Text } from "../text";

/** A labeled value that describes a node or a table, such as its size. */
export interface Fact {
  readonly label: Text;
  readonly value: Text;
  /** True if the value explains itself, as "3 keys" does, so a tooltip omits the label. */
  readonly isSelfExplanatory?: boolean;
  /** A short line that a tooltip shows while the fact itself is folded. */
  readonly brief?: Text;
  /** The beginning of the node's content, which is shown below the other facts. */
  readonly content?: string;
  /** True if the fact could not be read, and `value` says why. A value that begins with "unknown" implies it. */
  readonly isMissing?: boolean;
  /** True if `value` is the version of a connection's server, which a problem report quotes. */
  readonly isVersion?: boolean;
}
