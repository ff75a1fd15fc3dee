import { Decimal, type Decoded } from "../../core/values/decoded";
import { unwrap } from "../search/unwrap";
import { Amount, parseAmount } from "./amount";
import type { GroupHandle, GroupTable } from "./group-table";
import { formatMean } from "./mean";

export interface Measure {
  readonly sum: string;
  readonly min: string;
  readonly max: string;
  readonly mean: string;
}

/** The figures of some numbers, from which those of more can be computed. */
export interface Totals {
  readonly sum: Amount;
  readonly min: Amount;
  readonly max: Amount;
  /** How many numbers there are. Unlike a group's count, it leaves out nulls, and includes each item of a list. */
  readonly numbers: number;
}

/** A figure is a whole double of units, and a byte with its scale. */
const FIGURE_BYTES = 9;
/** A group's entry has a byte with its state, and then its only number or the index of its slot. */
export const MEASURE_BYTES = 1 + FIGURE_BYTES;
const STATE = { none: 0, single: 1, inSlot: 2, large: 3, longSingle: 4, narrow: 5 } as const;
/** A slot has the figures of a group with several numbers. */
const [SUM, MIN, MAX] = [0, FIGURE_BYTES, 2 * FIGURE_BYTES];
const NUMBERS = 3 * FIGURE_BYTES;
const SLOT_BYTES = NUMBERS + 4;
const MAX_SLOT_NUMBERS = 2 ** 32 - 1;
/**
 * A narrow slot has the minimum and the maximum with units of 32 bits, and a byte that counts its numbers. Such a sum
 * follows its index in the entry.
 */
const [NARROW_FIGURE_BYTES, NARROW_BYTES, NARROW_SUM] = [5, 11, 5];
const NARROW_NUMBERS = 2 * NARROW_FIGURE_BYTES;
const MAX_NARROW_NUMBERS = 0xff;
/** The slot in which narrow figures are changed. */
const WORK_SLOT = 0;
const BLOCK_SLOTS = 1 << 14;
/** Digits with which doubles compute exactly. */
export const MAX_DIGITS = 15;
const MAX_UNITS = 10 ** MAX_DIGITS;
const POWERS = Array.from({ length: MAX_DIGITS + 1 }, (_, power) => 10 ** power);
/** Estimated memory of a group whose figures are objects. */
const LARGE_BYTES = 300;

/**
 * The exact sum, minimum and maximum of each group, and its mean. Most of very many groups have one number, which stays in their
 * entry. The others get a slot for figures of up to 15 digits, and `bigint`s beyond that.
 */
export class Measures {
  private readonly large = new Map<GroupHandle, Totals | string>();
  private readonly blocks: DataView[] = [];
  private readonly narrowBlocks: DataView[] = [];
  private slots = 0;
  private narrowSlots = 0;
  private outgrownSlots = 0;

  /** @param hasRoom whether another group may get a slot or large figures */
  constructor(
    private readonly table: GroupTable,
    private readonly hasRoom: () => boolean,
    private readonly maxUnpacked: number,
  ) {}

  get bytes(): number {
    return (
      this.large.size * LARGE_BYTES + this.slots * SLOT_BYTES + (this.narrowSlots - this.outgrownSlots) * NARROW_BYTES
    );
  }

  /** Returns why the value was left out, if it was. */
  add(handle: GroupHandle, wrapped: Decoded): "notNumber" | "noRoom" | undefined {
    const value = unwrap(wrapped);
    const isShort =
      typeof value === "number"
        ? this.addDouble(handle, value)
        : (typeof value === "string" && this.addDigits(handle, value)) ||
          (value instanceof Decimal && this.addDigits(handle, value.digits));
    if (isShort) return undefined;
    const amount = parseAmount(value);
    if (!amount) return "notNumber";
    return this.merge(handle, { sum: amount, min: amount, max: amount, numbers: 1 }) ? undefined : "noRoom";
  }

  /** Adds the figures of some numbers. Returns false, without a change, if there is no room for them. */
  merge(handle: GroupHandle, added: Totals): boolean {
    const known = this.read(handle);
    const sum = known ? known.sum.plus(added.sum) : added.sum;
    const min = known && !added.min.isBelow(known.min) ? known.min : added.min;
    const max = known && !known.max.isBelow(added.max) ? known.max : added.max;
    const numbers = (known?.numbers ?? 0) + added.numbers;
    const { view } = this.table.chunk(handle);
    const at = this.table.extraOffset(handle);
    const isLarge = view.getUint8(at) === STATE.large;
    const isSingle = numbers === 1 && isSame(sum, min) && isSame(sum, max);
    if (isSingle && fitsSlot(sum, MAX_UNITS)) return this.addUnits(handle, Number(sum.units), sum.scale);
    if (isSingle && sum.scale <= 0xff && BigInt.asIntN(64, sum.units) === sum.units) {
      view.setUint8(at, STATE.longSingle);
      view.setBigInt64(at + 1, sum.units, true);
      view.setUint8(at + 9, sum.scale);
      return true;
    }
    const fits = fitsSlot(sum, Number.MAX_SAFE_INTEGER) && fitsSlot(min, MAX_UNITS) && fitsSlot(max, MAX_UNITS);
    if (!isLarge && fits && numbers <= MAX_SLOT_NUMBERS) {
      const slot = this.findSlot(view, at);
      const [block, start] = [this.findBlock(slot), toSlotOffset(slot)];
      writeFigure(block, start + SUM, Number(sum.units), sum.scale);
      writeFigure(block, start + MIN, Number(min.units), min.scale);
      writeFigure(block, start + MAX, Number(max.units), max.scale);
      block.setUint32(start + NUMBERS, numbers, true);
      return slot !== WORK_SLOT || this.storeWork(view, at);
    }
    if (!isLarge && !this.hasRoom()) return false;
    view.setUint8(at, STATE.large);
    const isPacked = isLarge ? typeof this.large.get(handle) === "string" : this.large.size >= this.maxUnpacked;
    const totals = { sum, min, max, numbers };
    this.large.set(handle, isPacked ? packTotals(totals) : totals);
    return true;
  }

  /** Undefined if the group has no number. */
  format(handle: GroupHandle): Measure | undefined {
    const totals = this.read(handle);
    if (!totals) return undefined;
    const sum = `${totals.sum}`;
    const mean = totals.numbers === 1 ? sum : formatMean(totals.sum, totals.numbers);
    return { sum, min: `${totals.min}`, max: `${totals.max}`, mean };
  }

  private read(handle: GroupHandle): Totals | undefined {
    const { view } = this.table.chunk(handle);
    const at = this.table.extraOffset(handle);
    const state = view.getUint8(at);
    if (state === STATE.single || state === STATE.longSingle) {
      const only =
        state === STATE.single
          ? readAmount(view, at + 1)
          : new Amount(view.getBigInt64(at + 1, true), view.getUint8(at + 9));
      return { sum: only, min: only, max: only, numbers: 1 };
    }
    if (state === STATE.none) return undefined;
    if (state === STATE.large) {
      const figures = this.large.get(handle);
      return typeof figures === "string" ? unpackTotals(figures) : figures;
    }
    const slot = this.findSlot(view, at);
    const figure = (offset: number) => readAmount(this.findBlock(slot), toSlotOffset(slot) + offset);
    const numbers = this.findBlock(slot).getUint32(toSlotOffset(slot) + NUMBERS, true);
    return { sum: figure(SUM), min: figure(MIN), max: figure(MAX), numbers };
  }

  /** The slot of an entry, or else `WORK_SLOT` with its figures, which `storeWork` must follow after a change. */
  private findSlot(entry: DataView, at: number): number {
    const state = entry.getUint8(at);
    if (state === STATE.inSlot) return entry.getUint32(at + 1, true);
    if (this.slots === 0) this.addSlot();
    if (state === STATE.narrow) this.copyNarrow(entry, at, LOAD);
    else {
      const work = this.findBlock(WORK_SLOT);
      for (const offset of [SUM, MIN, MAX])
        writeFigure(work, offset, entry.getFloat64(at + 1, true), entry.getUint8(at + 9));
      work.setUint32(NUMBERS, 1, true);
    }
    return WORK_SLOT;
  }

  /** Gives an entry the figures of `WORK_SLOT`. Returns false, without a change, if there is no room for them. */
  private storeWork(entry: DataView, at: number): boolean {
    const work = this.findBlock(WORK_SLOT);
    const wasNarrow = entry.getUint8(at) === STATE.narrow;
    if (!wasNarrow && !this.hasRoom()) return false;
    const numbers = work.getUint32(NUMBERS, true);
    const fitsNarrow =
      numbers <= MAX_NARROW_NUMBERS && isNarrow(work, SUM) && isNarrow(work, MIN) && isNarrow(work, MAX);
    if (this.slots > this.maxUnpacked && fitsNarrow) {
      if (!wasNarrow) entry.setUint32(at + 1, this.addNarrowSlot(), true);
      entry.setUint8(at, STATE.narrow);
      this.copyNarrow(entry, at, STORE);
      return true;
    }
    if (wasNarrow) this.outgrownSlots++;
    const slot = this.addSlot();
    for (const offset of [SUM, MIN, MAX])
      writeFigure(
        this.findBlock(slot),
        toSlotOffset(slot) + offset,
        work.getFloat64(offset, true),
        work.getUint8(offset + 8),
      );
    this.findBlock(slot).setUint32(toSlotOffset(slot) + NUMBERS, numbers, true);
    entry.setUint8(at, STATE.inSlot);
    entry.setUint32(at + 1, slot, true);
    return true;
  }

  private copyNarrow(entry: DataView, at: number, copy: NarrowCopy): void {
    const work = this.findBlock(WORK_SLOT);
    const slot = entry.getUint32(at + 1, true);
    const block = this.narrowBlocks[Math.floor(slot / BLOCK_SLOTS)] as DataView;
    const start = (slot % BLOCK_SLOTS) * NARROW_BYTES;
    copy.figure(work, SUM, entry, at + NARROW_SUM);
    copy.figure(work, MIN, block, start);
    copy.figure(work, MAX, block, start + NARROW_FIGURE_BYTES);
    copy.numbers(work, block, start + NARROW_NUMBERS);
  }

  private addSlot(): number {
    if (this.slots % BLOCK_SLOTS === 0) this.blocks.push(new DataView(new ArrayBuffer(BLOCK_SLOTS * SLOT_BYTES)));
    return this.slots++;
  }

  private addNarrowSlot(): number {
    if (this.narrowSlots % BLOCK_SLOTS === 0)
      this.narrowBlocks.push(new DataView(new ArrayBuffer(BLOCK_SLOTS * NARROW_BYTES)));
    return this.narrowSlots++;
  }

  private findBlock(slot: number): DataView {
    return this.blocks[Math.floor(slot / BLOCK_SLOTS)] as DataView;
  }

  private addDouble(handle: GroupHandle, value: number): boolean {
    for (let scale = 0; scale <= MAX_DIGITS; scale++) {
      const power = POWERS[scale] as number;
      const units = Math.round(value * power);
      if (!(Math.abs(units) < MAX_UNITS)) break;
      if (units / power === value) return this.addUnits(handle, units, scale);
    }
    return false;
  }

  private addDigits(handle: GroupHandle, digits: string): boolean {
    const start = digits.charCodeAt(0) === 0x2d ? 1 : 0;
    if (digits.length === start || digits.length - start > MAX_DIGITS) return false;
    let units = 0;
    let scale = 0;
    for (let at = start; at < digits.length; at++) {
      const digit = digits.charCodeAt(at) - 0x30;
      if (digit >= 0 && digit <= 9) units = units * 10 + digit;
      else if (digits[at] === "." && scale === 0 && at < digits.length - 1) scale = digits.length - 1 - at;
      else return false;
    }
    return this.addUnits(handle, start ? -units : units, scale);
  }

  /** Adds `units` × 10^-`scale`, both of up to 15 digits. Returns false, without a change, if the figures outgrow a slot. */
  addUnits(handle: GroupHandle, units: number, scale: number): boolean {
    const { view: entry } = this.table.chunk(handle);
    const extra = this.table.extraOffset(handle);
    const state = entry.getUint8(extra);
    if (state === STATE.none) {
      entry.setUint8(extra, STATE.single);
      writeFigure(entry, extra + 1, units, scale);
      return true;
    }
    if (state === STATE.large || state === STATE.longSingle) return false;
    const slot = this.findSlot(entry, extra);
    const view = this.findBlock(slot);
    const at = toSlotOffset(slot);
    const sumScale = view.getUint8(at + SUM + 8);
    const common = Math.max(scale, sumScale);
    const before = view.getFloat64(at + SUM, true) * (POWERS[common - sumScale] as number);
    const added = units * (POWERS[common - scale] as number);
    const numbers = view.getUint32(at + NUMBERS, true);
    if (Math.abs(before) + Math.abs(added) > Number.MAX_SAFE_INTEGER || numbers === MAX_SLOT_NUMBERS) return false;
    view.setUint32(at + NUMBERS, numbers + 1, true);
    writeFigure(view, at + SUM, before + added, common);
    // Different numbers of up to 15 digits are different doubles, in the same order.
    const value = units / (POWERS[scale] as number);
    if (value < readFigure(view, at + MIN)) writeFigure(view, at + MIN, units, scale);
    if (value > readFigure(view, at + MAX)) writeFigure(view, at + MAX, units, scale);
    return slot !== WORK_SLOT || this.storeWork(entry, extra);
  }
}

const isSame = (one: Amount, other: Amount): boolean => one.units === other.units && one.scale === other.scale;

const packTotals = ({ sum, min, max, numbers }: Totals): string =>
  [...[sum, min, max].flatMap(({ units, scale }) => [units, scale]), numbers].join();

function unpackTotals(packed: string): Totals {
  const parts = packed.split(",");
  const read = (at: number) => new Amount(BigInt(parts[at] as string), Number(parts[at + 1]));
  return { sum: read(0), min: read(2), max: read(4), numbers: Number(parts[6]) };
}

const isNarrow = (work: DataView, at: number): boolean => Math.abs(work.getFloat64(at, true)) < 2 ** 31;

/** One direction of copying between `WORK_SLOT` and a narrow slot. */
interface NarrowCopy {
  figure(work: DataView, workAt: number, narrow: DataView, narrowAt: number): void;
  numbers(work: DataView, narrow: DataView, narrowAt: number): void;
}

const LOAD: NarrowCopy = {
  figure: (work, workAt, narrow, at) => writeFigure(work, workAt, narrow.getInt32(at, true), narrow.getUint8(at + 4)),
  numbers: (work, narrow, at) => work.setUint32(NUMBERS, narrow.getUint8(at), true),
};

const STORE: NarrowCopy = {
  figure(work, workAt, narrow, at) {
    narrow.setInt32(at, work.getFloat64(workAt, true), true);
    narrow.setUint8(at + 4, work.getUint8(workAt + 8));
  },
  numbers: (work, narrow, at) => narrow.setUint8(at, work.getUint32(NUMBERS, true)),
};

const fitsSlot = ({ units, scale }: Amount, limit: number): boolean =>
  scale <= MAX_DIGITS && Math.abs(Number(units)) < limit;

const toSlotOffset = (slot: number): number => (slot % BLOCK_SLOTS) * SLOT_BYTES;

const readAmount = (view: DataView, at: number): Amount =>
  new Amount(BigInt(view.getFloat64(at, true)), view.getUint8(at + 8));

const readFigure = (view: DataView, at: number): number =>
  view.getFloat64(at, true) / (POWERS[view.getUint8(at + 8)] as number);

function writeFigure(view: DataView, at: number, units: number, scale: number): void {
  view.setFloat64(at, units, true);
  view.setUint8(at + 8, scale);
}
