// The verdicts for a text that may be anywhere in a cell, as the cell is shown.

import type { SparkExpression } from "../../core/contract/spark";
import { findFixedText } from "../../features/search/cell-text";
import { compileFinders } from "../../features/search/filter";
import type { Pattern } from "../../features/search/literal";
import { type Cell, type TimeType, toComparable } from "./cell-types";
import { and, call, cast, FALSE, isNotNull, isNull, itemOf, matches, member, or, when } from "./expressions";
import { toUtcClock } from "./text-values";
import { any, anyItem, certainly, choose, NEVER, possibly, type Verdict, where } from "./verdict";

export interface TextSearch {
  /** A text that every match contains. */
  readonly part: string;
  /** True if it is a pattern for whole cells, so that a match of a value inside a cell proves nothing. */
  readonly isAnchored?: boolean;
  inText(text: SparkExpression): Verdict;
}

/** The search of a table's filter box. See `matcher`. */
export function searchPattern(input: string): TextSearch {
  const wanted = input.trim().toLowerCase();
  const isAnchored = /[*?]/.test(wanted);
  const like = wanted
    .replace(/[\\%_]/g, "\\$&")
    .replaceAll("*", "%")
    .replaceAll("?", "_");
  const inText = (text: SparkExpression) =>
    certainly(isAnchored ? call("like", call("lower", text), like) : call("contains", call("lower", text), wanted));
  return { part: findFixedText(input), isAnchored, inText };
}

/** A letter or digit behind an escape of JSON or of a URL. */
const ESCAPED_LETTER = String.raw`(\\u00|%)(3\d|[46][1-9a-fA-F]|[57][\daA])`;

/** The search of a query. It also finds a text in other forms, such as Base64, and those cells are in doubt. */
export function searchWords(words: string, matchCase: boolean): TextSearch {
  const fold = (text: SparkExpression) => (matchCase ? text : call("lower", text));
  const wanted = matchCase ? words : words.toLowerCase();
  const piece = wanted.split(/[^a-z\d]/i).reduce((one, other) => (other.length > one.length ? other : one));
  const encoded = [ESCAPED_LETTER, ...compileFinders(words, matchCase).forms.listEncodings().map(formatPattern)].join(
    "|",
  );
  const compact = (text: SparkExpression) => call("regexp_replace", text, String.raw`(?U)[\s\ufeff]`, "");
  const inText = (text: SparkExpression): Verdict => {
    const hasOtherLayout = /[{}[\]:,]/.test(wanted)
      ? call("contains", compact(fold(text)), wanted.replace(/\s/g, ""))
      : FALSE;
    const hasEscapes =
      piece === wanted ? FALSE : and(call("contains", fold(text), piece), matches(text, String.raw`[%+\\]`));
    return any(
      certainly(call("contains", fold(text), wanted)),
      possibly(or(hasOtherLayout, hasEscapes, matches(text, encoded))),
    );
  };
  return { part: words.toLowerCase(), inText };
}

/** A byte of a longer character matches any rest of the text, since Spark's patterns do not see bytes. */
function formatPattern(pattern: Pattern): string {
  const end = pattern.findIndex((bytes) => [...bytes].some((byte) => byte > 0x7f));
  const toClass = (bytes: ReadonlySet<number>) =>
    `[${[...bytes].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("")}]`;
  return pattern
    .slice(0, end < 0 ? undefined : end)
    .map(toClass)
    .join("");
}

/** The verdict for a cell that is not null. */
export function findText(cell: Cell, search: TextSearch): Verdict {
  const { value, type } = toComparable(cell);
  const { part, inText } = search;
  switch (type.kind) {
    case "text":
      return inText(value);
    case "boolean":
      return "true false".includes(part) ? inText(cast(value, "string")) : NEVER;
    case "integer":
      return /^[\d-]*$/.test(part) ? inText(cast(value, "string")) : NEVER;
    case "decimal":
    case "float":
    case "double":
      return findInDigits(cast(value, "string"), search, type.kind !== "decimal");
    case "date":
      return /^[\d+-]*$/.test(part) ? inText(cast(value, "string")) : NEVER;
    case "time":
      return /^[\d+:.tz-]*$/.test(part) ? inText(formatTime(value, type)) : NEVER;
    case "json":
      return findInJson(value, search);
    case "list":
    case "map":
    case "struct":
      return where(isNotNull(value), findInCollection(cell, search));
    default:
      return possibly(isNotNull(value));
  }
}

/** Java writes large and small numbers with an exponent where we write none, and `5.0` where we write `5`. */
function findInDigits(digits: SparkExpression, { part, inText }: TextSearch, isFloating: boolean): Verdict {
  const isNumeric = /^[\de.+-]*$/.test(part);
  const notFinite = /[a-z]/.test(part) && isFloating ? possibly(matches(digits, "NaN|Infinity")) : NEVER;
  if (!isNumeric) return '"-infinity" "nan"'.includes(part) ? notFinite : NEVER;
  const significant = part
    .replace(/e.*/, "")
    .replace(/^[+-]|\./g, "")
    .replace(/^0+|0+$/g, "");
  const mayMatch = or(
    call("contains", call("replace", digits, ".", ""), significant),
    matches(digits, /^[+-]?\d{1,3}$/.test(part) ? String.raw`E(-|\d\d)` : "^$"),
  );
  const plain = isFloating ? call("regexp_replace", digits, String.raw`(?<!^-0)\.0\z`, "") : digits;
  return choose([[matches(digits, String.raw`[EN]|^-0\.0\z`), possibly(mayMatch)]], inText(plain));
}

/** As `isoTime` writes it, with a fraction of 0, 3, 6 or 9 digits. */
function formatTime(value: SparkExpression, { held, zone }: TimeType): SparkExpression {
  const nanos = held === "nanoseconds" ? call("pmod", value, 1_000) : undefined;
  const micros = nanos ? call("div", call("-", value, nanos), 1_000) : call("unix_micros", value);
  const clock = cast(held === "timestamp_ntz" ? value : toUtcClock(micros), "string");
  const fraction = call(
    "substring",
    call("concat", call("regexp_extract", clock, String.raw`\.(\d+)`, 1), "000000"),
    1,
    6,
  );
  const digits = call("concat", ".", fraction, nanos ? call("lpad", cast(nanos, "string"), 3, "0") : "000");
  const seconds = call("replace", call("regexp_replace", clock, String.raw`\.\d+`, ""), " ", "T");
  return call("concat", seconds, call("regexp_replace", digits, String.raw`(\.0{9}|0{6}|0{3})\z`, ""), zone);
}

/** Whether a text may span the names, values and punctuation of a collection's JSON. */
const maySpanValues = ({ part }: TextSearch): boolean => /^$|[{}[\]:,"\\]|^\s|\s$/.test(part);

/** A collection is shown as JSON, so its names and nulls are text too. */
function findInCollection({ value, type }: Cell, search: TextSearch): Verdict {
  if (maySpanValues(search)) return possibly(isNotNull(value));
  const inner = search.isAnchored ? searchPattern(search.part) : search;
  const inValue = (cell: Cell) =>
    any(findText(cell, inner), "null".includes(search.part) ? possibly(isNull(cell.value)) : NEVER);
  const inItems = (list: SparkExpression, item: Cell["type"]) =>
    anyItem(list, inValue({ value: itemOf(list), type: item }));
  const parts: Verdict[] = [];
  if (type.kind === "list") parts.push(inItems(value, type.item));
  if (type.kind === "map") {
    parts.push(inItems(call("map_keys", value), type.key), inItems(call("map_values", value), type.value));
    if (type.key.kind !== "text" && "key value".includes(search.part)) parts.push(possibly(isNotNull(value)));
  }
  for (const [name, field] of type.kind === "struct" ? type.fields : [])
    parts.push(
      inValue({ value: member(value, name), type: field }),
      name.toLowerCase().includes(search.part) ? inner.inText(call("concat", name)) : NEVER,
    );
  return search.isAnchored ? possibly(any(...parts).maybe) : any(...parts);
}

/** Spark drops the zeros at the end of a JSON number, and sorts the names of an object. */
function findInJson(value: SparkExpression, search: TextSearch): Verdict {
  const json = call("to_json", value);
  const isText = call("startswith", json, '"');
  const inner = search.isAnchored ? searchPattern(search.part) : search;
  const found = maySpanValues(search)
    ? possibly(isNotNull(value))
    : inner.inText(when(call("not", call("==", json, "null")), json));
  return choose([[isText, search.inText(cast(value, "string"))]], search.isAnchored ? possibly(found.maybe) : found);
}
