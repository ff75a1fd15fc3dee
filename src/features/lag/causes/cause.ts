import type { TopKey, TransactionOwner, UnwrittenTopic } from "../../../core/contract/lag";
import type { Text } from "../../../core/text";
import type { GroupFacts } from "../facts";
import type { LagCause } from "../lag-cause";
import type { Timeline } from "../past/timeline";
import type { GroupLag, PartitionLag, VerdictState } from "../snapshot";

/** What is read only to explain a verdict. */
export interface Evidence {
  readonly topKey?: TopKey;
  readonly newCodec?: string;
  readonly transaction?: TransactionOwner;
  readonly unwritten?: UnwrittenTopic;
}

/** The input of a cause: a judged Kafka group, and what is known about it. */
export interface CauseFacts extends Evidence {
  readonly judged: GroupLag;
  readonly group: GroupFacts;
  readonly timeline: Timeline;
  /** The partition that the verdict names. */
  readonly worst?: PartitionLag;
  /** Since when its records have waited without progress. */
  readonly standingSince?: number;
  /** True: it is reading records again. */
  readonly isRewound: boolean;
  /** When the commit of a row was last seen to move; NaN if it never was. */
  getProgressAt(row: number): number;
}

export interface CauseRule extends Pick<LagCause, "id" | "clearsRecord"> {
  /** The verdicts that it can explain. Absent: it is worth saying beside any. */
  readonly states?: readonly VerdictState[];
  /** True if the server's data proves it. The others are guessed from times, and give way to a container's fate. */
  readonly isProven?: boolean;
  /** True if it is inferred from the leaves of members, which a debugger brings about too. */
  readonly restsOnLeaves?: boolean;
  /** Present if the cause can appear beside a harmless verdict, so that no finding would mention it. */
  readonly note?: CauseNote;
  /** Undefined without evidence. */
  explain(facts: CauseFacts): Pick<LagCause, "text" | "fix" | "maskedText" | "clearsRecord"> | undefined;
}

/** The line in which the Overview names all groups that have one cause. */
interface CauseNote {
  /** The position among the notes, lowest first. */
  readonly rank: number;
  /** Whether it leaves out the groups whose verdict already draws attention. */
  readonly omitsTroubled?: boolean;
  format(names: string): Text;
}

/** The index of the partition that a group's verdict names, or -1. */
export const findWorstRow = ({ verdict: { topic, partition }, sample }: GroupLag): number =>
  sample.partitions.findIndex((one) => one.partition === partition && one.topic === topic);

/** A connector that has failed or was halted is the cause itself. The members of a share group own no partitions. */
export const mayHaveCause = ({ sample: { kind, type, query, failure, connector } }: GroupLag): boolean =>
  kind === "group" && type !== "share" && !query && !failure && !connector?.halt;
