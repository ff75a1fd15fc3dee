import { chunks } from "../../../core/collections/chunks";
import type { JobQueue, JobQueueSample } from "../../../core/contract/job-queues";
import type { NamedKey } from "../../../core/frameworks/job-queues/library";
import { getWaitingKey } from "../../../core/frameworks/job-queues/queue-ids";
import { joinSentences, type Text, text } from "../../../core/text";
import type { ByteList } from "../../kit/names/byte-list";
import type { Opened } from "../client/connect";
import { SPARED_KEYS } from "../client/eviction-policy";
import { sendScan } from "../keys/key-walk";
import { RESCAN_BY_TYPE_MS, type ScanGaps, ScanRounds } from "../keys/scan-rounds";

/** Keys of any name that one round reads, and that are examined together. */
const [MAX_CANDIDATES, MAX_BATCH_CANDIDATES] = [1_000, 200];

/** The names that are still read where that changes what the server evicts. */
const LIKELY_QUEUE = /queue|job|task|work/i;

const UNNAMED_SPARED = text("Some jobs are in no known queue, and keys whose names suggest no queue were not read.");

type Examine = (db: number, keys: readonly NamedKey[], gaps: ScanGaps, signal: AbortSignal) => Promise<unknown>;

/** The keys of jobs in one database. */
interface JobKeys {
  readonly example: NamedKey;
  count: number;
}

/**
 * Finds the queues of a library whose keys may have any name. That reads other keys of their type, so it happens only
 * while a database has more jobs than its known queues hold.
 */
export class UnnamedQueues {
  private counting = new Map<number, JobKeys>();
  private counted: ReadonlyMap<number, JobKeys> = new Map();
  private wanted: ReadonlyMap<number, JobKeys> = new Map();
  private candidates = 0;
  /** Whether keys were left out for the present surplus, so that the server evicts as before. */
  private hasSpared = false;
  /** The number of the library's known queues, and those of the jobs that they do not hold. */
  private surplus = "";
  /** The surplus that the last complete round was for. Jobs without any queue would cause a round at each refresh. */
  private searched?: { readonly surplus: string; readonly until: number };
  private readonly rounds: ScanRounds;

  constructor(
    opened: Opened,
    private readonly library: { readonly name: string; readonly jobPrefix: string; readonly type: string },
    private readonly examine: Examine,
    sparesKeys: (signal: AbortSignal) => Promise<boolean>,
  ) {
    this.rounds = new ScanRounds(opened, {
      isFiltered: true,
      send: async (part, command, signal) =>
        this.wanted.has(part.db) && this.candidates < MAX_CANDIDATES
          ? sendScan(part, [...command, "TYPE", library.type], signal)
          : { cursor: "0", items: [] },
      take: async (db, keys, gaps, signal) => {
        const all = keys.toArray().map(String);
        const allowed = all.length && (await sparesKeys(signal)) ? all.filter((name) => LIKELY_QUEUE.test(name)) : all;
        this.hasSpared ||= allowed.length < all.length;
        const names = allowed.slice(0, MAX_CANDIDATES - this.candidates);
        await this.confirm(db, this.wanted.get(db), names, gaps, signal);
        this.candidates += names.length;
      },
      explain: ({ what }) => what,
      endRound: (gaps) => {
        const isComplete = [...gaps.keys()].every((cause) => cause === "INFO");
        this.searched = isComplete
          ? { surplus: this.surplus, until: performance.now() + RESCAN_BY_TYPE_MS }
          : undefined;
        this.candidates = 0;
        this.wanted = new Map();
      },
    });
  }

  /** Counts the jobs among scanned keys. The first one of a round has the known queues confirmed again. */
  async countJobs(
    db: number,
    keys: ByteList,
    listKnown: () => readonly JobQueue[],
    gaps: ScanGaps,
    signal: AbortSignal,
  ): Promise<void> {
    const { jobPrefix } = this.library;
    if (!keys.bytes.includes(jobPrefix)) return;
    const names = keys
      .toArray()
      .map(String)
      .filter((name) => name.startsWith(jobPrefix));
    if (names[0] === undefined) return;
    const jobs = this.counting.get(db) ?? { example: { name: names[0] }, count: 0 };
    if (!jobs.count) await this.confirm(db, jobs, this.selectOwn(listKnown(), db).map(getWaitingKey), gaps, signal);
    jobs.count += names.length;
    this.counting.set(db, jobs);
  }

  owns(queue: JobQueue): boolean {
    return queue.library === this.library.name;
  }

  endCount(): void {
    [this.counted, this.counting] = [this.counting, new Map()];
    if (!this.counted.size) [this.searched, this.hasSpared] = [undefined, false];
  }

  /** Continues its scan if jobs are unaccounted for, and returns what that has not covered. */
  async step(queues: readonly JobQueueSample[], signal: AbortSignal): Promise<readonly Text[]> {
    const countHeld = (db: number) =>
      this.selectOwn(queues, db).reduce(
        (sum, { waiting = Number.POSITIVE_INFINITY, active = 0, delayed = 0, retrying = 0 }) =>
          sum + waiting + active + delayed + retrying,
        0,
      );
    // A count is compared once, since workers soon make it too high.
    if (this.counted.size) {
      const wanted = [...this.counted].filter(([db, { count }]) => count > countHeld(db));
      const known = queues.filter((queue) => this.owns(queue)).length;
      this.surplus = [known, ...wanted.map(([db, { count }]) => `${db}:${count - countHeld(db)}`)].join();
      if (this.searched?.surplus !== this.surplus || this.searched.until <= performance.now())
        this.searched = undefined;
      this.wanted = new Map(this.searched ? [] : wanted);
      this.hasSpared &&= wanted.length > 0;
    }
    this.counted = new Map();
    const gaps = this.wanted.size ? await this.rounds.step(signal) : [];
    return this.hasSpared ? [...gaps, joinSentences(UNNAMED_SPARED, SPARED_KEYS)] : gaps;
  }

  private selectOwn<T extends JobQueue>(queues: readonly T[], db: number): readonly T[] {
    return queues.filter((queue) => queue.db === db && this.owns(queue));
  }

  private async confirm(
    db: number,
    jobs: JobKeys | undefined,
    names: readonly string[],
    gaps: ScanGaps,
    signal: AbortSignal,
  ): Promise<void> {
    if (!jobs) return;
    const { type } = this.library;
    for (const some of chunks(names, MAX_BATCH_CANDIDATES))
      await this.examine(db, [jobs.example, ...some.map((name) => ({ name, type }))], gaps, signal);
  }
}
