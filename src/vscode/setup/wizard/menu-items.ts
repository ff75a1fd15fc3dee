import { l10n, type QuickPickItem, QuickPickItemKind } from "vscode";
import { isVariable } from "../../../connections/url-login";
import type { Field } from "../../../core/contract/system";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";
import { formatValue } from "./answer";
import { checkConnection, type Draft, type DraftConnection, getValue, isSet } from "./draft";

const ROUTES = ["ssh", "proxy"];
const HIDDEN = "•••";

/** About what fits in a row of the list, which cuts off longer text. */
const ROW = /\S.{0,79}(?=\s|$)|\S{1,40}/g;

export const separator: QuickPickItem = { label: "", kind: QuickPickItemKind.Separator };

/** Whether a field is in the connection's menu, rather than under “More Fields…”. */
export const isProminent = (connection: DraftConnection, { name, advanced }: Field): boolean =>
  !advanced || ROUTES.includes(name) || isSet(connection, name);

export function fieldItem(draft: Draft, connection: DraftConnection, field: Field): QuickPickItem {
  const label = localize(field.label);
  if (!isProminent(connection, field)) return { label, description: field.name, detail: localize(field.help) };
  const description = describe(draft, connection, field).replace(/(:\/\/[^:/@]*:).*@/, `$1${HIDDEN}@`);
  return { label: `$(edit) ${label}`, description: escapeMarkup(description) };
}

function describe({ kept }: Draft, connection: DraftConnection, field: Field): string {
  const value = getValue(connection, field.name);
  const written = formatValue(field, value);
  if (field.type === "secret" && !isVariable(written)) return isSet(connection, field.name) ? HIDDEN : "";
  if (typeof value === "boolean") return value ? l10n.t("Yes") : l10n.t("No");
  const inherits = ROUTES.includes(field.name) && !ROUTES.some((name) => isSet(connection, name));
  const inherited = inherits && kept?.[field.name];
  return inherited ? l10n.t("{0} (from the profile)", String(inherited)) : written;
}

/** The connection's problems, and the notes on its connection string. */
export function noteItems({ origin, kept }: Draft, connection: DraftConnection): readonly QuickPickItem[] {
  const { problems } = checkConnection(connection, origin, kept);
  return [
    ...problems.flatMap(({ field, why }) =>
      rows("warning", `${field.replace("connections[0].", "")} ${localize(why)}`),
    ),
    ...(connection.notes ?? []).flatMap((note) => rows("info", localize(note))),
  ];
}

const rows = (icon: string, message: string): QuickPickItem[] =>
  (message.match(ROW) ?? []).map((row, index) => ({ label: `$(${index ? "blank" : icon}) ${escapeMarkup(row)}` }));
