import { l10n } from "vscode";
import type { FoundConnection } from "../../../core/contract/found-connection";
import type { System } from "../../../core/contract/system";
import { parseConnectionString } from "../../../systems/connection-strings";
import { findSystem, systems } from "../../../systems/index";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";
import { formatValue } from "./answer";
import { listNotes, withReferences } from "./draft";
import type { Ask, Suggested } from "./steps";

export interface ConnectionChoice {
  readonly system: System;
  /** absent: the user enters the fields one by one */
  readonly found?: FoundConnection;
  /** true: `found` is tested at once; absent: its fields are shown first */
  readonly connectsNow?: boolean;
}

type Item = Suggested<ConnectionChoice>;

/** The first question about a new connection: one box for a connection string, above the list of systems. */
export function askConnection(ask: Ask, title: string): Promise<ConnectionChoice> {
  const placeholder = l10n.t("Paste a URL, hosts, a command line or Kafka properties, or select a system");
  return ask.suggest(title, placeholder, (typed) => itemsFor(typed.trim()));
}

function itemsFor(typed: string): readonly Item[] {
  const all = systems.map((system) => ({ label: system.title, value: { system } }));
  const named = all.filter(({ label }) => label.toLowerCase().startsWith(typed.toLowerCase()));
  if (named.length) return named;
  const variable = /^\$\{env:([^}]+)\}$/.exec(typed)?.[1];
  const input = variable ? process.env[variable] : typed;
  if (input === undefined)
    return [{ label: `$(warning) ${l10n.t("This variable is not set where the extension runs")}` }, ...all];
  const readings = parseConnectionString(variable ? `${variable}=${input}` : input);
  const items = readings.flatMap((found) => buildItem(found, variable && typed) ?? []);
  // The question is the active item, so that Enter does not choose a system by accident.
  if (items.length > 1) return [{ label: `$(question) ${l10n.t("Which system is this?")}` }, ...items];
  const [only] = items;
  if (only?.value) {
    const options = {
      label: `$(settings) ${l10n.t("Set Options First…")}`,
      description: l10n.t("SSH host, proxy, certificates, names"),
      value: only.value,
    };
    const label = `$(plug) ${l10n.t("Connect to {0}", only.label)}`;
    return [{ ...only, label, value: { ...only.value, connectsNow: true } }, options];
  }
  const detail = l10n.t("Select a system to enter its fields, or use “Import Connections…” for a file.");
  return [{ label: `$(warning) ${l10n.t("No server address was recognized")}`, detail }, ...all];
}

/** @param reference the `${env:…}` to save in place of what it holds */
function buildItem(parsed: FoundConnection, reference: string | undefined): Item | undefined {
  const system = findSystem(parsed.system);
  const address = system?.fields.find(({ required }) => required);
  if (!system || !address) return undefined;
  const found = reference
    ? { ...parsed, values: { [address.name]: reference }, secrets: {}, notes: [] }
    : withReferences(parsed);
  const hasSecrets = Object.keys(found.secrets).length > 0;
  const remarks = [
    ...(hasSecrets ? [l10n.t("Passwords go to secret storage")] : []),
    ...listNotes(found).map((note) => localize(note)),
  ];
  return {
    label: system.title,
    description: escapeMarkup(formatValue(address, parsed.values[address.name])),
    detail: escapeMarkup(remarks.join(" · ")) || undefined,
    value: { system, found },
  };
}
