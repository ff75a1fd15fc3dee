// The way out of a syntax error, for what users know from SQL and for names that need quotes.
import { type GrammarError, isKeyword } from "../../core/expression/grammar";
import type { Lexeme } from "../../core/expression/lexemes";
import { type Text, text } from "../../core/text";

const FOR_PATTERNS = text("Instead of a pattern, use “contains”, as in {0}", "city contains New");

/** By an operator of other languages, what a condition has instead. */
const REPLACEMENTS: ReadonlyMap<string, Text> = new Map([
  ["in", text("Instead of “in”, join comparisons with “or”, as in {0}", "city = Oslo or city = Lyon")],
  ["between", text("Instead of “between”, use two comparisons, as in {0}", "total >= 10 and total <= 20")],
  ...["like", "ilike", "rlike", "regexp", "~", "startswith", "endswith"].map((word) => [word, FOR_PATTERNS] as const),
]);

/** What to write instead of `in`, `like`, `is true` and the like. @param at the position after a field's name */
export function adviseOnOperator(tokens: readonly Lexeme[], at: number): Text | undefined {
  const isNegated = isKeyword(tokens[at], "not");
  const [word, next, third] = tokens.slice(isNegated ? at + 1 : at);
  if (word?.is !== "word") return undefined;
  if (isNegated && isKeyword(word, "contains"))
    return text("Put “not” before the name, as in {0}", "not city contains New");
  const type = isKeyword(word, "is") ? (isKeyword(next, "not") ? third : next) : undefined;
  if (isKeyword(type, "true") || isKeyword(type, "false"))
    return text("Compare a boolean with “=”, as in {0}", "paid = true");
  if (isKeyword(type, "empty")) return text("Compare with an empty value, as in {0}", 'note = "" or tags = []');
  return REPLACEMENTS.get(word.text.toLowerCase());
}

export const QUOTE_IT = text(
  "Put a name or a value with spaces or signs in double quotes, as in {0}",
  `"unit price" > 5 and name = "O'Brien"`,
);

/** A sentence without its period. Undefined where the error's own reason says enough. */
export function adviseOnError({ expected, found }: GrammarError, tokens: readonly Lexeme[]): Text | undefined {
  const at = found ? tokens.indexOf(found) : tokens.length;
  const before = tokens[at - 1];
  switch (expected) {
    case "type":
      return adviseOnOperator(tokens, isKeyword(before, "is") ? at - 1 : at - 2);
    case "name":
      return found && before?.is === "word" && isKeyword(before, "not")
        ? text("Put a name that is a keyword in quotes, as in {0}", '"not" = 1')
        : undefined;
    case "path":
      return /[.[]/.test(found?.text.slice(1) ?? "")
        ? text("For a nested field, use dots and quote the whole path, as in {0}", '"address.zip code" = 1234')
        : undefined;
    case "operator":
    case ")":
      if (!found) return undefined;
      if (found.is === "text" && ["date", "time", "timestamp"].some((word) => isKeyword(before, word)))
        return text("Write a time without its type, as in {0}", 'at > "2026-03-04 10:30"');
      if (isKeyword(found, "("))
        return text("There are no functions. Put a name with parentheses in quotes, as in {0}", '"count(*)" > 5');
      if (found.is === "word" && /^[-+*/%]$/.test(found.text))
        return text("There are no formulas. Put a name with signs in quotes, as in {0}", '"price / kg" > 5');
      return adviseOnOperator(tokens, at) ?? QUOTE_IT;
    default:
      return undefined;
  }
}
