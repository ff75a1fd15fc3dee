// Reads what a user types into the search box of a table, whose columns are all known.
import { classifyInput } from "../../core/expression/classify-input";
import { type Lexeme, scanLexemes } from "../../core/expression/lexemes";
import { findNearestName } from "../../core/names/nearest-name";
import { joinSentences, type Text, text } from "../../core/text";
import { adviseOnOperator } from "./syntax-advice";
import { readToken } from "./tokens";

/**
 * Tells a condition from a text to find. The hint says why input that resembles a condition is a text.
 * @param hasColumn Whether a path begins with one of the columns in `names`.
 */
export function classifyColumnInput(
  input: string,
  names: readonly string[],
  hasColumn: (path: string) => boolean,
): { readonly kind: "text" | "condition"; readonly hint?: Text } {
  const readName = (field: Lexeme) => readToken(field, input).text;
  const isColumn = (field: Lexeme) => hasColumn(readName(field)) || hasColumn(readName(field).replace(/:.*/, ""));
  const { isCondition, attempt } = classifyInput(input, isColumn);
  if (isCondition) return { kind: "condition" };
  const lexemes = scanLexemes(input);
  const [first] = lexemes;
  const advice = first && first.is !== "invalid" && isColumn(first) ? adviseOnOperator(lexemes, 1) : undefined;
  if (advice) return { kind: "text", hint: text("{0}.", advice) };
  const unquoted = findUnquotedName(input, names);
  if (unquoted) return { kind: "text", hint: quoteName(unquoted) };
  if (!attempt) return { kind: "text" };
  const { field } = attempt;
  if (!field)
    return { kind: "text", hint: text("A condition starts with a column name. Put a name with spaces in quotes.") };
  const hint = isColumn(field)
    ? text("In a condition, join comparisons with “and”, and put a value with spaces in quotes.")
    : noColumn(readName(field), names);
  return { kind: "text", hint };
}

/** The column whose name stands before an operator without the quotes that it needs. */
function findUnquotedName(input: string, names: readonly string[]): string | undefined {
  const isCompared = (name: string) =>
    input.split(name).some((after, at) => at > 0 && /^\s*(?:[=<>]|!=|\s(?:contains|is)\s)/i.test(after));
  const needsQuotes = (name: string) => scanLexemes(name).length > 1 || /^not$/i.test(name);
  return names
    .filter((name) => input.includes(name) && needsQuotes(name) && isCompared(name))
    .sort((a, b) => b.length - a.length)[0];
}

const quoteName = (name: string): Text => text("In a condition, put this name in quotes: {0}.", JSON.stringify(name));

/** Says why a path in the condition `input` names no column: it lacks its quotes, or there is no such column. */
export function explainUnknownColumn(path: string, input: string, names: readonly string[]): Text {
  const unquoted = findUnquotedName(input, names);
  return unquoted?.includes(path) ? quoteName(unquoted) : noColumn(path, names);
}

/** Says that no column has this name, and suggests the nearest one. */
export function noColumn(name: string, names: readonly string[]): Text {
  const absent = text("No column is named “{0}”.", name);
  const nearest = findNearestName(name.replace(/^value\./, ""), names);
  return nearest === undefined ? absent : joinSentences(absent, text("Did you mean “{0}”?", nearest.trim()));
}
