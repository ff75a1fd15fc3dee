import { BoundedMap } from "../../../core/collections/bounded-map";
import type { PartitionSource } from "../../../core/contract/lag";
import type { GroupFacts } from "../facts";
import { JudgedGroup } from "../judged";
import { type GroupLag, isStanding } from "../snapshot";
import { isOverloaded } from "./capacity-causes";
import { type Evidence, findWorstRow, mayHaveCause } from "./cause";

/** Reads that one snapshot waits for. The next snapshots make the others. */
const MAX_READS = 18;
const MAX_KEPT = 1_000;
const MAX_AGE_MS = 120_000;

interface Question {
  readonly key: string;
  ask(source: PartitionSource, signal: AbortSignal): Promise<Evidence>;
}

/** The first topic of a running group that has never been given a record. */
function findUnwritten({ sample, membership, takenAt, phaseSince, limits }: GroupFacts): string | undefined {
  if (sample.phase !== "stable" || sample.partitions.some(({ end }) => end !== 0n)) return undefined;
  // The producer may still be starting.
  if (sample.problem || takenAt - phaseSince < limits.settle) return undefined;
  return (sample.members?.[0]?.subscribed ?? membership?.topics)?.find((name) => !name.startsWith("/"));
}

function findQuestion(group: GroupLag): Question | undefined {
  if (!(group instanceof JudgedGroup) || !mayHaveCause(group)) return undefined;
  const name = findUnwritten(group.facts);
  if (name !== undefined)
    return { key: name, ask: async (source, signal) => ({ unwritten: await source.inspectUnwritten(name, signal) }) };
  const { state } = group.verdict;
  const worst =
    isStanding(group) || state === "TXN_BLOCKED" || state === "FALLING_BEHIND"
      ? group.partitions[findWorstRow(group)]
      : undefined;
  if (!worst) return undefined;
  const { topic, partition, committed = 0n, lastStable: offset = 0n } = worst.sample;
  const position = { topic, partition, offset };
  if (isStanding(group))
    return {
      key: `${topic}/${partition}@${committed} codec`,
      ask: async (source, signal) => ({
        newCodec: await source.findNewCodec({ ...position, offset: committed }, signal),
      }),
    };
  if (state === "TXN_BLOCKED")
    return {
      key: `${topic}/${partition}@${offset}`,
      ask: async (source, signal) => ({ transaction: await source.findTransaction(position, signal) }),
    };
  if (!isOverloaded(group, worst)) return undefined;
  return {
    key: `${topic}/${partition}`,
    ask: async (source, signal) => ({ topKey: await source.findTopKey(position, signal) }),
  };
}

/** Reads and keeps the evidence that samples lack, for the groups in trouble. A read that fails is not repeated at once. */
export class EvidenceReader {
  private readonly kept = new BoundedMap<string, { readonly at: number; readonly evidence?: Evidence }>(MAX_KEPT);

  listDue(groups: readonly GroupLag[], now: number): readonly Question[] {
    const questions = groups.flatMap((group) => findQuestion(group) ?? []);
    return [...new Map(questions.map((one) => [one.key, one])).values()]
      .filter(({ key }) => now - (this.kept.get(key)?.at ?? 0) > MAX_AGE_MS)
      .slice(0, MAX_READS);
  }

  async read(questions: readonly Question[], source: PartitionSource, at: number, signal: AbortSignal): Promise<void> {
    await Promise.allSettled(
      questions.map(async ({ key, ask }) => {
        this.kept.set(key, { ...this.kept.get(key), at });
        this.kept.set(key, { at, evidence: await ask(source, signal) });
      }),
    );
  }

  get(group: GroupLag): Evidence {
    return this.kept.get(findQuestion(group)?.key ?? "")?.evidence ?? {};
  }
}
