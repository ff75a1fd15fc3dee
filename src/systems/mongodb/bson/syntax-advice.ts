// Says what to write instead of text that the parser cannot read. It is asked only after an error, so a wrong guess
// here can give poor advice, but never a wrong result.
import { findNearestName } from "../../../core/names/nearest-name";
import { type Message, text } from "../../../core/text";
import { calls } from "./types";

/** Advice is chosen by this many characters. */
const MAX_LENGTH = 200;

type Advice = readonly [found: RegExp, explain: (match: RegExpExecArray) => Message];

const instead =
  (form: string) =>
  ([found]: RegExpExecArray): Message =>
    text("write “{0}” instead of “{1}”", form, found);

export const CALCULATION = text(
  "JavaScript is not run: write the resulting value, or a time such as {0}",
  'new Date(Date.now() - 24*60*60*1000), ISODate("2026-03-04")',
);

const LIST = text("a document is written {0}, and a list {1}", "{ name: value }", "[1, 2]");

const OPERATORS = { ">=": "$gte", "<=": "$lte", "!=": "$ne", "<>": "$ne", ">": "$gt", "<": "$lt" };

const ANYWHERE: readonly Advice[] = [
  [/^(?:\.{3}|…)/, ([dots]) => text("{0} stands for a part that was left out: put that part in its place", dots)],
  [/^;?\s*$/, () => text("the text ends before all brackets are closed")],
  [/^\/\*/, () => text("{0} is missing", "*/")],
  [/^\\"/, instead('"')],
  [/^(?:=>|=+)/, instead(":")],
  [/^&&/, instead(",")],
  [/^\|\|/, instead("{ $or: [{ … }, { … }] }")],
];

const COMPARISONS = Object.entries(OPERATORS).map(
  ([sign, operator]): Advice => [
    new RegExp(`^${sign}`),
    () => text("a comparison is written {0}", `{ total: { ${operator}: 5 } }`),
  ],
);

/** Values as Node, Python, Ruby, Go and Java print them, and common slips. */
const VALUES: readonly Advice[] = [
  [
    /^(?:Object|Array|ObjectId|Circular[ *\d]*)\]/,
    ([name]) => text("{0} stands for a part that was left out: put that part in its place", `[${name}`),
  ],
  [/^(?:None|nil|NULL|Null)\b|^<nil>/, instead("null")],
  [/^(?:True|TRUE)\b/, instead("true")],
  [/^(?:False|FALSE)\b/, instead("false")],
  [/^[\da-f]{24}\b/i, (match) => instead(`ObjectId("${match[0]}")`)(match)],
  [/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i, (match) => instead(`UUID("${match[0]}")`)(match)],
  [
    /^\d{4}-\d\d-\d\d(?:[T ]\d[\d:.]+(?: ?(?:Z|UTC|[+-][\d:]+))?)?/,
    (match) => instead(`ISODate("${match[0]}")`)(match),
  ],
  [/^(?:new )?(?:[\w.:]+[.:]ObjectI[dD]\w*|ObjectId\.(?:create)?[fF]romHex\w*)/, instead("ObjectId")],
  [/^datetime\b[\w.]*(?=\()/, instead('ISODate("2026-03-04T10:30:00Z")')],
  [/^(?:re\.compile|Regex|Pattern\.compile)(?=\()/, instead("/pattern/i")],
  [
    /^(?:<Buffer|<BSON::Binary|b(?=["'])|(?:new )?(?:Binary|Buffer\.from|HexData)(?=\())/,
    instead('BinData(0, "Base64")'),
  ],
  [/^new Date\b(?!\s*\()/, instead("new Date()")],
  [/^Int64(?=\()/, instead("NumberLong")],
  [/^Decimal(?=\()/, instead("NumberDecimal")],
  [/^ClientSession\b/, () => text("remove the option {0}", "session")],
  [/^[\w$]+(?=\s*:(?![:/]))(?<!^\d+)/, (match) => instead(`{ ${match[0]}: … }`)(match)],
  [/^\$+[\w.]+/, (match) => instead(`"${match[0]}"`)(match)],
  [/^(?:\?\w*|%[sdv]|\$\{\w*\}?)/, ([found]) => text("{0} is a placeholder: put the value in its place", found)],
  [/^\(\s*(?:["']|[\d.]+\s*,)/, () => text("write “{0}” instead of “{1}”", "[…]", "(…)")],
  [/^(?:[(`]|function\b|\w+\s*=>|\w+(?:\.\w+)+\()/, () => CALCULATION],
  [
    /^(?:new\s+)?(\w+)\s*\(/,
    ([, name = ""]) => {
      const nearest = findNearestName(name, calls.keys());
      return nearest ? text("write “{0}” instead of “{1}”", nearest, name) : CALCULATION;
    },
  ],
  [/^-?\d+(?:_\d+)+\b/, (match) => instead(match[0].replaceAll("_", ""))(match)],
  [/^0(?:x[\da-f]+|o[0-7]+|b[01]+)\b/i, (match) => instead(`${BigInt(match[0])}`)(match)],
  [/^\d[\w.]*/, ([found]) => text("{0} is not a decimal number: strings need quotes", found)],
];

/** By what the parser has expected at the position. */
const ADVICE = {
  value: [...ANYWHERE, ...VALUES, ...COMPARISONS],
  name: [...ANYWHERE, [/^\{/, () => LIST], [/^:(\w+)\s*=>/, (match) => instead(`${match[1]}:`)(match)]],
  colon: [
    ...ANYWHERE,
    ...COMPARISONS,
    [/^[,}]/, () => LIST],
    [/^\w+\s*:/, () => text("a field name with “{0}” needs quotes", " ")],
    [/^[.-][\p{L}\d$_]/u, ([found]) => text("a field name with “{0}” needs quotes", found.charAt(0))],
  ],
  comma: [
    ...ANYWHERE,
    [/^(?:[-+*/%]|\.\w)/, () => CALCULATION],
    [/^:/, () => LIST],
    [/^\p{L}[\p{L} ]*(["'])/u, ([, quote]) => text("a quote inside a string is written {0}", `\\${quote}`)],
  ],
} satisfies Record<string, readonly Advice[]>;

export type Expected = keyof typeof ADVICE;

/** Undefined if the text at this position is no known form. */
export function findAdvice(expected: Expected, input: string, at: number): Message | undefined {
  const rest = input.slice(at, at + MAX_LENGTH);
  for (const [found, explain] of ADVICE[expected]) {
    const match = found.exec(rest);
    if (match) return explain(match);
  }
  return undefined;
}
