// What languages print when a value is missing, or was turned into text without a serializer.
import { type Text, text } from "../../core/text";

export interface Placeholder {
  /**
   * - "missing": no program means it, such as `undefined`; "object": likewise, for an object, such as `[object Object]`.
   * - "null": it may be meant, such as `None`.
   * - "template": a variable that was not filled in; "braces": that, or a hash tag of Redis.
   */
  readonly kind: (typeof PATTERNS)[number][0];
  readonly token: string;
  /** The index of the token in the text. */
  readonly at: number;
}

const PATTERNS = [
  [
    "missing",
    /\[object (?:Promise|Undefined)\]|<nil>|<no value>|%![a-z]\([^)]*\)|<coroutine object [^>]*>|Invalid Date/,
  ],
  // A word that follows makes it part of a slug: `undefined-behavior`.
  ["missing", /(?<![A-Za-z])(?:undefined|(?<!\w{3}\d)NaN)+(?![A-Za-z]|\d+[A-Za-z]|-[a-z])/],
  ["missing", /(?<![A-Za-z\d'])b'[^']*'|\bOptional(?:\[[^\]]*\]|\.empty)|\b0xc000[\da-f]{6}\b/],
  [
    "object",
    /\[object \w+\]|<[\w.<> ]{1,100} at 0x[\da-fA-F]+>|<built-in function \w+>|<bound method |#<[A-Z][\w:]*:0x/,
  ],
  [
    "object",
    /(?:\[[BCIJ]|\b[A-Z][a-z][\w$]{0,60};?)@(?=\d*[a-f])[\da-f]{6,8}(?![\w.-])|^System\.(?:\w+\[\]$|[\w.]+`\d\[[\w.,]+\]$)/,
  ],
  ["template", /[$#]\{[A-Za-z_][\w.]*\}|\{\{ ?[A-Za-z_.][\w.]* ?\}\}|(?<![A-Za-z\d%])%[sdv](?![A-Za-z\d%])/],
  ["null", /(?<![A-Za-z\d])(?:None|null)(?![A-Za-z\d]|[-_][A-Za-z])|^(?:nil|nan|NaT|-?Infinity)$/],
  ["braces", /\{[a-z_][A-Za-z_.'[\]]*\}/],
] as const;

/** A quick test that most texts fail. */
const SUSPECT = /[[<%{'`]|undefined|N[ao][NTn]|n(?:ull|il|an)|In[vf]|Optional|0xc0|@[\da-f]{6}/;
/** Longer texts are prose or documents, which may mention anything. */
const MAX_LENGTH = 300;

export function findPlaceholder(content: string): Placeholder | undefined {
  if (content.length > MAX_LENGTH || !SUSPECT.test(content)) return undefined;
  for (const [kind, pattern] of PATTERNS) {
    const match = pattern.exec(content);
    if (match) return { kind, token: match[0], at: match.index };
  }
  return undefined;
}

const PRINTED_FORMS: readonly (readonly [start: RegExp, title: Text])[] = [
  [/^"\[?\{(?:\\n| )*\\"/, text("JSON that was encoded twice")],
  [/^\[?\{'[^']*': |^\['[^']*'(?:, '|\]$)|^(?:Decimal\('|datetime\.date|ObjectId\(')/, text("a Python repr")],
  [/^\[?(?:[A-Z]\w* ?[({[] ?|\{)\w+ ?=[^>].*, \w+ ?=/, text("a printed object")],
  [/^map\[\w+:|^&\{|^\{[A-Z]\w*:\S* [A-Z]\w*:|^\[?\{(?::\w+|"\w+") ?=>/, text("a printed object")],
];

/** The form of a whole value that was printed, or serialized once too often. */
export function findPrintedForm(content: string): Text | undefined {
  if (!/[)\]}"]/.test(content.at(-1) ?? "")) return undefined;
  const head = content.slice(0, MAX_LENGTH);
  return PRINTED_FORMS.find(([start]) => start.test(head))?.[1];
}
