// The `contextValue` of a row says what it is and what it can do: `node redis.key readable bytes editable`.
// VS Code chooses the entries of a tree's menu by it, and pages choose theirs in the same way.
import { CONNECTION_KIND, type Connection, type NodeTraits } from "../../core/contract/system";

/**
 * Builds the `contextValue` of a node's row.
 * @param marks The words that monitors add, such as `lag:watched`.
 */
export function buildContextValue(node: NodeTraits, { profile }: Pick<Connection, "profile">, marks = ""): string {
  return [
    "node",
    node.kind,
    node.readable && "readable",
    node.hasBytes && "bytes",
    node.expandable && "expandable",
    node.copyable && "copyable",
    node.hasSchema && "schema",
    node.tabular && "tabular",
    node.isTrashed && "trashed",
    ...(node.offers ?? []).map((feature) => `${feature}:offered`),
    profile.access === "edit" && "editable",
    marks,
  ]
    .filter(Boolean)
    .join(" ");
}

/** In a list of kinds, this stands for every row below a connection. */
export const ANY_NODE = "node";

/** Selects rows by their `contextValue`. */
export interface RowFilter {
  /** The kinds of rows to select. Each is a `Node.kind`, `CONNECTION_KIND` or `ANY_NODE`. The default is `ANY_NODE`. */
  readonly on?: readonly string[];
  /** A row must have all of these words. */
  readonly has?: readonly string[];
  /** A row must have none of these words. Its kind is a word too. */
  readonly lacks?: readonly string[];
}

/** The source of a regular expression that matches the `contextValue` of the selected rows. */
export function buildRowPattern({ on = [ANY_NODE], has = [], lacks = [] }: RowFilter): string {
  const toWord = (word: string) => `${word.replace(".", "\\.")}\\b`;
  const kinds = on.map((kind) =>
    kind === CONNECTION_KIND ? "connection\\." : `node ${kind === ANY_NODE ? "" : toWord(kind)}`,
  );
  const words = [...has.map((word) => `(?=.* ${toWord(word)})`), ...lacks.map((word) => `(?!.* ${toWord(word)})`)];
  return `^${words.join("")}(${kinds.join("|")})`;
}
