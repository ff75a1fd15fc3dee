import { createHash, hash } from "node:crypto";
import { type ItemState, MAX_ITEM_BYTES } from "../../../core/contract/changes";
import type { CollectionType } from "../../../core/contract/entries";
import { Failure } from "../../../core/failure";
import { count, size, text } from "../../../core/text";
import { bytesIn, numberIn } from "../client/replies";
import { encodeReply } from "../client/resp";
import { ReplyReader, sortEntries } from "../values/encoding";
import { joinEntries, sliceEntry, toTextEntries } from "../values/entries";
import { readTtls } from "../values/field-ttls";
import type { KeyReader } from "../values/key-reader";
import { readPage } from "../values/pages";
import { COLLECTIONS, GET_JSON, isCollection, isUnordered, MAX_ELEMENTS, MAX_JSON_BYTES, TYPES } from "../values/types";
import { readStringParts, WholeRead } from "../values/whole-read";

/** Limits of a value that is compared. */
const MAX_BYTES = 64 * 1024 * 1024;
const MAX_LENGTH = 500_000;
/** The newest entries of a stream are kept up to this size, and up to the number that a document shows. */
const MAX_STREAM_BYTES = MAX_ITEM_BYTES / 2;

export type Content = Pick<ItemState, "value" | "digest">;

const tooLarge = (): Failure =>
  new Failure({
    code: "tooLarge",
    what: text("Values of more than {0} or {1} elements are not compared.", size(MAX_BYTES), count(MAX_LENGTH)),
  });

/** Reads one value in parts. The result is the same as if it had been read at once. */
export class LargeValue {
  /** true: HPTTL was refused, so it is unknown which fields expire */
  lacksFieldTtls = false;
  /** true: the parts do not belong together, so the result does not count */
  isTorn = false;
  private bytes = 0;

  /** @param endsAt the `performance.now()` after which no further part is requested */
  constructor(
    private readonly reader: KeyReader,
    private readonly hasFieldTtls: boolean,
    private readonly endsAt: number,
    private readonly pageBytes?: number,
  ) {}

  /** Undefined if the key no longer exists. */
  async read(type: string): Promise<Content | undefined> {
    const { reader, pageBytes } = this;
    const command = TYPES[type]?.length;
    if (!command) return this.readJson();
    const total = await reader.length(command);
    if (!isCollection(type)) return this.readString(total);
    if (type === "stream")
      return this.readStream(await WholeRead.begin(reader, { type, total, isDescending: true }), total);
    if ((total ?? 0) > MAX_LENGTH) throw tooLarge();
    const read = await WholeRead.begin(reader, { type, total, pageBytes });
    const content = await (isUnordered(type) ? this.readUnordered(read, type) : this.readOrdered(read, type));
    this.isTorn = !read.isIntact;
    return content;
  }

  private async readJson(): Promise<Content | undefined> {
    if (((await this.reader.memory()) ?? 0) > MAX_JSON_BYTES) {
      const what = text("JSON documents of more than {0} are not compared.", size(MAX_JSON_BYTES));
      throw new Failure({ code: "tooLarge", what });
    }
    const reply = await this.reader.ask(...GET_JSON);
    return reply === null ? undefined : toContent(bytesIn(reply));
  }

  private async readString(length = 0): Promise<Content> {
    if (length > MAX_BYTES) throw tooLarge();
    const content = new OrderedContent();
    const parts = readStringParts(this.reader, this.pageBytes ?? MAX_ITEM_BYTES + 1);
    for (let next = await parts.next(); ; next = await parts.next()) {
      if (next.done) {
        this.isTorn = !next.value;
        return content.finish("");
      }
      this.account(next.value.length, 0);
      content.add(next.value);
    }
  }

  private async readOrdered(read: WholeRead, type: CollectionType): Promise<Content | undefined> {
    const content = new OrderedContent();
    let entries = 0;
    for await (const page of read.readAll(this.reader)) {
      const encoded = joinEntries(page);
      entries += page.starts.length;
      this.account(encoded.length, entries);
      content.add(encoded);
    }
    return entries ? content.finish(`*${entries * COLLECTIONS[type].width}\r\n`) : undefined;
  }

  /** The digest is the XOR of the entries' hashes, so the order of the scan does not matter. */
  private async readUnordered(read: WholeRead, type: CollectionType): Promise<Content | undefined> {
    const { width } = COLLECTIONS[type];
    const digest = Buffer.alloc(32);
    const [kept, expiring]: [Buffer[], Buffer[]] = [[], []];
    let entries = 0;
    for await (const page of read.readAll(this.reader)) {
      const encoded = Buffer.concat([Buffer.from(`*${page.starts.length * width}\r\n`), joinEntries(page)]);
      const strings = new ReplyReader(encoded).listStrings();
      const listNames = () => page.starts.map((_, index) => strings.at(2 * index));
      const ttls = type === "hash" && this.hasFieldTtls ? await readTtls(this.reader, listNames()) : [];
      this.lacksFieldTtls ||= ttls === undefined;
      for (let index = 0; index < page.starts.length; index++) {
        const first = index * width;
        const last = first + width - 1;
        const expires = (ttls?.[index] ?? -1) >= 0;
        // It includes the length of the value, which separates that from the name.
        const entry = encoded.subarray(strings.start(first), strings.end(last));
        const own = hash("sha256", expires ? Buffer.concat([entry, EXPIRES]) : entry, "binary");
        for (let at = 0; at < digest.length; at++) digest[at] = (digest[at] as number) ^ own.charCodeAt(at);
        for (let at = first; at <= last; at++) this.bytes += strings.size(at) + MIN_FRAMING;
        if (this.bytes > MAX_ITEM_BYTES) continue;
        for (let at = first; at <= last; at++) kept.push(strings.at(at));
        if (expires) expiring.push(strings.at(first));
      }
      entries += page.starts.length;
      this.account(0, entries);
    }
    if (entries === 0) return undefined;
    if (this.bytes > MAX_ITEM_BYTES) return { digest };
    return toContent(withExpiring(sortEntries(encodeReply(kept), 0, width), expiring));
  }

  /** Entries never change, so the length and the first ID stand for those that are not among the newest. */
  private async readStream(read: WholeRead, length: number | undefined): Promise<Content> {
    const entries: Buffer[] = [];
    const joinNewest = () => Buffer.concat([Buffer.from(`*${entries.length}\r\n`), ...entries.reverse()]);
    for await (const page of read.readAll(this.reader))
      for (const start of page.starts) {
        const entry = sliceEntry(page, start);
        this.account(entry.length, 0);
        if (entries.length < MAX_ELEMENTS && (entries.length === 0 || this.bytes <= MAX_STREAM_BYTES)) {
          entries.push(entry);
          continue;
        }
        const [first] = toTextEntries(await readPage(this.reader, { type: "stream", count: 1 }));
        const total = length ?? numberIn(await this.reader.ask("XLEN"));
        return toContent(Buffer.concat([joinNewest(), encodeReply([`${total}`, first?.[0] ?? ""])]));
      }
    this.isTorn = !read.isIntact;
    return toContent(joinNewest());
  }

  private account(bytes: number, elements: number): void {
    this.bytes += bytes;
    if (this.bytes > MAX_BYTES || elements > MAX_LENGTH) throw tooLarge();
    if (performance.now() < this.endsAt) return;
    throw new Failure({ code: "tooLarge", what: text("Their values are too large to be read within the timeout.") });
  }
}

/** Collects the parts of a value, or only their digest once they are too many to be kept. */
class OrderedContent {
  private readonly digest = createHash("sha256");
  private readonly kept: Buffer[] = [];
  private bytes = 0;

  add(part: Buffer): void {
    this.digest.update(part);
    this.bytes += part.length;
    if (this.bytes <= MAX_ITEM_BYTES) this.kept.push(part);
  }

  /** @param head precedes the parts in a value that is kept */
  finish(head: string): Content {
    if (this.bytes > MAX_ITEM_BYTES) return { digest: this.digest.digest() };
    return toContent(Buffer.concat([Buffer.from(head), ...this.kept]));
  }
}

/** Bytes that the encoding adds to a string, at least. */
const MIN_FRAMING = 6;

const EXPIRES = Buffer.from("expires");

const toContent = (value: Buffer): Content =>
  value.length > MAX_ITEM_BYTES ? { digest: hash("sha256", value, "buffer") } : { value };

/** Appends the names of the fields that expire to the value of a hash. */
export const withExpiring = (value: Uint8Array, fields: readonly Buffer[]): Buffer =>
  Buffer.concat(fields.length ? [value, sortEntries(encodeReply(fields), 0, 1)] : [value]);
