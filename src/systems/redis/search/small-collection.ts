import type { Address } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import type { CollectionType } from "../../../core/contract/entries";
import type { SearchRequest } from "../../../core/contract/search";
import { keyValue } from "../../kit/names/name-address";
import { findFieldPrefilter } from "../../kit/search/field-prefilter";
import type { Part, PrefetchedCollection } from "../../kit/search/reading";
import { MAX_PIECE_LENGTH, PieceWriter } from "../documents/piece-writer";
import { compareNames, countEntries, listEntries, listEntryStarts, type TextEntry } from "../values/entries";
import { MemberWriter } from "../values/member-writer";
import { isUnordered } from "../values/types";
import { EntryContents } from "./entry-contents";
import { PlainDocument, projectHash } from "./plain-document";
import { findTextLiteral, hasOnlyPlainElements, lacksLiteral } from "./plain-elements";

/** A collection that was read whole, as a search sees it. */
export class SmallCollection implements PrefetchedCollection {
  constructor(
    private readonly database: Address,
    private readonly key: Uint8Array,
    private readonly type: CollectionType,
    private readonly value: Buffer,
    private readonly decoder: ValueDecoder,
  ) {}

  readPlain(request: SearchRequest, isNameRuledOut: boolean): Part | undefined {
    const { filter, entries, order } = request;
    const { type, value } = this;
    const bytes = value.length;
    if (!hasOnlyPlainElements(this.key, value, this.decoder)) return undefined;
    if ((entries || isNameRuledOut) && lacksLiteral(value, findTextLiteral(filter)))
      return { contents: [], bytes, hasEntries: entries, ruledOut: entries ? countEntries(type, value) : 0 };
    if (filter.mask && (entries || !filter.mask.ignores(Buffer.from(this.key).toString()))) return undefined;
    if (entries) {
      const starts = this.putInOrder(listEntryStarts(type, value), order);
      const contents = this.openEntries().buildPlain(value, starts, 0, request);
      return { contents, bytes, hasEntries: true, ruledOut: starts.length - contents.length };
    }
    const prefilter = type === "hash" ? findFieldPrefilter(request) : undefined;
    if (prefilter?.settle(projectHash(value, prefilter))) return { contents: [], bytes };
    if (filter.text || filter.mask) return undefined;
    const shown = this.listShown();
    const unparsed = request.sink || filter.projection ? undefined : PlainDocument.ofObjects(type, shown, bytes);
    const document = unparsed ?? PlainDocument.of(type, shown, bytes);
    return document && { contents: [document], bytes };
  }

  async readEntries({ filter, order }: SearchRequest, signal: AbortSignal): Promise<Part> {
    const entries = this.putInOrder(listEntries(this.type, this.value), order);
    const contents = await this.openEntries(filter.mask).build(entries, 0, signal);
    return { contents, bytes: this.value.length, hasEntries: true };
  }

  /** The same bytes as `readKey` gives. Undefined if that may have several pieces. */
  async read(signal: AbortSignal): Promise<DocumentPart | undefined> {
    const { type, key } = this;
    const writer = new PieceWriter(new MemberWriter(Buffer.from(key), signal, this.decoder), type);
    await writer.fill(this.listShown());
    if (writer.length > MAX_PIECE_LENGTH / 2) return undefined;
    const bytes = Buffer.from(`${await writer.toJson()}\n`);
    if (bytes.length >= MAX_PIECE_LENGTH) return undefined;
    return { bytes, source: keyValue(key), language: "json", hasEntries: true };
  }

  private openEntries(mask?: SearchRequest["filter"]["mask"]): EntryContents {
    return new EntryContents({ database: this.database, key: this.key }, this.type, this.decoder, mask);
  }

  private putInOrder<Entry>(entries: Entry[], order: SearchRequest["order"]): readonly Entry[] {
    return this.type === "stream" && order !== "oldest" ? entries.reverse() : entries;
  }

  /** The entries in the order of the document. */
  private listShown(): readonly TextEntry[] {
    const entries = listEntries(this.type, this.value);
    return isUnordered(this.type) ? entries.sort(compareNames) : entries;
  }
}
