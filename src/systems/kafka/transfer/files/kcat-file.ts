import { isUtf8 } from "node:buffer";
import { isRecord } from "../../../../core/collections/is-record";
import type { ImportInput, InputLine } from "../../../../core/contract/transfer";
import { text } from "../../../../core/text";
import { parseLine } from "../../../kit/transfer/lines";
import { PARTITIONERS } from "../../records/partitioner";
import { FieldReader, type FileRecord } from "../lines";
import type { FileLayout } from "./layout";
import type { RecordFile } from "./record-file";

const FIELDS = new Set(["topic", "partition", "offset", "tstype", "ts", "broker", "headers", "key", "payload"]);

export const isKcatRecord = (value: unknown): boolean =>
  isRecord(value) &&
  ["topic", "partition", "offset"].every((name) => name in value) &&
  ("payload" in value || "tstype" in value);

/** The first records of a file, whose keys show whether its partitions fit the target. */
const MAX_EXAMPLES = 1_000;

/** The output of `kcat -J`. It does not say how many partitions a topic has: as many as the target if that fits, or else up to its highest. */
export async function openKcatFile(
  input: ImportInput,
  layout: FileLayout,
  targetCount: number | undefined,
  signal: AbortSignal,
): Promise<RecordFile> {
  const counts = new Map<string, number>();
  let fitting = PARTITIONERS;
  let examples = 0;
  for await (const page of layout.read(signal))
    for (const line of page) {
      const { topic = "", partition = 0, key } = parseKcatLine(input, line);
      if (partition >= (counts.get(topic) ?? 0)) counts.set(topic, partition + 1);
      if (!targetCount || examples++ >= MAX_EXAMPLES) continue;
      if (key?.length) fitting = fitting.filter((one) => one.choosePartition(key, targetCount) === partition);
    }
  if (targetCount && fitting.length)
    for (const [topic, count] of counts) counts.set(topic, Math.max(count, targetCount));
  return {
    isEncoded: false,
    describe: () => [],
    async *read(inner) {
      yield [...counts].map(([topic, partitionCount]) => ({ topic, partitionCount }));
      for await (const page of layout.read(inner)) yield page.map((line) => parseKcatLine(input, line));
    },
  };
}

/** kcat writes bytes above 127 as they are, so a line with binary data is not UTF-8. */
export function parseKcatLine(input: Pick<ImportInput, "name">, { number, bytes }: InputLine): FileRecord {
  const isText = isUtf8(bytes);
  const fields = parseLine(input, { number, bytes: isText ? bytes : Buffer.from(bytes.toString("latin1")) });
  const read = new FieldReader(input, number, isText ? "utf8" : "latin1");
  if ("value_schema_id" in fields || "key_schema_id" in fields)
    read.refuse(text("kcat has decoded this record. Export it again without -s."));
  read.checkNames(fields, FIELDS, "payload");
  return {
    line: number,
    topic: read.topic(fields.topic),
    partition: read.partition(fields.partition),
    offset: read.long("offset", fields.offset),
    timestamp: read.long("ts", fields.ts),
    key: read.bytes("key", fields.key),
    value: read.bytes("payload", fields.payload),
    headers: read.headers(toPairs(fields.headers), '["name","value"]'),
  };
}

const toPairs = (flat: unknown): unknown =>
  Array.isArray(flat) ? flat.flatMap((_, at) => (at % 2 ? [] : [flat.slice(at, at + 2)])) : flat;
