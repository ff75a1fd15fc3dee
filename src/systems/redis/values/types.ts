// The facts about each type of value, by the name that TYPE returns.
import type { CollectionType } from "../../../core/contract/entries";
import type { Command } from "../allowed";

/** Max entries of one response, and of one piece of a document. */
export const MAX_ELEMENTS = 1_000;
/** Max length of a string that is read together with other keys. */
export const MAX_STRING_BYTES = 1024 * 1024;
/** Largest JSON document in bytes, since it cannot be read in parts. */
export const MAX_JSON_BYTES = 4 * 1024 * 1024;

export const GET_JSON: Command = ["JSON.GET", "INDENT", "  ", "NEWLINE", "\n", "SPACE", " "];

interface ValueType {
  readonly icon: string;
  /** A theme color, but not the red and yellow of errors and warnings. */
  readonly color: string;
  /** The command that returns the length. */
  readonly length?: string;
  /** The command that reads a small value whole. Its response is bounded even if the value has grown. */
  readonly readSmall?: Command;
  /** Whether its document can be saved. Streams can only be extended, and most modules have their own commands. */
  readonly isWritable?: true;
}

export interface Collection extends ValueType {
  readonly length: string;
  /** The number of replies that make one entry, such as a field and its value. */
  readonly width: 1 | 2;
  /** What the server orders the entries by. It decides how a read finds its place again: see `pages.ts`. */
  readonly order: "none" | "index" | "score" | "id";
  /** The command that scans the entries. Only types whose entries have unique names have one. */
  readonly scan?: string;
  /** The commands that read a range of entries in ascending and in descending order. */
  readonly range?: readonly [ascending: string, descending?: string];
}

const [COUNT, LAST] = [`${MAX_ELEMENTS}`, `${MAX_ELEMENTS - 1}`];

export const COLLECTIONS = {
  hash: {
    icon: "symbol-object",
    color: "charts.purple",
    length: "HLEN",
    readSmall: ["HSCAN", "0", "COUNT", COUNT],
    isWritable: true,
    width: 2,
    order: "none",
    scan: "HSCAN",
  },
  list: {
    icon: "list-ordered",
    color: "charts.green",
    length: "LLEN",
    readSmall: ["LRANGE", "0", LAST],
    isWritable: true,
    width: 1,
    order: "index",
    range: ["LRANGE"],
  },
  set: {
    icon: "symbol-enum",
    color: "symbolIcon.enumeratorForeground",
    length: "SCARD",
    readSmall: ["SSCAN", "0", "COUNT", COUNT],
    isWritable: true,
    width: 1,
    order: "none",
    scan: "SSCAN",
  },
  zset: {
    icon: "graph",
    color: "terminal.ansiCyan",
    length: "ZCARD",
    readSmall: ["ZRANGE", "0", LAST, "WITHSCORES"],
    isWritable: true,
    width: 2,
    order: "score",
    scan: "ZSCAN",
    range: ["ZRANGE", "ZREVRANGE"],
  },
  stream: {
    icon: "pulse",
    color: "terminal.ansiMagenta",
    length: "XLEN",
    readSmall: ["XRANGE", "-", "+", "COUNT", COUNT],
    width: 1,
    order: "id",
    range: ["XRANGE", "XREVRANGE"],
  },
} as const satisfies Record<CollectionType, Collection>;

const ALL = {
  string: {
    icon: "symbol-string",
    color: "charts.blue",
    length: "STRLEN",
    readSmall: ["GETRANGE", "0", `${MAX_STRING_BYTES}`],
    isWritable: true,
  },
  ...COLLECTIONS,
  "ReJSON-RL": { icon: "json", color: "debugTokenExpression.string", readSmall: GET_JSON, isWritable: true },
  vectorset: { icon: "symbol-array", color: "debugTokenExpression.number" },
} as const satisfies Record<string, ValueType>;

export const TYPES: Readonly<Record<string, ValueType>> = ALL;

export type WritableType = {
  [Type in keyof typeof ALL]: (typeof ALL)[Type] extends { isWritable: true } ? Type : never;
}[keyof typeof ALL];

export const isWritable = (type: string): type is WritableType => TYPES[type]?.isWritable === true;

export const isCollection = (type = ""): type is CollectionType => Object.hasOwn(COLLECTIONS, type);

export const isUnordered = (type: string): boolean => isCollection(type) && COLLECTIONS[type].order === "none";
