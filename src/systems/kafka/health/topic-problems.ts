import { getOrCreate } from "../../../core/collections/group-by";
import type { Topic } from "../client/metadata";

/** The rule ids of findings about partitions, the most severe first. */
export const CONDITIONS = [
  "partition-offline",
  "under-min-isr",
  "min-isr-unreachable",
  "at-min-isr",
  "under-replicated",
  "reassigning",
  "min-isr-capped",
  "no-redundancy",
] as const;
export type Condition = (typeof CONDITIONS)[number];

/** Findings of one rule that name their object. One more stands for the rest. */
export const MAX_FINDINGS = 20;

export interface Evidence {
  readonly topic: Topic;
  readonly partition: number;
  readonly inSync: number;
  readonly replicas: number;
  readonly minIsr: number;
}

export interface Tally {
  /** the first topics, each with its first affected partition */
  readonly first: { readonly evidence: Evidence; partitions: number }[];
  /** of all topics, including the first */
  topics: number;
  partitions: number;
  last?: Topic;
}

/** Counts the partitions in each condition in constant space. Those of a topic must be added one after the other. */
export class TopicProblems {
  private readonly tallies = new Map<Condition, Tally>();

  add(condition: Condition, evidence: Evidence): void {
    const tally = getOrCreate(this.tallies, condition, () => ({ first: [], topics: 0, partitions: 0 }));
    if (tally.last !== evidence.topic && ++tally.topics <= MAX_FINDINGS) tally.first.push({ evidence, partitions: 0 });
    tally.last = evidence.topic;
    tally.partitions++;
    const own = tally.first[tally.topics - 1];
    if (own) own.partitions++;
  }

  of(condition: Condition): Readonly<Tally> | undefined {
    return this.tallies.get(condition);
  }
}
