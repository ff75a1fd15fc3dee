// Numbers with their nouns, for sentences that have several numbers. A sentence with one number uses `plural`.
import { count, plural, type Text, text } from "../text";

const NOUNS = {
  collections: (n) => plural(n, "1 collection", "{0} collections"),
  directories: (n) => plural(n, "1 directory", "{0} directories"),
  documents: (n) => plural(n, "1 document", "{0} documents"),
  entries: (n) => plural(n, "1 entry", "{0} entries"),
  fields: (n) => plural(n, "1 field", "{0} fields"),
  files: (n) => plural(n, "1 file", "{0} files"),
  groups: (n) => plural(n, "1 group", "{0} groups"),
  indexes: (n) => plural(n, "1 index", "{0} indexes"),
  keys: (n) => plural(n, "1 key", "{0} keys"),
  messages: (n) => plural(n, "1 message", "{0} messages"),
  offsets: (n) => plural(n, "1 offset", "{0} offsets"),
  partitions: (n) => plural(n, "1 partition", "{0} partitions"),
  records: (n) => plural(n, "1 record", "{0} records"),
  topics: (n) => plural(n, "1 topic", "{0} topics"),
  znodes: (n) => plural(n, "1 znode", "{0} znodes"),
} satisfies Record<string, (n: number | bigint) => Text>;

export type Noun = keyof typeof NOUNS;

/** "1 file" or "3 files" */
export const quantity = (amount: number | bigint, noun: Noun): Text => NOUNS[noun](amount);

/** "1 of 3 files", or "3 files" if the part is the whole. */
export function portion<N extends number | bigint>(part: N, whole: N, noun: Noun): Text {
  return part === whole ? quantity(whole, noun) : text("{0} of {1}", count(part), quantity(whole, noun));
}
