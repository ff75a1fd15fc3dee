// The processes that a test run has started in groups of their own. They outlive their parents, so only this list tells
// them from the servers of `npm start` and of other runs.
import { appendJsonLine, readJsonLines } from "./json-lines";

/** The environment variable with the file to which all processes of a test run append. */
export const LEDGER_VARIABLE = "CLUSTER_OBSERVER_TEST_LEDGER";

export interface LedgerEntry {
  readonly pid: number;
  /** The result of `birth`, which tells the process from a later one with the same pid. */
  readonly born: string;
  /** The folder with a server's data. */
  readonly dir?: string;
}

/** Does nothing outside the test runner. */
export function recordProcess(entry: LedgerEntry): void {
  const file = process.env[LEDGER_VARIABLE];
  if (file) appendJsonLine(file, entry);
}

export const readLedger = (file: string): LedgerEntry[] => readJsonLines(file);
