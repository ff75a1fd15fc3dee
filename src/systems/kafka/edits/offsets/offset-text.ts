// Offsets and partitions as text, for the files of checkpoints and of Undo.
import * as v from "valibot";

/** An offset has 64 bits, so JSON has it as a string. */
export const offsetSchema = v.pipe(
  v.string(),
  v.regex(/^\d{1,19}$/),
  v.transform((digits) => BigInt(digits)),
);

export const formatPartition = (topic: string, partition: number): string => `${topic}/${partition}`;
