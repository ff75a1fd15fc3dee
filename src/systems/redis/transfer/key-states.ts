// Reduces the keys of an export to what a restore compares. Two exports of one value can differ in the order of a scan,
// and in where their lines end, so the digest is of the value and not of its lines.
import { createHash, type Hash, hash } from "node:crypto";
import { mix } from "../../../core/binary/hash-bytes";
import type { ImportInput } from "../../../core/contract/transfer";
import { DigestMap } from "../../kit/transfer/digest-map";
import { NumberList } from "../../kit/transfer/number-list";
import type { KeyLine, LineType } from "./key-line";
import { readKeyLines } from "./read-key-lines";
import { formatStreamEntry, formatStreamState } from "./stream-line";

/** TTLs that differ by less are equal. An export reads each at another moment, and the clocks may drift. */
export const TTL_TOLERANCE_MS = 1_000;

export const isSameTime = (one: number | undefined, other: number | undefined): boolean =>
  one === undefined || other === undefined ? one === other : Math.abs(one - other) <= TTL_TOLERANCE_MS;

export interface KeyState {
  /** Its position among the keys of the file, from 0. Discarded keys count, too. */
  readonly index: number;
  /** Its last line, which has the whole value of a DUMP. */
  readonly line: KeyLine;
  /** Covers the type, the value, and which fields expire, but no time. */
  readonly digest: number;
  readonly ttlMs: number | undefined;
  /** The TTLs of the fields of a hash that expire. Hashes with the same digest list their fields in the same order. */
  readonly fieldTtls: readonly number[] | undefined;
}

/** Visits all keys that were read to their end. */
export async function visitKeyStates(
  input: ImportInput,
  signal: AbortSignal,
  visit: (state: KeyState) => void,
): Promise<void> {
  let index = -1;
  let value: ValueDigest | undefined;
  for await (const lines of readKeyLines(input, signal))
    for (const line of lines) {
      if (line.isFirst) index++;
      if (line.isFirst || !value) value = new ValueDigest(line);
      if (line.discard) continue;
      value.add(line);
      if (!line.more) visit({ index, line, digest: value.end(), ttlMs: value.ttlMs, fieldTtls: value.fieldTtls });
    }
}

/** Unknown to those who choose the values. */
const [SEED_A = 0, SEED_B = 0] = crypto.getRandomValues(new Int32Array(2));

/** The number of strings in an element of the types whose order means nothing. */
const UNORDERED: Partial<Record<LineType, number>> = { hash: 2, set: 1, zset: 2 };

/** An export never cuts so short a string into pieces. */
const MAX_MIXED_LENGTH = 256;

const joinHalves = (high: number, low: number): number => (high >>> 11) * 2 ** 32 + (low >>> 0);

/** A digest of 53 bits. Elements are mixed without a cryptographic hash, which would take a call for each of millions. */
class ValueDigest {
  readonly ttlMs: number | undefined;
  private readonly type: LineType;
  /** The state of the present element, and the sum of the finished ones. */
  private a = SEED_A;
  private b = SEED_B;
  private sumA = 0;
  private sumB = 0;
  /** For a string in several lines. */
  private pieces: Hash | undefined;
  /** The TTLs of the fields that expire, by the digest of the field. */
  private expiring: Map<number, number> | undefined;

  constructor({ type, ttlMs }: KeyLine) {
    this.type = type;
    this.ttlMs = ttlMs;
  }

  get fieldTtls(): KeyState["fieldTtls"] {
    const { expiring } = this;
    return expiring && Array.from(Float64Array.from(expiring.keys()).sort(), (field) => expiring.get(field) ?? 0);
  }

  add(line: KeyLine): void {
    const { items } = line;
    const width = UNORDERED[this.type];
    if (width) this.addUnordered(items, width, line.fieldTtls);
    else if (this.type === "string") this.addPiece(items[0] ?? "", line);
    else if (this.type === "stream") this.addEntries(line);
    else for (const item of items) this.mixIn(item);
  }

  end(): number {
    this.mixIn(this.type);
    return joinHalves(this.a + this.sumA, this.b + this.sumB);
  }

  private addUnordered(items: readonly string[], width: number, ttls: KeyLine["fieldTtls"]): void {
    for (let first = 0; first < items.length; first += width) {
      for (let at = first; at < first + width; at++) this.mixIn(items[at] ?? "");
      const ttl = ttls?.get(first);
      if (ttl !== undefined) {
        this.mixIn("expires");
        this.expiring ??= new Map();
        this.expiring.set(joinHalves(this.a, this.b), ttl);
      }
      this.sumA = (this.sumA + this.a) | 0;
      this.sumB = (this.sumB + this.b) | 0;
      [this.a, this.b] = [SEED_A, SEED_B];
    }
  }

  private addPiece(piece: string, { isFirst, more }: KeyLine): void {
    if (isFirst && more) this.pieces = createHash("sha256");
    this.pieces?.update(piece);
    if (more) return;
    // A call of the hash function costs more than mixing in a short string.
    const isShort = piece.length <= MAX_MIXED_LENGTH;
    this.mixIn(this.pieces?.digest("binary") ?? (isShort ? piece : hash("sha256", piece, "binary")));
  }

  /** The time of a delivery is left out: an export derives it from an idle time, which is not always exact. */
  private addEntries({ stream, entries }: KeyLine): void {
    if (stream) this.mixIn(formatStreamState(stream));
    for (const entry of entries)
      this.mixIn(formatStreamEntry({ ...entry, pending: entry.pending.map((one) => ({ ...one, deliveredAt: 0 })) }));
  }

  private mixIn(item: string): void {
    let a = mix(this.a ^ item.length);
    let b = mix(this.b ^ a);
    for (let at = 0; at < item.length; at++) {
      a = mix(a ^ item.charCodeAt(at));
      b = mix(b ^ a);
      a = (a + b) | 0;
    }
    this.a = mix(a ^ b);
    this.b = mix(b + this.a);
  }
}

export type SavedState = Omit<KeyState, "line">;

/** The states of a million keys in about 50 MB. */
export class SavedStates {
  private readonly indexes = new DigestMap();
  private readonly digests = new NumberList(Float64Array);
  /** 0: no TTL */
  private readonly ttls = new NumberList(Float64Array);
  private readonly fieldTtls = new Map<number, KeyState["fieldTtls"]>();

  add({ index, line, digest, ttlMs, fieldTtls }: KeyState, db: number): void {
    this.indexes.set(line.key, index, db);
    this.digests.set(index, digest);
    if (ttlMs !== undefined) this.ttls.set(index, ttlMs);
    if (fieldTtls) this.fieldTtls.set(index, fieldTtls);
  }

  find(key: string, db: number): SavedState | undefined {
    const index = this.indexes.get(key, db);
    if (index === undefined) return undefined;
    const ttlMs = this.ttls.get(index) || undefined;
    return { index, digest: this.digests.get(index), ttlMs, fieldTtls: this.fieldTtls.get(index) };
  }

  release(): void {
    for (const part of [this.indexes, this.digests, this.ttls]) part.release();
  }
}
