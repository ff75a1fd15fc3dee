import { Failure } from "../../../core/failure";
import {
  CLOSE_ARRAY,
  COMMA,
  isJsonSpace,
  JsonSplitter,
  OPEN_ARRAY,
  OPEN_OBJECT,
} from "../../../core/json/json-splitter";
import { text } from "../../../core/text";
import type { Call } from "./call";
import type { Client, Params } from "./client";
import { protocolFailure, type ServerName } from "./failures";
import { type FileStatus, integer, member, own, type Path, parseJson, parseStatus, showPath } from "./path";
import { isUnknownOperation } from "./remote";

/** A position in a directory: after `index` entries, the last of which is `name`. */
export interface ListingCursor {
  readonly index: number;
  readonly name: string;
}

/** The position after these entries. */
export function cursorAfter(
  cursor: ListingCursor | undefined,
  entries: readonly FileStatus[],
): ListingCursor | undefined {
  const last = entries.at(-1);
  return last ? { index: (cursor?.index ?? 0) + entries.length, name: last.name } : cursor;
}

/** Whether the NameNode lists one name after another. It compares signed bytes. */
export function isListedAfter(name: string, other: string): boolean {
  const toOrdered = (written: string) => Buffer.from(written).map((byte) => byte ^ 0x80);
  return Buffer.compare(toOrdered(name), toOrdered(other)) > 0;
}

export interface Batch {
  readonly entries: readonly FileStatus[];
  /** number of entries that follow, if the server says so */
  readonly remaining?: number;
  readonly more: boolean;
}

export interface Listing {
  batch(path: Path, after: ListingCursor | undefined, call: Call): Promise<Batch>;
}

/** Entries per request if the server has no pages: then each page reads the listing from its beginning. */
const SCANNED_BATCH = 5_000;

/** Lists directories in the server's own order: by the bytes of the names, those above 0x7f first. */
export class Lister implements Listing {
  /** false if the server does not support LISTSTATUS_BATCH */
  isPaged = true;

  constructor(private readonly client: Client) {}

  async batch(path: Path, after: ListingCursor | undefined, call: Call): Promise<Batch> {
    if (this.isPaged) {
      try {
        return await this.pagedBatch(path, after, call);
      } catch (error) {
        if (!isUnknownOperation(error, "LISTSTATUS_BATCH")) throw error;
        this.isPaged = false;
      }
    }
    return this.scannedBatch(path, after, call);
  }

  private async pagedBatch(path: Path, after: ListingCursor | undefined, call: Call): Promise<Batch> {
    const params: Params = after ? { startAfter: after.name } : {};
    const json = await this.client.json("LISTSTATUS_BATCH", path, params, call);
    const listing = member(json, "DirectoryListing");
    const list = own(member(member(listing, "partialListing"), "FileStatuses"), "FileStatus");
    const remaining = Number(integer(own(listing, "remainingEntries")) ?? -1);
    if (!Array.isArray(list) || remaining < 0) throw this.malformed();
    const entries = list.map((entry) => this.entry(entry, path));
    // A gateway that ignores the position would return the same rows forever.
    const again = after !== undefined && entries.some(({ name }) => name === after.name);
    if (again || (remaining > 0 && entries.length === 0)) throw this.malformed();
    return { entries, remaining, more: remaining > 0 };
  }

  private async scannedBatch(path: Path, after: ListingCursor | undefined, call: Call): Promise<Batch> {
    const batch = await this.scan(path, after && ((_, previous) => previous === after.name), call);
    // The entry no longer exists, and others have moved up: continue where it would be.
    return (
      batch ??
      (await this.scan(path, after && ((name) => isListedAfter(name, after.name)), call)) ?? {
        entries: [],
        more: false,
      }
    );
  }

  /** Undefined if `isFirst` never returned true. */
  private scan(path: Path, isFirst: IsFirst | undefined, call: Call): Promise<Batch | undefined> {
    return this.client.ask({ method: "GET", operation: "LISTSTATUS", path }, call, async (message, server) => {
      const scanner = new StatusScanner();
      const entries: FileStatus[] = [];
      let begun = isFirst === undefined;
      let previous: string | undefined;
      try {
        for await (const chunk of message as AsyncIterable<Buffer>) {
          for (const source of scanner.push(chunk)) {
            const entry = this.entry(parseJson(source), path);
            begun ||= isFirst?.(entry.name, previous) === true;
            if (begun) entries.push(entry);
            previous = entry.name;
          }
          if (entries.length > SCANNED_BATCH) return { entries: entries.slice(0, SCANNED_BATCH), more: true };
        }
      } catch (error) {
        if (error instanceof NotAListing || error instanceof SyntaxError) throw this.malformed(server);
        throw error;
      }
      if (!scanner.complete) throw this.malformed(server);
      return begun ? { entries, more: false } : undefined;
    });
  }

  private entry(json: unknown, path: Path): FileStatus {
    const status = parseStatus(json);
    if (!status) throw this.malformed();
    if (status.name === "")
      throw new Failure({ code: "invalid", what: text("{0} is not a directory.", showPath(path)) });
    return status;
  }

  private malformed(server?: ServerName): Failure {
    return protocolFailure(server ?? this.client.server, text("It is not a listing."));
  }
}

/** Whether a batch begins with an entry, given its name and that of the one before. */
type IsFirst = (name: string, previous: string | undefined) => boolean;

/** largest entry in bytes; a name has at most 8,000 */
const MAX_ENTRY_BYTES = 1024 * 1024;

/** Thrown by `push` if the bytes are not a listing. */
export class NotAListing extends Error {}

/**
 * Splits the answer of LISTSTATUS, `{"FileStatuses":{"FileStatus":[{…},{…}]}}`, into the JSON of its entries while it
 * arrives. So a directory of any size needs little memory, and reading can stop in the middle.
 */
export class StatusScanner {
  private readonly envelope = new JsonSplitter();
  private readonly splitter = new JsonSplitter();
  private inList = false;
  private ended = false;
  /** the beginning of an entry that is not complete yet */
  private pieces: Uint8Array[] = [];
  private pending = 0;

  /** True if the list of entries was closed, so that nothing is missing. */
  get complete(): boolean {
    return this.ended;
  }

  /** Returns the entries that these bytes complete. */
  push(chunk: Buffer): string[] {
    const entries: string[] = [];
    for (let at = this.inList ? 0 : this.findList(chunk); at < chunk.length && !this.ended;) {
      const byte = chunk[at];
      if (this.pending || byte === OPEN_OBJECT) {
        const end = this.splitter.findEnd(chunk, at);
        if (end < 0) this.keep(chunk.subarray(at));
        else entries.push(this.entry(chunk.subarray(at, end)));
        at = end < 0 ? chunk.length : end;
      } else if (byte === CLOSE_ARRAY) this.ended = true;
      else if (byte === COMMA || isJsonSpace(byte)) at++;
      else throw new NotAListing();
    }
    return entries;
  }

  /** The offset after the first `[` outside a string, or the length of the chunk. */
  private findList(chunk: Buffer): number {
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at];
      if (byte === OPEN_ARRAY && !this.envelope.isInString) {
        this.inList = true;
        return at + 1;
      }
      if (!this.envelope.isNested && byte !== OPEN_OBJECT && !isJsonSpace(byte)) throw new NotAListing();
      this.envelope.findEnd(chunk, at, at + 1);
    }
    return chunk.length;
  }

  private entry(end: Buffer): string {
    if (!this.pending) return end.toString();
    const whole = Buffer.concat([...this.pieces, end]);
    this.pieces = [];
    this.pending = 0;
    return whole.toString();
  }

  private keep(piece: Uint8Array): void {
    this.pieces.push(piece);
    this.pending += piece.length;
    if (this.pending > MAX_ENTRY_BYTES) throw new NotAListing();
  }
}
