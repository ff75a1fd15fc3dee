// A value without quotes takes the rest of its line, since a passphrase has spaces. These are the exceptions.
import { isRandomId } from "../../core/secrets/secret-forms";
import { findBlockEnd, matchAt } from "./value-end";

/** The parameters whose values programs make. People choose passwords. */
const TOKEN_PARAMETER = /^[\w.-]*(?:token|jwt|api[_-]?key|sid|session_?id)$/i;
const TOKEN = /[\w.~+/=%|:-]{16,8000}(?=[\s&"]|$)/y;

/** The end of a random token in the query of a URL; undefined for any other value. */
export function findQueryTokenEnd(text: string, name: string, separator: number): number | undefined {
  const isParameter = text[separator] === "=" && /[?&]/.test(text.charAt(separator - name.length - 1));
  const token = isParameter && TOKEN_PARAMETER.test(name) ? matchAt(TOKEN, text, separator + 1) : undefined;
  return token && isRandomId(token) ? separator + 1 + token.length : undefined;
}

/** Words, times, and numbers that are too short for a one-time code or that a noun explains. */
const WORDS = String.raw`(?:,? (?:(?:order|user|job|request|line) \d{1,12}|[a-z]{1,15}|\d\d:\d\d(?::\d\d)?|\d{1,3})){0,20}\.?(?=\r?\n|$)`;
const STATE = "expired|revoked|missing|malformed|invalid|unknown|required|not (?:found|provided|valid)";
const REMARK = new RegExp(` (?:${STATE})(?! (?!(?:at|on|in|for|since|by|after|from) ))${WORDS}`, "y");
const AMOUNT = new RegExp(String.raw` \d{1,3} [a-z]{2,15}${WORDS}`, "y");

/** Whether a name and its colon are part of a sentence: `Invalid token: expired`, `Chocolate cookie: 12 pieces`. */
export function isSentence(text: string, name: string, separator: number): boolean {
  const [, noun] = (text[separator] === ":" && /[A-Za-z] (token|cookie|JWT)s?$/.exec(name)) || [];
  if (!noun) return false;
  const start = separator + 1;
  const rest = matchAt(REMARK, text, start) ?? (noun === "cookie" ? matchAt(AMOUNT, text, start) : undefined);
  return rest !== undefined && findBlockEnd(text, start) <= start + rest.length + 1;
}
