import { l10n, window } from "vscode";
import type { Connection, Field } from "../../core/contract/system";
import { findSystem } from "../../systems/index";
import { isRelevantSecret } from "../../systems/kit/connection/relevant-secrets";
import { pickOne } from "../command-kit/command";
import { localize } from "../localize";
import type { Services } from "../services";

/** “Set Password…” changes one secret, because an empty answer deletes it: skipping the others must not. */
export async function setPassword({ secrets, observer }: Services, connection: Connection): Promise<void> {
  const system = findSystem(connection.system);
  if (!system) return;
  const title = `${connection.profile.name} › ${connection.name}`;
  const field = await pickField(
    system.fields.filter((one) => isRelevantSecret(one, connection.values)),
    title,
  );
  if (!field) return;
  const secret = await window.showInputBox({
    title: `${title}: ${localize(field.label)}`,
    prompt: l10n.t(
      "{0} Stored in the editor's secret storage. Leave it empty to delete the stored one.",
      localize(field.help),
    ),
    password: true,
    ignoreFocusOut: true,
  });
  if (secret === undefined) return;
  await secrets.set(system, connection, field.name, secret);
  if (observer.state(connection).state === "failed") await observer.useNewSecret(connection);
  else await observer.disconnect(connection);
}

async function pickField(fields: readonly Field[], title: string): Promise<Field | undefined> {
  if (fields.length === 1) return fields[0];
  const items = fields.map((field) => ({ label: localize(field.label), description: field.name, field }));
  const none = l10n.t("This connection gets its password from a command.");
  return (await pickOne(items, { none, title, placeHolder: l10n.t("Select the field to set") }))?.field;
}
