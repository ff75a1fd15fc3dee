import type { SearchUnit } from "../../../../../core/contract/place-page";
import { plural, type Text, text } from "../../../../../core/text";

interface UnitWords {
  count(number: number): Text;
  readonly noMatch: Text;
}

const WORDS: Readonly<Record<SearchUnit | "matches", UnitWords>> = {
  records: { count: (n) => plural(n, "1 record", "{0} records"), noMatch: text("No record matches.") },
  keys: { count: (n) => plural(n, "1 key", "{0} keys"), noMatch: text("No key matches.") },
  files: { count: (n) => plural(n, "1 file", "{0} files"), noMatch: text("No file matches.") },
  messages: { count: (n) => plural(n, "1 message", "{0} messages"), noMatch: text("No message matches.") },
  commands: { count: (n) => plural(n, "1 command", "{0} commands"), noMatch: text("No command matches.") },
  documents: { count: (n) => plural(n, "1 document", "{0} documents"), noMatch: text("No document matches.") },
  rows: { count: (n) => plural(n, "1 row", "{0} rows"), noMatch: text("No row matches.") },
  znodes: { count: (n) => plural(n, "1 znode", "{0} znodes"), noMatch: text("No znode matches.") },
  matches: { count: (n) => plural(n, "1 match", "{0} matches"), noMatch: text("Nothing matches.") },
};

/** The system's word for what a search finds. Without one, as in a search of several systems, they are matches. */
export const getUnitWords = (unit: SearchUnit | undefined): UnitWords => WORDS[unit ?? "matches"];
