import { ConfigurationTarget, l10n, window, workspace } from "vscode";
import { patternsFor } from "../../connections/decode-rules";
import type { Profile } from "../../connections/profile";
import { isRecord } from "../../core/collections/is-record";
import { escapeMarkup } from "../escape-markup";
import { keepOrder } from "../keep-order";
import { confirmDone } from "../notifications";
import { readRawProfile, saveProfile } from "../profiles/profile-settings";
import { SECTION } from "../settings";

/**
 * Asks which names a format applies to, and saves that as a rule. Resolves with false if nothing was chosen.
 * @param profile the one that the value is in; undefined for a local file
 */
export async function rememberFormat(profile: Profile | undefined, name: string, format: string): Promise<boolean> {
  const patterns = patternsFor(name);
  const picker = keepOrder(window.createQuickPick());
  picker.title = l10n.t("Remember {0} for…", escapeMarkup(format));
  picker.placeholder = l10n.t("Choose names, or type a pattern with * and ?");
  picker.ignoreFocusOut = true;
  const items = patterns.map((pattern) => ({ label: escapeMarkup(pattern), pattern }));
  picker.items = items;
  picker.onDidChangeValue((typed) => {
    const own = { label: typed, description: l10n.t("as typed"), alwaysShow: true };
    // A text with a wildcard is a pattern of the user's own, and not a part of a listed one.
    const withOwn = /[*?]/.test(typed) ? [own, ...items] : [...items, own];
    picker.items = typed && !patterns.includes(typed) ? withOwn : items;
  });
  picker.show();
  const chosen = await new Promise<string | undefined>((resolve) => {
    picker.onDidAccept(() => {
      const [item] = picker.selectedItems;
      resolve(items.find((one) => one === item)?.pattern ?? item?.label);
    });
    picker.onDidHide(() => resolve(undefined));
  });
  picker.dispose();
  if (!chosen) return false;
  await write(chosen, format, profile);
  confirmDone(l10n.t("Saved in settings: {0} is decoded as {1}", chosen, format));
  return true;
}

/**
 * Writes the rule into the workspace's settings, since rules describe the data of a project. Without a trusted
 * workspace, whose rules would be ignored, it goes into the profile, whose rules count before the user's. New rules
 * come first, because the first match counts.
 */
async function write(pattern: string, format: string, profile: Profile | undefined): Promise<void> {
  const withRule = (rules: unknown) => {
    const { [pattern]: _, ...others } = isRecord(rules) ? rules : {};
    return { [pattern]: format, ...others };
  };
  const configuration = workspace.getConfiguration(SECTION);
  if (workspace.workspaceFolders !== undefined && workspace.isTrusted) {
    const rules = withRule(configuration.inspect("decode")?.workspaceValue);
    return configuration.update("decode", rules, ConfigurationTarget.Workspace);
  }
  if (!profile) {
    const rules = withRule(configuration.inspect("decode")?.globalValue);
    return configuration.update("decode", rules, ConfigurationTarget.Global);
  }
  const entry = readRawProfile(profile);
  if (entry) await saveProfile({ ...entry, decode: withRule(entry.decode) }, profile.origin, String(entry.name));
}
