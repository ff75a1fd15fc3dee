import { text } from "../core/text";
import { DecodeError } from "./budget";
import type { TextOptions } from "./table";

/** The options of text tables as rules write them: `csv(delimiter=semicolon, header=3, encoding=gb18030)`. */

export const OPTION_NAMES = ["delimiter", "quote", "escape", "header", "encoding", "decimal"] as const;
export type OptionName = (typeof OPTION_NAMES)[number];

export const isTextFormat = (format: string | undefined): boolean => format === "csv" || format === "jsonl";

const DELIMITERS = new Map(Object.entries({ comma: ",", semicolon: ";", tab: "\t", pipe: "|", space: " " }));
const QUOTES = new Map(Object.entries({ double: '"', single: "'", none: "" }));

const EXAMPLES: Readonly<Record<OptionName, string>> = {
  delimiter: "comma, semicolon, tab, pipe, space, \\x01, '::'",
  quote: "double, single, none",
  escape: "double, backslash, php",
  header: "1, 2, none",
  encoding: "utf-8, gb18030, windows-1252, utf-16le",
  decimal: "point, comma",
};

/** The canonical name of an encoding that tables can have; undefined for any other label. */
export function encodingNamed(label: string): string | undefined {
  if (/^utf-32[lb]e$/i.test(label)) return label.toLowerCase();
  try {
    const { encoding } = new TextDecoder(label);
    // ISO-2022-JP is stateful, so it cannot be decoded from the middle of a file.
    if (encoding === "iso-2022-jp") return undefined;
    return encoding === "gbk" ? "gb18030" : encoding;
  } catch {
    return undefined;
  }
}

/** Splits a step of a chain into its format and options. Throws a `DecodeError` that names an invalid option. */
export function parseStep(step: string): { readonly format: string; readonly options?: TextOptions } {
  const [, format, list] = /^(csv|jsonl)\s*\((.*)\)$/s.exec(step) ?? [];
  if (format === undefined || list === undefined) return { format: step };
  const names: readonly OptionName[] = format === "csv" ? OPTION_NAMES : ["encoding"];
  const options: TextOptions = {};
  for (let rest = list.trim(); rest !== "";) {
    const [all = rest, written = rest, single, double, bare = ""] = OPTION.exec(rest) ?? [];
    const name = names.find((known) => known === written);
    if (!name)
      throw new DecodeError(text("“{0}” is not an option of {1}. Options: {2}", written, format, names.join(", ")));
    Object.assign(options, parseOption(name, single ?? double ?? bare));
    rest = rest.slice(all.length);
  }
  return { format, options };
}

const OPTION = /^(\w+) *= *(?:'([^']*)'|"([^"]*)"|(,|[^, ]*)) *(?:, *|$)/;

/** Parses the value of one option. If it is invalid, a `DecodeError` gives examples of valid ones. */
export function parseOption(name: OptionName, value: string): TextOptions {
  const option = PARSERS[name](value);
  if (option) return option;
  throw new DecodeError(text("“{0}” is not a valid value for {1}. Examples: {2}", value, name, EXAMPLES[name]));
}

const PARSERS: Readonly<Record<OptionName, (value: string) => TextOptions | undefined>> = {
  delimiter: (value) => {
    const delimiter = DELIMITERS.get(value) ?? unescaped(value);
    // A word is more likely a misspelled name than a delimiter.
    return /^[^\r\n"]{1,8}$/.test(delimiter) && !/^[a-z]{2,}$/i.test(delimiter) ? { delimiter } : undefined;
  },
  quote: (value) => {
    const quote = QUOTES.get(value) ?? unescaped(value);
    return /^["'`~^$%*]?$/.test(quote) ? { quote } : undefined;
  },
  escape: (value) => {
    if (value === "backslash" || value === "\\") return { escaping: "backslash" };
    if (value === "php") return { escaping: "php" };
    return value === "double" || value === '"' ? { escaping: "double" } : undefined;
  },
  header: (value) => {
    if (value === "none" || value === "false") return { hasHeader: false };
    if (value === "true") return { hasHeader: true };
    // 0 is refused: it is the first line in pandas, and "no header" elsewhere.
    return /^[1-9]\d{0,5}$/.test(value) ? { hasHeader: true, headerLine: Number(value) } : undefined;
  },
  encoding: (value) => {
    const encoding = encodingNamed(value);
    return encoding === undefined ? undefined : { encoding };
  },
  decimal: (value) => {
    if (value === "comma" || value === ",") return { decimal: "comma" };
    return value === "point" || value === "dot" || value === "." ? { decimal: "point" } : undefined;
  },
};

const unescaped = (value: string): string =>
  value.replace(/\\(t|x[\da-f]{2}|u[\da-f]{4}|0[0-7]{2})/gi, (_, code: string) =>
    code.length === 1 ? "\t" : String.fromCharCode(Number.parseInt(code.slice(1), code[0] === "0" ? 8 : 16)),
  );

const spelled = (value: string, names: ReadonlyMap<string, string>): string =>
  [...names].find(([, meaning]) => meaning === value)?.[0] ??
  value.replace(/[\p{Cc} ,'"()>\\]/gu, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`);

export type OptionValues = Readonly<Partial<Record<OptionName, string>>>;

/** The options that are set, as `parseOption` takes them. */
export const optionValues = (options: TextOptions): OptionValues => ({
  delimiter: options.delimiter === undefined ? undefined : spelled(options.delimiter, DELIMITERS),
  quote: options.quote === undefined ? undefined : spelled(options.quote, QUOTES),
  escape: options.escaping,
  header: options.hasHeader === false ? "none" : (options.headerLine ?? options.hasHeader)?.toString(),
  encoding: options.encoding,
  decimal: options.decimal,
});

/** The inverse of `parseStep`. */
export function formatStep(format: string, values: OptionValues): string {
  const list = OPTION_NAMES.flatMap((name) => (values[name] === undefined ? [] : `${name}=${values[name]}`));
  return list.length > 0 ? `${format}(${list.join(", ")})` : format;
}

/** The format to type for a change of the chosen options. */
export const suggestCsv = (chosen: TextOptions, change: OptionValues): string =>
  formatStep("csv", { ...optionValues(chosen), ...change });
