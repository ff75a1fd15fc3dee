// A records file as the input of an import. Each pass generates its records from the same seed, so they need not fit into memory.

import { isUtf8 } from "node:buffer";
import type { RegisteredSchema } from "../../../../core/contract/decoding";
import type { ImportInput } from "../../../../core/contract/transfer";
import { TimeSlice } from "../../../../core/deadline";
import { asRoutine } from "../../../../core/edits/routine";
import { isFailure } from "../../../../core/failure";
import { joinSentences, type Text, text } from "../../../../core/text";
import { nameList } from "../../../../decoders/encode/input-values";
import { invalid } from "../../../kit/edits";
import { badLine } from "../../../kit/transfer/lines";
import { MAX_DOCUMENT_LENGTH } from "../../edits/compose/draft-fields";
import { measureContent } from "../../edits/produce/record-batch";
import { nameSchema } from "../../edits/produce/registry-format";
import { type EntryEncoder, EntryEncoders, generateValues } from "../../edits/records-file/entry-encoder";
import { parseRecordsFile, type RecordEntry, TOO_LARGE } from "../../edits/records-file/parse-file";
import { createSeed, ValueStream } from "../../edits/records-file/placeholder-values";
import { isRecordsFile } from "../../edits/records-file/recognize-file";
import type { FileRecord } from "../lines";
import { FileProblems } from "./file-problems";
import type { FileContext, RecordFile } from "./record-file";

/** A caller handles a page without a pause, and small pages are collected before they reach the old heap. */
const PAGE_RECORDS = 250;
const PAGE_BYTES = 256 * 1024;

/**
 * Returns the text of a records file.
 * @param format "guessed" if only the name speaks for it. The result for any other file then says why it is none.
 */
export async function readRecordsText(
  input: ImportInput,
  signal: AbortSignal,
  format: "required" | "guessed",
): Promise<string | Text> {
  const explain = (why: Text) => text("{0} is not read as a records file. {1}", input.name, why);
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input.readChunks(signal)) {
    chunks.push(chunk);
    length += chunk.length;
    if (length <= MAX_DOCUMENT_LENGTH) continue;
    if (format === "required") throw invalid(TOO_LARGE);
    return explain(TOO_LARGE);
  }
  const bytes = Buffer.concat(chunks);
  const content = bytes.toString();
  const problems = new FileProblems(input, content);
  if (format === "guessed" && !isRecordsFile(content)) {
    parseRecordsFile(content, problems);
    return explain(problems.describe()[0] ?? text("There are no records to send."));
  }
  if (!isUtf8(bytes)) throw badLine(input, problems.findLine(content.indexOf("\ufffd")), text("It is not UTF-8."));
  return content;
}

interface OpenEntry {
  readonly entry: RecordEntry;
  readonly encoder: EntryEncoder;
}

/** @param only the index of the only entry to send */
export async function openDraftRecords(
  input: Pick<ImportInput, "name">,
  content: string,
  { target, openTopic, seed = createSeed() }: FileContext,
  only?: number,
): Promise<RecordFile> {
  const problems = new FileProblems(input, content);
  const entries = parseRecordsFile(content, problems, { only, defaultTopic: target?.topic.name });
  problems.assertValid();
  // The encoders outlive planning, so that what is written has the schemas that were checked. Their calls have deadlines.
  const encoders = new EntryEncoders(problems, new AbortController().signal);
  const examples = new ValueStream(seed);
  const slice = new TimeSlice();
  const opened: OpenEntry[] = [];
  for (const entry of entries) {
    const source =
      target ??
      (await openTopic(entry.topic.name).catch((error: unknown) => {
        if (!isFailure(error) || error.code !== "notFound") throw error;
        throw badLine(
          input,
          problems.findLine(entry.topic.span.offset),
          error.fix ? joinSentences(error.what, error.fix) : error.what,
        );
      }));
    if (slice.isOver) await slice.next(source.signal);
    opened.push({ entry, encoder: await encoders.open(entry, source, generateValues(entry, examples, 1)) });
    problems.assertValid();
  }
  return {
    isEncoded: true,
    seed,
    describe: () => [
      ...describeRedirection(entries, target?.topic.name),
      ...problems.describe(),
      ...describeSchemas(encoders.schemas),
    ],
    read: (signal) => generateRecords(opened, new ValueStream(seed), problems, signal),
  };
}

async function* generateRecords(
  opened: readonly OpenEntry[],
  stream: ValueStream,
  problems: FileProblems,
  signal: AbortSignal,
): AsyncGenerator<readonly FileRecord[]> {
  const slice = new TimeSlice();
  const page: FileRecord[] = [];
  let bytes = 0;
  for (const { entry, encoder } of opened) {
    const line = problems.findLine(entry.span.offset);
    for (let counter = 1; counter <= entry.repeat; counter++) {
      const values = generateValues(entry, stream, counter);
      const key = encoder.key(values, problems, counter);
      const keyBytes = key instanceof Promise ? await key : key;
      const value = encoder.value(values, problems, counter);
      const record: FileRecord = {
        line,
        topic: entry.topic.name,
        partition: encoder.partition(values, problems),
        offset: undefined,
        timestamp: undefined,
        key: keyBytes,
        value: value instanceof Promise ? await value : value,
        headers: encoder.headers(values, problems),
      };
      problems.assertValid(counter);
      bytes += measureContent(record);
      const isFull = page.push(record) === PAGE_RECORDS || bytes >= PAGE_BYTES;
      // A schema can take seconds for one value.
      if ((isFull || key instanceof Promise || value instanceof Promise) && slice.isOver) await slice.next(signal);
      if (!isFull) continue;
      yield page.splice(0);
      bytes = 0;
    }
  }
  yield page;
}

function describeRedirection(entries: readonly RecordEntry[], target: string | undefined): readonly Text[] {
  const others = new Set(entries.map(({ topic }) => topic.name).filter((name) => name !== target));
  if (target === undefined || others.size === 0) return [];
  return [text("All records go to {0}, although the file names {1}.", target, nameList(others))];
}

function describeSchemas(schemas: ReadonlySet<RegisteredSchema>): readonly Text[] {
  const names = new Set([...schemas].map(nameSchema));
  return names.size ? [asRoutine(text("Encoded with schema {0}.", nameList(names)))] : [];
}
