import type { CollectionType } from "../contract/entries";
import { plural, type Text, text } from "../text";

/** The name of each type and of its entries, which its page and its document share. */
export const COLLECTION_WORDS: Readonly<Record<CollectionType, { readonly name: Text; count(length: number): Text }>> =
  {
    hash: { name: text("Hash"), count: (length) => plural(length, "1 field", "{0} fields") },
    list: { name: text("List"), count: (length) => plural(length, "1 element", "{0} elements") },
    set: { name: text("Set"), count: (length) => plural(length, "1 member", "{0} members") },
    zset: { name: text("Sorted Set"), count: (length) => plural(length, "1 member", "{0} members") },
    stream: { name: text("Stream"), count: (length) => plural(length, "1 entry", "{0} entries") },
  };
