import { closingQuotes, halfWidth } from "../input/punctuation";

/** A part of a condition as it was typed. The escapes of a text and the argument of a call are not read yet. */
export interface Lexeme {
  /** "invalid" is a stray `&` or `|`, or a quote that is never closed. Nothing follows it. */
  readonly is: "text" | "sign" | "word" | "call" | "invalid";
  readonly text: string;
  readonly at: number;
  /** The characters that close a text. */
  readonly quotes?: string;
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

export function scanLexemes(input: string): readonly Lexeme[] {
  const syntax = halfWidth(input);
  const lexemes: Lexeme[] = [];
  for (let at = 0, end = 0; at < input.length; at = end) {
    const quotes = input[at] === "`" ? "`" : closingQuotes(input[at]);
    if (quotes) {
      end = findStringEnd(input, at, quotes);
      if (end < 0) return [...lexemes, { is: "invalid", text: "", at, quotes }];
      lexemes.push({ is: "text", text: input.slice(at + 1, end - 1), at, quotes });
      continue;
    }
    CALL.lastIndex = at;
    const call = expectsValue(lexemes.at(-1)) ? CALL.exec(syntax)?.[0] : undefined;
    if (call) {
      end = at + call.length;
      lexemes.push({ is: "call", text: call, at });
      continue;
    }
    TOKEN.lastIndex = at;
    const [, space, sign, word] = TOKEN.exec(syntax) ?? [];
    end = TOKEN.lastIndex;
    if (sign) lexemes.push({ is: "sign", text: SIGNS[sign] ?? sign, at });
    else if (word) lexemes.push({ is: "word", text: word, at });
    else if (!space) return [...lexemes, { is: "invalid", text: "", at }];
  }
  return lexemes;
}

const expectsValue = (last: Lexeme | undefined): boolean => last?.is === "sign" && /[=<>]/.test(last.text);

/** The position after the closing quote, or -1. */
function findStringEnd(input: string, start: number, quotes: string): number {
  for (let at = start + 1; at < input.length; at++) {
    if (quotes.includes(input.charAt(at))) return at + 1;
    if (input[at] === "\\" && quotes !== "'") at++;
  }
  return -1;
}
