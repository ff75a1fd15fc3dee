import { createHash, hash } from "node:crypto";
import { type ItemState, MAX_ITEM_BYTES } from "../../../core/contract/changes";
import { Failure } from "../../../core/failure";
import { count, size, text } from "../../../core/text";
import type { ByteList } from "../../kit/names/byte-list";
import { arrayIn, bytesIn, numberIn } from "../client/replies";
import type { BulkReader } from "../values/bulk-reader";
import { readElements } from "../values/elements";
import { encodeReply, ReplyReader, sortEntries } from "../values/encoding";
import { readTtls } from "../values/field-ttls";
import { elementsAtOnce, type KeyReader, MAX_ELEMENTS } from "../values/key-reader";
import { GET_JSON, MAX_JSON_BYTES, TYPES } from "../values/types";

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
  private bytes = 0;

  /** @param endsAt the `performance.now()` after which no further part is requested */
  constructor(
    private readonly bulk: BulkReader,
    private readonly reader: KeyReader,
    private readonly hasFieldTtls: boolean,
    private readonly endsAt: number,
  ) {}

  /** Undefined if the key no longer exists. */
  async read(type: string): Promise<Content | undefined> {
    const command = TYPES[type]?.length;
    if (!command) return this.readJson();
    const length = await this.reader.length(command);
    if (type === "string") return this.readString(length);
    if (type !== "stream" && (length ?? 0) > MAX_LENGTH) throw tooLarge();
    const step = await elementsAtOnce(this.reader, length);
    if (type === "stream") return this.readStream(length, step);
    if (type === "list" || type === "zset") return this.readOrdered(step, type);
    return this.readUnordered(step, type === "hash");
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
    const digest = createHash("sha256");
    // One more byte than is kept shows whether there are more.
    const step = MAX_ITEM_BYTES + 1;
    for (let at = 0; ; at += step) {
      const part = bytesIn(await this.reader.ask("GETRANGE", `${at}`, `${at + step - 1}`));
      if (at === 0 && part.length < step) return { value: part };
      this.account(part.length, 0);
      digest.update(part);
      if (part.length < step) return { digest: digest.digest() };
    }
  }

  private async readOrdered(step: number, type: "list" | "zset"): Promise<Content | undefined> {
    const digest = createHash("sha256");
    const kept: Buffer[] = [];
    let strings = 0;
    for (let at = 0; ; at += step) {
      const part = await readElements(this.bulk, this.reader.key, { type, count: step, cursor: `${at}` });
      const encoded = withoutHead(part.value);
      strings += part.length * (type === "zset" ? 2 : 1);
      this.account(encoded.length, at);
      digest.update(encoded);
      if (this.bytes <= MAX_ITEM_BYTES) kept.push(encoded);
      if (part.cursor === undefined) break;
    }
    if (strings === 0) return undefined;
    if (this.bytes > MAX_ITEM_BYTES) return { digest: digest.digest() };
    return toContent(Buffer.concat([Buffer.from(`*${strings}\r\n`), ...kept]));
  }

  /** The digest is the XOR of the entries' hashes, which needs no sorting. */
  private async readUnordered(step: number, isHash: boolean): Promise<Content | undefined> {
    const width = isHash ? 2 : 1;
    const digest = Buffer.alloc(32);
    /** A scan may return an entry twice. */
    const seen = new Set<string>();
    const [kept, expiring]: [Buffer[], Buffer[]] = [[], []];
    let cursor: string | undefined;
    do {
      const part = await readElements(this.bulk, this.reader.key, {
        type: isHash ? "hash" : "set",
        count: step,
        cursor,
      });
      const strings = new ReplyReader(part.value).listStrings();
      const listNames = () => Array.from({ length: part.length }, (_, index) => strings.at(2 * index));
      const ttls = isHash && this.hasFieldTtls ? await readTtls(this.reader, listNames()) : [];
      this.lacksFieldTtls ||= ttls === undefined;
      for (let index = 0; index < part.length; index++) {
        const first = index * width;
        const last = first + width - 1;
        const expires = (ttls?.[index] ?? -1) >= 0;
        // It includes the length of the value, which separates that from the name.
        const entry = part.value.subarray(strings.start(first), strings.end(last));
        const own = hash("sha256", expires ? Buffer.concat([entry, EXPIRES]) : entry, "binary");
        if (seen.size === seen.add(isHash ? identifyField(strings, first) : own).size) continue;
        for (let at = 0; at < digest.length; at++) digest[at] = (digest[at] as number) ^ own.charCodeAt(at);
        for (let at = first; at <= last; at++) this.bytes += strings.size(at) + MIN_FRAMING;
        if (this.bytes > MAX_ITEM_BYTES) continue;
        for (let at = first; at <= last; at++) kept.push(strings.at(at));
        if (expires) expiring.push(strings.at(first));
      }
      this.account(0, seen.size);
      cursor = part.cursor;
    } while (cursor !== undefined);
    if (seen.size === 0) return undefined;
    if (this.bytes > MAX_ITEM_BYTES) return { digest };
    return toContent(withExpiring(sortEntries(encodeReply(kept), 0, width), expiring));
  }

  /** Entries never change, so the length and the first ID stand for those that are not among the newest. */
  private async readStream(length: number | undefined, step: number): Promise<Content> {
    const entries: Buffer[] = [];
    let isCut = false;
    for (let end: string | undefined = "+"; end !== undefined && !isCut; ) {
      const part = await readElements(this.bulk, this.reader.key, {
        type: "stream",
        count: step,
        cursor: end,
        isNewestFirst: true,
      });
      const replies = new ReplyReader(part.value);
      for (let left = replies.readArrayLength(); left > 0; left--) {
        const entry = part.value.subarray(replies.at, replies.skip(1));
        this.account(entry.length, 0);
        isCut = entries.length === MAX_ELEMENTS || (entries.length > 0 && this.bytes > MAX_STREAM_BYTES);
        if (isCut) break;
        entries.push(entry);
      }
      end = part.cursor;
    }
    const newest = Buffer.concat([Buffer.from(`*${entries.length}\r\n`), ...entries.reverse()]);
    if (!isCut) return toContent(newest);
    const [first = []] = arrayIn(await this.reader.ask("XRANGE", "-", "+", "COUNT", "1"));
    const total = length ?? numberIn(await this.reader.ask("XLEN"));
    return toContent(Buffer.concat([newest, encodeReply([`${total}`, arrayIn(first)[0] ?? ""])]));
  }

  private account(bytes: number, elements: number): void {
    this.bytes += bytes;
    if (this.bytes > MAX_BYTES || elements > MAX_LENGTH) throw tooLarge();
    if (performance.now() < this.endsAt) return;
    throw new Failure({ code: "tooLarge", what: text("Their values are too large to be read within the timeout.") });
  }
}

/** Bytes that the encoding adds to a string, at least. */
const MIN_FRAMING = 6;

const EXPIRES = Buffer.from("expires");
const DIGEST_BYTES = 32;

const identifyField = (strings: ByteList, at: number): string =>
  strings.size(at) < DIGEST_BYTES
    ? strings.bytes.toString("latin1", strings.start(at), strings.end(at))
    : hash("sha256", strings.at(at), "binary");

const withoutHead = (array: Buffer): Buffer => array.subarray(array.indexOf("\n") + 1);

export const toContent = (value: Buffer): Content =>
  value.length > MAX_ITEM_BYTES ? { digest: hash("sha256", value, "buffer") } : { value };

/** Appends the names of the fields that expire to the value of a hash. */
export const withExpiring = (value: Uint8Array, fields: readonly Buffer[]): Buffer =>
  Buffer.concat(fields.length ? [value, sortEntries(encodeReply(fields), 0, 1)] : [value]);
