import { l10n, type QuickPickItem } from "vscode";
import type { Field, Value } from "../../../core/contract/system";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";
import { type Answer, formatValue, isCommand, readAnswer } from "./answer";
import { type DraftConnection, getValue, listNotes } from "./draft";
import { answerProblem } from "./questions";
import type { Ask } from "./steps";

interface Choice extends QuickPickItem {
  readonly value: Value | undefined;
}

/** A suggested value: for a boolean, a text, or an addition to a list or map. */
export type Suggestion = string | boolean;

interface FieldQuestion {
  readonly title: string;
  readonly connection: DraftConnection;
  readonly field: Field;
  readonly suggestion?: Suggestion;
}

export async function askField(ask: Ask, question: FieldQuestion): Promise<Answer> {
  const { title, connection, field, suggestion } = question;
  const value = getValue(connection, field.name);
  if (field.type === "boolean")
    return { value: await askChoice(ask, title, field, suggestion ?? value, [true, false]) };
  if (field.options) return { value: await askChoice(ask, title, field, suggestion ?? value, field.options) };
  const read = (typed: string) => readAnswer(connection, field, typed);
  const text = await ask.text({
    title,
    prompt: prompt(field),
    value: field.type === "secret" ? "" : proposed(field, value, suggestion),
    placeholder: field.placeholder,
    password: field.type === "secret",
    validate(typed) {
      const problem = answerProblem(connection, field, read(typed));
      return problem && localize(problem);
    },
    remark(typed) {
      const { found } = read(typed);
      return (
        found &&
        listNotes(found)
          .map((note) => localize(note))
          .join(" · ")
      );
    },
  });
  return read(text);
}

async function askChoice(ask: Ask, title: string, field: Field, value: Value | undefined, options: readonly Value[]) {
  const none: Choice = { label: l10n.t("Not set"), value: undefined };
  // The settings may have a `${env:…}` or another spelling.
  const offered = value === undefined || options.includes(value) ? options : [...options, value];
  const choices: Choice[] = offered.map((option) => ({
    label: option === true ? l10n.t("Yes") : option === false ? l10n.t("No") : escapeMarkup(String(option)),
    value: option,
  }));
  const all = field.required ? choices : [none, ...choices];
  const active = all.find((choice) => choice.value === value);
  return (await ask.pick(title, localize(field.help), all, active)).value;
}

function prompt(field: Field): string {
  const hints: Partial<Record<Field["type"], string>> = {
    list: isCommand(field)
      ? l10n.t("Put arguments that contain spaces in quotes.")
      : l10n.t("Separate multiple values with commas."),
    map: l10n.t("Use from=to; separate multiple entries with commas."),
    secret: l10n.t(
      "Stored in the editor's secret storage, never in the settings. Leave it empty to keep the current one.",
    ),
  };
  return [localize(field.help), hints[field.type]].filter(Boolean).join(" ");
}

function proposed(field: Field, value: Value | undefined, suggestion: Suggestion | undefined): string {
  const now = formatValue(field, value);
  if (typeof suggestion !== "string") return now;
  if (!now || (field.type !== "list" && field.type !== "map")) return suggestion;
  // An entry that the user has written stays, to be corrected in place.
  const keyOf = (entry: string) => entry.split("=")[0]?.toLowerCase();
  const known = new Set(now.split(", ").map(keyOf));
  return [now, ...suggestion.split(", ").filter((entry) => !known.has(keyOf(entry)))].join(", ");
}
