// A records file as the input of an import.

import { isUtf8 } from "node:buffer";
import type { RegisteredSchema } from "../../../../core/contract/decoding";
import type { ImportInput } from "../../../../core/contract/transfer";
import { TimeSlice } from "../../../../core/deadline";
import { asRoutine } from "../../../../core/edits/routine";
import { Failure, isFailure } from "../../../../core/failure";
import { advise, joinSentences, size, type Text, text } from "../../../../core/text";
import { nameList } from "../../../../decoders/encode/input-values";
import type { Span } from "../../../../decoders/encode/problems";
import { badLine } from "../../../kit/transfer/lines";
import { MAX_DOCUMENT_LENGTH } from "../../edits/compose/draft-fields";
import type { DocumentSource } from "../../edits/compose/source";
import { nameSchema } from "../../edits/produce/registry-format";
import { parseRecordsFile, TOO_LARGE } from "../../edits/records-file/parse-file";
import { createSeed } from "../../edits/records-file/placeholder-values";
import { isRecordsFile } from "../../edits/records-file/recognize-file";
import { FileProblems } from "./file-problems";
import type { FileContext, RecordFile } from "./record-file";
import { RecordGenerator } from "./record-generator";

const SEND_AS_VALUE = advise(text("If the whole file is meant as one value, “Import As…” then offers: {0}.", "json"), {
  outside: "If the whole file is meant as one value, add --as {0}.",
});

/**
 * Returns the text of a records file.
 * @param format "guessed" if only the name speaks for it. The result for any other file then says why it is none.
 */
export async function readRecordsText(
  input: ImportInput,
  signal: AbortSignal,
  format: "required" | "guessed",
): Promise<string | Text> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input.readChunks(signal)) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > MAX_DOCUMENT_LENGTH) break;
  }
  const bytes = Buffer.concat(chunks);
  const content = bytes.toString();
  if (format === "guessed" && !isRecordsFile(content))
    return text("{0} is not read as a records file, since it is not one object with “topic” or “records”.", input.name);
  if (length > MAX_DOCUMENT_LENGTH)
    throw new Failure({
      code: "invalid",
      what: text("{0} is too large, so nothing was written.", input.name),
      why: TOO_LARGE,
      fix: text("Divide it into several files, or use “repeat”."),
    });
  if (isUtf8(bytes)) return content;
  throw badLine(input, new FileProblems(input, content).findLine(content.indexOf("\ufffd")), text("It is not UTF-8."));
}

interface DraftOptions {
  /** The index of the only entry to send. */
  readonly only?: number;
  /** True if only its name and outline make this a records file. */
  readonly isGuessed: boolean;
}

export async function openDraftRecords(
  input: Pick<ImportInput, "name">,
  content: string,
  { target, lookAhead, openTopic, seed = createSeed() }: FileContext,
  { only, isGuessed }: DraftOptions,
  signal: AbortSignal,
): Promise<RecordFile> {
  const problems = new FileProblems(input, content);
  const file = parseRecordsFile(content, problems, { only, defaultTopic: target?.topic.name });
  problems.assertValid({ advice: isGuessed && target ? SEND_AS_VALUE : undefined });
  const topics = new Map<string, Span>();
  const slice = new TimeSlice();
  let hasTypedTombstones = false;
  for (const { topic, value } of file.readEntries()) {
    hasTypedTombstones ||= !value;
    if (!topics.has(topic.name)) topics.set(topic.name, topic.span);
    if (slice.isOver) await slice.next(signal);
  }
  problems.assertValid({ advice: isGuessed && target && topics.size === 0 ? SEND_AS_VALUE : undefined });
  const sources = new Map<string, DocumentSource>();
  if (!target) await lookAhead?.(topics.keys());
  for (const [name, { offset }] of topics) {
    const explain = (error: unknown): never => {
      if (!isFailure(error) || error.code !== "notFound") throw error;
      throw badLine(input, problems.findLine(offset), error.fix ? joinSentences(error.what, error.fix) : error.what);
    };
    sources.set(name, target ?? (await openTopic(name).catch(explain)));
  }
  const generator = new RecordGenerator(file, sources, problems, seed);
  return {
    isEncoded: true,
    hasTypedTombstones,
    seed,
    describe: () => [
      ...describeRedirection([...topics.keys()], target?.topic.name),
      ...describeSize(generator.totalBytes),
      ...problems.describe(),
      ...describeSchemas(generator.schemas),
    ],
    read: (inner) => generator.read(inner),
  };
}

function describeRedirection(topics: readonly string[], target: string | undefined): readonly Text[] {
  const others = topics.filter((name) => name !== target);
  if (target === undefined || others.length === 0) return [];
  return [text("All records go to {0}, although the file names {1}.", target, nameList(others))];
}

/** `repeat` hides the size, so the plan states it from here on. */
const MIN_STATED_BYTES = 10 * 1024 * 1024;

const describeSize = (bytes: number): readonly Text[] =>
  bytes < MIN_STATED_BYTES ? [] : [text("The file's records have about {0} together.", size(bytes))];

function describeSchemas(schemas: ReadonlySet<RegisteredSchema>): readonly Text[] {
  const names = new Set([...schemas].map(nameSchema));
  return names.size ? [asRoutine(text("Encoded with schema {0}.", nameList(names)))] : [];
}
