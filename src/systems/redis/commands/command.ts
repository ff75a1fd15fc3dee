// The facts about one Redis command, and the helpers with which the tables of this folder declare them.

/** @limit Views | Redis console: elements of a read | {count} */
export const MAX_RESPONSE_ELEMENTS = 10_000;

/** Which part of its keys a command reads. `console/size-check.ts` has the rule for each. */
export type ReadExtent =
  | "whole"
  | "count"
  | "sample"
  | "range"
  | "scores"
  | "names"
  | "fields"
  | "ids"
  | "search"
  | "intersection"
  | "difference"
  | "paths"
  | "positions"
  | "timestamps";

/** Where a response has stored values or key names. */
export type ResponseShape =
  | "values"
  | "perKey"
  | "fields"
  | "pairs"
  | "places"
  | "entries"
  | "streams"
  | "facts"
  | "properties"
  | "keys"
  | "settings"
  | "lines";

/** How a write can destroy a whole key, or the work of a stream's group. `console/loss-rules.ts` has the rule for each. */
export type LossKind =
  | "deletes"
  | "overwrites"
  | "renames"
  | "copies"
  | "mergesJson"
  | "expires"
  | "expiresFields"
  | "pops"
  | "removesNamed"
  | "removesEqual"
  | "removesRanks"
  | "removesScores"
  | "removesLexRange"
  | "keepsRange"
  | "trimsStream"
  | "forgetsPending"
  | "movesGroup"
  | "readsWithoutAck";

/** Why the console does not run a command. `console/refusals.ts` has the words for each. */
export type RefusalKind =
  "blocking" | "subscription" | "flush" | "connection" | "kill" | "transaction" | "administration" | "login";

/**
 * How the console sends a command. It cannot tell what an "unchecked" command or a "script" does, so it sends those only
 * after a confirmation, and never in production.
 */
const CONSOLE_USES = ["read", "write", "unchecked", "script"] as const;
type ConsoleUse = (typeof CONSOLE_USES)[number];

export const isConsoleUse = (use: RedisCommand["use"]): use is ConsoleUse => CONSOLE_USES.some((one) => one === use);
export const isUncheckedUse = (use: RedisCommand["use"]): use is "unchecked" | "script" =>
  use === "unchecked" || use === "script";

export interface RedisCommand {
  /** The arguments. A read that does not match them is never sent, and such a write only after a confirmation. */
  readonly syntax: string;
  /** What the console does with the command. */
  readonly use: ConsoleUse | RefusalKind;
  /** The types of its keys, as TYPE names them. Absent: it reads no value, and so does not count as a use of the key. */
  readonly types?: readonly string[];
  /** Absent: the response has only numbers and words of the server, which are not decoded. */
  readonly shape?: ResponseShape;
  /** Absent: the cost of the read does not grow with the number of elements. */
  readonly extent?: ReadExtent;
  /** The minimum of a read's argument `count`, whose maximum is then `MAX_RESPONSE_ELEMENTS`. */
  readonly minCount?: number;
  /** Absent: the write only adds data or changes a part of it. */
  readonly loss?: LossKind;
  /** Set for a query of many keys. Its module parses it, so `syntax` is only shown, and `console/query-limits.ts` checks it. */
  readonly query?: "search" | "series" | "labels";
  /** Whether each primary of a cluster needs the command, since the nodes do not share what it stores. */
  readonly isForAllNodes?: boolean;
}

/** A command's facts, or only its syntax. */
type Entry = string | Omit<RedisCommand, "use" | "types">;
export type CommandRow = [name: string, command: RedisCommand];

export const declare = (
  use: RedisCommand["use"],
  types: RedisCommand["types"],
  entries: Record<string, Entry>,
): CommandRow[] =>
  Object.entries(entries).map(([name, entry]) => [
    name,
    { ...(typeof entry === "string" ? { syntax: entry } : entry), use, types },
  ]);

export const read = (syntax: string, shape?: ResponseShape, extent?: ReadExtent): Entry => ({ syntax, shape, extent });
export const counted = (syntax: string, shape?: ResponseShape): Entry => ({ syntax, shape, minCount: 1 });
/** A negative count repeats members, so that even a tiny key can give a huge response. */
export const sampled = (syntax: string, shape: ResponseShape): Entry => ({
  syntax,
  shape,
  extent: "sample",
  minCount: -MAX_RESPONSE_ELEMENTS,
});
export const write = (syntax: string, loss: LossKind, shape?: ResponseShape): Entry => ({ syntax, loss, shape });

/** The syntax of a command that has subcommands. Its entry applies to those that have none of their own. */
export const SUBCOMMAND = "subcommand";
