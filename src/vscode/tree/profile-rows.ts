import { type Command, l10n, MarkdownString, ThemeColor, ThemeIcon, TreeItem, TreeItemCollapsibleState } from "vscode";
import type { Problem, Profile } from "../../connections/profile";
import { overview } from "../../features/features";
import { localize } from "../localize";
import { SECTION } from "../settings";
import { toThemeColorId } from "../theme-color";
import { PRESERVE_FOCUS } from "../uris";

/** A profile, or what is wrong with one in the settings. */
export type ProfileRow =
  { readonly type: "profile"; readonly profile: Profile } | { readonly type: "problem"; readonly problem: Problem };

export const buildOverviewCommand = (profile: Profile): Command => ({
  command: `${SECTION}.${overview.show}`,
  title: l10n.t("Overview"),
  arguments: [{ type: "profile", profile }, PRESERVE_FOCUS],
});

export function profileItem(profile: Profile): TreeItem {
  const item = new TreeItem(profile.name, TreeItemCollapsibleState.Expanded);
  item.id = profile.id;
  // Without a command, a click would collapse the row, which also stops its checks.
  item.command = buildOverviewCommand(profile);
  item.iconPath = new ThemeIcon(
    profile.production ? "lock" : "circle-filled",
    profile.color && new ThemeColor(toThemeColorId(profile.color)),
  );
  item.description = [
    profile.access === "edit" ? l10n.t("editable") : l10n.t("read-only"),
    profile.production ? l10n.t("production") : "",
    profile.agents ? l10n.t("agents allowed") : "",
    profile.origin === "project" ? l10n.t("this project only") : "",
    profile.origin === "running" ? l10n.t("while it runs") : "",
    profile.origin === "workspace" ? l10n.t("from the workspace") : "",
    profile.origin === "machine" ? l10n.t("from the machine") : "",
  ]
    .filter(Boolean)
    .join(" · ");
  item.contextValue = `profile ${profile.origin}${profile.access === "edit" ? " editable" : ""}`;
  item.accessibilityInformation = { label: l10n.t("profile {0}, {1}", profile.name, item.description) };
  return item;
}

export function problemItem(problem: Problem): TreeItem {
  const item = new TreeItem(localize(problem.profile));
  item.description = [problem.field, localize(problem.why)].filter(Boolean).join(" ");
  item.iconPath = new ThemeIcon("warning", new ThemeColor("list.warningForeground"));
  item.contextValue = "problem";
  item.tooltip = new MarkdownString().appendText(`${localize(problem.profile)}: ${item.description}`);
  item.command = {
    command: "clusterObserver.openProfilesSetting",
    title: l10n.t("Open Settings"),
    arguments: [problem.origin],
  };
  return item;
}
