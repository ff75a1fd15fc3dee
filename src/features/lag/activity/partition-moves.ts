import type { PartitionSample, Writes } from "../../../core/contract/lag";
import type { CommitLog } from "../../../core/contract/lag-past";
import { addMove, type Move } from "./moves";

/** The newest offsets of a partition whose times are read. */
const MAX_TAIL = 20n;
/** Records that follow each other this closely are one write. */
const SAME_WRITE_MS = 1_000;

const MAX_SKEW_MS = 2_000;

/** Returns the time of the last change of members up to a moment. */
export type FindChange = (at: number) => number;

/** The latest writes and commits of one partition, oldest first. The server's exact times replace those of samples. */
export class PartitionMoves {
  writes: Move[] = [];
  commits: Move[] = [];
  /** From when on all commits are known. */
  commitsSince: number;
  /** The end offset up to which the times of records have been asked for. */
  readUntil?: bigint;
  /** True if the user may not read the records. */
  isDenied = false;

  /** @param sample The last one in which the offsets were known. */
  constructor(
    public sample: PartitionSample,
    private sampledAt: number,
    private readonly findChange: FindChange,
  ) {
    this.commitsSince = sample.committed === undefined ? 0 : sampledAt;
  }

  get name(): string {
    return `${this.sample.topic}/${this.sample.partition}`;
  }

  /** The offsets whose times are still to be read. */
  get unread(): { readonly from: bigint; readonly to: bigint } | undefined {
    const { logStart = 0n, end = 0n } = this.sample;
    const from = [this.readUntil ?? 0n, end - MAX_TAIL].reduce((one, other) => (other > one ? other : one), logStart);
    return from < end ? { from, to: end } : undefined;
  }

  /** Whether a record came in a period. It is assumed if all that are known came later, and there are more. */
  hasWriteBetween(from: number, to: number): boolean {
    const [first] = this.writes;
    const isExact = first !== undefined && first.after === undefined;
    if (isExact && first.at > from && first.from !== this.sample.logStart) return true;
    return this.writes.some(({ at, until }) => until > from && at <= to);
  }

  observe(sample: PartitionSample, at: number): void {
    const { end = 0n, committed } = sample;
    const { end: earlierEnd = 0n, committed: earlier } = this.sample;
    const time = { at, until: at, after: this.sampledAt };
    if (end > earlierEnd) this.add(this.writes, { ...time, from: earlierEnd, to: end });
    if (committed !== undefined && committed !== earlier)
      this.add(this.commits, { ...time, from: earlier, to: committed });
    [this.sample, this.sampledAt] = [sample, at];
  }

  learnCommits({ times, offsets, isWhole }: CommitLog, until: number): void {
    const [first = until] = times;
    const known = this.commits;
    this.commits = isWhole ? [] : known.filter((move) => move.until <= first);
    // Unless the log is whole, its first offset may have been committed earlier.
    for (let index = isWhole ? 0 : 1; index < times.length; index++) {
      const at = times[index] as number;
      this.add(this.commits, { at, until: at, from: offsets[index - 1], to: offsets[index] as bigint });
    }
    this.commits.push(...known.filter(({ at }) => at > until));
    this.commitsSince = isWhole ? 0 : Math.min(this.commitsSince, first);
  }

  /** @param askedAt When the records were requested, which is after the last sample has ended. */
  learnWrites(from: bigint, to: bigint, { records, next }: Writes, askedAt: number): void {
    const seen = this.writes.filter((move) => move.to > from);
    // A sample has the time of its start. On a slow link, its end offsets include records that came seconds later.
    const sampleMs = askedAt - this.sampledAt;
    // A producer may give its records any time. Samples tell when they really came.
    const contradicts = ({ offset, at }: Writes["records"][number]) => {
      const { after = 0, until = this.sampledAt } =
        seen.find((move) => offset >= (move.from ?? 0n) && offset < move.to) ?? {};
      return !(at > 0 && at >= after - MAX_SKEW_MS && at <= until + sampleMs + MAX_SKEW_MS);
    };
    const isCovered = next >= to && seen.every((move) => (move.from ?? 0n) >= from);
    if (records.some(contradicts) || (seen.length > 0 && !isCovered)) return;
    this.writes = this.writes.filter((move) => !seen.includes(move));
    for (const { offset, at } of records) this.addRecord(offset, at);
  }

  private addRecord(offset: bigint, at: number): void {
    const last = this.writes.at(-1);
    const continues =
      last?.records && at >= last.until && at - last.until < SAME_WRITE_MS && this.findChange(at) <= last.at;
    if (continues)
      this.writes[this.writes.length - 1] = { ...last, until: at, to: offset + 1n, records: (last.records ?? 0) + 1 };
    else this.add(this.writes, { at, until: at, from: offset, to: offset + 1n, records: 1 });
  }

  private add(moves: Move[], move: Move): void {
    addMove(moves, move, this.findChange(move.at));
  }
}
