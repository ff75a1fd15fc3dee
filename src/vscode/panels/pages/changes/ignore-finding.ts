import { l10n, window, workspace } from "vscode";
import { isRecord } from "../../../../core/collections/is-record";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { Finding } from "../../../../features/changes/finding";
import { SECTION, saveProjectSetting } from "../../../settings";

/** Asks for a subject and a reason, and adds them to the settings of the workspace, or without one to the user's. */
export async function ignoreFinding({ rule, subject: suggested }: Finding): Promise<void> {
  const ask = (prompt: string, value?: string) =>
    window.showInputBox({
      title: l10n.t("Ignore Findings of {0}", rule),
      prompt,
      value,
      ignoreFocusOut: true,
      validateInput: (input) => (input.trim() ? undefined : l10n.t("It must be a text that is not empty.")),
    });
  const subject = await ask(l10n.t("The key pattern, topic or group to ignore. * matches any text."), suggested);
  const reason = subject && (await ask(l10n.t("Why is this intended? The reason is saved in the settings.")));
  if (!reason) return;
  const configuration = workspace.getConfiguration(SECTION);
  const hasWorkspace = Boolean(workspace.workspaceFolders?.length);
  const current = configuration.inspect<unknown>("findings")?.[hasWorkspace ? "workspaceValue" : "globalValue"] ?? {};
  const ignore = isRecord(current) ? (current.ignore ?? []) : undefined;
  if (!Array.isArray(ignore))
    throw new Failure({
      code: "invalid",
      what: text("The finding was not ignored."),
      fix: text("Correct the setting {0}: it must be an object whose “ignore” is a list.", `${SECTION}.findings`),
    });
  await saveProjectSetting("findings", { ...current, ignore: [...ignore, { rule, subject, reason }] });
}
