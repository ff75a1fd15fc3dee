import { shown, utf8 } from "../../../../core/bytes";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { KeptState } from "../../../../core/contract/changes";
import type { ValueDecoder, ValueSource } from "../../../../core/contract/decoding";
import type { DocumentPart } from "../../../../core/contract/document";
import type { KeptMembers, Member, Pairs } from "../../../../core/contract/members";
import { TimeSlice } from "../../../../core/deadline";
import { isBookkeepingValue } from "../../../../core/frameworks/bookkeeping";
import { isConnectRecord } from "../../../../core/frameworks/kafka-connect";
import { count, type Text, text } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { hasDataKeys } from "../../../fields/member-names";
import { type Change, MAX_CHANGES, type Side } from "../../change";
import type { ValueFormats } from "../../formats";
import type { ChangesHost } from "../../host";
import type { PlaceMark } from "../../marks/place-mark";
import {
  CLASS,
  FIELD_NAME,
  FlatValue,
  HEADER,
  KEY,
  SCORE,
  TIMESTAMP,
  UntypedText,
} from "../../rules/wrong-values/flat-value";
import { spread } from "../../rules/wrong-values/kinds";

/** Limits for a batch: the new values of one topic, table or pattern that are in memory together. */
export const MAX_BATCH_VALUES = 10_000;
export const MAX_BATCH_CELLS = 300_000;
/** Limit for one comparison of a place. Only the members of collections can exceed it. */
const MAX_VALUES = MAX_CHANGES;
const MAX_HEADERS = 20;
/** Largest value whose text may stay in memory with its cells. */
const MAX_SHARED_BYTES = 2_048;
/** The number of older values that the new ones are compared with. */
export const MAX_OLDER = 100;
/** The most bytes that the older values have together. */
const MAX_OLDER_BYTES = 4 * 1024 * 1024;
/** So many older values are read whatever their size, so that each rule can see a habit. */
const MIN_OLDER = 10;
/** The beginning of an older value shows its habits. */
const MAX_OLDER_CELLS = 5_000;

const TOO_MANY = text("At most {0} values are examined.", count(MAX_VALUES));
const NOT_KEPT = text("The values are too large to be kept.");
const TOO_MANY_FIELDS = text("Some values have too many fields or levels.");

/** The types whose value is what the server says about an item, not what a program wrote. */
const METADATA: ReadonlySet<string> = new Set([
  "file",
  "directory",
  "symlink",
  "queue",
  "exchange",
  "vhost",
  "topic",
  "partition",
]);

export const hasWrittenValue = (type: string): boolean => !METADATA.has(type);

export interface ValueBatch {
  readonly written: FlatValue[];
  readonly older: FlatValue[];
  /** The number of items that were not examined in full, by reason. */
  readonly skipped: Map<Text, number>;
  /** true: no batch follows. Only this one may be empty. */
  readonly isLast: boolean;
}

export interface ItemReading {
  /** Absent if the item is no collection, or if its members are unknown. */
  readonly members?: { readonly written: number; readonly removed: number };
  readonly isComplete: boolean;
}

export async function createValueReader(host: ChangesHost, mark: PlaceMark, signal: AbortSignal): Promise<ValueReader> {
  const decoder = await host.getDecoder(mark.address, signal);
  const collections = await host.findSystem(mark.address)?.loadMembers?.();
  return new ValueReader(mark, decoder, host.formats, collections, signal);
}

/** Collects the values of one reading into batches. */
class BatchBuilder {
  private written: FlatValue[] = [];
  private older: FlatValue[] = [];
  private skipped = new Map<Text, number>();
  private cells = 0;

  /** @param left The number of values that may still be read. */
  constructor(
    public left: number,
    /** False if the values were read before, and do not count against the reader's limit again. */
    readonly isCounted: boolean,
  ) {}

  get isFull(): boolean {
    return this.written.length >= MAX_BATCH_VALUES || this.cells >= MAX_BATCH_CELLS;
  }

  get needsOlder(): boolean {
    return this.older.length < MAX_OLDER;
  }

  add(value: FlatValue): void {
    this.written.push(value);
    this.cells += value.cells.length + (value.previous?.cells.length ?? 0);
    if (value.previous && !value.isMember && this.needsOlder) this.older.push(value.previous);
  }

  addOlder(values: readonly FlatValue[]): void {
    this.older.push(...values);
  }

  skip(why: Text, items: number): void {
    this.skipped.set(why, (this.skipped.get(why) ?? 0) + items);
  }

  /** Returns the current batch, and begins an empty one. */
  takeBatch(isLast: boolean): ValueBatch {
    const { written, older, skipped } = this;
    this.written = [];
    this.older = [];
    this.skipped = new Map();
    this.cells = 0;
    return { written, older, skipped, isLast };
  }
}

/** Decodes values for the rules. Calls must not overlap. */
export class ValueReader {
  private readonly slice = new TimeSlice();
  private left = MAX_VALUES;
  /** Why the current item is not examined in full. */
  private problem?: Text;
  /** Why the schema registry did not respond. It is not waited for again. */
  private registryProblem?: Text;

  constructor(
    private readonly mark: PlaceMark,
    private readonly decoder: ValueDecoder,
    private readonly formats: ValueFormats,
    private readonly collections: KeptMembers | undefined,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * The new values and members of some siblings, and some of their previous ones.
   * @param isRepeated true: they were read before, and do not count against the limit again
   */
  async *readBatches(changes: readonly Change[], isRepeated = false): AsyncGenerator<ValueBatch> {
    const builder = new BatchBuilder(isRepeated ? MAX_VALUES : this.left, !isRepeated);
    for (const [at, change] of changes.entries()) {
      if (builder.left <= 0) {
        builder.skip(TOO_MANY, changes.length - at);
        break;
      }
      if (builder.isFull) yield this.endBatch(builder);
      this.problem = undefined;
      const isComparable = change.before?.type === change.after?.type;
      const members = this.listMembers(change, "after");
      const old = isComparable ? this.listMembers(change, "before") : undefined;
      if (!members || isOneValue(change, members)) {
        const value = await this.readWhole(change, "after", members);
        if (value && isComparable) value.previous = await this.readWhole(change, "before", old);
        this.addValue(builder, value);
      } else if (isComparable && !old) this.problem = NOT_KEPT;
      else {
        yield* this.addNewMembers(builder, change, members, old ?? []);
        if (old && builder.needsOlder) builder.addOlder(await this.readEnds(change, old, changes.length));
      }
      if (this.problem) builder.skip(this.problem, 1);
    }
    yield this.endBatch(builder, true);
  }

  /** Adds the new and changed members of a collection, and yields each batch that they fill. */
  private async *addNewMembers(
    builder: BatchBuilder,
    change: Change,
    members: readonly Member[],
    old: readonly Member[],
  ): AsyncGenerator<ValueBatch> {
    const fresh = await this.findNewMembers(members, old);
    // Of a long stream, more entries may be new than were kept.
    if (fresh.length === members.length && this.collections?.measureCutStream(change.after as KeptState) !== undefined)
      this.problem = NOT_KEPT;
    for (const [member, previous] of fresh) {
      if (builder.left <= 0) {
        this.problem = TOO_MANY;
        return;
      }
      if (builder.isFull) {
        // The caller may read older values before it continues.
        const problem: Text | undefined = this.problem;
        yield this.endBatch(builder);
        this.problem = problem;
      }
      const value = await this.readMember(change, member);
      value.previous = previous && (await this.readMember(change, previous));
      this.addValue(builder, value);
    }
  }

  private addValue(builder: BatchBuilder, value: FlatValue | undefined): void {
    builder.left--;
    if (!value || isBookkeepingValue(value.fields)) return;
    builder.add(value);
    if (value.isCut) this.problem = TOO_MANY_FIELDS;
  }

  private endBatch(builder: BatchBuilder, isLast = false): ValueBatch {
    if (builder.isCounted) this.left = builder.left;
    return builder.takeBatch(isLast);
  }

  /**
   * Passes the new value of an item, or each of its new members, to `take`. It keeps none, so it has no limit.
   * @param take absent: only the members are counted
   */
  async readEach(change: Change, take?: (value: FlatValue) => void): Promise<ItemReading> {
    this.problem = undefined;
    const members = this.listMembers(change, "after");
    if (!members || isOneValue(change, members)) {
      const isRead = change.record !== undefined || change.after?.value !== undefined;
      const value = take && isRead && (await this.readWhole(change, "after", members));
      if (value && !this.problem) take(value);
      return { isComplete: isRead && !this.problem };
    }
    const { before, after } = change as { readonly before?: KeptState; readonly after: KeptState };
    const old = before?.type === after.type ? this.listMembers(change, "before") : [];
    if (!old) return { isComplete: false };
    const fresh = await this.findNewMembers(members, old);
    const [from, to] = [old.length ? before : undefined, after].map(
      (one) => one && this.collections?.measureCutStream(one),
    );
    // Of a long stream, more entries may be new than were kept.
    if (to !== undefined && fresh.length === members.length) return { isComplete: false };
    for (const [member] of take ? fresh : []) {
      const value = await this.readMember(change, member);
      if (!this.problem) take?.(value);
    }
    const added = fresh.filter(([, previous]) => !previous).length;
    const removed = (from ?? old.length) + added - (to ?? members.length);
    return { members: { written: fresh.length, removed }, isComplete: !this.problem };
  }

  /** @param all with their state at the mark as `after` */
  async readOlder(all: readonly Change[]): Promise<FlatValue[]> {
    const bytes = all.reduce((sum, { after }) => sum + (after?.value?.length ?? 0), 1);
    const items = spread(all, Math.max(MIN_OLDER, Math.floor((all.length * MAX_OLDER_BYTES) / bytes)));
    const values: FlatValue[] = [];
    for (const item of items) {
      const members = this.listMembers(item, "after");
      const own =
        members && !isOneValue(item, members)
          ? await this.readEnds(item, members, items.length)
          : [await this.readWhole(item, "after", members, MAX_OLDER_CELLS)];
      values.push(...own.filter((value) => value !== undefined));
    }
    return values;
  }

  private listMembers(change: Change, side: Side): readonly Member[] | undefined {
    const state = change[side];
    return state?.value && this.collections?.listMembers(state as KeptState);
  }

  /** Each new or changed member, with its state at the mark. */
  private async findNewMembers(members: readonly Member[], old: readonly Member[]) {
    const known = new Map<string, Member[]>();
    for (const [at, member] of old.entries()) {
      if (at % 1_000 === 0 && this.slice.isOver) await this.slice.next(this.signal);
      getOrCreate(known, member.id.toString("latin1"), () => []).push(member);
    }
    const fresh: (readonly [Member, Member | undefined])[] = [];
    for (const [at, member] of members.entries()) {
      if (at % 1_000 === 0 && this.slice.isOver) await this.slice.next(this.signal);
      const previous = known.get(member.id.toString("latin1"))?.pop();
      const { content, score } = member;
      if (
        !previous ||
        previous.score !== score ||
        (Buffer.isBuffer(content) && !content.equals(previous.content as Buffer))
      )
        fresh.push([member, previous]);
    }
    return fresh;
  }

  /**
   * Some members from both ends, since a list may grow at either.
   * @param items the number of collections that share the sample
   */
  private async readEnds(change: Change, members: readonly Member[], items: number): Promise<FlatValue[]> {
    const half = Math.ceil(MAX_OLDER / items / 2);
    const values: FlatValue[] = [];
    for (const member of new Set([...members.slice(0, half), ...members.slice(-half)]))
      values.push(await this.readMember(change, member, MAX_OLDER_CELLS));
    return values;
  }

  private async readMember(change: Change, { id, content, score }: Member, maxCells?: number): Promise<FlatValue> {
    if (this.slice.isOver) await this.slice.next(this.signal);
    const value = new FlatValue(change, true, maxCells);
    value.add(
      await (Buffer.isBuffer(content)
        ? this.decode(content, toCacheSource(change), value)
        : this.decodePairs(content, value)),
    );
    if (change.after?.type === "hash") value.add(shown(id), FIELD_NAME);
    return score === undefined ? value : value.add(score, SCORE);
  }

  /** @param fields of a hash */
  private async readWhole(
    change: Change,
    side: Side,
    fields?: readonly Member[],
    maxCells?: number,
  ): Promise<FlatValue | undefined> {
    if (this.slice.isOver) await this.slice.next(this.signal);
    const { record, [side]: state } = change;
    const value = new FlatValue(change, false, maxCells);
    value.copiesTexts = (state?.value?.length ?? state?.size ?? 0) > MAX_SHARED_BYTES;
    if (fields)
      return value.add(
        await this.decodePairs(
          fields.map(({ id, content }) => [id, content as Buffer]),
          value,
        ),
      );
    if (record && (record.isTombstone || isConnectRecord(record.key ?? "", state?.value))) return undefined;
    // A Redis string is kept as it is, which saves a call through the session.
    const part: DocumentPart | undefined =
      state?.type === "string" && state.value
        ? { bytes: state.value, source: toCacheSource(change) }
        : await this.mark.readDocument(change, side, this.signal);
    if (!part) {
      // Without a digest, no value was read, for which the mark has a gap.
      if (record || state?.digest) this.problem = NOT_KEPT;
      return undefined;
    }
    const { bytes, source, language } = part;
    if (language || !source) {
      const generated = this.tryJson(Buffer.from(bytes).toString());
      if (generated === undefined) this.problem = TOO_MANY_FIELDS;
      return generated === undefined ? undefined : value.add(generated);
    }
    value.add(await this.decode(bytes, source, value));
    if (source.recordKey) value.add(await this.decode(source.recordKey, { ...source, role: "key" }), KEY);
    // Headers may name the type of an event.
    for (const header of source.headers?.slice(0, MAX_HEADERS) ?? [])
      if (header.value)
        value.put(
          HEADER + shown(header.key.subarray(0, 100)),
          undefined,
          "string",
          shown(header.value.subarray(0, 100)),
        );
    if (record?.timestamp !== undefined) value.put(TIMESTAMP, undefined, "date", record.timestamp);
    return value;
  }

  private async decodePairs(pairs: Pairs, owner: FlatValue): Promise<Decoded> {
    const source = toCacheSource(owner.change);
    const fields = new Map<Decoded, Decoded>();
    for (const [name, bytes] of pairs) {
      const decoded = this.decode(bytes, source, owner);
      fields.set(shown(name), decoded instanceof Promise ? await decoded : decoded);
    }
    return fields;
  }

  /** Plain text and JSON, which most values are, need no decoder. */
  private decode(bytes: Uint8Array, source: ValueSource, owner?: FlatValue): Decoded | Promise<Decoded> {
    const valueClass = this.formats.classify(bytes, source, this.decoder);
    const plain = valueClass === "encoded" ? undefined : utf8(bytes);
    if (plain === undefined) return this.decodeFully(bytes, source, owner);
    if (plain[0] === "{" || plain[0] === "[") return this.tryJson(plain) ?? new UntypedText(plain);
    if (plain[0] === '"') return (/^"[[{]/.test(plain) ? undefined : this.tryJson(plain)) ?? new UntypedText(plain);
    return !plain || valueClass === "text" ? new UntypedText(plain) : this.decodeFully(bytes, source, owner);
  }

  /** What is only guessed or partly decoded stays bytes, since its fields would be no evidence. */
  private async decodeFully(bytes: Uint8Array, source: ValueSource, owner?: FlatValue): Promise<Decoded> {
    if (this.slice.isOver) await this.slice.next(this.signal);
    if (this.registryProblem && this.formats.namesSchema(bytes, source)) {
      this.problem = this.registryProblem;
      return bytes;
    }
    const { value, format, chosen, schema, problems = [] } = await this.decoder.decode(bytes, source, this.signal);
    const unanswered = problems.find(({ isUnanswered }) => isUnanswered);
    if (unanswered) {
      this.registryProblem ??= unanswered.why;
      this.problem = this.registryProblem;
    }
    if (problems.length || chosen === "guess" || format.includes("protobuf-fields")) return bytes;
    if (schema && owner) {
      owner.hasSchema = true;
      owner.put(CLASS, undefined, "string", schema.name);
    }
    return format.at(-1) === "text" && typeof value === "string" ? new UntypedText(value) : value;
  }

  private tryJson(content: string): Decoded | undefined {
    try {
      return this.formats.parseJson(content);
    } catch {
      return undefined;
    }
  }
}

const toCacheSource = ({ name }: Change): ValueSource => ({ name: name.path, role: "value", isCached: true });

/** Whether a collection is a hash with the fields of one object, and not a table of many. */
const isOneValue = ({ after }: Change, members: readonly Member[]): boolean =>
  after?.type === "hash" &&
  !hasDataKeys(
    members.slice(0, 1_000).map(({ id }) => shown(id)),
    members.length,
  );
