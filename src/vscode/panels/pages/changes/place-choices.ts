// The user's choices of what is marked, and of what the panel leaves out.
import { l10n, type QuickPickItem, window } from "vscode";
import { type Address, connectionAddress } from "../../../../core/address";
import { text } from "../../../../core/text";
import type { Observer } from "../../../../observer/observer";
import { formatPlaceEntry } from "../../../../observer/runs/run-places";
import { pickConnection } from "../../../command-kit/command";
import { askInConnection } from "../../../command-kit/go-to";
import { escapeMarkup } from "../../../escape-markup";
import { EXCLUDED_PLACES, saveProjectSetting, settings } from "../../../settings";
import { hasCheckpoints } from "./checkpoint-offers";

/** Asks which places to mark or save. Runs and checkpoints never use a production profile. */
export async function pickMarkedPlaces(
  observer: Observer,
  chosen: readonly Address[],
  purpose: "mark" | "runs" | "checkpoint",
): Promise<readonly Address[] | undefined> {
  const connections = observer
    .connections()
    .filter(({ profile }) => purpose === "mark" || !observer.profiles.byId(profile.id)?.production)
    .filter((connection) => purpose !== "checkpoint" || hasCheckpoints(connection));
  const ticked = new Set(chosen.map(formatPlaceEntry));
  const all = new Map([...chosen, ...connections.map(connectionAddress)].map((one) => [formatPlaceEntry(one), one]));
  const items = [...all].map(([entry, place]) => ({
    label: escapeMarkup(entry),
    description: place.path.length ? undefined : l10n.t("everything"),
    picked: ticked.has(entry),
    place,
  }));
  const another = { label: l10n.t("Add Place…") };
  const picked = await window.showQuickPick<QuickPickItem & { readonly place?: Address }>([...items, another], {
    canPickMany: true,
    title: purpose === "checkpoint" ? l10n.t("Save Checkpoint") : l10n.t("Marked Places"),
    placeHolder: {
      mark: l10n.t("Select what to mark now"),
      runs: l10n.t("Select what to mark before each run"),
      checkpoint: l10n.t("Select what to save"),
    }[purpose],
    ignoreFocusOut: true,
  });
  const places = picked?.flatMap(({ place }) => place ?? []);
  if (!picked?.includes(another)) return places;
  const none = l10n.t("No profile has a connection to mark.");
  const connection = await pickConnection(() => connections, { title: another.label, none });
  const added = connection && (await askInConnection(observer, connection, text("Add Place…")));
  return pickMarkedPlaces(observer, [...(places ?? []), ...(added ? [added] : [])], purpose);
}

/** The last write of the setting. A second click must wait for it, or it would overwrite the first. */
let saving: Promise<unknown> = Promise.resolve();

export function excludePlaces(places: readonly Address[]): Promise<void> {
  const save = () =>
    saveProjectSetting(EXCLUDED_PLACES, [...new Set([...settings.excludedPlaces(), ...places.map(formatPlaceEntry)])]);
  const saved = saving.then(save, save);
  saving = saved;
  return saved;
}

export async function includePlace(): Promise<void> {
  const all = settings.excludedPlaces();
  const items = all.map((entry) => ({ label: escapeMarkup(entry), entries: [entry] })).reverse();
  if (all.length > 1) items.push({ label: l10n.t("Include All"), entries: [...all] });
  const picked = await window.showQuickPick(items, {
    title: l10n.t("Excluded Places"),
    placeHolder: l10n.t("Select a place to show it again"),
    ignoreFocusOut: true,
  });
  if (!picked) return;
  const rest = settings.excludedPlaces().filter((entry) => !picked.entries.includes(entry));
  await saveProjectSetting(EXCLUDED_PLACES, rest);
}
