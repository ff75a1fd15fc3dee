import type { CollectionType } from "../../../core/contract/entries";
import type { Command } from "../allowed";

interface KeyType {
  readonly icon: string;
  /** a theme color, but not the red and yellow of errors and warnings */
  readonly color: string;
  /** the command that returns the length */
  readonly length?: string;
}

/** By the type names that TYPE returns. */
export const TYPES: Readonly<Record<string, KeyType>> = {
  string: { icon: "symbol-string", color: "charts.blue", length: "STRLEN" },
  hash: { icon: "symbol-object", color: "charts.purple", length: "HLEN" },
  list: { icon: "list-ordered", color: "charts.green", length: "LLEN" },
  set: { icon: "symbol-enum", color: "symbolIcon.enumeratorForeground", length: "SCARD" },
  zset: { icon: "graph", color: "terminal.ansiCyan", length: "ZCARD" },
  stream: { icon: "pulse", color: "terminal.ansiMagenta", length: "XLEN" },
  "ReJSON-RL": { icon: "json", color: "debugTokenExpression.string" },
  vectorset: { icon: "symbol-array", color: "debugTokenExpression.number" },
};

const COLLECTION_TYPES: readonly CollectionType[] = ["hash", "list", "set", "zset", "stream"];

export const isCollection = (type: string | undefined): type is CollectionType =>
  COLLECTION_TYPES.some((known) => known === type);

/** Largest JSON document in bytes, since it cannot be read in parts. */
export const MAX_JSON_BYTES = 4 * 1024 * 1024;

export const GET_JSON: Command = ["JSON.GET", "INDENT", "  ", "NEWLINE", "\n", "SPACE", " "];

/** The types that can be saved. Streams can only be extended by XADD, and modules have their own commands. */
const WRITABLE = ["string", "hash", "list", "set", "zset", "ReJSON-RL"] as const;

export type WritableType = (typeof WRITABLE)[number];

export const isWritable = (type: string): type is WritableType => WRITABLE.some((known) => known === type);
