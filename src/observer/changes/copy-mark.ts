import { type Address, formatAddress, segmentText } from "../../core/address";
import type { FileSource, ItemSource, ItemState, ScannedItem } from "../../core/contract/changes";
import type { Coverage, Gap } from "../../core/contract/coverage";
import type { DocumentPart } from "../../core/contract/document";
import { coverageOf, gap, mergeGaps } from "../../core/coverage";
import { TimeSlice } from "../../core/deadline";
import { formatReason, isFailure, orFailure } from "../../core/failure";
import { count, joinSentences, type Text, text } from "../../core/text";
import type { Change, ChangeKind, MarkedItem, Side } from "../../features/changes/change";
import { compareStates, isExpired } from "../../features/changes/compare";
import { Copy, MAX_CHANGES, MAX_MARKED_ITEMS } from "../../features/changes/copy";
import type { FileChange } from "../../features/changes/file-change";
import { isKey } from "../../features/changes/rules/evidence";
import { withTraceField } from "../../systems/kit/search/trace";
import { FileTexts } from "./file-texts";
import type { Comparison, LocationMark, Reading } from "./location-mark";

/** Runs one call on the item source of a location. */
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
const SET_ALLOW_TRACE = withTraceField(text("Set “{0}” to compare values.", "allowTrace"));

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
}

interface Location extends Pick<ItemSource, "nameItem" | "describeChange"> {
  readonly address: Address;
  readonly withItems: WithItems;
  readonly readsValues: boolean;
  readonly confirmsDeleted: boolean;
  /** Absent if it has no files, or if they may not be read. */
  readonly texts?: FileTexts;
  readonly isSameFile?: FileSource["isSameFile"];
}

/** Marks a location by copying its items. Rejects with a `Failure` if nothing can be read. */
export async function takeCopyMark(
  address: Address,
  withItems: WithItems,
  allowTrace: AllowTrace,
  reading: Reading,
  traceFix: Text = SET_ALLOW_TRACE,
): Promise<LocationMark> {
  const { budget, signal } = reading;
  const { trace, files, ...source } = await withItems(signal, async (items, inner) => ({
    nameItem: items.nameItem,
    describeChange: items.describeChange,
    confirmsDeleted: items.confirmDeleted !== undefined,
    files: items.files,
    trace: await items.trace?.(address, inner),
  }));
  const refused =
    trace && !(await allowTrace(trace)) ? gap([trace, NAMES_ONLY, traceFix].reduce(joinSentences)) : undefined;
  const texts = files && (await allowTrace(files.trace)) ? createFileTexts(withItems) : undefined;
  const location = { ...source, address, withItems, texts, isSameFile: files?.isSameFile, readsValues: !refused };
  const copy = new Copy();
  const scan = await scanAll(location, reading, (item) => {
    const id = toId(item.address);
    if (copy.indexOf(id) !== undefined) return undefined;
    if (budget.items === 0) return TOO_MANY_ITEMS;
    budget.items--;
    copy.add(id, budget.keep(item));
    texts?.consider(item);
    return undefined;
  });
  await texts?.readMarked(reading);
  return new CopyMark(location, copy, { ...scan, coverage: coverageOf(copy.size, refused, ...scan.coverage.gaps) });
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

class CopyMark implements LocationMark {
  readonly address: Address;
  readonly takenAt: number;
  readonly coverage: Coverage;

  constructor(
    private readonly location: Location,
    private readonly copy: Copy,
    private readonly marked: Scan,
  ) {
    this.address = location.address;
    this.takenAt = marked.startedAt;
    this.coverage = marked.coverage;
  }

  *listMarked(type?: string): Iterable<MarkedItem> {
    for (const [id, index] of type === undefined ? this.copy.entries() : this.copy.entriesOfType(type))
      yield this.toItem(id, index);
  }

  get readsValues(): boolean {
    return this.location.readsValues;
  }

  async findKeys(test: (name: string) => boolean, max: number, signal: AbortSignal): Promise<readonly MarkedItem[]> {
    const found: MarkedItem[] = [];
    const slice = new TimeSlice();
    for (const [id, index] of this.copy.entries()) {
      if (index % 1_000 === 0 && slice.isOver) await slice.next(signal);
      if (!test(segmentText(id.slice(id.lastIndexOf("/") + 1)) ?? "")) continue;
      if (found.push(this.toItem(id, index)) === max) break;
    }
    return found;
  }

  async compare(reading: Reading): Promise<Comparison> {
    const { copy, marked } = this;
    const { budget, signal } = reading;
    const changes: FileChange[] = [];
    const isSeen = new Uint8Array(copy.size);
    const added = new Set<string>();
    const times = { markedAt: this.takenAt, comparedAt: Date.now() };
    const scan = await scanAll(this.location, reading, (item) => {
      const id = toId(item.address);
      const index = copy.indexOf(id);
      if (index === undefined ? added.has(id) || isUnlisted(id, marked) : isSeen[index]) return undefined;
      if (index === undefined) added.add(id);
      else isSeen[index] = 1;
      const before = index === undefined ? undefined : copy.at(index);
      const difference = before ? compareStates(before, item, times) : {};
      if (!difference) return undefined;
      if (budget.items === 0) return TOO_MANY_CHANGES;
      budget.items--;
      const after = detach(budget.keep(item));
      changes.push(this.buildChange(item.address, before ? "changed" : "added", before, after, difference.note));
      return undefined;
    });

    const confirmed = await this.confirmDeleted(scan, isSeen, signal);
    const [slice, now] = [new TimeSlice(), Date.now()];
    let cut: Gap | undefined;
    for (const [id, index] of copy.entries()) {
      if (index % 1_000 === 0 && slice.isOver) await slice.next(signal);
      if (isSeen[index] || (isUnlisted(id, scan) && !confirmed.has(id))) continue;
      if (budget.items === 0) {
        cut = TOO_MANY_CHANGES;
        break;
      }
      budget.items--;
      const before = copy.at(index);
      const change = this.buildChange(this.toAddress(id), "deleted", before);
      changes.push(isExpired(before, now) ? { ...change, isExpired: true, note: EXPIRED } : change);
    }
    for (const [at, change] of scan.open.size ? changes.entries() : []) {
      if (at % 1_000 === 0 && slice.isOver) await slice.next(signal);
      if (scan.open.has(toId(change.address))) changes[at] = { ...change, isOpen: true };
    }
    await this.location.texts?.addTo(changes, reading);
    const absent = marked.isAbsent && scan.isAbsent ? this.describeAbsence() : undefined;
    return { changes, coverage: coverageOf(scan.coverage.read, absent, cut, ...scan.coverage.gaps) };
  }

  async readDocument(change: Change, side: Side, signal: AbortSignal): Promise<DocumentPart | undefined> {
    const state = change[side];
    const value = state?.value;
    if (!value) return undefined;
    return this.location.withItems(signal, (items, inner) =>
      items.toDocument(change.address, { ...state, value }, inner),
    );
  }

  private describeAbsence(): Gap {
    const absent = neverExisted(this.address);
    return isKey(this.location.nameItem(this.address)) ? gap(joinSentences(absent.why, NOT_A_PREFIX)) : absent;
  }

  /** The IDs of the items that an incomplete scan did not return, and that the source finds to be gone. */
  private async confirmDeleted(scan: Scan, isSeen: Uint8Array, signal: AbortSignal): Promise<ReadonlySet<string>> {
    const confirmed = new Set<string>();
    if (!this.location.confirmsDeleted || scan.unlisted.size === 0) return confirmed;
    const missing: string[] = [];
    for (const [id, index] of this.copy.entries()) if (!isSeen[index]) missing.push(id);
    for (let at = 0; at < missing.length; at += CONFIRMED_AT_ONCE) {
      const addresses = missing.slice(at, at + CONFIRMED_AT_ONCE).map((id) => this.toAddress(id));
      const gone = await this.location
        .withItems(signal, async (items, inner) => (await items.confirmDeleted?.(addresses, inner)) ?? [])
        .catch(orFailure(signal));
      // The scan has a gap for them already.
      if (isFailure(gone)) break;
      for (const address of gone) confirmed.add(toId(address));
    }
    return confirmed;
  }

  private buildChange(
    address: Address,
    kind: ChangeKind,
    before?: ItemState,
    after?: ItemState,
    note?: Text,
  ): FileChange {
    const { nameItem, describeChange, isSameFile } = this.location;
    const change = {
      address,
      name: nameItem(address),
      kind,
      before,
      after,
      note: describeChange?.(before, after) ?? note,
    };
    return before && after?.type === "file" && !isSameFile?.(before, after) ? { ...change, isReplaced: true } : change;
  }

  private toItem(id: string, index: number): MarkedItem {
    const address = this.toAddress(id);
    return { address, name: this.location.nameItem(address), state: this.copy.at(index) };
  }

  private toAddress(id: string): Address {
    return { profile: this.address.profile, connection: this.address.connection, path: id.split("/") };
  }
}

/** Items are copied in short turns, so that the requests for the next page are not held up. */
const ITEMS_PER_TURN = 250;
const CONFIRMED_AT_ONCE = 1_000;
const NOT_A_PREFIX = text("This is the address of one key; that of a prefix ends with a slash.");
const EXPIRED = text("It expired on schedule.");

/** The gap of a place that may be mistyped: "no changes" would be misleading. */
export const neverExisted = (address: Address): Gap =>
  gap(text("There is nothing at {0}, and there was nothing at the mark.", formatAddress(address)));

/**
 * Reads all pages. After a failure, what was read still counts, and everything else is unlisted.
 * @param take returns a gap to end the scan
 */
async function scanAll(
  { address, withItems, readsValues }: Location,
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
  const end = (cut?: Gap): Scan => {
    if (cut) {
      unlisted.add("");
      listed.clear();
    }
    return { startedAt, coverage: coverageOf(read, cut, ...gaps), unlisted, listed, isAbsent, open };
  };
  const readPage = (cursor?: string) =>
    withItems(signal, (items, inner) => items.scan(address, { cursor, readsValues, isUrgent }, inner));
  try {
    for (let pending = readPage(); ; ) {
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

function isUnlisted(id: string, { unlisted, listed }: Scan): boolean {
  if (unlisted.size === 0) return false;
  for (let end = id.length; end > 0; end = id.lastIndexOf("/", end - 1)) {
    const place = id.slice(0, end);
    if (unlisted.has(place)) return true;
    if (listed.has(place)) return false;
  }
  return unlisted.has("");
}

/** Copies the content, which is often a small part of a large response that would otherwise stay in memory. */
const detach = ({ type, value, digest, size, expiresAt, schema, deadLettersFrom }: ItemState): ItemState => ({
  type,
  value: value && Buffer.from(value),
  digest: digest && Buffer.from(digest),
  size,
  expiresAt,
  ...(schema !== undefined && { schema }),
  ...(deadLettersFrom && { deadLettersFrom }),
});
