// Finds the few of many values that `findRepeatedValues` must see together. The first reading keeps a hash of each
// value. Only if two are equal does a second one collect their values, with a sample of the others.
import { getOrCreate } from "../../../../core/collections/group-by";
import type { FlatValue } from "./flat-value";
import { isNewObject, MAX_COPIES, mayBeIncidental, namesOneTimeId } from "./repeated-value";
import type { RunTime } from "./siblings";

/** Limits of the ordinary values and of the repeated contents that are collected, and of the cells of each. */
const [MAX_SAMPLED, MAX_CANDIDATES, MAX_CELLS] = [5_000, 2_000, 100_000];
/** The sample consists of stretches, which show whether neighbors share an ID. */
const STRETCH = 50;
const STEP = 500;

export class RepeatIndex {
  /** In the order of the second reading. */
  readonly collected: FlatValue[] = [];
  /** The number of values with each hash. Those at the mark begin with none. */
  private readonly copies = new Map<number, number>();
  /** The hashes that occur twice, or also at the mark. */
  private readonly candidates = new Set<number>();
  /** By path: the IDs of the candidates, if the field is named like an ID. The other values with them are their history. */
  private readonly ids = new Map<string, Set<unknown> | false>();
  private readonly fingerprints = new Set<unknown>();
  private isHabit = false;
  private values = 0;
  private cells = 0;
  private position = 0;

  constructor(
    older: readonly FlatValue[],
    private readonly run: RunTime,
  ) {
    for (const value of older) this.copies.set(this.hash(value), 0);
  }

  get hasCandidates(): boolean {
    return this.candidates.size > 0 && !this.isHabit;
  }

  /** Takes a batch of the first reading. */
  *add(batch: readonly FlatValue[]): Generator<void, void> {
    for (const value of batch) {
      if (this.isHabit) return;
      if (++this.values % STEP === 0) yield;
      this.cells += value.cells.length;
      // Records with equal bytes are judged by `findDuplicateRecords`.
      const fingerprint = value.change.record?.fingerprint;
      if (!isNewObject(value) || this.fingerprints.has(fingerprint)) continue;
      if (fingerprint) this.fingerprints.add(fingerprint);
      const hash = this.hash(value);
      const earlier = this.copies.get(hash);
      this.copies.set(hash, (earlier ?? 0) + 1);
      if (earlier !== undefined) this.addCandidate(hash, value);
      this.isHabit = (earlier ?? 0) >= MAX_COPIES;
    }
  }

  /** Takes a batch of the second reading, and returns the number of cells that it has kept. */
  *collect(batch: readonly FlatValue[]): Generator<void, number> {
    const stride = Math.ceil(Math.max(this.values / MAX_SAMPLED, this.cells / MAX_CELLS));
    const ids = [...this.ids].flatMap(([path, own]) => (own ? { path, own } : []));
    // Repetitions must not seem rarer than they are, so frequent ones get no more ordinary values than the run has.
    const repeated = this.values - this.copies.size;
    const step =
      repeated > this.candidates.size ? Math.max(stride, Math.floor(repeated / this.candidates.size)) : stride;
    let cells = 0;
    for (const value of batch) {
      if (++this.position % STEP === 0) yield;
      const hash = this.hash(value);
      const isSampled = Math.floor(this.position / STRETCH) % step === 0 && this.copies.get(hash) === 1;
      const isRelated = () => ids.some(({ path, own }) => own.has(value.fields.get(path)?.content));
      if (!isSampled && !this.candidates.has(hash) && !isRelated()) continue;
      this.collected.push(value);
      cells += value.cells.length;
    }
    return cells;
  }

  private addCandidate(hash: number, { fields, cells }: FlatValue): void {
    if (this.candidates.size >= Math.min(MAX_CANDIDATES, MAX_CELLS / cells.length)) return;
    this.candidates.add(hash);
    for (const { path, content } of fields.values()) {
      const own = getOrCreate(this.ids, path, () => namesOneTimeId(path) && new Set());
      if (own && content !== undefined) own.add(content);
    }
  }

  /** 53 bits of two multiplicative hashes. A collision costs only a second reading. */
  private hash({ cells, change }: FlatValue): number {
    let [low, high] = [0x811c9dc5, 0x9e3779b9];
    const mix = (part: string): void => {
      for (let at = 0; at <= part.length; at++) {
        const code = at < part.length ? part.charCodeAt(at) : 0x10000;
        low = Math.imul(low ^ code, 0x01000193);
        high = Math.imul(high ^ code, 0x5bd1e995);
        high ^= high >>> 15;
      }
    };
    mix(change.record ? (change.record.attempt ?? "") : change.name.path);
    for (const cell of cells) if (!mayBeIncidental(cell, this.run)) mix(`${cell.content}`);
    return (high >>> 11) * 2 ** 32 + (low >>> 0);
  }
}
