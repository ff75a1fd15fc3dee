import type { ImportFormat } from "../contract/transfer";
import { type Text, text } from "../text";

/** The titles of the formats. Each completes the sentence "The file is read as …". */
export const FORMAT_TITLES: Readonly<Record<ImportFormat, Text>> = {
  export: text("the lines of an export"),
  commands: text("commands for redis-cli"),
  documents: text("documents in Extended JSON, as from mongoexport"),
  kcat: text("the output of kcat -J"),
  lines: text("one value per line"),
  values: text("JSON values, of which strings and Base64 are unwrapped"),
  json: text("JSON values that stay JSON"),
  records: text("a records file, with keys, headers and placeholders"),
};

const BY_SYSTEM: Readonly<Record<string, readonly ImportFormat[]>> = {
  redis: ["commands", "export"],
  kafka: ["lines", "json", "values", "kcat", "records"],
  mongodb: ["documents", "export"],
};

/** The ways in which a system can read a file that lacks the first and last line of an export. */
export const listImportFormats = (system: string): readonly ImportFormat[] => BY_SYSTEM[system] ?? [];

export const isImportFormat = (name: string): name is ImportFormat => Object.hasOwn(FORMAT_TITLES, name);
