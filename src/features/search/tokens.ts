import type { Lexeme } from "../../core/expression/lexemes";
import { Failure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { readPrintedString } from "./forms/printed-string";
import { readShellCall } from "./forms/shell-calls";
import { QUOTE_IT } from "./syntax-advice";
import { unescaped } from "./words";

export interface Token {
  readonly is: "text" | "sign" | "word";
  readonly text: string;
  /** another evident reading: full-width characters as typed, or `\n` as a line break */
  readonly alternative?: string;
  readonly at: number;
}

/** Reads the escapes or the call of a lexeme. Throws a `Failure` if it is invalid. */
export function readToken({ is, text: typed, at, quotes = "" }: Lexeme, input: string): Token {
  if (is === "invalid") {
    // Inside a word, such a character is rather a part of it: O'Brien, Q&A.
    const advice = /[\p{L}\d]/u.test(input.charAt(at - 1)) ? QUOTE_IT : undefined;
    throw syntaxError(input, at, withAdvice(quotes ? text("unterminated string") : EXPECTED_OPERATOR, advice));
  }
  if (is === "text") return { is, ...readString(typed, quotes), at };
  if (is === "call") return { is: "text", text: readCall(typed, input, at), at };
  return { is, text: typed, at, ...(is === "word" && { alternative: input.slice(at, at + typed.length) }) };
}

function readCall(typed: string, input: string, at: number): string {
  const call = readShellCall(typed);
  if (call?.operand) return call.operand;
  const why = call
    ? text("this value cannot be read exactly. Write it like {0}", call.example)
    : text("this function is not supported in a condition. Write the value itself, or put the text in quotes");
  throw syntaxError(input, at, why);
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

/** Joins two sentences that lack their periods, as `syntaxError` takes them. */
export const withAdvice = (why: Text, advice: Text | undefined): Text => (advice ? text("{0}. {1}", why, advice) : why);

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
