import { isVariable } from "../../../connections/url-login";
import type { FoundConnection } from "../../../core/contract/found-connection";
import type { Field, Value, Values } from "../../../core/contract/system";
import { joinWords, splitWords } from "../../../core/input/shell-words";
import { joinSentences, type Text, text } from "../../../core/text";
import { parseConnectionString, splitUrlLogin } from "../../../systems/connection-strings";
import { applyFound, type DraftConnection, getValue, setValue } from "./draft";

/** What was entered for a field. Without any member, it means "not set". */
export interface Answer {
  readonly value?: Value;
  /** in place of `value`, if the text contains a secret or may fill several fields */
  readonly found?: FoundConnection;
  /** why the text cannot be read; never repeats it */
  readonly why?: Text;
}

export const isCommand = ({ name }: Field): boolean => name.endsWith("Command");

export function formatValue(field: Field, value: Value | undefined): string {
  if (value === undefined) return "";
  if (Array.isArray(value)) return isCommand(field) ? joinWords(value.map(String)) : value.join(", ");
  if (typeof value !== "object") return String(value);
  const pairs = Object.entries(value).map(([from, to]) => `${from}=${to}`);
  return pairs.join(", ");
}

/** Reads the text of a field's box. The box of the server's address takes any connection string of its system. */
export function readAnswer(connection: DraftConnection, field: Field, typed: string): Answer {
  const system = connection.system.id;
  const current = getValue(connection, field.name);
  const input = typed.trim();
  const several = (values: Values, secrets: FoundConnection["secrets"]): Answer => ({
    found: { system, values, secrets, ignored: [], notes: [] },
  });
  if (field.type === "secret")
    return isVariable(input) ? { value: input } : several({}, input ? { [field.name]: typed } : {});
  if (!input && field.required) return { why: text("{0} is required.", field.label) };
  // `"ssh": ""` turns off the profile's route, so it differs from a missing field.
  if (!input) return current === "" ? { value: "" } : {};
  if (input.includes("${env:")) return readValue(field, input);
  if (field.required) {
    const [found] = parseConnectionString(input, system);
    if (found) return { found };
    // The check of a list would quote the invalid entry, which may be part of a password.
    if (field.type === "list" && /[@=]|\s-/.test(input))
      return { why: joinSentences(field.label, text("must look like {0}", field.placeholder ?? "")) };
  }
  const login = /^proxy$|\.url$/.test(field.name) ? splitUrlLogin(input) : undefined;
  if (!login) return readValue(field, input);
  const { url, user, password } = login;
  if (field.name === "proxy") {
    return several(
      { proxy: url.replace("://", `://${encodeURIComponent(user.toWellFormed())}@`) },
      { proxyPassword: password },
    );
  }
  const sibling = (name: string) => field.name.replace(/url$/, name);
  return several({ [field.name]: url, [sibling("user")]: user }, { [sibling("password")]: password });
}

function readValue(field: Field, input: string): Answer {
  if (isCommand(field)) {
    const words = splitWords(input);
    return words ? { value: words } : { why: text("A quotation mark is not closed.") };
  }
  const pieces = input.split(/\s*,\s*/).filter(Boolean);
  switch (field.type) {
    case "number":
      return Number.isFinite(Number(input)) ? { value: Number(input) } : { why: text("Enter a number.") };
    case "list":
      return { value: pieces.map((piece) => field.complete?.(piece) ?? piece) };
    case "map": {
      const pairs = pieces.map((piece) => piece.split(/\s*=\s*/));
      const wrong = pairs.findIndex((pair) => pair.length !== 2 || pair.some((part) => !part));
      return wrong < 0
        ? { value: Object.fromEntries(pairs) }
        : { why: text("Entry {0} does not have the form from=to.", wrong + 1) };
    }
    case "file":
      // “Copy as path” of Windows adds quotes.
      return { value: input.replace(/^"(.+)"$/, "$1") };
    default:
      return { value: field.complete?.(input) ?? input };
  }
}

/** Returns the names of the fields that the answer settles. */
export function applyAnswer(connection: DraftConnection, field: Field, { value, found }: Answer): readonly string[] {
  if (field.required) connection.notes = undefined;
  if (found) applyFound(connection, found);
  else {
    setValue(connection, field.name, value);
    delete connection.secrets[field.name];
  }
  return [field.name, ...Object.keys({ ...found?.values, ...found?.secrets })];
}
