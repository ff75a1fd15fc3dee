import type { DeadLetters, GroupSample, Missing, PartitionSample } from "../../core/contract/lag";
import type { StreamFigures } from "../../core/contract/queue-figures";
import type { Text } from "../../core/text";
import type { Leveled } from "../rules/level";
import type { GroupStory, PastStatus, TrendPoint } from "./past/story";
import { isMemberless } from "./sample";
import type { LagSeries } from "./series";

/** The possible verdicts, worst first. Only a partition can be LEFT, never a group. */
export const VERDICTS = [
  "DATA_LOSS",
  "STOPPED",
  "STALLED",
  "TXN_BLOCKED",
  "FALLING_BEHIND",
  "REWOUND",
  "SILENT",
  "REBALANCING",
  "NO_COMMIT",
  "UNKNOWN",
  "CATCHING_UP",
  "IDLE",
  "TXN_TAIL",
  "OK",
  "LEFT",
] as const;

export type VerdictState = (typeof VERDICTS)[number];

const RANKS: ReadonlyMap<VerdictState, number> = new Map(VERDICTS.map((state, rank) => [state, rank]));
export const verdictRank = (state: VerdictState): number => RANKS.get(state) ?? VERDICTS.length;

/**
 * A verdict, with everything that is needed to check it by hand. Texts and inputs are getters, built on first access:
 * read them by name, since a spread or `JSON.stringify` does not see them.
 */
export interface Verdict {
  readonly state: VerdictState;
  /** the partition that it is about; absent if it is about the whole group */
  readonly topic?: string;
  readonly partition?: number;
  /** the rule in one sentence: "Nothing was committed for 5 min although a member owns the partition and records wait." */
  readonly rule: Text;
  /** what the rule was given, by name: offsets as decimal strings, times as ISO 8601, durations in milliseconds */
  readonly inputs: Readonly<Record<string, string | number | boolean | null>>;
  /** one plain sentence, after the name of the partition if there is one: "orders/3: Stalled at offset 108 for 6 min; …" */
  readonly text: Text;
  /** the sentence without the name of the partition */
  readonly summary: Text;
  /** milliseconds until the lag is 0 at the present pace (CATCHING_UP) */
  readonly eta?: number;
  /** milliseconds without a commit while records wait (SILENT) */
  readonly silentFor?: number;
  /** milliseconds without progress while work waits (STALLED) */
  readonly stalledFor?: number;
  /** When the commit of a stalled, silent or stopped partition last moved, if that is known. */
  readonly lastProgressAt?: number;
  /** How often the consumers have rejoined without progress. Present only for a crash loop, which is STALLED. */
  readonly rejoins?: number;
  /** true: the wait began before it was first seen, so `silentFor` and `stalledFor` are lower bounds */
  readonly isLowerBound?: boolean;
  /** milliseconds until unread records are deleted by retention, where the group does not keep ahead of it */
  readonly lossIn?: number;
  /** set if that loss is near */
  readonly warning?: Text;
  /** What the system cannot show, and so may be wrong in spite of OK or CATCHING_UP, or harmless in spite of STALLED. */
  readonly caveat?: Text;
}

/** Of the rules that yield UNKNOWN, only those that wait for a trend report the span of their samples. */
export const isMeasuring = (verdict: Verdict): boolean => verdict.state === "UNKNOWN" && "spanMs" in verdict.inputs;

/** The state of the lag panel at one moment: samples and the verdicts on them. */
export interface LagSnapshot {
  /** milliseconds since 1970 */
  readonly takenAt: number;
  /** by `groupRank`, then by the lag outside of topics that a group has left */
  readonly groups: readonly GroupLag[];
  readonly missing: readonly Missing[];
  /** what could not be read about job queues and connectors; apart from `missing`, which decides the released `complete` */
  readonly unchecked?: readonly Missing[];
  readonly past?: PastStatus;
}

export const listMissing = ({ missing, unchecked = [] }: LagSnapshot): readonly Missing[] => [...missing, ...unchecked];

export interface GroupLag extends Leveled {
  readonly sample: GroupSample;
  /** that of its worst partition outside of the topics that it has left, or of the group as a whole */
  readonly verdict: Verdict;
  /** `total`: the sum over the partitions whose lag is known, absent where there are none; `complete`: it is known for all */
  readonly lag: { readonly total?: bigint; readonly complete: boolean };
  /** true: it has no members now, but was seen to start within the last minute, as in a crash loop */
  readonly isRestarting?: boolean;
  /** True: its verdict is a problem that the samples alone do not show, and no stall. It fails no check. */
  readonly isFromPast?: boolean;
  /** Builds its story from a time on, which is at most `MAX_PAST_MS` ago. */
  story?(since: number): GroupStory;
  /** the part of the total in topics that the group has left; absent if there is none */
  readonly leftLag?: bigint;
  /** of the partition that is furthest behind in time; like the rates, without the topics that the group has left */
  readonly timeLag?: TimeLag;
  readonly rates: Rates;
  /** the total lag at each of the last samples, oldest first; null where it was not known. Rounded: for drawing only. */
  readonly trend: readonly TrendPoint[];
  /** The recent ends and lags of its partitions. Later samples are added to it. */
  readonly series?: LagSeries;
  /** in the order of the sample's partitions */
  readonly partitions: readonly PartitionLag[];
  /** Present if it is silent, stalled or stopped before a record that cannot be decoded. It changes no verdict. */
  malformed?: MalformedRecord;
  /** True: one of its next records was read, to find out whether it is malformed. */
  isRecordRead?: boolean;
  /** Present only where there is evidence for one. It changes no verdict, and fails no check. */
  cause?: LagCause;
  /** Present if a cause was looked for in vain. */
  checked?: LagChecks;
}

/**
 * The position of a group in a list, worst first. A running consumer that is stalled, or worse, comes before all groups
 * without members, which are often leftovers. One that has failed, or is between two restarts, comes right after it.
 */
export function groupRank({ verdict, sample, isRestarting }: GroupLag): number {
  if ((isRestarting || sample.failure) && verdict.state === "STOPPED") return verdictRank("STALLED") + 1;
  const rank = verdictRank(verdict.state);
  const isLive = verdict.state === "STALLED" || (!isMemberless(sample.phase) && sample.members?.length !== 0);
  return isLive && rank <= verdictRank("STALLED") ? rank : rank + VERDICTS.length;
}

export const isStanding = ({ verdict: { state } }: GroupLag): boolean => state === "STALLED" || state === "SILENT";

/** The dead letters that the editor names instead of the verdict: such a queue is not meant to have a consumer. */
export const getDeadLetters = ({ sample, verdict }: GroupLag): DeadLetters | undefined =>
  verdict.state === "STOPPED" ? sample.deadLetters : undefined;

export interface LagChecks {
  readonly text: Text;
  /** True: the handler may only be slow, so skipping the next record is not suggested. */
  readonly mayBeSlow: boolean;
}

/** Why a group has its verdict, or what is wrong in spite of it. */
export interface LagCause {
  /** As in docs/rules/lag-causes.md. */
  readonly id: string;
  readonly text: Text;
  readonly fix: Text;
  /** Present if `text` quotes a record: the same without the quote. */
  readonly maskedText?: Text;
  /** True: the next record is probably not at fault, so skipping it would only lose it. */
  readonly clearsRecord?: boolean;
}

export interface MalformedRecord {
  /** `orders/2@1042` */
  readonly name: string;
  readonly topic: string;
  readonly fault: Text;
}

export interface PartitionLag {
  readonly sample: PartitionSample;
  readonly verdict: Verdict;
  readonly timeLag?: TimeLag;
  readonly rates: Rates;
  readonly trend: readonly TrendPoint[];
  /** True: it gets many more records than the other partitions of its topic. */
  readonly hot: boolean;
}

export interface TimeLag {
  /** milliseconds from the time of the next record to read until now */
  readonly ms: number;
  /**
   * "record": from the record's own timestamp · "interpolated": from the time at which its offset was the end in
   * earlier samples
   */
  readonly method: "record" | "interpolated";
}

/** records per second over the samples kept; absent where there are not enough */
export interface Rates {
  readonly in?: number;
  readonly out?: number;
}

/** Undefined unless it is the group of a Redis stream. */
export const streamFigures = ({ partitions }: GroupSample): StreamFigures | undefined => partitions[0]?.queue?.stream;
