import type { ProjectedValue, SearchFilter, SearchLiteral, SearchSink } from "../../../core/contract/search";
import { listIdEncodings } from "../../../core/names/stored-forms";
import type { Decoded } from "../../../core/values/decoded";
import { classifyText, IN_RECORD } from "../../../decoders/classify";
import { JsonFieldReader } from "../../../decoders/json/field-reader";
import { type LogRecord, RecordCursor } from "../client/records/record-cursor";
import type { RecordReader } from "./item";
import type { OpenBatch } from "./open-batch";
import { PlainText } from "./plain-text";
import { Skimmers } from "./skimmers";

/** Larger values are left to the decoder, which has a budget. */
const MAX_PREFILTERED_BYTES = 256 * 1024;

/** Rules out the records of one topic without decoding them: by the filter's literal, and by a few fields of their values. */
export class RecordPrefilter {
  /** the fields that the last call of `excludes` has read */
  projected: ProjectedValue | undefined;
  /** whether keys or values are decoded even if they are text */
  readonly hasRules: boolean;
  private readonly cursor = new RecordCursor();
  private readonly plain = new PlainText();
  /** undefined if it says nothing, because rules decode even the text of this topic */
  private readonly literal: SearchLiteral | undefined;
  /** the parts that may have the literal only after they are decoded */
  private readonly checked: Readonly<Record<SearchLiteral["parts"][number], boolean>>;
  /** the binary forms of the searched text */
  private readonly ids: readonly Uint8Array[];
  private readonly paths: ReadonlySet<string>;
  private readonly json: JsonFieldReader | undefined;
  private readonly keys: Skimmers;
  private readonly values: Skimmers;

  constructor(
    topic: string,
    reader: RecordReader,
    private readonly filter: SearchFilter,
    sink?: SearchSink,
  ) {
    const { literal, projection, text } = filter;
    const parts = literal && !literal.inAnyBytes ? literal.parts : [];
    const isOpen = parts.some((part) => reader.isDecoded(topic, part === "headers" ? "header" : part));
    this.hasRules = reader.isDecoded(topic, "key") || reader.isDecoded(topic, "value");
    this.literal = isOpen ? undefined : literal;
    this.checked = { key: parts.includes("key"), value: parts.includes("value"), headers: parts.includes("headers") };
    this.paths = new Set([...(sink?.paths ?? []), ...(projection?.paths.map((path) => path.join(".")) ?? [])]);
    const paths = [...this.paths].map((path) => path.split("."));
    this.json = paths.length && !reader.isDecoded(topic, "value") ? new JsonFieldReader(paths) : undefined;
    // Only the literal of a text covers all parts. A backslash may stand for an escape with which binary keys are shown.
    const wanted =
      literal && parts.length === 3 && text && !text.includes("\\") ? { text, next: literal.next } : undefined;
    this.ids = wanted ? listIdEncodings(wanted.text).map(({ bytes }) => bytes) : [];
    this.keys = new Skimmers(reader, topic, "key", { paths: [], wanted });
    this.values = new Skimmers(reader, topic, "value", { paths, wanted });
  }

  /** Whether records were let through only because their schema is not loaded. */
  get lacksSchema(): boolean {
    return this.keys.lacksSchema || this.values.lacksSchema;
  }

  async loadSchemas(record: LogRecord): Promise<void> {
    await this.keys.load(record);
    await this.values.load(record);
  }

  /** Adds the indexes of the records from `first` to `last` (exclusive) that may contain the literal. */
  select({ bytes: all, starts }: OpenBatch, first: number, last: number, selected: number[]): void {
    const { literal, cursor } = this;
    if (!literal) {
      for (let index = first; index < last; index++) selected.push(index);
      return;
    }
    const base = starts[first] as number;
    const bytes = base === 0 && starts[last] === all.length ? all : all.subarray(base, starts[last]);
    this.plain.reset(bytes);
    let hit = -1;
    let id = -1;
    for (let index = first; index < last; index++) {
      const start = (starts[index] as number) - base;
      const end = (starts[index + 1] as number) - base;
      if (hit < start) hit = orEnd(literal.next(bytes, start), bytes);
      if (hit < end) selected.push(index);
      else if (!literal.inAnyBytes && !this.isPlain(cursor.read(bytes, start))) {
        if (id < start) id = this.findId(bytes, start);
        if (id < end || !this.lacksText(cursor)) selected.push(index);
      }
    }
  }

  /** Whether the fields of a record's value prove that it does not match. */
  excludes(record: RecordCursor): boolean {
    const value = this.json && this.project(record, this.json);
    this.projected = value === undefined ? undefined : { paths: this.paths, value };
    return value !== undefined && this.filter.projection?.excludes(value) === true;
  }

  private project(record: RecordCursor, json: JsonFieldReader): Decoded | undefined {
    const { bytes, valueAt: start, valueLength: length } = record;
    const end = start + length;
    if (length <= 0 || length > MAX_PREFILTERED_BYTES || record.mayNameSchema) return undefined;
    if (bytes[start] === 0) return this.values.find(bytes, start, end)?.project(bytes, start, end);
    return classifyText(bytes, start, end, IN_RECORD) === "json" ? json.read(bytes, start, end) : undefined;
  }

  private findId(bytes: Uint8Array, from: number): number {
    let first = bytes.length;
    for (const id of this.ids) first = Math.min(first, orEnd(Buffer.prototype.indexOf.call(bytes, id, from), bytes));
    return first;
  }

  /** Whether decoding shows no more than the bytes of the record. */
  private isPlain(record: RecordCursor): boolean {
    const { checked, plain } = this;
    const { keyAt, valueAt } = record;
    return (
      (!checked.value || plain.test(valueAt, valueAt + record.valueLength)) &&
      (!checked.key || plain.test(keyAt, keyAt + record.keyLength)) &&
      this.hasPlainHeaders(record)
    );
  }

  private hasPlainHeaders(record: RecordCursor): boolean {
    if (record.headerCount === 0 || !(this.checked.headers || record.mayNameSchema)) return true;
    return !record.someHeader((start, end) => !this.plain.test(start, end));
  }

  /** Whether schemas prove that a record does not show the text that its bytes lack. */
  private lacksText(record: RecordCursor): boolean {
    const { bytes, keyAt, valueAt } = record;
    return (
      !record.mayNameSchema &&
      record.end - record.start <= MAX_PREFILTERED_BYTES &&
      this.hasPlainHeaders(record) &&
      this.partLacksText(this.keys, bytes, keyAt, keyAt + record.keyLength) &&
      this.partLacksText(this.values, bytes, valueAt, valueAt + record.valueLength)
    );
  }

  private partLacksText(skimmers: Skimmers, bytes: Uint8Array, start: number, end: number): boolean {
    return skimmers.find(bytes, start, end)?.lacksText(bytes, start, end) ?? this.plain.test(start, end);
  }
}

const orEnd = (position: number, bytes: Uint8Array): number => (position < 0 ? bytes.length : position);
