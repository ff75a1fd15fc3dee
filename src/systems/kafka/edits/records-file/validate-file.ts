import type { InputProblem } from "../../../../core/contract/edit";
import { TimeSlice } from "../../../../core/deadline";
import { isFailure } from "../../../../core/failure";
import { Problems } from "../../../../decoders/encode/problems";
import { endsAll } from "../../../kit/edits";
import type { DocumentSource } from "../compose/source";
import { EntryEncoders, generateValues } from "./entry-encoder";
import { parseRecordsFile } from "./parse-file";
import { createSeed, ValueStream } from "./placeholder-values";

/** Checks the first record of each entry, which is quick enough for each change. A plan checks all of them. */
export async function validateRecordsFile(
  content: string,
  openTopic: (name: string) => Promise<DocumentSource>,
  signal: AbortSignal,
): Promise<readonly InputProblem[]> {
  const problems = new Problems();
  const encoders = new EntryEncoders(problems, signal);
  const stream = new ValueStream(createSeed());
  const slice = new TimeSlice();
  for (const [name, entries] of Map.groupBy(parseRecordsFile(content, problems), ({ topic }) => topic.name)) {
    const source = await openTopic(name).catch((error: unknown) => {
      if (!isFailure(error) || endsAll(error)) throw error;
      for (const span of new Set(entries.map(({ topic }) => topic.span))) problems.add(span, error.what);
    });
    if (!source) continue;
    for (const entry of entries) {
      if (slice.isOver) await slice.next(signal);
      await encoders.open(entry, source, generateValues(entry, stream, 1));
    }
  }
  return problems.all;
}
