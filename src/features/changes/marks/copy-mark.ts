import { type Address, formatAddress, segmentText } from "../../../core/address";
import type { ItemSource, KeptState, ScannedItem } from "../../../core/contract/changes";
import type { Coverage, Gap } from "../../../core/contract/coverage";
import type { DocumentPart } from "../../../core/contract/document";
import { coverageOf, gap, mergeGaps } from "../../../core/coverage";
import { TimeSlice } from "../../../core/deadline";
import { formatReason, isFailure, orFailure, orUnknown } from "../../../core/failure";
import { count, joinSentences, type Text, text } from "../../../core/text";
import { type Change, MAX_CHANGES, type MarkedItem, type Side } from "../change";
import { compareStates } from "../compare";
import { Copy, MAX_MARKED_ITEMS } from "../copy";
import { copyChange, type FileChange } from "../file-change";
import { isKey } from "../names";
import { type ComparedCopies, ItemChange, type ItemPlace, readAddress } from "../packed/item-change";
import { ABSENT } from "../packed/packed-table";
import { FileTexts } from "./file-texts";
import type { Comparison, PlaceMark, Reading } from "./place-mark";

/** Runs one call on the item source of a place. */
export type WithItems = <T>(
  signal: AbortSignal,
  call: (source: ItemSource, signal: AbortSignal) => Promise<T>,
) => Promise<T>;

/** Decides whether values are read although that leaves the given trace. */
export type AllowTrace = (trace: Text) => boolean | Promise<boolean>;

const NARROW = text("Mark a smaller place, or list the places in the profile's “{0}” field.", "search");
const TOO_MANY_ITEMS = gap(joinSentences(text("A mark holds at most {0} items.", count(MAX_MARKED_ITEMS)), NARROW));
export const TOO_MANY_CHANGES = gap(joinSentences(text("At most {0} changes are listed.", count(MAX_CHANGES)), NARROW));
const NAMES_ONLY = text("Only names, expiry and sizes are compared.");
const MAY_BE_NEW = text("What the mark could not list may be new, but does not count as added.");
const MAY_HAVE_EXISTED = text("It may have existed before: the mark could not list everything.");

/** The outcome of one scan, apart from its items. */
interface Scan {
  readonly startedAt: number;
  readonly coverage: Coverage;
  /** IDs of the places where items may be missing */
  readonly unlisted: ReadonlySet<string>;
  /** IDs of the exceptions below those places */
  readonly listed: ReadonlySet<string>;
  readonly isAbsent: boolean;
  /** IDs of the files that a writer has not closed. */
  readonly open: ReadonlySet<string>;
  readonly caveat?: Text;
  readonly blindSpot?: Text;
  readonly lastSequence?: bigint;
}

interface Place extends ItemPlace {
  readonly withItems: WithItems;
  readonly readsValues: boolean;
  readonly confirmsDeleted: boolean;
  readonly root: ItemSource["root"];
  /** Absent if it has no files, or if they may not be read. */
  readonly texts?: FileTexts;
}

/** Marks a place by copying its items. Rejects with a `Failure` if nothing can be read. */
export async function takeCopyMark(
  address: Address,
  withItems: WithItems,
  allowTrace: AllowTrace,
  reading: Reading,
  traceFix: Text,
): Promise<PlaceMark> {
  const { trace, files, ...source } = await withItems(reading.signal, async (items, inner) => ({
    nameItem: items.nameItem,
    describeChange: items.describeChange,
    confirmsDeleted: items.confirmDeleted !== undefined,
    root: items.root,
    files: items.files,
    trace: await items.trace?.(address, inner),
  }));
  const refused =
    trace && !(await allowTrace(trace)) ? gap([trace, NAMES_ONLY, traceFix].reduce(joinSentences)) : undefined;
  const texts = files && (await allowTrace(files.trace)) ? createFileTexts(withItems) : undefined;
  const place = { ...source, address, withItems, texts, isSameFile: files?.isSameFile, readsValues: !refused };
  return copyPlace(place, reading, refused);
}

/** @param refused says why values are not read */
async function copyPlace(place: Place, reading: Reading, refused?: Gap): Promise<PlaceMark> {
  const [{ texts }, { budget }] = [place, reading];
  await announceSize(place, reading, TOO_MANY_ITEMS);
  const copy = new Copy();
  const scan = await scanAll(place, reading, (item) => {
    const { path } = item.address;
    if (budget.items === 0) return copy.indexOf(path) === ABSENT ? TOO_MANY_ITEMS : undefined;
    if (copy.add(path, item, budget) === ABSENT) return undefined;
    budget.items--;
    texts?.consider(item);
    return undefined;
  });
  if (scan.coverage.gaps.some(({ why }) => why === TOO_MANY_ITEMS.why))
    reading.expect?.(Number.POSITIVE_INFINITY, TOO_MANY_ITEMS);
  await texts?.readMarked(reading);
  return new CopyMark(place, copy, { ...scan, coverage: coverageOf(copy.size, refused, ...scan.coverage.gaps) });
}

/**
 * Tells before a scan that it will reach a limit, if the server knows its number of items.
 * @param marked the number of items at the mark
 */
async function announceSize({ address, withItems }: Place, reading: Reading, limit: Gap, marked = 0): Promise<void> {
  const { expect, signal } = reading;
  if (!expect) return;
  const items = await withItems(signal, async (source, inner) => source.countItems?.(address, inner).catch(orUnknown));
  if (items !== undefined) expect(Math.abs(items - marked), limit);
}

/** A failure is returned from within the call, so that an unreachable DataNode does not make the connection look broken. */
const createFileTexts = (withItems: WithItems): FileTexts =>
  new FileTexts(async (address, offset, maxBytes, signal) => {
    const result = await withItems(signal, async ({ files }, inner) =>
      files?.read(address, offset, maxBytes, inner).catch(orFailure(inner)),
    );
    if (isFailure(result)) throw result;
    return result;
  });

class CopyMark implements PlaceMark {
  readonly address: Address;
  readonly takenAt: number;
  readonly coverage: Coverage;
  readonly root: ItemSource["root"];
  readonly caveat?: Text;
  readonly blindSpot?: Text;
  /** The source for the documents of each caller. A call through the session costs more than converting a value. */
  private readonly converters = new WeakMap<AbortSignal, Pick<ItemSource, "toDocument">>();

  constructor(
    private readonly place: Place,
    private readonly copy: Copy,
    private readonly marked: Scan,
  ) {
    this.address = place.address;
    this.takenAt = marked.startedAt;
    this.coverage = marked.coverage;
    this.root = place.root;
    this.caveat = marked.caveat;
    this.blindSpot = marked.blindSpot;
  }

  *listMarked(type?: string): Iterable<MarkedItem> {
    const { copy } = this;
    if (type !== undefined && !copy.hasType(type)) return;
    for (let index = 0; index < copy.size; index++)
      if (type === undefined || copy.readType(index) === type) yield this.toItem(index);
  }

  get nameItem(): ItemSource["nameItem"] {
    return this.place.nameItem;
  }

  get readsValues(): boolean {
    return this.place.readsValues;
  }

  async findKeys(test: (name: string) => boolean, max: number, signal: AbortSignal): Promise<readonly MarkedItem[]> {
    const found: MarkedItem[] = [];
    const slice = new TimeSlice();
    for (let index = 0; index < this.copy.size; index++) {
      if (index % 1_000 === 0 && slice.isOver) await slice.next(signal);
      const id = this.copy.readId(index);
      if (!test(segmentText(id.slice(id.lastIndexOf("/") + 1)) ?? "")) continue;
      if (found.push(this.toItem(index)) === max) break;
    }
    return found;
  }

  markAgain(reading: Reading): Promise<PlaceMark> {
    return copyPlace({ ...this.place, texts: undefined }, reading);
  }

  async compare(reading: Reading): Promise<Comparison> {
    const { copy, marked, place } = this;
    const { budget, signal } = reading;
    const changes: FileChange[] = [];
    const isSeen = new Uint8Array(copy.size);
    if (!marked.unlisted.size) await announceSize(place, reading, TOO_MANY_CHANGES, copy.size);
    const written = new Copy();
    const copies: ComparedCopies = {
      place,
      marked: copy,
      written,
      markedAt: this.takenAt,
      comparedAt: Date.now(),
      endedAt: 0,
    };
    /** The number of items that only this scan has, by the place that the mark could not list. */
    const undecided = new Map<string, number>();
    const scan = await scanAll(place, reading, (item) => {
      const { address, deadLettersFrom } = item;
      const index = copy.indexOf(address.path);
      const unlisted = index === ABSENT && marked.unlisted.size ? findUnlisted(toId(address), marked) : undefined;
      if (index !== ABSENT) {
        if (isSeen[index]) return undefined;
        isSeen[index] = 1;
        if (!compareStates(copy.readState(index), item, copies)) return undefined;
      } else if (unlisted !== undefined && !isWrittenSince(item, marked))
        return void undecided.set(unlisted, (undecided.get(unlisted) ?? 0) + 1);
      if (budget.items === 0) return written.indexOf(address.path) === ABSENT ? TOO_MANY_CHANGES : undefined;
      const writtenIndex = written.add(address.path, item, budget);
      if (writtenIndex === ABSENT) return undefined;
      budget.items--;
      let change: FileChange = new ItemChange(copies, index, writtenIndex);
      if (deadLettersFrom)
        change = copyChange(change, { after: { ...written.readState(writtenIndex), deadLettersFrom } });
      changes.push(unlisted === undefined ? change : copyChange(change, { note: MAY_HAVE_EXISTED }));
      return undefined;
    });

    const confirmed = await this.confirmDeleted(scan, isSeen, signal);
    const slice = new TimeSlice();
    copies.endedAt = Date.now();
    let cut: Gap | undefined;
    for (let index = 0; index < copy.size; index++) {
      if (index % 1_000 === 0 && slice.isOver) await slice.next(signal);
      if (isSeen[index] || (findUnlisted(copy.readId(index), scan) !== undefined && !confirmed.has(index))) continue;
      if (budget.items === 0) {
        cut = TOO_MANY_CHANGES;
        break;
      }
      budget.items--;
      changes.push(new ItemChange(copies, index, ABSENT));
    }
    for (const [at, change] of scan.open.size ? changes.entries() : []) {
      if (at % 1_000 === 0 && slice.isOver) await slice.next(signal);
      if (scan.open.has(toId(change.address))) changes[at] = copyChange(change, { isOpen: true });
    }
    await place.texts?.addTo(changes, reading);
    const absent = marked.isAbsent && scan.isAbsent ? this.describeAbsence() : undefined;
    const withheld = [...undecided].map(([id, items]) => ({
      ...gap(MAY_BE_NEW, { count: items, unit: "items" }),
      ...(id && { place: { ...this.address, path: id.split("/") } }),
    }));
    return { changes, coverage: coverageOf(scan.coverage.read, absent, cut, ...scan.coverage.gaps, ...withheld) };
  }

  async readDocument(change: Change, side: Side, signal: AbortSignal): Promise<DocumentPart | undefined> {
    const state = change[side];
    if (!state?.value) return undefined;
    // A failure is repeated through the session, which words it.
    const part = await this.converters
      .get(signal)
      ?.toDocument(change.address, state as KeptState, signal)
      .catch(() => undefined);
    return (
      part ??
      this.place.withItems(signal, (source, inner) => {
        this.converters.set(signal, source);
        return source.toDocument(change.address, state as KeptState, inner);
      })
    );
  }

  private describeAbsence(): Gap {
    const absent = neverExisted(this.address);
    return isKey(this.place.nameItem(this.address)) ? gap(joinSentences(absent.why, NOT_A_PREFIX)) : absent;
  }

  /** The indexes of the items that an incomplete scan did not return, and that the source finds to be gone. */
  private async confirmDeleted(scan: Scan, isSeen: Uint8Array, signal: AbortSignal): Promise<ReadonlySet<number>> {
    const confirmed = new Set<number>();
    if (!this.place.confirmsDeleted || scan.unlisted.size === 0) return confirmed;
    const missing: number[] = [];
    for (let index = 0; index < isSeen.length; index++) if (!isSeen[index]) missing.push(index);
    for (let at = 0; at < missing.length; at += MAX_CONFIRMED_BATCH) {
      const addresses = missing
        .slice(at, at + MAX_CONFIRMED_BATCH)
        .map((index) => readAddress(this.place, this.copy, index));
      const gone = await this.place
        .withItems(signal, async (items, inner) => (await items.confirmDeleted?.(addresses, inner)) ?? [])
        .catch(orFailure(signal));
      // The scan has a gap for them already.
      if (isFailure(gone)) break;
      for (const address of gone) confirmed.add(this.copy.indexOf(address.path));
    }
    return confirmed;
  }

  private toItem(index: number): MarkedItem {
    const address = readAddress(this.place, this.copy, index);
    return { address, name: this.place.nameItem(address), state: this.copy.readState(index) };
  }
}

/** Items are copied in short turns, so that the requests for the next page are not held up. */
const ITEMS_PER_TURN = 250;
const MAX_CONFIRMED_BATCH = 1_000;
const NOT_A_PREFIX = text("This is the address of one key; that of a prefix ends with a slash.");

/** The gap of a place that may be mistyped: "no changes" would be misleading. */
export const neverExisted = (address: Address): Gap =>
  gap(text("There is nothing at {0}, and there was nothing at the mark.", formatAddress(address)));

/**
 * Reads all pages. After a failure, what was read still counts, and everything else is unlisted.
 * @param take returns a gap to end the scan
 */
async function scanAll(
  { address, withItems, readsValues }: Place,
  { signal, isUrgent, onRead }: Reading,
  take: (item: ScannedItem) => Gap | undefined,
): Promise<Scan> {
  const startedAt = Date.now();
  const unlisted = new Set<string>();
  const listed = new Set<string>();
  const open = new Set<string>();
  const slice = new TimeSlice();
  let gaps: readonly Gap[] = [];
  let [read, isAbsent] = [0, false];
  let caveat: Text | undefined;
  let blindSpot: Text | undefined;
  let lastSequence: bigint | undefined;
  const end = (cut?: Gap): Scan => {
    if (cut) {
      unlisted.add("");
      listed.clear();
    }
    return {
      startedAt,
      coverage: coverageOf(read, cut, ...gaps),
      unlisted,
      listed,
      isAbsent,
      open,
      caveat,
      blindSpot,
      lastSequence,
    };
  };
  const readPage = (cursor?: string) =>
    withItems(signal, (items, inner) => items.scan(address, { cursor, readsValues, isUrgent }, inner));
  try {
    for (let pending = readPage(); ;) {
      const page = await pending;
      if (page.cursor !== undefined) {
        // The server works on the next page meanwhile. If the scan ends early, nobody awaits it.
        pending = readPage(page.cursor);
        pending.catch(() => {});
      }
      gaps = mergeGaps([...gaps, ...(page.gaps ?? [])]);
      for (const place of page.unlisted ?? []) unlisted.add(toId(place));
      for (const place of page.listed ?? []) listed.add(toId(place));
      for (const file of page.openFiles ?? []) open.add(toId(file));
      isAbsent ||= page.isAbsent === true;
      caveat ??= page.caveat;
      blindSpot ??= page.blindSpot;
      lastSequence ??= page.lastSequence;
      for (const item of page.items) {
        const cut = take(item);
        if (cut) return end(cut);
        if (++read % ITEMS_PER_TURN === 0) await slice.next(signal);
      }
      onRead(page.items.length);
      if (page.cursor === undefined) return end();
    }
  } catch (error) {
    if (!isFailure(error) || read === 0) throw error;
    return end(gap(formatReason(error)));
  }
}

/** Segments never contain a slash. */
const toId = ({ path }: Address): string => path.join("/");

const isWrittenSince = ({ sequence = 0n }: ScannedItem, { lastSequence }: Scan): boolean =>
  lastSequence !== undefined && sequence > lastSequence;

/** The ID of the place in which a scan may have missed an item; undefined if it cannot have missed it. */
function findUnlisted(id: string, { unlisted, listed }: Scan): string | undefined {
  if (unlisted.size === 0) return undefined;
  for (let end = id.length; end > 0; end = id.lastIndexOf("/", end - 1)) {
    const place = id.slice(0, end);
    if (unlisted.has(place)) return place;
    if (listed.has(place)) return undefined;
  }
  return unlisted.has("") ? "" : undefined;
}
