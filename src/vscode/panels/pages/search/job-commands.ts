// The commands that count, export and send again from the palette. They take the active page, or else ask.

import { l10n, window } from "vscode";
import type { Address } from "../../../../core/address";
import type { System } from "../../../../core/contract/system";
import { gapText } from "../../../../core/coverage";
import { plural, type Text, text } from "../../../../core/text";
import { MINUTE_MS } from "../../../../core/time-units";
import { parseField } from "../../../../features/search/fields";
import { compileFilter } from "../../../../features/search/filter";
import { exportedHits } from "../../../../observer/exports/hit-export";
import { findSystem } from "../../../../systems/index";
import type { Bound } from "../../../../webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../webview/panel/search/choices";
import { askPlace } from "../../../command-kit/ask-place";
import { type Command, pickOne } from "../../../command-kit/command";
import { findCurrentPlace, runOnRows } from "../../../command-kit/current-place";
import { askInConnection } from "../../../command-kit/go-to";
import { REPLAYS, SEARCH_JOBS } from "../../../command-kit/search-jobs";
import { deliverRows } from "../../../deliver-rows";
import { carryView, findView } from "../../../documents/carried-views";
import { pickEditableConnection } from "../../../edits/allow-editing";
import { escapeMarkup } from "../../../escape-markup";
import { localize } from "../../../localize";
import { confirm, explain, inform, withProgress } from "../../../notifications";
import { toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import type { Panels } from "../../frame/panels";
import { sendAgain } from "./actions/send";
import { FIRST_TAB } from "./page/page-search";
import { readAll } from "./reading/read-all";
import type { PlacesSnapshot } from "./reading/snapshot";
import { exportCoverage } from "./rows/search-view";

export function jobCommands(
  context: FeatureContext,
  panels: Panels<PlacesSnapshot>,
): Record<keyof typeof SEARCH_JOBS, Command> {
  const { observer, profiles } = context.services;
  const findOffer = (address: Address) => findSystem(observer.connection(address)?.system ?? "")?.offers?.search;
  const isLog = (address: Address) => findOffer(address)?.follows?.(address) ?? false;

  async function count(title: Text, systems: readonly string[], onlyDuplicates: boolean): Promise<void> {
    const address = await askPlace(observer, title, systems);
    if (!address) return;
    // Only in a log can a key occur twice. The rows of a file have only their columns.
    const usual = onlyDuplicates && !isLog(address) ? "value" : "key";
    const by = await askFields(title, findOffer(address)?.finds === "files" ? "" : usual);
    if (!by) return;
    const counted = { by, onlyDuplicates };
    const table = findView(toUri(address));
    if (table) return carryView({ filter: table.filter, count: counted }, toUri(address));
    const search = panels.chosenAt(address)?.search ?? EVERYTHING;
    panels.show(address, { ...FIRST_TAB, search: { ...search, live: false, count: counted } });
  }

  /** Asks how much of a place is meant, and reads it. Undefined if there is nothing to continue with. */
  async function read(title: Text, address: Address, panelHelp: string): Promise<PlacesSnapshot | undefined> {
    const range = await askRange(title, isLog(address), panelHelp);
    if (range && !range.from) panels.show(address, FIRST_TAB);
    if (!range?.from) return undefined;
    const query = buildQuery({ ...EVERYTHING, from: range.from, order: "oldest" }, false);
    const subject = panels.subject(address);
    const mayContinue = ({ why }: { readonly why?: Text }) =>
      confirm(l10n.t("Continue reading {0}?", subject), why ? localize(why) : "", l10n.t("Continue"));
    const snapshot = await withProgress(l10n.t("Reading {0}…", subject), (signal) =>
      readAll(observer, address, query, mayContinue, signal),
    );
    if (!snapshot) return undefined;
    const parts = snapshot.hits.filter(({ item }) => item.isPart).length;
    const cut = parts
      ? [plural(parts, "1 large value was read only in part.", "{0} large values were read only in part.")]
      : [];
    const gaps = [...exportCoverage(snapshot).gaps.map(gapText), ...cut].map((gap) => localize(gap)).join(" ");
    if (snapshot.hits.length === 0) return void inform(gaps || l10n.t("Nothing was found in {0}.", subject));
    const question = l10n.t("Only a part of {0} was read. Continue with that part?", subject);
    return !gaps || (await confirm(question, gaps, l10n.t("Continue"))) ? snapshot : undefined;
  }

  async function exportItems(): Promise<void> {
    if (await runOnRows("export")) return;
    const title = text("Export");
    const address = await askPlace(observer, title, SEARCH_JOBS.export);
    const help = l10n.t("Narrow the list there, then export it from its “…” menu.");
    const snapshot = address && (await read(title, address, help));
    if (!address || !snapshot) return;
    const formats = [
      { label: "JSON Lines", format: "json" },
      { label: "CSV", format: "csv" },
    ] as const;
    const chosen = await pickOne(formats, { title: localize(title) });
    if (!chosen) return;
    const fromReplica = snapshot.places.some(({ origin }) => origin?.isReplica);
    const rows = { ...exportedHits(snapshot.hits), coverage: exportCoverage(snapshot), fromReplica };
    await deliverRows(rows, "export", chosen.format, panels.subject(address));
  }

  async function replay(own: System): Promise<void> {
    if (await runOnRows("send", "sendAll")) return;
    const title = text("Send Again");
    const list = () => observer.connections().filter(({ system }) => system === own.id);
    const none = l10n.t("No profile has a connection to {0} yet.", own.title);
    const current = findCurrentPlace();
    const known = current && isLog(current) && observer.connection(current)?.system === own.id ? current : undefined;
    const connection = known ?? (await pickEditableConnection(profiles, list, { title: localize(title), none }));
    const address = known ?? (connection && (await askInConnection(observer, connection, title)));
    const help = l10n.t("Narrow the list there, then choose “Send All Again…” from its “…” menu.");
    const range = address && (await askRange(title, isLog(address), help));
    if (!address || !range) return;
    if (!range.from) return void panels.show(address, FIRST_TAB);
    const from = range.from.kind === "ago" ? { time: Date.now() - range.from.ms } : undefined;
    await sendAgain(context, { places: [address], search: from && { filter: compileFilter({}), from } });
  }

  return {
    count: () => count(text("Count"), SEARCH_JOBS.count, false),
    findDuplicates: () => count(text("Find Duplicates"), SEARCH_JOBS.findDuplicates, true),
    export: exportItems,
    ...Object.fromEntries(REPLAYS.map(({ id, system }) => [id, () => replay(system)])),
  };
}

/** Asks where to begin. An answer without `from` leaves the choice to the panel. */
function askRange(title: Text, hasTimes: boolean, panelHelp: string) {
  const recent = [
    { label: l10n.t("Last 15 minutes"), from: { kind: "ago", ms: 15 * MINUTE_MS } },
    { label: l10n.t("Last hour"), from: { kind: "ago", ms: 60 * MINUTE_MS } },
  ] as const;
  return pickOne<{ label: string; detail?: string; from?: Bound }>(
    [
      { label: l10n.t("Everything"), from: { kind: "open" } },
      ...(hasTimes ? recent : []),
      { label: l10n.t("Choose in the Panel"), detail: panelHelp },
    ],
    { title: localize(title) },
  );
}

async function askFields(title: Text, value: string): Promise<string[] | undefined> {
  const typed = await window.showInputBox({
    title: localize(title),
    prompt: l10n.t("The field or column to group by, or two with a comma between them"),
    placeHolder: "value.status",
    value,
    ignoreFocusOut: true,
    validateInput: (input) => checkFields(splitFields(input)),
  });
  return typed === undefined ? undefined : splitFields(typed);
}

const splitFields = (typed: string): string[] => typed.split(/[,，]/).flatMap((field) => field.trim() || []);

function checkFields(fields: readonly string[]): string | undefined {
  if (fields.length < 1 || fields.length > 2) return l10n.t("Enter one or two fields, such as key or value.status.");
  try {
    for (const field of fields) parseField(field);
    return undefined;
  } catch (error) {
    return escapeMarkup(explain(error));
  }
}
