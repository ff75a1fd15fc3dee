import { encodeUtf8 } from "../core/bytes";
import { isRecord } from "../core/collections/is-record";
import type { ValueSource } from "../core/contract/decoding";
import { globber } from "../core/names/matcher";
import { type Text, text } from "../core/text";
import { DecodeError } from "./budget";
import { COMPRESSION_NAMES, type Compression, FORMAT_NAMES, isCompression, SCHEMA_FORMATS } from "./format-names";
import type { TextOptions } from "./table";
import { encodingNamed, isTextFormat, parseStep } from "./text-options";

/** What a rule of `decode` says: `gzip > csv`, `proto/user.proto:shop.User`. */
export interface Chain {
  /** what is undone first, the outermost first */
  readonly packed: readonly Compression[];
  /** absent where the bytes themselves say what was compressed: `gzip` alone */
  readonly format?: string;
  /** the file that the schema is read from, and what is meant of it */
  readonly schema?: { readonly path: string; readonly type?: string };
  /** of `csv` and `jsonl` */
  readonly options?: TextOptions;
}

export const isSchemaFormat = (format: string): boolean => SCHEMA_FORMATS.some((known) => known === format);

const SCHEMA_FILES: Readonly<Record<string, string>> = { avsc: "avro", proto: "protobuf", json: "json-schema" };
const SCHEMA_FILE = /^(.+\.(avsc|proto|json))(?::([\w.]+))?$/i;

/** @throws {DecodeError} that says which part is not understood */
export function parseChain(input: string): Chain {
  // A `>` in the parentheses of options is a delimiter.
  const steps = input.split(/>(?![^(]*\)\s*(?:>|$))/).map((step) => step.trim());
  const encoding = takeEncoding(steps);
  const { format: last, options } = parseStep(steps.pop() ?? "");
  const packed = steps.map((step) => {
    if (isCompression(step)) return step;
    throw new DecodeError(
      text("“{0}” is not a compression codec. Supported codecs: {1}", step, COMPRESSION_NAMES.join(", ")),
    );
  });
  if (options || encoding) return { packed, format: last, options: { ...options, ...(encoding && { encoding }) } };
  if (isCompression(last)) return { packed: [...packed, last] };
  const [, path, extension = "", type] = SCHEMA_FILE.exec(last) ?? [];
  const format = SCHEMA_FILES[extension.toLowerCase()];
  if (path && format) return { packed, format, schema: type ? { path, type } : { path } };
  if (FORMAT_NAMES.includes(last)) return { packed, format: last };
  throw new DecodeError(
    text(
      "“{0}” is neither a format nor a schema file (.avsc, .proto, .json). Known formats: {1}",
      last,
      FORMAT_NAMES.join(", "),
    ),
  );
}

/** Removes the encoding from `gb18030 > csv` or `csv > gb18030`, and returns it. */
function takeEncoding(steps: string[]): string | undefined {
  const [before = "", last = ""] = steps.slice(-2);
  const label = isTextFormat(parseStep(last).format) ? before : isTextFormat(parseStep(before).format) ? last : "";
  const encoding = label ? encodingNamed(label) : undefined;
  if (encoding) steps.splice(steps.lastIndexOf(label), 1);
  return encoding;
}

/** The `decode` of a profile or of the workspace: what things are called, and what they hold. */
export type DecodeRules = Readonly<Record<string, string>>;

export interface Rule {
  readonly pattern: string;
  readonly written: string;
  /** Undefined where it is about something else. "readable": only a key that is no text, since topics are named for their values. */
  matches(source: ValueSource): "yes" | "unlessText" | undefined;
}

/** Where only the keys of a topic are meant, or only its values: `orders*#key`. No topic has such a name. */
const ROLE = /^(.*)#(key|value)$/s;

export function compileRules(rules: DecodeRules): readonly Rule[] {
  return Object.entries(rules).map(([pattern, written]) => {
    const whole = compilePattern(pattern);
    const [, ofRole, role] = ROLE.exec(pattern) ?? [];
    const part = ofRole === undefined ? undefined : compilePattern(ofRole);
    return {
      pattern,
      written,
      matches: (source) => {
        // A topic is named for what its records hold, not for their headers.
        if (source.role === "header") return undefined;
        if (role === source.role && part?.(source.name)) return "yes";
        if (!whole(source.name)) return undefined;
        return source.role === "key" ? "unlessText" : "yes";
      },
    };
  });
}

/** Whether a rule is about the whole of a thing, and not only where it is no text. */
export const hasRule = (rules: readonly Rule[], source: ValueSource): boolean =>
  rules.some(({ matches }) => matches(source) === "yes");

/** Names by SCAN's patterns. In a path, `*` ends at a slash and `**` does not. */
function compilePattern(pattern: string): (name: string) => boolean {
  if (!pattern.startsWith("/")) {
    const matches = globber(encodeUtf8(pattern));
    return (name) => matches(encodeUtf8(name));
  }
  const parts = pattern.split("/").map((part) => (part === "**" ? undefined : globber(encodeUtf8(part))));
  return (path) => {
    const names = path.split("/").map(encodeUtf8);
    // Which beginnings of the pattern match the names so far.
    let reached = [true, ...parts.map(() => false)];
    const skip = () =>
      parts.forEach((part, at) => {
        if (!part && reached[at]) reached[at + 1] = true;
      });
    skip();
    for (const name of names) {
      const next = [false];
      parts.forEach((part, at) => {
        next[at + 1] = part ? Boolean(reached[at]) && part(name) : Boolean(reached[at] || reached[at + 1]);
      });
      reached = next;
      skip();
    }
    return reached.at(-1) === true;
  };
}

/**
 * The rules of a `decode` that are understood; the others are reported.
 * @param report gets `["orders*"]`, and why it is no rule
 */
export function checkRules(raw: unknown, report: (field: string, why: Text) => void): DecodeRules {
  if (raw === undefined) return {};
  if (!isRecord(raw)) {
    report("", text("must be an object like {0}", '{ "orders*": "avro" }'));
    return {};
  }
  const rules = Object.entries(raw).filter((rule): rule is [string, string] => {
    const [pattern, chain] = rule;
    const why = typeof chain === "string" ? checkChain(chain) : text("must be a string");
    if (why) report(`[${JSON.stringify(pattern)}]`, why);
    return why === undefined;
  });
  return Object.fromEntries(rules);
}

function checkChain(chain: string): Text | undefined {
  try {
    parseChain(chain);
    return undefined;
  } catch (error) {
    if (error instanceof DecodeError) return error.why;
    throw error;
  }
}
