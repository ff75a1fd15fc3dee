import { isUtf8 } from "node:buffer";
import type { ImportFormat, ImportInput, InputLine } from "../../../../core/contract/transfer";
import { TimeSlice } from "../../../../core/deadline";
import { type Text, text } from "../../../../core/text";
import { DecodeError } from "../../../../decoders/budget";
import { parseInput } from "../../../../decoders/encode/json-input";
import { InputError, Problems } from "../../../../decoders/encode/problems";
import { isUsualJsonObject } from "../../../../decoders/json/stored-json";
import { findJsonError } from "../../../../decoders/json-error";
import { invalid } from "../../../kit/edits";
import { badLine, tryParse } from "../../../kit/transfer/lines";
import { explainError, type PartEncoder, partEncoder } from "../../edits/compose/part-encoder";
import { formatJson, PLAIN } from "../../edits/compose/part-format";
import type { PartSource } from "../../edits/compose/source";
import { topicFormat } from "../../edits/compose/topic-format";
import { type FileRecord, NO_HEADERS } from "../lines";
import type { FileLayout } from "./layout";
import type { RecordFile } from "./record-file";
import { SplitItemFinder } from "./split-items";

/** Values without keys, which get the format of their topic. */
export async function openValueFile(
  input: ImportInput,
  layout: FileLayout,
  source: PartSource,
  asked: ImportFormat | undefined,
): Promise<RecordFile> {
  const { format: usual } = await topicFormat(source);
  const format = asked === "json" && (usual === PLAIN || usual === "text") ? "json" : usual;
  if (!layout.isJson && (format === PLAIN || format === "text" || format === "json")) {
    const beginsAsJson = /^\s*\{\s*"/.test(layout.first?.bytes.toString("latin1", 0, 100) ?? "");
    return openPlainLines(input, format === "json" || (format === PLAIN && beginsAsJson && !asked));
  }
  // The encoder outlives planning, so that what is written has the schema that was checked. Its calls have deadlines.
  const encoder = await partEncoder(format, { ...source, signal: new AbortController().signal }).catch(
    (error: unknown) => {
      throw invalid(
        text("Values cannot be encoded for {0}, so nothing was written.", source.topic.name),
        explainError(error, source),
      );
    },
  );
  const how = encoder.registered
    ? text("Each value is encoded with schema {0}.", `${encoder.registered.id}`)
    : format === PLAIN
      ? text("Each item is one value: a string as text, {0} as its bytes, and anything else as JSON.", '{"base64":"…"}')
      : text("Each value is encoded as {0}.", formatJson(format));
  let warning: Text | undefined;
  return {
    isEncoded: true,
    describe: () => (warning ? [warning, how] : [how]),
    async *read(signal) {
      const slice = new TimeSlice();
      for await (const page of layout.read(signal)) {
        const records: FileRecord[] = [];
        for (const line of page) {
          if (slice.isOver) await slice.next(signal);
          const problems = new Problems();
          records.push(toRecord(line.number, await encodeValue(input, line, encoder, problems)));
          warning ??= problems.all[0] && text("Line {0}: {1}", line.number, problems.all[0].message);
        }
        yield records;
      }
    },
  };
}

/** @param isJson true: every line must be JSON, which also reveals a file that is cut off */
function openPlainLines(input: ImportInput, isJson: boolean): RecordFile {
  const split = new SplitItemFinder();
  const check = (line: InputLine): void => {
    const { number, bytes } = line;
    if (!isUtf8(bytes)) throw badLine(input, number, text("It is not UTF-8."));
    if (!isJson) split.add(line);
    else if (!isJsonValue(bytes)) throw badLine(input, number, findJsonError(bytes) ?? text("Invalid JSON."));
  };
  return {
    isEncoded: true,
    describe: () => [split.warning ?? [], text("Each line is one value, and is sent as it is.")].flat(),
    async *read(signal, isChecked) {
      for await (const page of input.readLines(signal)) {
        if (!isChecked) page.forEach(check);
        yield page.map(({ number, bytes }) => toRecord(number, bytes));
      }
    },
  };
}

/** The scanner accepts the usual objects several times faster than the parser. */
const isJsonValue = (bytes: Buffer): boolean =>
  isUsualJsonObject(bytes) || tryParse(bytes.toString("latin1")) !== undefined;

async function encodeValue(input: ImportInput, { number, bytes }: InputLine, encoder: PartEncoder, problems: Problems) {
  if (!isUtf8(bytes)) throw badLine(input, number, text("It is not UTF-8."));
  const json = bytes.toString();
  try {
    const encoded = await encoder.encode(parseInput(json), problems);
    const error = problems.all.find(({ isWarning }) => !isWarning);
    if (error) throw new InputError(error, error.message);
    return encoded;
  } catch (error) {
    if (error instanceof DecodeError) throw badLine(input, number, error.why);
    if (!(error instanceof InputError)) throw error;
    const { offset } = error.span;
    const why = text("At character {0} of the value: {1}", offset + 1, error.why);
    throw badLine(input, number + json.slice(0, offset).split("\n").length - 1, json.includes("\n") ? error.why : why);
  }
}

const toRecord = (line: number, value: Uint8Array): FileRecord => ({
  line,
  topic: undefined,
  partition: undefined,
  offset: undefined,
  timestamp: undefined,
  key: null,
  value,
  headers: NO_HEADERS,
});
