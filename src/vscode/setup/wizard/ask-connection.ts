import { l10n, type QuickPickItem } from "vscode";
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

/** An address that fits several systems. */
interface Ambiguous extends Pick<ConnectionChoice, "connectsNow"> {
  readonly candidates: readonly Candidate[];
}

type Candidate = QuickPickItem & { readonly value: ConnectionChoice };
type Item = Suggested<ConnectionChoice | Ambiguous>;

/** The first question about a new connection: one box for a connection string, above the list of systems. */
export async function askConnection(ask: Ask, title: string): Promise<ConnectionChoice> {
  const placeholder = l10n.t("Paste a URL, hosts, a command line or Kafka properties, or select a system");
  const chosen = await ask.suggest(title, placeholder, (typed) => itemsFor(typed.trim()));
  if (!("candidates" in chosen)) return chosen;
  const { value } = await ask.pick(title, l10n.t("Which system is this?"), chosen.candidates);
  return { ...value, connectsNow: chosen.connectsNow };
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
  const options = {
    label: `$(settings) ${l10n.t("Set Options First…")}`,
    description: l10n.t("SSH host, proxy, certificates, names"),
  };
  const connecting = items.map((item) => ({ ...item, value: { ...item.value, connectsNow: true } }));
  if (items.length > 1) {
    // The question is the active item, so that Enter does not choose a system by accident.
    const label = `$(question) ${l10n.t("Which system is this?")}`;
    const question = { label, value: { candidates: items, connectsNow: true } };
    return [question, ...connecting, { ...options, value: { candidates: items } }];
  }
  const [only] = items;
  if (only) {
    const label = `$(plug) ${l10n.t("Connect to {0}", only.label)}`;
    return [
      { ...only, label, value: { ...only.value, connectsNow: true } },
      { ...options, value: only.value },
    ];
  }
  const detail = l10n.t("Select a system to enter its fields, or use “Import Connections…” for a file.");
  return [{ label: `$(warning) ${l10n.t("No server address was recognized")}`, detail }, ...all];
}

/** @param reference the `${env:…}` to save in place of what it holds */
function buildItem(parsed: FoundConnection, reference: string | undefined): Candidate | undefined {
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
