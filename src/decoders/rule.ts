import { encodeUtf8 } from "../core/bytes";
import { isRecord } from "../core/collections/is-record";
import type { ValueSource } from "../core/contract/decoding";
import { globber } from "../core/names/matcher";
import { type Text, text } from "../core/text";
import { DecodeError } from "./budget";
import { COMPRESSION_NAMES, type Compression, FORMAT_NAMES, isCompression, SCHEMA_FORMATS } from "./format-names";
import type { TextOptions } from "./table";
import { encodingNamed, isTextFormat, parseStep } from "./text-options";

/** The parsed format of a rule in `decode`, such as `gzip > csv` or `proto/user.proto:shop.User`. */
export interface Chain {
  /** The compressions to undo first, beginning with the outermost. */
  readonly packed: readonly Compression[];
  /** The format of the content. It is absent if the rule names only a compression, and the content is detected. */
  readonly format?: string;
  /** The file that the schema is read from, and the type to use in it. */
  readonly schema?: { readonly path: string; readonly type?: string };
  /** The options of `csv` and `jsonl`. */
  readonly options?: TextOptions;
}

export const isSchemaFormat = (format: string): boolean => SCHEMA_FORMATS.some((known) => known === format);

const SCHEMA_FILES: Readonly<Record<string, string>> = { avsc: "avro", proto: "protobuf", json: "json-schema" };
const SCHEMA_FILE = /^(.+\.(avsc|proto|json))(?::([\w.]+))?$/i;

/** Parses the format of a rule. Throws a `DecodeError` that names the invalid part. */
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

/** The `decode` setting of a profile or the workspace, which maps patterns of names to formats. */
export type DecodeRules = Readonly<Record<string, string>>;

export interface Rule {
  readonly pattern: string;
  readonly written: string;
  /**
   * Whether the rule applies to a key or value; undefined if it does not. With "unlessText", it applies to a key only
   * if that is not text, since a topic's rule is meant for its values.
   */
  matches(source: ValueSource): "yes" | "unlessText" | undefined;
}

/** The suffix that limits a rule to the keys or the values of a topic: `orders*#key`. No topic has such a name. */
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

/** Whether a rule applies to a key or value even if that is text. */
export const hasRule = (rules: readonly Rule[], source: ValueSource): boolean =>
  rules.some(({ matches }) => matches(source) === "yes");

/** Compiles a pattern of names, which has the syntax of Redis' SCAN. In a path, `*` ends at a slash and `**` does not. */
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
 * Returns the valid rules of a `decode` setting.
 * @param report Gets the field of each invalid rule, such as `["orders*"]`, and the reason.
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
