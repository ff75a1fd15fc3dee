// Finds the string at a position in a line of any language. It knows no grammar, only what most languages share.
import { MAX_NAME_LENGTH } from "../known-names";

/** The longest line that is scanned. Longer ones are minified or generated. */
export const MAX_LINE_LENGTH = 2_000;

/** A name as code writes it. */
export interface WrittenName {
  readonly text: string;
  /**
   * The text around the name's placeholders, such as `["lock:", ""]` for `lock:%s`. A name without any has one part.
   */
  readonly parts: readonly string[];
}

export interface Literal extends WrittenName {
  /** The offsets of the literal in its line, without the quotes. */
  readonly start: number;
  readonly end: number;
}

/** The syntax of a line. In "yaml" and "properties", which includes `.env` and `.ini`, values need no quotes. */
export type Syntax = "code" | "yaml" | "properties";

/** Matches `${id}`, `#{id}`, `{id}`, `{{id}}`, `\(id)`, `$id`, `%s`, `%05d`, `%(id)s`, `%1$s` and `*`. */
const PLACEHOLDER =
  /[$#]?\{\{?[^{}]*\}\}?|\\\([^()]*\)|\$[A-Za-z_]\w*|%(?:\(\w+\)|\d+\$)?[-+0#]?\d*(?:\.\d+)?l{0,2}[sdvfxqiu]|\*/;

/** Letters that may stand directly before a quote: `f'…'`, `rb'…'`. After others, it is an apostrophe. */
const STRING_PREFIX = /(?:^|\W)(?:[bfru]{1,2}|[LNE])$/i;

export function parseWrittenName(text: string, isContinued = false): WrittenName {
  const parts = text.split(PLACEHOLDER);
  return { text, parts: isContinued && parts.at(-1) ? [...parts, ""] : parts };
}

/**
 * Finds the literal that includes a position, or has a quote there. Returns undefined if it is empty or too long for a
 * name.
 */
export function findLiteral(line: string, position: number, syntax: Syntax): Literal | undefined {
  if (line.length > MAX_LINE_LENGTH) return undefined;
  const found = findQuoted(line, position) ?? (syntax === "code" ? undefined : findUnquoted(line, position, syntax));
  return found?.text && found.text.length <= MAX_NAME_LENGTH ? found : undefined;
}

/** Matches what stands between a constant's name and its string: a type, and `=`, `:=`, `:`, `=>`, `(` or `,`. */
const BEFORE_STRING = /^["'`]?(?:(?:\s*:\s*|\s+)[\w&' .[\]<>]+?)??\s*(?::=|=>?|[:(,])\s*(?:[bru]{1,2}|@)?(?=["'`])/i;
/** Matches what may follow a string that is the whole value. */
const AFTER_STRING = /^\s*(?:$|[,;)}]|\/[/*]|#|as const|\.freeze)/;

/** Finds the string that a line assigns to the name at `start`. Undefined if the value is computed. */
export function findAssignedLiteral(line: string, start: number): Literal | undefined {
  if (line.length > MAX_LINE_LENGTH) return undefined;
  const end = start + (/^["'`]?[\p{L}\d_$]+/u.exec(line.slice(start))?.[0].length ?? 0);
  const between = BEFORE_STRING.exec(line.slice(end))?.[0];
  const found = between === undefined ? undefined : findLiteral(line, end + between.length, "code");
  const isWhole = found && found.start > end && AFTER_STRING.test(line.slice(found.end + 1));
  return isWhole ? found : undefined;
}

function findQuoted(line: string, position: number): Literal | undefined {
  for (let open = 0; open <= position && open < line.length; open++) {
    const close = isOpeningQuote(line, open) ? findClosingQuote(line, open) : undefined;
    if (close === undefined) continue;
    if (position <= close) {
      const text = line.slice(open + 1, close).replace(/\\(["'`\\/])/g, "$1");
      const isContinued = /^\s*(?:\+|\.\.|\. ?\$)/.test(line.slice(close + 1));
      return { ...parseWrittenName(text, isContinued), start: open + 1, end: close };
    }
    open = close;
  }
  return undefined;
}

function isOpeningQuote(line: string, at: number): boolean {
  if (line[at] !== "'") return line[at] === '"' || line[at] === "`";
  const before = line.slice(Math.max(0, at - 3), at);
  return !/\w$/.test(before) || STRING_PREFIX.test(before);
}

function findClosingQuote(line: string, open: number): number | undefined {
  for (let at = open + 1; at < line.length; at++) {
    if (line[at] === "\\") at++;
    else if (line[at] === line[open]) return at;
  }
  return undefined;
}

/** What stands before a value. Lists in Compose files have entries such as `- TOPIC=orders`. */
const BEFORE_VALUE = {
  yaml: /^\s*(?:-\s+)*(?:[^\s#]+:\s+)?(?:[A-Z_][A-Z\d_]*=)?/,
  properties: /^\s*(?:export\s+)?[\w.[\]-]+\s*[=:]/,
};

function findUnquoted(line: string, position: number, syntax: keyof typeof BEFORE_VALUE): Literal | undefined {
  const before = BEFORE_VALUE[syntax].exec(line)?.[0] ?? "";
  const values = line.slice(before.length).replace(/(?:^|\s)#.*/, "");
  // `- name:` begins a map.
  if (!before.trim() || (syntax === "yaml" && values.trimEnd().endsWith(":"))) return undefined;
  for (const { 0: value, index } of values.matchAll(/[^\s,[\]][^,[\]]*/g)) {
    const text = value.trimEnd();
    const start = before.length + index;
    const end = start + text.length;
    if (start <= position && position <= end) return { ...parseWrittenName(text), start, end };
  }
  return undefined;
}
