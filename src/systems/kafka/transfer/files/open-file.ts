import { isRecord } from "../../../../core/collections/is-record";
import type { ImportFormat, ImportInput, ImportOptions } from "../../../../core/contract/transfer";
import { Failure } from "../../../../core/failure";
import { advise, joinSentences, type Text, text } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import { tryParse } from "../../../kit/transfer/lines";
import type { PartSource } from "../../edits/compose/source";
import { parseExportLine } from "../lines";
import { isKcatRecord, openKcatFile } from "./kcat-file";
import { detectLayout } from "./layout";
import type { RecordFile } from "./record-file";

/** The start of a file that is searched for lost bytes. A program that loses them does so throughout. */
const MAX_SEARCHED_BYTES = 16 * 1024 * 1024;
const REPLACEMENT_CHARACTER = Buffer.from("\ufffd");

const EXPORTED_LINE = /^\{"topic":"[^"]*","partition(?:Count":|":\d+,"offset":[\d"]+,"timestamp":)/;

export const needsTopic = (): Failure => invalid(text("Choose the topic or partition that gets the records."));

/** @param target undefined: each record goes to its own topic */
export async function openRecordFile(
  input: ImportInput,
  target: PartSource | undefined,
  { as, onFormat }: Pick<ImportOptions, "as" | "onFormat">,
  signal: AbortSignal,
): Promise<RecordFile> {
  if (input.summary?.isCheckpoint)
    throw invalid(text("{0} is a checkpoint, which has offsets but no records.", input.name));
  if (input.summary)
    return {
      isEncoded: false,
      describe: () => [],
      async *read(inner) {
        for await (const page of input.readLines(inner)) yield page.map((line) => parseExportLine(input, line));
      },
    };
  let format: ImportFormat | undefined;
  const choose = (guess: ImportFormat) => {
    format = as ?? guess;
    onFormat?.(format);
  };
  const wantsJson = as === undefined || as === "kcat" ? undefined : as !== "lines";
  const layout = await detectLayout(input, wantsJson, (isJson) => choose(isJson ? "values" : "lines"), signal);
  const line = layout.first?.bytes.toString("latin1") ?? "";
  if (!as && EXPORTED_LINE.test(line))
    throw new Failure({
      code: "invalid",
      what: text("{0} has lines of an export, but not its first and last line.", input.name),
      fix: joinSentences(
        text("Remove only records from an export: its other lines have the partition counts and schemas."),
        advise(text("If the lines are meant as values, “Import As…” then offers: {0}.", "lines, json"), {
          outside: "If the lines are meant as values, --as takes: {0}.",
        }),
      ),
    });
  const first = tryParse(line);
  if (isKcatRecord(first)) choose("kcat");
  const file =
    format === "kcat"
      ? await openKcatFile(input, layout, target?.topic.partitions.length, signal)
      : target && (await (await import("./value-file")).openValueFile(input, layout, target, as));
  if (!file) throw needsTopic();
  const warnings: Text[] = layout.warning ? [layout.warning] : [];
  if (!as && isWholeRecord(first))
    warnings.push(
      text(
        "The items look like whole records, but each becomes a value. To keep keys and headers, import an export or the output of kcat -J.",
      ),
    );
  if (await hasReplacements(input, signal))
    warnings.push(text("The file contains U+FFFD, so the program that wrote it may have lost binary data."));
  return { ...file, describe: () => [...warnings, ...file.describe()] };
}

/** As rpk, kafkactl and our own search print them. */
function isWholeRecord(value: unknown): boolean {
  const names = isRecord(value) ? Object.keys(value).map((name) => name.toLowerCase()) : [];
  return (
    (names.includes("value") || names.includes("payload")) &&
    (names.includes("offset") || names.includes("key")) &&
    !isKcatRecord(value)
  );
}

async function hasReplacements(input: ImportInput, signal: AbortSignal): Promise<boolean> {
  let searched = 0;
  for await (const chunk of input.readChunks(signal)) {
    if (chunk.includes(REPLACEMENT_CHARACTER)) return true;
    searched += chunk.length;
    if (searched >= MAX_SEARCHED_BYTES) break;
  }
  return false;
}
