/** A step of a partition's end or commit, or several that were folded. */
export interface Move {
  readonly at: number;
  readonly until: number;
  /** The time of the sample before. It is absent if `at` is exact. */
  readonly after?: number;
  /** It is absent for the first known commit. */
  readonly from?: bigint;
  readonly to: bigint;
  readonly isFolded?: boolean;
  /** The number of records that a write has added, if they were read. Transactions also take offsets for their markers. */
  readonly records?: number;
}

/** How many offset changes after a rebalance are listed separately. Older ones are merged. */
const MAX_SINGLE = 8;
const MAX_MOVES = 60;

export const isBackward = ({ from = 0n, to }: Move): boolean => to < from;

/**
 * Appends a move, and folds older ones, so that the list does not grow with the traffic.
 * @param since Nothing before this time is folded with what follows.
 */
export function addMove(moves: Move[], move: Move, since: number): void {
  moves.push(move);
  const first = moves.findLastIndex((one) => one.at < since || isBackward(one)) + 1;
  const [one, next] = [moves[first], moves[first + 1]];
  if (one && next && moves.length - first > MAX_SINGLE)
    moves.splice(first, 2, {
      at: one.at,
      after: one.after,
      until: next.until,
      from: one.from ?? one.to,
      to: next.to,
      isFolded: true,
      ...(one.records && next.records && { records: one.records + next.records }),
    });
  if (moves.length > MAX_MOVES) moves.shift();
}
