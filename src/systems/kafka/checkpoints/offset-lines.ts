// The lines of a Kafka checkpoint: one for each partition, with the commits of its groups.
import * as v from "valibot";
import type { ImportInput } from "../../../core/contract/transfer";
import { text } from "../../../core/text";
import { badLine, parseLine } from "../../kit/transfer/lines";
import { formatPartition, offsetSchema } from "../edits/offsets/offset-text";

export interface SavedPartition {
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
  readonly start: bigint;
  readonly end: bigint;
  /** Committed offsets by group. */
  readonly commits: ReadonlyMap<string, bigint>;
}

const lineSchema = v.strictObject({
  topic: v.string(),
  topicId: v.optional(v.string()),
  partition: v.pipe(v.number(), v.integer(), v.minValue(0)),
  start: offsetSchema,
  end: offsetSchema,
  commits: v.array(v.strictTuple([v.string(), offsetSchema])),
});

export const toLine = ({ start, end, commits, ...name }: SavedPartition): v.InferInput<typeof lineSchema> => ({
  ...name,
  start: `${start}`,
  end: `${end}`,
  commits: [...commits].map(([group, offset]) => [group, `${offset}`]),
});

/** The partitions by `formatPartition`. */
export async function readPartitions(
  input: ImportInput,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, SavedPartition>> {
  const partitions = new Map<string, SavedPartition>();
  for await (const lines of input.readLines(signal))
    for (const line of lines) {
      const { success, output } = v.safeParse(lineSchema, parseLine(input, line));
      if (!success) throw badLine(input, line.number, text("It does not have the offsets of a partition."));
      partitions.set(formatPartition(output.topic, output.partition), { ...output, commits: new Map(output.commits) });
    }
  return partitions;
}
