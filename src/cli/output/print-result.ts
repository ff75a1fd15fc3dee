import type { ApiCompleteness } from "../../api";
import type { Results } from "../../observer/operations/operations";
import { printChanges } from "./changes";
import { printComparison } from "./comparison";
import { type PrintOptions, printBytes, printCount, printDecoded, printList, printProfiles, printSearch } from "./data";
import { printFields } from "./fields";
import { printError, printWarning } from "./messages";
import { printHealth, printJobs, printLag, printLocks } from "./monitors";
import type { Terminal } from "./terminal";

/** The operations that have a printer. The command `read` prints "decode", and with `--raw` "read". */
export type Printable = Exclude<keyof Results<string>, "describe">;

type Printer<Name extends Printable> = (
  result: Results<string>[Name],
  terminal: Terminal,
  options: PrintOptions,
) => void;

const PRINTERS: { readonly [Name in Printable]: Printer<Name> } = {
  profiles: printProfiles,
  list: printList,
  read: printBytes,
  decode: printDecoded,
  search: printSearch,
  count: printCount,
  fields: printFields,
  lag: printLag,
  jobs: printJobs,
  locks: printLocks,
  health: printHealth,
  mark: () => {},
  changes: printChanges,
  compare: printComparison,
};

/**
 * Prints the result of an operation for people: its data on stdout, and on stderr a summary and what is missing.
 * Columns are aligned within one call, so merge the pages first. A `cursor` is reported as "there is more".
 */
export function printResult<Name extends Printable>(
  operation: Name,
  result: Results<string>[Name],
  terminal: Terminal,
  options: PrintOptions = {},
): void {
  PRINTERS[operation](result, terminal, options);
  printCaveats(result, terminal);
}

interface Caveats extends ApiCompleteness {
  readonly cursor?: string;
  readonly hint?: string;
  readonly fromReplica?: true;
  readonly timedOut?: true;
  readonly omitted?: number;
}

/** Says on stderr why a result is partial or may be stale. `printResult` includes it; call it after JSON output. */
export function printCaveats(result: Caveats, terminal: Terminal): void {
  const { complete, why, cursor, hint, fromReplica, timedOut, omitted } = result;
  if (hint) printWarning("hint", hint, terminal);
  if (fromReplica) printWarning("note", "Read from a replica, whose data may be stale.", terminal);
  const lines = why?.split("\n") ?? [];
  // The first reason of a wait that has timed out says so.
  const ended = timedOut && lines.shift();
  for (const line of lines) printWarning("partial", line, terminal);
  if (ended) printError(ended, terminal);
  if (omitted || (cursor !== undefined && why === undefined))
    printWarning("note", "More follows. Raise --limit, or use --limit all.", terminal);
  else if (!complete && why === undefined) printWarning("partial", "Not everything was read.", terminal);
}
