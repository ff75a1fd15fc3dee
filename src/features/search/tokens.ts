import { Failure } from "../../core/failure";
import { closingQuotes, halfWidth } from "../../core/input/punctuation";
import { type Text, text } from "../../core/text";
import { readPrintedString } from "./forms/printed-string";
import { readShellCall } from "./forms/shell-calls";
import { unescaped } from "./words";

export interface Token {
  readonly is: "text" | "sign" | "word";
  readonly text: string;
  /** another evident reading: full-width characters as typed, or `\n` as a line break */
  readonly alternative?: string;
  readonly at: number;
}

const TOKEN = /(\s+)|(===?|!==?|<>|<=|>=|&&|\|\||[()=<>!≠≤≥])|([^\s()=<>!≠≤≥&|"'“”]+)/y;
const CALL = /(?:new\s+)?[A-Za-z][\w.]*\([^()]*\)?/y;
const SIGNS: Readonly<Record<string, string>> = {
  "==": "=",
  "===": "=",
  "!==": "!=",
  "<>": "!=",
  "≠": "!=",
  "≤": "<=",
  "≥": ">=",
  "&&": "and",
  "||": "or",
  "!": "not",
};

export function tokenize(input: string): readonly Token[] {
  const syntax = halfWidth(input);
  const tokens: Token[] = [];
  for (let at = 0, end = 0; at < input.length; at = end) {
    const quotes = input[at] === "`" ? "`" : closingQuotes(input[at]);
    if (quotes) {
      end = stringEnd(input, at, quotes);
      tokens.push({ is: "text", ...readString(input.slice(at + 1, end - 1), quotes), at });
      continue;
    }
    CALL.lastIndex = at;
    const call = expectsValue(tokens) ? CALL.exec(syntax)?.[0] : undefined;
    if (call) {
      end = at + call.length;
      tokens.push({ is: "text", text: readCall(call, input, at), at });
      continue;
    }
    TOKEN.lastIndex = at;
    const [, space, sign, word] = TOKEN.exec(syntax) ?? [];
    end = TOKEN.lastIndex;
    if (sign) tokens.push({ is: "sign", text: SIGNS[sign] ?? sign, at });
    else if (word) tokens.push({ is: "word", text: word, alternative: input.slice(at, end), at });
    else if (!space) throw syntaxError(input, at, EXPECTED_OPERATOR);
  }
  return tokens;
}

function expectsValue(tokens: readonly Token[]): boolean {
  const last = tokens.at(-1);
  return last?.is === "sign" && /[=<>]/.test(last.text);
}

function readCall(typed: string, input: string, at: number): string {
  const call = readShellCall(typed);
  if (call?.operand) return call.operand;
  const why = call
    ? text("this value cannot be read exactly. Write it like {0}", call.example)
    : text("this function is not supported in a condition. Write the value itself, or put the text in quotes");
  throw syntaxError(input, at, why);
}

function stringEnd(input: string, start: number, quotes: string): number {
  for (let at = start + 1; at < input.length; at++) {
    if (quotes.includes(input.charAt(at))) return at + 1;
    if (input[at] === "\\" && quotes !== "'") at++;
  }
  throw syntaxError(input, start, text("unterminated string"));
}

/** Only backslashes and quotes are certain to be escaped: the `\t` of `C:\tmp` is no tab. */
function readString(content: string, quotes: string): Pick<Token, "text" | "alternative"> {
  const escapes = /\\(.)/gs;
  const isEscaped = [...content.matchAll(escapes)].every(([, next = ""]) => `\\"${quotes}`.includes(next));
  if (isEscaped) return { text: content.replace(escapes, "$1") };
  const alternative = readPrintedString(content)?.text ?? unescaped(content);
  return { text: content.replaceAll('\\"', '"'), alternative };
}

export const EXPECTED_OPERATOR = text("expected one of {0}", "=, !=, <, <=, >, >=, contains, is, and, or");

export function syntaxError(input: string, at: number, why: Text): Failure {
  const rest = input.slice(at).trim().slice(0, 40);
  return new Failure({
    code: "invalid",
    what: rest
      ? text("The expression has a syntax error at: {0}", rest)
      : text("The expression has a syntax error after “{0}”.", input.trim().slice(-40)),
    why: text("Position {0}: {1}.", at + 1, why),
    fix: text("Example: {0}.", 'value.amount > 100 and not key = "test"'),
  });
}
