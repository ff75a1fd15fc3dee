import { setImmediate as nextTurn } from "node:timers/promises";
import { type Address, child, segmentBytes, segmentText, shownPath } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Gap } from "../../../core/contract/coverage";
import { type SearchScreen, UNMASKABLE } from "../../../core/contract/disclosure";
import type {
  SearchedRange,
  SearchHit,
  SearchRequest,
  SearchSink,
  SearchStep,
  TableResult,
} from "../../../core/contract/search";
import type { Node, Page } from "../../../core/contract/system";
import { coverageOf, gap, IN_PROGRESS, pendingGap, searchStatus } from "../../../core/coverage";
import { TimeSlice, throwIfAborted } from "../../../core/deadline";
import { hasCode, isFailure, isUnanswered, nothingAt } from "../../../core/failure";
import { usesShortcuts } from "../../../core/shortcuts";
import { count, joinSentences, plural, size, type Text, text } from "../../../core/text";
import { DecodeError } from "../../../decoders/budget";
import { UNDECODED } from "../decoded-value";
import { ByteList } from "../names/byte-list";
import { keyValue } from "../names/name-address";
import { type KeyPage, LONG_NAME } from "../names/name-tree";
import { buildPage } from "../paging";
import { BulkCount, listTopNames } from "./bulk-count";
import { ContentSearch, hitAt } from "./content-search";
import { findFieldPrefilter } from "./field-prefilter";
import { matchName, NO_CONTENT, namedItem } from "./items";
import { copyItem, ListedKey } from "./listed-key";
import { findPlainJson, namesWithout, valuesWithout } from "./prefilter";
import { formatSearched } from "./progress";
import type { Reading, SearchedSession } from "./reading";
import { type Pass, Skipped } from "./skipped";
import { TimeOrder } from "./time-order";
import { allowTraceTo } from "./trace";
import {
  type ItemPage,
  type KeySource,
  type ListedValues,
  type ReadItems,
  toItemFacts,
  type WalkOptions,
} from "./walk-options";

/** milliseconds per step; less if something was found, so that it is shown soon */
const STEP = 1_000;
const STEP_WITH_HITS = 100;
/** rows of a folder per request */
const PAGE = 1_000;
/** max number and total bytes of the contents that are read concurrently */
const TOGETHER = 32;
const TOGETHER_BYTES = 4 * 1024 * 1024;
/** max number and total bytes of the contents that are read without asking the user */
const MANY = 50_000;
const LARGE = 256 * 1024 * 1024;
/** max bytes of a value that is read in bulk, and the size that is assumed for a larger value */
export const SHORT_VALUE_BYTES = 16 * 1024;
const LONG_VALUE_BYTES = 128 * 1024;

export const LONG_NAMES = gap(
  text("Names of {0} or more are truncated, and their keys cannot be opened here.", size(LONG_NAME)),
);
/** Stands for a content that a count does not need. */
const UNREAD = { bytes: new Uint8Array() };
const GONE = text("Data was deleted, moved or replaced during the search.");

interface ListedKeys extends KeyPage, Pick<KeySource, "unreadable">, Partial<ListedValues> {}

type MaskName = (name: Uint8Array) => Uint8Array;

interface ListedItems extends Page, Partial<Omit<ItemPage, keyof Page>> {
  readonly bulk?: BulkCount;
  readonly maskName?: MaskName;
  /** The folder that was listed, unless the search began there. An item may have this address, and so this name. */
  readonly folder?: Address;
}

type Listed = ListedItems | ListedKeys;

interface Folder {
  readonly address: Address;
  cursor?: string;
  readItems?: ReadItems;
  /** true while the folder's names are still being scanned */
  isScanned?: boolean;
  /** the next page, which is being prefetched; it resolves to undefined if that fails */
  ahead?: { readonly cursor: string; readonly page: Promise<Listed | undefined> };
}

/** The state of one search. It lists everything twice: for the names, and then for the contents. A count needs the first pass only for keys, whose number it may have to report. */
export class Walk {
  /** the stack of folders to list; the last one is next */
  private folders: Folder[];
  private contents: (ContentSearch | BulkCount)[] = [];
  /** hits that were found, but not returned yet */
  private hits: SearchHit[] = [];
  private reads: Pass = "names";
  private names = 0;
  /** the names of rows that only hold keys, such as databases, which progress and coverage do not count */
  private keyFolders = 0;
  /** the number and size of the readable contents, and how much of them was read */
  private readonly readable = { count: 0, bytes: 0, read: 0, readBytes: 0 };
  /** the number of contents that need no reading because their name matches, and of those that were read with gaps */
  private matchedByName = 0;
  private readWithGaps = 0;
  private hasFiles = false;
  private scanning: Text | undefined;
  private hasAsked = false;
  private isOver = false;
  /** present in a count */
  private sink: SearchSink | undefined;
  /** true in a count that needs no contents */
  private isNamesOnly = false;
  private selection: Partial<Pick<SearchRequest, "keys" | "paths" | "filter" | "limit" | "statement" | "table">> = {};
  /** True: there is no pass for the names, so the number of contents is unknown until the end. */
  private isSinglePass: boolean | undefined;
  /** See `ItemPage`. */
  private table: TableResult | undefined;
  private isNarrowed = false;
  private hasSkippedPartitions = false;
  /** the entries and rows that were searched as items, and the number of keys and files that have them */
  private readonly entries = { count: 0, holders: 0 };
  /** present for an agent */
  private screen: SearchScreen | undefined;
  /** the contents, if they were not read because that leaves a trace */
  private refusedTrace: Gap | undefined;
  /** true if the pause before the contents is about their trace */
  private asksAboutTrace = false;
  private timeOrder: TimeOrder | undefined;
  private readonly skipped = new Skipped();
  /** resolves when the last step has ended, so that steps never overlap, even after a cancellation */
  private idle: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly session: SearchedSession,
    private readonly top: Address,
    private readonly options: WalkOptions,
  ) {
    this.folders = [{ address: top }];
  }

  step(request: SearchRequest, signal: AbortSignal) {
    const step = this.idle.then(() => this.run(adaptFilter(request), signal));
    this.idle = step.catch(() => {});
    return step;
  }

  private async run(request: SearchRequest, signal: AbortSignal): Promise<SearchStep & { readonly isOver: boolean }> {
    const begin = performance.now();
    const before = this.names + this.readable.read;
    const bytesBefore = this.readable.readBytes;
    this.sink = request.sink;
    this.screen = request.screen;
    this.selection = request;
    this.isNamesOnly = request.sink?.readsContents === false && !(request.entries && this.session.readEntries);
    this.isSinglePass ??= skipsNames(request, this.options);
    if (this.isSinglePass) this.reads = "contents";
    if (request.sortsByTime && !request.sink && !this.options.keys && !this.options.items)
      this.timeOrder ??= new TimeOrder(request.order, this.options.maxSorted);
    let why: Text | undefined;
    const slice = new TimeSlice();
    while (!this.isOver && !why && this.readyHits < request.limit) {
      if (performance.now() - begin > (this.readyHits ? STEP_WITH_HITS : STEP)) break;
      if (slice.isOver) await slice.next(signal);
      if (this.contents.length) await this.readContents(request, signal);
      else if (this.folders.length) await this.list(request, signal);
      else why = this.endNames(request);
    }
    // Nothing runs between two steps.
    await this.folders.at(-1)?.ahead?.page;
    // Nobody receives the result of a canceled step, so its hits are kept for the next one.
    throwIfAborted(signal);
    // More may have been written since the names were counted.
    this.readable.count = Math.max(this.readable.count, this.readable.read);
    this.timeOrder?.sortHits(this.hits);
    const hits = this.hits.splice(0, Math.min(this.readyHits, request.limit));
    const isOver = this.isOver && !this.hits.length;
    const { unsearched } = this.options;
    const rest: Gap | undefined = why ? { why, state: "resume" } : isOver ? unsearched && gap(unsearched) : IN_PROGRESS;
    const listed = this.isSinglePass ? this.readable.read : this.names - this.keyFolders;
    const items = this.sink ? this.readable.read - this.readWithGaps : listed;
    const covered = this.entries.holders ? Math.max(0, items - this.entries.holders) + this.entries.count : items;
    const isNarrowed = this.isNarrowed || this.hasSkippedPartitions;
    const coverage = coverageOf(covered, rest, this.refusedTrace, ...this.skipped.gaps);
    return {
      hits,
      searched: this.searched(),
      progress:
        this.hasSkippedPartitions && !this.scanning
          ? text("{0} in the matching partitions", this.progress())
          : this.progress(),
      ...searchStatus(isNarrowed ? { ...coverage, isNarrowed: true } : coverage, undefined),
      ...(why && this.asksAboutTrace && { asksAboutTrace: true }),
      read: { records: this.names + this.readable.read - before, bytes: this.readable.readBytes - bytesBefore },
      ...(this.table && { table: this.table }),
      isOver,
    };
  }

  /** The number of hits that need not wait for the rest of the listing. */
  private get readyHits(): number {
    return this.reads === "names" && this.folders.length && this.timeOrder?.holds(this.hits) ? 0 : this.hits.length;
  }

  /** Lists the next page of the folders on top of the stack. */
  private async list(request: SearchRequest, signal: AbortSignal): Promise<void> {
    const folders = this.folders.slice(-(this.options.folders ?? 1));
    const pages = await Promise.all(
      folders.map((folder) =>
        this.nextPage(folder, signal).catch((error: unknown): Listed => {
          if (folder.address === this.top) throw error;
          return {
            nodes: [],
            coverage: coverageOf(0, gap(explainError(error, signal), { count: 1, unit: "folders" })),
          };
        }),
      ),
    );
    this.folders.splice(-folders.length);
    this.scanning = undefined;
    const listed = pages.filter((page, index) => folders[index] && this.enter(folders[index], page));
    for (const page of listed.toReversed()) {
      if ("bulk" in page && page.bulk) this.contents.push(page.bulk);
      else if ("nodes" in page) this.takeRows(page, request, signal);
      else if (this.reads === "names") this.takeKeyNames(page, request, signal);
      else this.takeKeyValues(page, request);
      this.timeOrder?.notePage(this.hits);
    }
  }

  /**
   * Gets a folder's next page. If its values were read in bulk, the following page is prefetched while they are
   * searched.
   */
  private async nextPage(folder: Folder, signal: AbortSignal): Promise<Listed> {
    const ahead = folder.ahead?.cursor === folder.cursor ? await folder.ahead?.page : undefined;
    const page = ahead ?? (await this.page(folder, signal));
    folder.ahead = undefined;
    if ("values" in page && page.values && page.next) {
      const cursor = page.next;
      folder.ahead = { cursor, page: this.page({ address: folder.address, cursor }, signal).catch(() => undefined) };
      // The request is only written once this function yields.
      await nextTurn();
    }
    return page;
  }

  private async page(folder: Folder, signal: AbortSignal): Promise<Listed> {
    const { address, cursor, isScanned: resume } = folder;
    const begins = cursor === undefined && !resume;
    if (this.screen?.isUnmaskable(address))
      return { nodes: [], coverage: coverageOf(0, gap(UNMASKABLE, { count: 1, unit: "folders" })) };
    const keys = this.options.keys?.(address);
    if (keys) {
      // The tree's names may be minutes old.
      const all = await keys.tree.keys(
        address,
        { cursor, limit: PAGE, current: begins && this.reads === "names" },
        signal,
      );
      const selects = this.selection.keys;
      const page = selects ? { ...all, names: ByteList.of(all.names.toArray().filter(selects)) } : all;
      if (this.reads === "names" || pendingGap(page.coverage)) return page;
      return {
        ...page,
        unreadable: keys.unreadable,
        ...(!this.isNamesOnly && (await keys.values?.(page.names, signal))),
      };
    }
    const maskName = await this.screen?.maskNames(address, signal);
    if (address === this.top && begins && address.path.length) {
      const hasFolder = await this.options.hasFolder?.(address, signal);
      const node = hasFolder === undefined ? await this.session.find(address, signal) : undefined;
      if (node?.readable && !node.expandable) return { ...buildPage([node]), maskName };
      if (!hasFolder && !node && address.path.at(-1) !== "") throw nothingAt(address);
    }
    const { session, sink } = this;
    const { filter: given, limit = PAGE, statement, table } = this.selection;
    const narrowing = { constraint: given?.constraint, isMasked: Boolean(this.screen || given?.mask) };
    const names = sink?.storedPaths && listTopNames(sink.storedPaths);
    const bulk =
      sink && !statement && usesShortcuts() && this.options.bulk?.(address, { ...narrowing, names, uses: sink.uses });
    if (sink && bulk) {
      const reading = { session, node: { address }, isTextSearch: false };
      const first = await bulk(signal);
      this.isNarrowed ||= first.isNarrowed === true;
      return { ...buildPage([]), bulk: new BulkCount(reading, sink, first, maskName) };
    }
    folder.readItems ??= this.options.items?.(address);
    if (folder.readItems) {
      const filter = narrowing.isMasked ? undefined : given;
      const request = { ...narrowing, cursor, pass: this.reads, filter, limit, statement, table };
      const items = await folder.readItems(request, signal);
      if (address === this.top) this.table = items.table ?? this.table;
      this.isNarrowed ||= items.isNarrowed === true;
      return { ...items, maskName };
    }
    const children = await session.children(address, { cursor, resume, limit: PAGE, brief: true }, signal);
    const kept = given?.excludesPartition && (await session.skipPartitions?.(children.nodes, given, signal));
    const nodes = kept ?? children.nodes;
    this.hasSkippedPartitions ||= nodes.length < children.nodes.length;
    return { ...children, nodes, maskName, folder: address === this.top ? undefined : address };
  }

  /**
   * Pushes a folder back on the stack if it has more pages, and its subfolders on top. Returns false if the page has to
   * be listed again.
   */
  private enter(folder: Folder, page: Listed): boolean {
    const pending = pendingGap(page.coverage);
    folder.isScanned = pending !== undefined;
    if (pending) {
      // The folder's rows come in another order once all names are known.
      this.scanning = pending.why;
      this.folders.push(folder);
      return false;
    }
    this.skipped.addListing(folder.address, page.coverage.gaps, this.reads);
    folder.cursor = page.next;
    if (folder.cursor) this.folders.push(folder);
    const nodes = "nodes" in page ? page.nodes : [];
    for (const node of nodes.toReversed())
      if (node.expandable && this.isSelected(node, true)) this.folders.push({ address: node.address });
    return true;
  }

  private isSelected({ address }: Node, mayLeadToMatch: boolean): boolean {
    const { paths } = this.selection;
    return (
      !paths ||
      paths(
        address.path.slice(this.top.path.length).map((name) => segmentText(name) ?? name),
        mayLeadToMatch,
      )
    );
  }

  /** In the names pass, records the rows whose names match. In the contents pass, queues the other rows for reading. */
  private takeRows(
    { nodes, maskName, contents, ruledOut, folder }: ListedItems,
    { filter, from, sink }: SearchRequest,
    signal: AbortSignal,
  ): void {
    const since = from && "time" in from ? from.time : undefined;
    if (ruledOut && this.reads === "names") {
      this.names += ruledOut.count;
      this.readable.count += ruledOut.count;
    } else if (ruledOut) {
      this.readable.read += ruledOut.count;
      this.readable.readBytes += ruledOut.bytes;
    }
    for (const [at, node] of nodes.entries()) {
      // A prefix is not matched itself: the names below it contain it.
      if (node.address.path.at(-1) === "" || !this.isSelected(node, false)) continue;
      if (sink && node.kind !== (this.options.counted ?? node.kind)) continue;
      if (since !== undefined && node.modified !== undefined && node.modified < since) continue;
      if (node.readable && this.screen?.isUnmaskable(node.address)) continue;
      const stored = this.options.name?.(node) ?? segmentBytes(node.address.path.at(-1) ?? "");
      const name = maskName?.(stored) ?? stored;
      // A title is a label of this extension, not a name from the server.
      const found =
        filter.matchesName &&
        matchName(filter, name, node.title || name !== stored ? undefined : (node.name ?? node.label));
      const isContent = found === undefined && node.readable && !this.options.repeats?.(node);
      this.hasFiles ||= node.tabular === true && node.readable;
      if (this.reads === "contents") {
        const known = this.isNamesOnly && !node.tabular ? UNREAD : undefined;
        if (!isContent || this.timeOrder?.wasTaken(node)) continue;
        const content = new ContentSearch(this.session, node, name, known);
        content.type = contents && node.kind;
        content.takePrefetched(contents?.[at]);
        this.contents.push(content);
        continue;
      }
      this.names++;
      if (this.options.keys && !node.readable) this.keyFolders++;
      if (found !== undefined && node.readable && !this.options.repeats?.(node)) this.matchedByName++;
      if (found !== undefined && node.address !== folder)
        this.hits.push(hitAt(node, found, namedItem(name, NO_CONTENT, signal)));
      if (isContent) {
        this.readable.count++;
        this.readable.bytes += node.size ?? 0;
        this.timeOrder?.addContent(node, name);
      }
    }
  }

  private takeKeyNames({ top, names }: KeyPage, { filter }: SearchRequest, signal: AbortSignal): void {
    const lacksLiteral = namesWithout(names, filter.literal);
    this.names += names.length;
    for (let at = 0; at < names.length; at++) {
      const found = !filter.matchesName || lacksLiteral(at) ? undefined : matchName(filter, names.at(at));
      if (found !== undefined) {
        const name = new Uint8Array(names.at(at));
        this.matchedByName++;
        this.hits.push({ address: child(top, name), found, item: namedItem(name, NO_CONTENT, signal) });
      } else if (names.size(at) < LONG_NAME) this.readable.count++;
      else this.skip({ address: child(top, names.at(at)) }, [LONG_NAMES]);
    }
  }

  private takeKeyValues({ top, names, values, types, unreadable }: ListedKeys, request: SearchRequest): void {
    const { filter, from, to } = request;
    const { decoder = UNDECODED } = this.session;
    const fields = from || to ? undefined : findFieldPrefilter(request);
    const nameLacks = namesWithout(names, filter.literal);
    const valueLacks = values && valuesWithout(names, values, filter.literal, decoder);
    for (let at = 0; at < names.length; at++) {
      if (names.size(at) >= LONG_NAME) continue;
      const mayMatchName = !nameLacks(at);
      if (mayMatchName && filter.matchesName && matchName(filter, names.at(at)) !== undefined) continue;
      const length = values?.size(at) ?? 0;
      const isWhole = values !== undefined && length > 0 && length <= SHORT_VALUE_BYTES;
      const lacksLiteral = isWhole && (!mayMatchName || filter.matchesName) && valueLacks?.(at);
      if (lacksLiteral || (isWhole && fields?.settleJson(findPlainJson(names, values, at, decoder)))) {
        this.readable.read++;
        this.readable.readBytes += length;
        continue;
      }
      const name = copyItem(names, at);
      const node = new ListedKey(top, name, length > SHORT_VALUE_BYTES ? LONG_VALUE_BYTES : length);
      const why = this.isNamesOnly ? undefined : unreadable?.(name);
      if (why) {
        this.skip(node, [gap(why)]);
        continue;
      }
      const value = isWhole ? { bytes: copyItem(values, at), source: keyValue(name) } : undefined;
      const content = new ContentSearch(this.session, node, name, this.isNamesOnly ? UNREAD : value);
      // A range applies only to streams, so other collections stay untouched.
      content.type = from || to ? undefined : types?.[at];
      content.awaitsPrefetch = content.type !== undefined && !isWhole;
      if (!mayMatchName) content.nameRuledOutBy = filter.literal;
      this.contents.push(content);
    }
  }

  /**
   * Ends a pass, and starts the contents pass if one is needed. Returns the reason if the user must agree to it first.
   */
  private endNames({ filter, asksFirst, allowTrace }: SearchRequest): Text | undefined {
    const { count: files, bytes } = this.readable;
    const isOnlyName = filter.key !== undefined && filter.matchesName !== undefined;
    if (this.reads === "contents" || files === 0 || isOnlyName) {
      this.isOver = true;
      return undefined;
    }
    const trace = this.isNamesOnly ? undefined : this.options.trace?.(files, this.sink !== undefined);
    if (trace && allowTrace === false) {
      this.refusedTrace = this.sink
        ? gap(joinSentences(trace, allowTraceTo(text("count them"))), {
            count: files,
            unit: "keys",
          })
        : gap(joinSentences(trace, allowTraceTo(text("search them"))));
      this.isOver = true;
      return undefined;
    }
    const isMuch = asksFirst && (files > MANY || bytes > LARGE);
    const why =
      (allowTrace ? undefined : (trace ?? this.options.cost?.(files))) ??
      (isMuch &&
        (bytes
          ? plural(
              files,
              "The content of 1 item ({1}) would be read.",
              "The contents of {0} items ({1}) would be read.",
              size(bytes),
            )
          : plural(files, "The content of 1 item would be read.", "The contents of {0} items would be read.")));
    if (why && !this.hasAsked) {
      this.hasAsked = true;
      this.asksAboutTrace = why === trace;
      return why;
    }
    this.reads = "contents";
    const first = this.timeOrder?.takeContents() ?? [];
    for (const { node, name } of first) this.contents.push(new ContentSearch(this.session, node, name));
    if (first.length < files) this.folders = [{ address: this.top }];
    return undefined;
  }

  private async readContents(request: SearchRequest, signal: AbortSignal): Promise<void> {
    let bytes = 0;
    // The limit of a system spares its server, which has no more work with fetched contents.
    const hasOnlyFetched = this.contents.slice(0, TOGETHER).every(isFetched);
    const together = Math.max(this.options.together ?? TOGETHER, hasOnlyFetched ? TOGETHER : 1);
    const reading = this.contents.slice(0, together).filter((content, at) => {
      bytes += content.size || (request.entries ? SHORT_VALUE_BYTES : 0);
      return at === 0 || bytes < TOGETHER_BYTES;
    });
    if (request.filter.readsKeyFacts) await this.readKeyFacts(reading, signal);
    await this.prefetch(reading.filter(awaitsPrefetch), signal);
    // After a failure, the other reads must end before the next step retries the same contents.
    const results = await Promise.allSettled([
      this.searchFetched(reading.filter(isFetched), request, signal),
      ...reading
        .filter((content) => !isFetched(content) && !awaitsPrefetch(content))
        .map((content) => this.readContent(content, request, signal)),
    ]);
    this.contents.splice(0, reading.length, ...reading.filter(({ isDone }) => !isDone));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  /** Takes one at a time, since a thousand decoded documents would outlive the cheap garbage collections. */
  private async searchFetched(
    contents: readonly (ContentSearch | BulkCount)[],
    request: SearchRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const slice = new TimeSlice();
    for (const content of contents) {
      if (slice.isOver) await slice.next(signal);
      await this.readContent(content, request, signal, slice);
    }
  }

  /** Collections are not prefetched with their page, which would touch those that the search never needs. */
  private async prefetch(keys: readonly ContentSearch[], signal: AbortSignal): Promise<void> {
    if (!keys[0]) return;
    // A pipeline is fast only while it has the connection for itself.
    await this.folders.at(-1)?.ahead?.page;
    const names = keys.map(({ name }) => name);
    const types = keys.map(({ type = "" }) => type);
    const all = await this.options
      .prefetch?.(names, types, keys[0].node.address, this.session.decoder ?? UNDECODED, signal)
      .catch((error: unknown) => void explainError(error, signal));
    for (let at = 0; at < keys.length; at++) {
      const value = all?.[at];
      if (value !== "deferred") keys[at]?.takePrefetched(value);
    }
  }

  private async readKeyFacts(contents: readonly (ContentSearch | BulkCount)[], signal: AbortSignal): Promise<void> {
    const keys = contents.filter((content) => content instanceof ContentSearch).filter(({ keyFacts }) => !keyFacts);
    const all =
      keys[0] &&
      (await this.options.keyFacts?.(
        keys.map(({ name }) => name),
        keys[0].node.address,
        signal,
        this.selection.filter?.readsKeySize,
      ));
    for (const [at, key] of keys.entries()) {
      const facts = all?.[at];
      if (isFailure(facts)) key.abandon(explainError(facts, signal));
      else key.keyFacts = facts && toItemFacts(facts);
    }
  }

  private async readContent(
    content: ContentSearch | BulkCount,
    request: SearchRequest,
    signal: AbortSignal,
    slice?: TimeSlice,
  ) {
    const { bytes, items, undecided, entries } = content;
    try {
      if (!content.isDone) await content.next(request, signal, this.hits, slice);
    } catch (error) {
      content.abandon(explainError(error, signal));
    }
    if (entries === undefined && content.entries !== undefined) this.entries.holders++;
    this.entries.count += (content.entries ?? 0) - (entries ?? 0);
    this.readable.readBytes += content.bytes - bytes;
    this.readable.read += content.items - items;
    this.readWithGaps += content.undecided - undecided;
    if (content.isDone && content.gaps.length) this.skip(content.node, content.gaps);
  }

  private skip({ address, tabular }: Reading["node"], gaps: readonly Gap[]): void {
    this.skipped.addContent(address, gaps, tabular ? "files" : this.options.keys ? "keys" : "items");
  }

  private searched(): readonly SearchedRange[] {
    const { names, readable, top, reads } = this;
    const what = shownPath(top.path) || shown(top.connection);
    const range = { what, address: top, from: 0n };
    const own =
      reads === "names"
        ? { ...range, to: BigInt(names) }
        : {
            ...range,
            to: BigInt(readable.read),
            ...((this.isOver || !this.isSinglePass) && { of: BigInt(readable.count) }),
          };
    return [own, ...this.skipped.ranges];
  }

  private progress(): Text {
    const { scanning, readable, reads } = this;
    const names = this.names - this.keyFolders;
    if (scanning) return scanning;
    if (this.isNarrowed) return text("Filtered by the server, which selected {0}", count(readable.read || names));
    if (reads === "names") return names === 1 ? text("Searched 1 name") : text("Searched {0} names", count(names));
    if (this.entries.holders) return plural(this.entries.count, "Searched 1 entry", "Searched {0} entries");
    const searched = formatSearched(
      this.hasFiles ? "files" : this.options.keys ? "keys" : "items",
      readable.read - this.readWithGaps + this.matchedByName,
      readable.count + this.matchedByName,
    );
    // The size shows progress within a large file. Files that are read as tables report no bytes.
    return this.isOver || !readable.readBytes ? searched : text("{0} ({1})", searched, size(readable.readBytes));
  }
}

const isFetched = (content: ContentSearch | BulkCount): boolean =>
  content instanceof ContentSearch && content.isFetched;

const awaitsPrefetch = (content: ContentSearch | BulkCount): content is ContentSearch =>
  content instanceof ContentSearch && content.awaitsPrefetch && !content.isDone;

/** A count needs no names. Nor does a database if only contents can match, and listing them would read all of it. */
function skipsNames(
  { sink, statement, table, filter, asksFirst }: SearchRequest,
  { keys, items }: WalkOptions,
): boolean {
  if (sink) return !keys;
  // Without a constraint, the question before a large search needs the number of items.
  const needsNames = filter.matchesName || (asksFirst && !filter.constraint);
  return items !== undefined && Boolean(statement || table || !needsNames);
}

/** The request without the shortcuts of its filter that would skip what it asks for. */
function adaptFilter(request: SearchRequest): SearchRequest {
  const { filter, entries, values, statement, table } = request;
  const literal = filter.readsKeyFacts ? undefined : filter.literal;
  if (!entries && !values && !statement && !table) return { ...request, filter: { ...filter, literal } };
  // A name that matches no longer stands for its content, but an exact key still spares reading all others.
  const hasKey = (name: Uint8Array) => matchName(filter, name) !== undefined;
  const keys = request.keys ?? (filter.key && filter.matchesName && hasKey);
  return { ...request, keys, filter: { ...filter, literal, matchesName: undefined } };
}

/** Why one folder or content cannot be read. Throws if the step has to end, because the server does not respond. */
function explainError(error: unknown, signal: AbortSignal): Text {
  const why = isFailure(error) ? error.what : error instanceof DecodeError ? error.why : undefined;
  if (signal.aborted || !why || isUnanswered(error)) throw error;
  // The failure's message names the key, which would make each expired key a separate gap.
  return hasCode(error, "notFound") ? GONE : why;
}
