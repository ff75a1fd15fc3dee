import { type Command, l10n, ThemeColor, ThemeIcon, TreeItem } from "vscode";
import type { Profile } from "../../connections/profile";
import { overview } from "../../features/features";
import type { TroubleSummary } from "../../features/trouble/summary";
import { SECTION } from "../settings";
import { PRESERVE_FOCUS } from "../uris";
import { TONES } from "./items";

const LEVELS = ["error", "warning", "info", "unknown"] as const;

export interface ProfileTrouble {
  readonly level: TroubleSummary["level"];
  readonly subject: string;
  readonly words: string;
}

/** A row that opens a profile's Overview. These rows precede all profiles, so that a short view shows the trouble of each. */
export interface OverviewRow {
  readonly type: "overview";
  readonly profile: Profile;
  troubles: readonly ProfileTrouble[];
}

/** Leaves out what is fine, and puts the worst first. */
export const selectTroubles = (all: readonly ProfileTrouble[]): ProfileTrouble[] =>
  LEVELS.flatMap((wanted) => all.filter(({ level }) => level === wanted));

export const buildOverviewCommand = (profile: Profile): Command => ({
  command: `${SECTION}.${overview.show}`,
  title: l10n.t("Overview"),
  arguments: [{ type: "profile", profile }, PRESERVE_FOCUS],
});

/** @param icon is shown while there is no trouble */
export function buildLevelIcon(level: TroubleSummary["level"], icon: string): ThemeIcon {
  return level === "ok" || level === "unknown"
    ? new ThemeIcon(icon, level === "unknown" ? new ThemeColor(TONES.muted) : undefined)
    : new ThemeIcon(level, new ThemeColor(level === "info" ? "editorInfo.foreground" : TONES[level]));
}

/** It never says “OK”, since the Overview checks more than the sidebar does. */
export function buildOverviewItem({ profile, troubles }: OverviewRow, all: readonly Profile[]): TreeItem {
  const label = all.length > 1 ? l10n.t("{0}: {1}", l10n.t("Overview"), profile.name) : l10n.t("Overview");
  const item = new TreeItem(label);
  const lines = [label, ...troubles.map(({ subject, words }) => `${subject} · ${words}`)];
  item.description = [...new Set(troubles.map(({ words }) => words))].join(" · ");
  item.iconPath = buildLevelIcon(troubles[0]?.level ?? "ok", overview.icon);
  item.tooltip = lines.join("\n");
  item.contextValue = "overview";
  item.command = buildOverviewCommand(profile);
  item.accessibilityInformation = { label: lines.join(", ") };
  return item;
}
