import type { ApiCompleteness, ApiIgnored } from "../api";
import type { FrontEnd } from "../observer/operations/call";
import type { OperationName, Results } from "../observer/operations/operations";
import type { Invocation } from "./arguments";
import type { Io } from "./io";
import type { Target } from "./open-target";
import type { JsonRows } from "./output/json-rows";
import type { ProgressLine } from "./output/progress";
import type { Terminal } from "./output/terminal";

/** Stands for "all" where one call returns everything. */
export const MAX_ROWS = 1_000_000_000;

export type Status = ApiCompleteness & { readonly cursor?: string };

/** What a command in a file of its own needs of its `Execution`. */
export interface CommandContext {
  readonly invocation: Invocation;
  readonly target: Target;
  readonly io: Io;
  readonly terminal: Terminal;
  readonly progress: ProgressLine;
  call<Name extends OperationName>(
    name: Name,
    more?: object,
    hooks?: Partial<FrontEnd<string>>,
  ): Promise<Results<string>[Name]>;
  /** Returns the exit code, and prints the reasons for which a check fails. */
  judge(status: Status, reasons?: readonly string[]): number;
  getLimit(name: OperationName): number;
  createJsonRows(member: string): JsonRows | undefined;
  printText(lines: Iterable<string>): Promise<void>;
  printIgnored(result: ApiIgnored): void;
  /** Waits until stdout takes more. */
  drain(): Promise<void>;
}

/** The command line reads no further, so a page with a cursor is partial, even if the API calls that page complete. */
export const asLastPage = <Page extends Status>(page: Page): Page =>
  page.cursor === undefined ? page : { ...page, complete: false };
