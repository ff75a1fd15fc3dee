import { l10n, type QuickPickItem, ThemeIcon, Uri, window, workspace } from "vscode";
import type { Candidate } from "../../../connections/import/candidate";
import type { Source } from "../../../connections/import/context";
import { formatTarget, localUses, remarks } from "../../../connections/import/describe";
import { findOwner, preselectImport } from "../../../connections/import/preselect";
import type { Profile } from "../../../connections/profile";
import { shown } from "../../../core/bytes";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";

interface Item extends QuickPickItem {
  readonly candidate: Candidate;
}

export const sourceLabel = ({ file, section }: Source): string =>
  shown(`${workspace.asRelativePath(file)}${section ? ` (${section})` : ""}`);

export const candidateLabel = (candidate: Candidate): string =>
  shown(`${candidate.system.title} ${formatTarget(candidate)}`);

/** Undefined if the pick is cancelled. */
export function pickCandidates(
  candidates: readonly Candidate[],
  profiles: readonly Profile[],
): Promise<readonly Candidate[] | "chooseFile" | undefined> {
  const pick = window.createQuickPick<Item>();
  pick.title = l10n.t("Import Connections");
  pick.placeholder = l10n.t("Select the connections to import");
  pick.canSelectMany = true;
  pick.ignoreFocusOut = true;
  pick.matchOnDescription = true;
  pick.buttons = [{ iconPath: new ThemeIcon("folder-opened"), tooltip: l10n.t("Choose a File…") }];
  pick.items = candidates.map((candidate) => buildItem(candidate, profiles));
  const selected = workspace.isTrusted ? preselectImport(candidates, profiles) : [];
  pick.selectedItems = pick.items.filter(({ candidate }) => selected.includes(candidate));
  return new Promise<readonly Candidate[] | "chooseFile" | undefined>((resolve) => {
    pick.onDidAccept(() => {
      const items = pick.selectedItems.length ? pick.selectedItems : pick.activeItems;
      if (items.length) resolve(items.map(({ candidate }) => candidate));
    });
    pick.onDidTriggerButton(() => resolve("chooseFile"));
    pick.onDidTriggerItemButton(async ({ item }) => {
      const [source] = item.candidate.sources;
      if (source) await window.showTextDocument(Uri.file(source.file), { preserveFocus: true });
    });
    pick.onDidHide(() => resolve(undefined));
    pick.show();
  }).finally(() => pick.dispose());
}

function buildItem(candidate: Candidate, profiles: readonly Profile[]): Item {
  const owner = findOwner(candidate, profiles);
  const uses = localUses(candidate);
  const sentences = [
    ...(owner ? [l10n.t("Already in the profile “{0}”.", owner.name)] : []),
    ...[...uses, ...remarks(candidate)].map(localize),
  ];
  const icon = owner ? "$(check) " : uses.length ? "$(warning) " : "";
  return {
    candidate,
    label: escapeMarkup(candidateLabel(candidate)),
    description: escapeMarkup([...new Set(candidate.sources.map(sourceLabel))].join(", ")),
    detail: icon + escapeMarkup(shown(sentences.join(" "))),
    buttons: [{ iconPath: new ThemeIcon("go-to-file"), tooltip: l10n.t("Open File") }],
  };
}
