import { createHash } from "node:crypto";
import type { LagKind, PartitionSample } from "../../core/contract/lag";
import { count, type Text, text } from "../../core/text";
import { getJobs } from "./job-rows";

/** How the rows of one kind are measured. Their rules are in `rules/rules.ts`, and their look is in the panel's `kinds.ts`. */
interface KindTraits {
  /** true: rates are in the sample, or unknown; otherwise they come from the history */
  readonly hasRates?: boolean;
  /** true: the jump from no lag to a backlog is usual, and not a part of the trend */
  readonly comesInBatches?: boolean;
  /** "41 records waiting" */
  formatBacklog(lag: bigint): Text;
  /** A text that stays the same for as long as nothing is consumed; undefined if the sample has none. */
  place(sample: PartitionSample): string | undefined;
  /** Whether anything was consumed between two samples. Absent for a kind with offsets, whose commits show that. */
  wasRead?(earlier: PartitionSample, now: PartitionSample): boolean;
  /** Whether the history up to the earlier sample no longer applies. */
  startsAnew?(earlier: PartitionSample, now: PartitionSample): boolean;
}

const hasFallen = ({ lag: before = 0n }: PartitionSample, { lag = 0n }: PartitionSample): boolean => lag < before;

export const LAG_KINDS: Readonly<Record<LagKind, KindTraits>> = {
  group: {
    place: ({ committed }) => committed?.toString(),
    formatBacklog: (lag) => (lag === 1n ? text("1 record waiting") : text("{0} records waiting", count(lag))),
  },
  queue: {
    place: ({ queue }) => (queue?.consumed === undefined ? undefined : `${queue.consumed} ${queue.unacknowledged}`),
    hasRates: true,
    formatBacklog: (lag) => (lag === 1n ? text("1 message waiting") : text("{0} messages waiting", count(lag))),
    wasRead: (earlier, now) =>
      (now.queue?.out ?? 0) > 0 ||
      (now.queue?.consumed ?? 0) > (earlier.queue?.consumed ?? 0) ||
      hasFallen(earlier, now),
  },
  stream: {
    place: ({ queue }) => queue?.stream && `${queue.stream.lastDelivered} ${queue.stream.pending}`,
    formatBacklog: (lag) => (lag === 1n ? text("1 entry waiting") : text("{0} entries waiting", count(lag))),
    // The stream was deleted and created again.
    startsAnew: (earlier, now) => (now.queue?.stream?.added ?? 0n) < (earlier.queue?.stream?.added ?? 0n),
    // Trimming also lowers the lag.
    wasRead({ queue: earlier }, { queue: now }) {
      const [before, after] = [earlier?.stream, now?.stream];
      return after?.lastDelivered !== before?.lastDelivered || (after?.pending ?? 0n) < (before?.pending ?? 0n);
    },
  },
  jobs: {
    // Programs choose the IDs of jobs, so they may contain values.
    place({ queue }) {
      const { head, totalFinished, isPaused } = getJobs(queue) ?? {};
      return head && createHash("sha256").update(`${head} ${totalFinished} ${isPaused}`).digest("base64url");
    },
    comesInBatches: true,
    hasRates: true,
    formatBacklog: (lag) => (lag === 1n ? text("1 job waiting") : text("{0} jobs waiting", count(lag))),
    wasRead(earlier, now) {
      const [before, after] = [getJobs(earlier.queue), getJobs(now.queue)];
      return hasFallen(earlier, now) || after?.head !== before?.head || after?.totalFinished !== before?.totalFinished;
    },
    startsAnew: (earlier, now) => getJobs(earlier.queue)?.isPaused === true && getJobs(now.queue)?.isPaused === false,
  },
};
