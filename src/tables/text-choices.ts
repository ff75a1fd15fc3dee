import { count, type Text, text, verbatim } from "../core/text";
import { isCompression } from "../decoders/format-names";
import type { Table } from "../decoders/table";
import { formatStep, OPTION_NAMES, type OptionName, type OptionValues, optionValues } from "../decoders/text-options";

/** The options of a text table as the Data view shows and offers them. Values are spelled as in rules. */

export const OPTION_TITLES: Readonly<Record<OptionName, Text>> = {
  delimiter: text("Delimiter"),
  quote: text("Quote"),
  escape: text("Escape"),
  header: text("Header Row"),
  encoding: text("Encoding"),
  decimal: text("Numbers"),
};

const NONE = text("None");
const ENCODINGS = [
  ...["utf-8", "utf-16le", "utf-16be", "gb18030", "big5", "shift_jis", "euc-jp", "euc-kr"],
  ...["windows-1252", "windows-1250", "windows-1251", "iso-8859-2", "macintosh"],
];

const VALUE_TITLES: Readonly<Record<OptionName, Readonly<Record<string, Text>>>> = {
  delimiter: {
    comma: text("Comma"),
    semicolon: text("Semicolon"),
    tab: text("Tab"),
    pipe: text("Pipe"),
    space: text("Space"),
    "\\x01": verbatim("\\x01 (Hive)"),
  },
  quote: { double: text("Double Quote"), single: text("Single Quote"), none: NONE },
  escape: { double: text("Doubled Quote"), backslash: text("Backslash") },
  header: { none: NONE },
  decimal: { point: verbatim("1,234.5"), comma: verbatim("1.234,5") },
  encoding: Object.fromEntries(ENCODINGS.map((name) => [name, verbatim(name.toUpperCase())])),
};

export function valueTitle(name: OptionName, value: string): Text {
  return VALUE_TITLES[name][value] ?? (name === "header" ? text("Line {0}", count(Number(value))) : verbatim(value));
}

export interface ShownOption {
  readonly name: OptionName;
  readonly value: Text;
  /** True if the user chose the value, and false if it was detected. */
  readonly isChosen: boolean;
}

const isCsv = ({ format }: Table): boolean => format.includes("csv");

/** How the table was read; empty unless it is text. */
export function shownOptions(table: Table): readonly ShownOption[] {
  const { textOptions } = table;
  if (!textOptions?.detected) return [];
  const chosen = optionValues(textOptions);
  const used = optionValues(textOptions.detected);
  const openEscape = used.quote === "none" ? NONE : valueTitle("escape", "double");
  return OPTION_NAMES.filter((name) => isCsv(table) || name === "encoding").map((name) => ({
    name,
    value: used[name] === undefined ? openEscape : valueTitle(name, used[name]),
    isChosen: chosen[name] !== undefined,
  }));
}

export function offeredValues({ textOptions }: Table, name: OptionName) {
  const lines = (name === "header" && textOptions?.detected?.lines) || [];
  return [
    ...Object.keys(VALUE_TITLES[name]).map((value) => ({ value, preview: "" })),
    ...lines.map((preview, at) => ({ value: `${at + 1}`, preview })).filter(({ preview }) => preview !== ""),
  ];
}

/** The table's format and chosen options as a rule writes them. An undefined value in `change` is detected again. */
export function chainWith(table: Table, change: OptionValues = {}): string {
  // The files of a directory may differ in their compression.
  const packed = isDirectory(table) ? [] : table.format.filter(isCompression);
  const values = { ...optionValues(table.textOptions ?? {}), ...change };
  return [...packed, formatStep(isCsv(table) ? "csv" : "jsonl", values)].join(" > ");
}

export const isDirectory = ({ format }: Table): boolean => format[0] === "directory";
