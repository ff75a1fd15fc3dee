import { l10n, window } from "vscode";
import type { Address } from "../../core/address";
import { shownPath } from "../../core/address";
import type { ImportFormat } from "../../core/contract/transfer";
import { FORMAT_TITLES, listImportFormats } from "../../core/edits/import-formats";
import { findTrace, type Selection } from "../../observer/edits/transfer/export-items";
import type { Observer } from "../../observer/observer";
import { labelPath } from "../../systems/index";
import { pickOne } from "../command-kit/command";
import { withStepsIfSlow } from "../edits/step-progress";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { saveAllowTrace } from "../profiles/save-allow-trace";

/** `dev › redis › db0/cart:` */
export function formatPlace(observer: Observer, place: Address): string {
  const connection = observer.connection(place);
  const path = shownPath(labelPath(connection, place.path).filter(Boolean));
  return [connection?.profile.name ?? place.profile, place.connection, path].filter(Boolean).join(" › ");
}

/** Where a file is sent: "live › redis › db0 · production · read-only" */
export function describeTarget(observer: Observer, target: Address): string {
  const profile = observer.profiles.byId(target.profile);
  return [
    formatPlace(observer, target),
    ...(profile?.production ? [l10n.t("production")] : []),
    ...(profile?.access === "edit" ? [] : [l10n.t("read-only")]),
  ].join(" · ");
}

/** The selection, once it may be read; undefined if the user does not accept the trace. */
export async function askAboutTrace(observer: Observer, selection: Selection): Promise<Selection | undefined> {
  if (selection.allowTrace) return selection;
  const [place] = selection.places;
  const name = formatPlace(observer, { ...place, path: [] });
  const trace = await withStepsIfSlow(name, async (_progress, signal) =>
    (await observer.isTraceHarmless(place, signal)) ? undefined : findTrace(observer, place, signal),
  );
  if (!trace) return { ...selection, allowTrace: true };
  const always = l10n.t("Always for This Connection");
  const chosen = await window.showWarningMessage(
    escapeMarkup(l10n.t("Read values from {0}?", name)),
    { modal: true, detail: escapeMarkup(localize(trace)) },
    l10n.t("Read Values"),
    always,
  );
  if (chosen === always) await saveAllowTrace(observer, place);
  return chosen ? { ...selection, allowTrace: true } : undefined;
}

/** @param tried is left out */
export async function askFormat(
  system: string,
  title: string,
  tried?: ImportFormat,
): Promise<ImportFormat | undefined> {
  const items = listImportFormats(system)
    .filter((format) => format !== tried)
    .map((format) => ({ label: format, description: localize(FORMAT_TITLES[format]), format }));
  return (await pickOne(items, { title: escapeMarkup(title), placeHolder: l10n.t("Read the file as…") }))?.format;
}
