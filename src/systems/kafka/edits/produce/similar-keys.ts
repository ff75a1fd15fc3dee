// Kafka compares keys as bytes. A key that only reads like an existing one neither replaces nor deletes it, and may go to
// another partition.
import { isReadable, shown, utf8 } from "../../../../core/bytes";
import { TimeSlice } from "../../../../core/deadline";
import { type Text, text } from "../../../../core/text";
import { Decimal, type Decoded, Tagged } from "../../../../core/values/decoded";
import { recordValueSource } from "../../records/record-decoder";
import type { KafkaEditContext } from "../context";
import { isJson, isPlainlyJson } from "./registry-format";
import type { RecordContent } from "./usual-headers";

/**
 * Longer keys are not compared.
 * @limit Edits | A key that is compared with the topic's newest keys | {size}
 */
const MAX_KEY_BYTES = 1_024;

type Keyed = RecordContent & { readonly key: Uint8Array };

const listKeyed = (records: readonly RecordContent[]): readonly Keyed[] =>
  records.filter((record): record is Keyed => record.key !== null && record.key.length <= MAX_KEY_BYTES);

const toHex = ({ key }: Keyed): string => Buffer.from(key).toString("hex");

/** Warns of the first new key that looks like those of the newest records, but has other bytes. */
export async function findSimilarKey(
  context: Pick<KafkaEditContext, "decoder" | "signal">,
  topic: string,
  sample: readonly RecordContent[],
  records: readonly RecordContent[],
): Promise<readonly Text[]> {
  const existing = new Map(listKeyed(sample).map((record) => [toHex(record), record]));
  const added = listKeyed(records).filter((record) => !existing.has(toHex(record)));
  if (existing.size === 0 || added.length === 0) return [];
  const slice = new TimeSlice();
  const read = async (record: Keyed): Promise<string> => {
    if (slice.isOver) await slice.next(context.signal);
    const { value } = await context.decoder.decode(record.key, recordValueSource(topic, record, "key"), context.signal);
    return toReading(value);
  };
  const readings = new Map<string, Keyed>();
  for (const record of existing.values()) readings.set(await read(record), record);
  for (const record of added) {
    const twin = readings.get(await read(record));
    if (twin)
      return [
        text(
          "The key {0} reads like an existing key, but has other bytes, so Kafka treats it as another key. For the existing one, write {1} with the format “plain”.",
          shown(record.key),
          toDraftJson(twin.key),
        ),
      ];
  }
  return compareLayouts([...existing.values()], added);
}

const toDraftJson = (key: Uint8Array): string =>
  isReadable(key) ? JSON.stringify(utf8(key)) : `{ "base64": "${Buffer.from(key).toString("base64")}" }`;

/** What a person sees of a key: neither its format, the order of its fields, nor whether a number has quotes. */
function toReading(value: Decoded): string {
  if (typeof value === "string") return readText(value);
  if (value instanceof Uint8Array) return `0x${Buffer.from(value).toString("hex")}`;
  if (value instanceof Decimal) return value.digits.replace(/(\.\d*?)0+$/, "$1").replace(/\.$/, "");
  if (value instanceof Tagged) return toReading(value.value);
  if (value instanceof Map) return `{${[...value].map((entry) => JSON.stringify(entry.map(toReading))).sort()}}`;
  return Array.isArray(value) ? JSON.stringify(value.map(toReading)) : String(value);
}

/** A JSON serializer puts a string into quotes. */
function readText(value: string): string {
  const isQuoted = value.startsWith('"') && isJson(Buffer.from(value));
  const plain: string = isQuoted ? JSON.parse(value) : value;
  const trimmed = plain.normalize().trim();
  return /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(trimmed) ? trimmed.toLowerCase() : trimmed;
}

/** A name, or a scalar. */
const JSON_TOKEN = /("(?:[^"\\]|\\.)*")(\s*:)?|[\w.+-]+/g;

interface JsonLayout {
  /** The names of the fields, sorted. */
  readonly names: string;
  /** The text without its scalars. */
  readonly skeleton: string;
}

function readLayout({ key }: Keyed): JsonLayout | undefined {
  const json = isPlainlyJson(key) ? utf8(key) : undefined;
  const names = [...(json ?? "").matchAll(JSON_TOKEN)].flatMap(([, name, colon]) => (name && colon ? name : []));
  if (!json || names.length === 0) return undefined;
  return { names: names.sort().join(), skeleton: json.replace(JSON_TOKEN, (token, _, colon) => (colon ? token : "0")) };
}

/** The sample has few keys, but their spaces and the order of their fields also hold for the older ones. */
function compareLayouts(existing: readonly Keyed[], added: readonly Keyed[]): readonly Text[] {
  const known = existing.map((record) => ({ key: record.key, ...readLayout(record) }));
  for (const record of added) {
    const layout = readLayout(record);
    const alike = known.filter(({ names }) => layout && names === layout.names);
    const [example] = alike;
    if (example && alike.every(({ skeleton }) => skeleton !== layout?.skeleton))
      return [
        text(
          "The key {0} has other spaces or another order of fields than the newest keys, so it matches none of their kind. Write it as a string, like {1}.",
          shown(record.key),
          toDraftJson(example.key),
        ),
      ];
  }
  return [];
}
