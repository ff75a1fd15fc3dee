import type { Program } from "../processes";

/** A process that does the work of a cell. */
export interface Contender extends Program {
  /** Its result, in a form that is deeply equal for all sides of the cell. This is not timed. */
  parse(output: Buffer): unknown;
  /** Untimed work before each run, such as undoing what the last one wrote. */
  prepare?(): Promise<void>;
}

/** One operation on one set of data. The ratio is to the peer with the least CPU time. */
export interface Cell {
  readonly ours: Contender;
  readonly peers: Readonly<Record<string, Contender>>;
  /** A bare Node script that fetches the same data as we must. It shows how much of the ratio is not due to our code. */
  readonly floor?: Contender;
}

/**
 * Cells by a name such as `redis.hash.small.count`, which ends with the operation: `text`, `condition`, `count`, `sort`,
 * `print` or `changes`. A function provides the cell's servers and data, so those of unselected cells cost nothing.
 */
export type Cells = Readonly<Record<string, () => Promise<Cell>>>;

export interface MatrixContext {
  readonly smoke: boolean;
  /** a temporary folder for this run */
  readonly folder: string;
  /** The number of items in this run, from that of the published figures. */
  scale(items: number): number;
  /** Registers what stops a server after the last cell of the family. */
  onClose(close: () => Promise<unknown>): void;
}

/** The cells that share a kind of server. */
export type Family = (context: MatrixContext) => Cells;
