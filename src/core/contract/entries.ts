import type { Address } from "../address";
import type { Text } from "../text";
import type { DocumentPart } from "./document";
import type { Edit } from "./edit";
import type { ReadSource } from "./read-source";
import type { SearchFilter } from "./search";

/** Reads the entries of a collection of any size, one bounded step at a time. */
export interface EntrySource {
  /** Rejects with "notFound" if the collection does not exist, and with "unsupported" if the address is no collection. */
  read(collection: Address, request: EntryRequest, signal: AbortSignal): Promise<EntryPage>;
}

export type CollectionType = "hash" | "list" | "set" | "zset" | "stream";

/** A collection of at most this many entries fits one document. Its page sorts and follows it as that does. */
export const MAX_SMALL_ENTRIES = 1_000;

/**
 * As the `part` of an edited address: fields and scores are overwritten even if they have changed since they were
 * read. An element of a list has no name to find it by, so it is always compared.
 */
export const ANY_VERSION = "any";

/**
 * Whether a `part` is that of a list element's `target`. It then names no piece of the document, but pins the document
 * to that element, which may have another index by now.
 */
export const isPin = (part = ""): boolean => /^[\w-]{43}@[\w.-]+$/.test(part);

export interface EntryRequest {
  /** only entries that match; see `matcher` */
  readonly find?: string;
  /** Present if `find` is a condition: it decides which entries match. */
  readonly filter?: SearchFilter;
  /** true: `find` also matches the values of a hash, which are then all read */
  readonly inValues?: boolean;
  /** true: the opposite of the default order, which is highest score, first element and newest entry first */
  readonly reversed?: boolean;
  /** where to begin without `find`; absent: at the first entry */
  readonly start?: EntryStart;
  /** of the previous page, whose request must otherwise be the same */
  readonly cursor?: string;
}

export type EntryStart =
  /** a rank in the requested order, or the index in a list */
  | { readonly position: number }
  | { readonly score: number }
  /** a stream ID, or its milliseconds alone */
  | { readonly id: string };

export interface EntryPage {
  readonly type: CollectionType;
  /** entries of the whole collection; undefined if the user may not ask */
  readonly total: number | undefined;
  /** The bytes that the collection takes in the server's memory; undefined if the user may not ask. */
  readonly memory?: number;
  /** True: the server may have estimated `memory` from some of the entries. */
  readonly isMemorySampled?: boolean;
  /** When the collection expires, in milliseconds since 1970; undefined if the user may not ask. */
  readonly expiresAt?: number | "never";
  readonly rereading?: DocumentPart["rereading"];
  /** An entry may come again on a later page, with the same `id`. */
  readonly entries: readonly Entry[];
  /** the part of the collection that this step has passed, from 0 to 1; an estimate */
  readonly progress?: number;
  /** why entries that match may be missing */
  readonly warning?: Text;
  readonly origin?: ReadSource;
  /** absent on the last page */
  readonly cursor?: string;
  /**
   * The edits of this type. `add` takes the collection as its target, the others `Entry.target`. The answers of `change`
   * are `score`, or `value` and perhaps the `path` of the one JSON field that it replaces. `delete` takes any number of targets.
   */
  readonly edits: {
    readonly add?: Edit;
    readonly change?: Edit;
    readonly delete?: Edit;
    /** True: the profile has to allow editing first. */
    readonly isReadOnly?: boolean;
  };
}

export interface Entry {
  /** short, and unique in its collection */
  readonly id: string;
  /** Changes with the value or the score. */
  readonly version?: string;
  /** a field or a member */
  readonly name?: EntryContent;
  /** of a field, or an element of a list */
  readonly value?: EntryContent;
  /** of a stream entry */
  readonly fields?: readonly (readonly [name: EntryContent, value: EntryContent])[];
  /** the rank in the requested order, or the index in a list */
  readonly position?: number;
  /** The fewest digits that stand for the stored number. */
  readonly score?: string;
  /** of a field with its own time to live: milliseconds since 1970; "unknown" if the user may not read it */
  readonly expiresAt?: number | "unknown";
  /** The address of the entry. Its `part` identifies the content that was read, which an edit must still find. */
  target(): Address;
}

export interface EntryContent {
  /** the exact text, or what the bytes decode to, in one line of JSON */
  readonly text: string;
  /** stored bytes */
  readonly size: number;
  /** absent: `text` is what is stored */
  readonly format?: string;
  /** why it was not fully decoded */
  readonly problem?: Text;
  /** true: `text` is only the beginning, or is empty because the value is too large to be read with others */
  readonly isTruncated?: boolean;
}

export const listContents = ({ name, value, fields = [] }: Entry): readonly (EntryContent | undefined)[] => [
  name,
  value,
  ...fields.flat(),
];
