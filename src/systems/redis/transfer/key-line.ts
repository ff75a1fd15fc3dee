// The line of a key in an export: {"key":"cart:1","type":"hash","ttlMs":60000,"value":[["sku","A-1"]]}
import { isUtf8 } from "node:buffer";
import { isRecord } from "../../../core/collections/is-record";
import { tryParse } from "../../kit/transfer/lines";
import { formatBytes } from "../values/byte-text";
import { fromLatin1, type TextEntry } from "../values/entries";
import { refuseField, requireBytes, requireFields, requireFlag, requireInteger, requireList } from "./line-fields";
import { parseStreamEntry, parseStreamState, STREAM_FIELDS, type StreamEntry, type StreamState } from "./stream-line";

/** A value of each type, for messages. */
const EXAMPLES = {
  string: '"text" | {"base64":"/w=="}',
  hash: '[["name","Ada"],["code","17",{"ttlMs":60000}]]',
  list: '["a","1"]',
  set: '["a","1"]',
  zset: '[["a",1.5],["b","-inf"]]',
  stream: '[{"id":"1-0","fields":[["name","Ada"]]}]',
  json: '"{\\"id\\":1}"',
  dump: '{"base64":"…"}',
};
export type LineType = keyof typeof EXAMPLES;
const TYPES = Object.keys(EXAMPLES) as readonly LineType[];

/** The fields of a key's first line, of that of a stream, and of later lines. */
const FIRST_FIELDS = ["db", "key", "type", "ttlMs", "value", "more"];
const FIRST_STREAM_FIELDS = [...FIRST_FIELDS, ...STREAM_FIELDS];
const LATER_FIELDS = ["db", "key", "type", "value", "more", "discard"];
const NONE: readonly never[] = [];

export interface KeyHead {
  /** Only in an export that may have several databases. */
  readonly db: number | undefined;
  readonly key: string;
  readonly type: LineType;
  /** The time left when the export began. */
  readonly ttlMs: number | undefined;
}

export interface KeyLine extends KeyHead {
  readonly number: number;
  readonly bytes: Buffer;
  readonly isFirst: boolean;
  /** true: the value continues in the next line */
  readonly more: boolean;
  /** true: the key could not be read to its end, so its earlier lines do not count */
  readonly discard: boolean;
  /** The bytes of the value, or its elements as arguments of HSET, RPUSH, SADD or ZADD. */
  readonly items: readonly string[];
  /** The length of `items`, without the cost of parsing them. */
  readonly itemCount: number;
  /** By the index of the field in `items`. */
  readonly fieldTtls: ReadonlyMap<number, number> | undefined;
  readonly entries: readonly StreamEntry[];
  readonly stream: StreamState | undefined;
}

/** An item takes at least three bytes of its line, so those of most lines need not be counted. */
export const hasMoreItems = (line: KeyLine, max: number): boolean =>
  line.bytes.length > 3 * max && line.itemCount > max;

/** The line's type for the result of TYPE. */
export const toLineType = (type: string): LineType =>
  type === "ReJSON-RL" ? "json" : (TYPES[TYPES.indexOf(type as LineType)] ?? "dump");

const formatHead = ({ db, key, type, ttlMs }: KeyHead): string =>
  `{${db === undefined ? "" : `"db":${db},`}"key":${formatBytes(key)},"type":"${type}"${ttlMs === undefined ? "" : `,"ttlMs":${ttlMs}`}`;

/** @param value JSON, which the state of a stream may follow */
export const formatKeyLine = (head: KeyHead, value: string, more = false): string =>
  `${formatHead(head)}${more ? ',"more":true' : ""},"value":${value}}`;

const MORE = Buffer.from(',"more":true');

/** Whether `formatKeyLine` has written this line with `more`. In a string, the quotes would be escaped. */
export const hasMore = (line: Buffer): boolean => line.includes(MORE);

export const formatDiscard = (head: KeyHead): string => `${formatHead(head)},"discard":true}`;

/** An element of a hash, a list, a set or a sorted set. */
export function formatElement(type: LineType, entry: TextEntry, ttlMs?: number): string {
  const name = formatBytes(entry[0]);
  const value = entry[1];
  if (value === undefined) return name;
  if (type === "zset") return `[${name},${formatScore(value)}]`;
  return `[${name},${formatBytes(value)}${ttlMs === undefined ? "" : `,{"ttlMs":${ttlMs}}`}]`;
}

const formatDouble = (score: number): string => (Object.is(score, -0) ? "-0" : `${score}`);

const formatScore = (score: string): string => (score.endsWith("inf") ? `"${score}"` : formatDouble(Number(score)));

function parseScore(score: unknown): string {
  if (typeof score === "number" && Number.isFinite(score)) return formatDouble(score);
  return score === "inf" || score === "-inf" ? score : refuseField("value", EXAMPLES.zset);
}

const parseTtl = (ttl: unknown): number => requireInteger(ttl, "ttlMs", 1, "60000");

/** Throws a `LineError`. @param json the result of `parseByteJson` */
export function parseKeyLine(json: unknown, number: number, bytes: Buffer, isFirst: boolean): KeyLine {
  const isStream = isRecord(json) && json.type === "stream";
  const fields = requireFields(json, "key", isFirst ? (isStream ? FIRST_STREAM_FIELDS : FIRST_FIELDS) : LATER_FIELDS);
  const type = TYPES[TYPES.indexOf(fields.type as LineType)] ?? refuseField("type", `"${TYPES.join('" | "')}"`);
  const line: { -readonly [Name in keyof KeyLine]: KeyLine[Name] } = {
    number,
    bytes,
    isFirst,
    db: fields.db === undefined ? undefined : requireInteger(fields.db, "db", 0, "0"),
    key: requireBytes(fields.key, "key"),
    type,
    ttlMs: fields.ttlMs === undefined || fields.ttlMs === null ? undefined : parseTtl(fields.ttlMs),
    more: requireFlag(fields.more, "more"),
    discard: requireFlag(fields.discard, "discard"),
    items: NONE,
    itemCount: 0,
    fieldTtls: undefined,
    entries: NONE,
    stream: isStream && isFirst ? parseStreamState(fields) : undefined,
  };
  if (line.discard) return line;
  const example = EXAMPLES[type];
  if (type === "string" || type === "json" || type === "dump") {
    line.items = [requireBytes(fields.value, "value", example)];
    line.itemCount = 1;
    return line;
  }
  // Of the collections, only a stream can be empty.
  const elements = requireList(fields.value, "value", example, isStream ? 0 : 1);
  if (isStream) line.entries = elements.map(parseStreamEntry);
  else if (type === "list" || type === "set") line.items = elements.map((item) => requireBytes(item, "value", example));
  else {
    const items: string[] = [];
    let fieldTtls: Map<number, number> | undefined;
    for (const element of elements) {
      const pair = requireList(element, "value", example, 2, type === "hash" ? 3 : 2);
      const name = requireBytes(pair[0], "value", example);
      if (pair.length === 3)
        fieldTtls = (fieldTtls ?? new Map()).set(
          items.length,
          parseTtl(requireFields(pair[2], "value", ["ttlMs"]).ttlMs),
        );
      if (type === "zset") items.push(parseScore(pair[1]), name);
      else items.push(name, requireBytes(pair[1], "value", example));
    }
    line.items = items;
    line.fieldTtls = fieldTtls;
  }
  line.itemCount = line.items.length;
  return line;
}

/** The value of a JSON key is text, since parsing it would turn 1.0 into 1 and round large numbers. */
export function assertJsonValue(value: string): void {
  if (!isJsonBytes(fromLatin1(value))) refuseField("value", EXAMPLES.json);
}

const isJsonBytes = (bytes: Buffer): boolean => isUtf8(bytes) && tryParse(bytes.toString()) !== undefined;
