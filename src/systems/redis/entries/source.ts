import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { ValueDecoder } from "../../../core/contract/decoding";
import {
  type CollectionType,
  type Entry,
  type EntryPage,
  type EntryRequest,
  type EntrySource,
  type EntryStart,
  listContents,
  MAX_SMALL_ENTRIES,
} from "../../../core/contract/entries";
import type { SearchFilter } from "../../../core/contract/search";
import type { Access } from "../../../core/contract/system";
import { TimeSlice } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { globber, matcher } from "../../../core/names/matcher";
import { decodeName } from "../../../core/names/stored-forms";
import { size, type Text, text } from "../../../core/text";
import { UNDECODED } from "../../kit/decoded-value";
import { keyNotFound } from "../../kit/keys/not-found";
import { keyValue } from "../../kit/names/name-address";
import { NamedItem } from "../../kit/search/items";
import type { Opened } from "../client/connect";
import { knowsFieldTtls } from "../client/identity";
import { ifRefused } from "../client/refusals";
import { numberIn } from "../client/replies";
import { MEASURE_MEMORY } from "../keys/summaries";
import { type KeyTarget, requireTarget } from "../keys/target";
import { withOrigin } from "../replicas/origin";
import { pinned, unpinned } from "../replicas/pins";
import type { Reads, Route } from "../replicas/reads";
import { EntryContents } from "../search/entry-contents";
import { toTextEntries } from "../values/entries";
import { readTtls } from "../values/field-ttls";
import { MAX_FIELD_BYTES } from "../values/hash-fields";
import { countByMemory, KeyReader, TraceWatch } from "../values/key-reader";
import { isMemoryEstimate } from "../values/memory";
import { countBefore, type Page, type PageRequest, readPage, SHIFTED } from "../values/pages";
import { readType } from "../values/read-type";
import { listStored, readContent, type StoredEntry } from "../values/stored-entry";
import { addSurroundings } from "../values/surroundings";
import { COLLECTIONS, isCollection, isUnordered } from "../values/types";
import { ENTRY_EDITS } from "./edit-list";
import { EntryDecoder } from "./entry-decoder";
import { entryMatcher } from "./entry-matcher";
import { matchPattern } from "./match-pattern";

const PAGE_ENTRIES = 200;
/** How long a step continues to search while it finds nothing. */
const STEP_MS = 250;

/**
 * Matches the names that may stand for a text without containing it. They have a byte that is not printable ASCII, an
 * escape with % or + or a backslash, or the H with which gzip begins in Base64.
 */
const MAYBE_ENCODED = "*[^ -$&-*,-GI-Z^-~]*";

const LONG_VALUES = text("Values larger than {0} were not searched in full.", size(MAX_FIELD_BYTES));

/** Lists hashes, lists, sets, sorted sets and streams. */
export class RedisEntries implements EntrySource {
  constructor(
    private readonly opened: Opened,
    private readonly reads: Reads,
    private readonly access: Access,
    private readonly decoder: ValueDecoder = UNDECODED,
  ) {}

  async read(address: Address, request: EntryRequest, signal: AbortSignal): Promise<EntryPage> {
    const { position, pin } = unpinned(request.cursor);
    const readVia = async (route: Route) => {
      const page = await this.readPage(route, address, { ...request, cursor: position }, signal);
      return withOrigin({ ...page, cursor: page.cursor && pinned(page.cursor, route.pin) }, route.origin);
    };
    return this.reads.key("entries", readVia, pin);
  }

  private async readPage(
    route: Route,
    address: Address,
    request: EntryRequest,
    signal: AbortSignal,
  ): Promise<EntryPage> {
    const target = requireTarget(address);
    if (target.kind !== "key") throw noCollection(address.path.join("/"));
    const watch = new TraceWatch(route, this.opened);
    const reader = new KeyReader(watch, target.db, target.key, signal);
    const type = await readType(reader);
    if (type === "none") throw keyNotFound(target.key);
    if (!isCollection(type)) throw noCollection(shown(target.key));
    const [total, memory, ttl] = await Promise.all([
      reader.length(COLLECTIONS[type].length),
      reader.memory(MEASURE_MEMORY),
      reader.length("PTTL"),
    ]);
    if (ttl === -2) throw keyNotFound(target.key);
    const expiresAt = ttl === undefined ? undefined : ttl < 0 ? "never" : Date.now() + ttl;
    const maxCount = await countByMemory(reader, total, memory);
    const step = new Step(reader, target, type, this.decoder, signal, knowsFieldTtls(this.opened.identity));
    const { find = "", reversed = false, cursor, start } = request;
    // Lists begin with their first element, and the others with the highest score or the newest entry.
    const batch = {
      type,
      cursor,
      isDescending: reversed === (type === "list"),
      omitsLongFields: this.opened.namesOnly,
    };
    // A small hash or set is read at once, so that it can be shown in order.
    const isSorted = isUnordered(type) && total !== undefined && total <= MAX_SMALL_ENTRIES;
    const read = request.filter
      ? await step.select({ ...batch, count: maxCount }, request.filter, total)
      : find.trim()
        ? await step.find({ ...batch, count: maxCount, scans: true }, request, total)
        : await step.list({ ...batch, count: isSorted ? maxCount : Math.min(PAGE_ENTRIES, maxCount) }, start);
    const edits = { ...ENTRY_EDITS[type], isReadOnly: this.access !== "edit" };
    const isMemorySampled = isMemoryEstimate(type, memory ?? 0, total);
    return { type, total, memory, isMemorySampled, expiresAt, rereading: watch.rereading, edits, ...read };
  }
}

type StepResult = Omit<EntryPage, "type" | "total" | "edits">;

/** The reads of one page. */
class Step {
  constructor(
    private readonly reader: KeyReader,
    private readonly target: KeyTarget,
    private readonly type: CollectionType,
    private readonly decoder: ValueDecoder,
    private readonly signal: AbortSignal,
    private readonly hasFieldTtls: boolean,
  ) {}

  async list(request: PageRequest, start: EntryRequest["start"]): Promise<StepResult> {
    const cursor = request.cursor ?? (start && (await this.findStart(start, request)));
    const page = await readPage(this.reader, { ...request, cursor });
    const entries = await this.buildEntries(listEditable(page, { ...request, cursor }));
    return { entries, cursor: page.cursor, ...(page.isShifted && { warning: SHIFTED }) };
  }

  /** The cursor for a place that the user has asked for; undefined if the type has no such places. */
  private async findStart(start: EntryStart, { isDescending }: PageRequest): Promise<string | undefined> {
    const { order } = COLLECTIONS[this.type];
    if ("id" in start) return order === "id" ? start.id : undefined;
    if ("score" in start)
      return order === "score" ? `${await countBefore(this.reader, start.score, isDescending)}` : undefined;
    if (order === "index" && isDescending)
      return start.position < numberIn(await this.reader.ask("LLEN")) ? `${start.position}` : undefined;
    return order === "index" || order === "score" ? `${start.position}` : undefined;
  }

  /**
   * The server filters names first, so that plain matches show at once. It can only match bytes, and a serializer's
   * bytes need not contain the text that is shown, so a second scan then decodes the other names.
   */
  async find(batch: PageRequest, { find = "", inValues }: EntryRequest, total = 0): Promise<StepResult> {
    const { type, reader } = this;
    const hasNames = "scan" in COLLECTIONS[type];
    const searchesValues = !hasNames || (type === "hash" && inValues === true);
    const pattern = matchPattern(find);
    const isLeft = this.compileIsLeft(pattern);
    const hasRule = this.decoder.hasRule(keyValue(this.target.key));
    const patterns = { all: undefined, filtered: pattern, rest: hasRule ? undefined : MAYBE_ENCODED };
    const matches = entryMatcher(find, searchesValues);
    const matchesId = matcher(find);
    const end = performance.now() + STEP_MS;
    let found: StoredEntry[] = [];
    let warning: Text | undefined;
    let passed = 0;
    let { pass, cursor } = parseFindCursor(batch.cursor, searchesValues || total <= batch.count ? "all" : "filtered");
    const scans = pass === "all" ? 1 : 2;
    if (hasNames && batch.cursor === undefined) found = await this.exactly(find.trim());
    let isOver = false;
    do {
      const next = await readPage(reader, { ...batch, pattern: patterns[pass], cursor });
      const listed = listEditable(next, { ...batch, cursor });
      const read = pass === "rest" ? listed.filter(isLeft) : listed;
      if (next.isShifted) warning = SHIFTED;
      for (const [at, entry] of (await this.decode(read)).entries()) {
        const contents = searchesValues ? listContents(entry) : [entry.name];
        const stored = read[at];
        if (stored && (matches(entry, stored) || (type === "stream" && matchesId(entry.id)))) found.push(stored);
        else if (contents.some((one) => one?.isTruncated)) warning ??= LONG_VALUES;
      }
      passed += patterns[pass] === undefined ? listed.length : batch.count;
      cursor = next.cursor;
      if (cursor === undefined && pass === "filtered") pass = "rest";
      else isOver = cursor === undefined;
    } while (!isOver && found.length === 0 && performance.now() < end);
    const entries = await this.buildEntries(type === "zset" ? await this.addRanks(found, batch) : found);
    const next = isOver ? undefined : `${pass}/${cursor ?? ""}`;
    return { entries, cursor: next, warning, ...(total ? { progress: passed / total / scans } : {}) };
  }

  /** Whether a name may match, although the server's filter has left it out. */
  private compileIsLeft(pattern: string): (entry: StoredEntry) => boolean {
    const wasListed = globber(Buffer.from(pattern));
    const decoder = this.newDecoder();
    return (entry) => (decoder.isEncoded(entry) || decodeName(entry.name) !== undefined) && !wasListed(entry.name);
  }

  /** The entries of one page that meet a condition. It sees them as a search of the key's entries does. */
  async select(batch: PageRequest, filter: SearchFilter, total = 0): Promise<StepResult> {
    const { target, signal } = this;
    const page = await readPage(this.reader, batch);
    const texts = toTextEntries(page);
    const contents = new EntryContents(target, this.type, this.decoder, undefined);
    const slice = new TimeSlice();
    const found: StoredEntry[] = [];
    let warning = page.isShifted ? SHIFTED : undefined;
    for (const [at, stored] of listEditable(page, batch).entries()) {
      if (slice.isOver) await slice.next(signal);
      const [content] = await contents.build(texts.slice(at, at + 1), stored.position ?? 0, signal);
      const result =
        content && (await filter.matches(new NamedItem({ name: target.key, isEntry: true }, content, signal)));
      if (typeof result === "string") found.push(stored);
      else if (result) warning ??= text("Some values could not be compared, and are left out. {0}", result.why);
    }
    return {
      entries: await this.buildEntries(found),
      cursor: page.cursor,
      warning,
      ...(total ? { progress: texts.length / total } : {}),
    };
  }

  /** Adds the ranks to members that were found by name, if the user may read them. */
  private async addRanks(entries: readonly StoredEntry[], { isDescending }: PageRequest): Promise<StoredEntry[]> {
    const command = isDescending ? "ZREVRANK" : "ZRANK";
    const ranks = await this.reader.askAll(entries.map(({ name }) => [command, name])).catch(ifRefused);
    return entries.map((entry, at) => (ranks?.[at] ? { ...entry, position: numberIn(ranks[at]) } : entry));
  }

  /** The entry with exactly this name, so that it is shown before the scan reaches it. */
  private async exactly(text: string): Promise<StoredEntry[]> {
    const name = Buffer.from(text);
    const content = await readContent(this.reader, this.type, name).catch(ifRefused);
    return content === undefined ? [] : [{ name, content }];
  }

  /** Decodes the entries of a page, and adds the expiry of fields. */
  private async buildEntries(stored: readonly StoredEntry[]): Promise<Entry[]> {
    if (this.type !== "hash" || !this.hasFieldTtls) return this.decode(stored);
    const ttls = await readTtls(
      this.reader,
      stored.map(({ name }) => name),
    );
    const now = Date.now();
    return (await this.decode(stored)).map((entry, at) => {
      const ttl = ttls?.[at];
      return ttl !== undefined && ttl < 0 ? entry : { ...entry, expiresAt: ttl === undefined ? "unknown" : now + ttl };
    });
  }

  private async decode(stored: readonly StoredEntry[]): Promise<Entry[]> {
    const decoder = this.newDecoder();
    const slice = new TimeSlice();
    const entries: Entry[] = [];
    for (const one of stored) {
      if (slice.isOver) await slice.next(this.signal);
      entries.push(await decoder.entry(one));
    }
    return entries;
  }

  private newDecoder(): EntryDecoder {
    return new EntryDecoder(this.target, this.type, this.decoder, this.signal);
  }
}

/** A scan of “Find”: of all entries, of the names that the server matches, or of the rest. */
type FindPass = "all" | "filtered" | "rest";

/** @param first the scan with which a search begins */
function parseFindCursor(written: string | undefined, first: FindPass): { pass: FindPass; cursor: string | undefined } {
  const [, pass = first, cursor] = /^(all|filtered|rest)\/(.*)$/s.exec(written ?? "") ?? [];
  return { pass: pass as FindPass, cursor: cursor || undefined };
}

function listEditable(page: Page, { isDescending, cursor }: PageRequest): readonly StoredEntry[] {
  const stored = listStored(page, isDescending);
  return page.type === "list" ? addSurroundings(stored, cursor === undefined && page.cursor === undefined) : stored;
}

const noCollection = (name: string): Failure =>
  new Failure({
    code: "unsupported",
    what: text("{0} is not a hash, list, set, sorted set or stream.", name),
    fix: text("Open it as a document."),
  });
