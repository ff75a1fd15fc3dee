import { l10n, window } from "vscode";
import { connectionAddress } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { hasCode } from "../../core/failure";
import { escapeMarkup } from "../escape-markup";
import { explain, toLinkAction } from "../notifications";
import type { Services } from "../services";
import { loadSetup } from "./load-setup";

/** Reports the failure of a connection, with a button that tests it. */
export async function offerTest(
  services: Services,
  connection: Connection,
  error: unknown,
  retry?: () => void,
): Promise<void> {
  if (hasCode(error, "cancelled")) return;
  services.log.error(explain(error));
  const again = l10n.t("Try Again");
  const test = l10n.t("Test Connection");
  const link = toLinkAction(error, connectionAddress(connection));
  const buttons = [...(link ? [link.title] : []), ...(retry ? [again] : []), test];
  const chosen = await window.showErrorMessage(escapeMarkup(explain(error)), ...buttons);
  if (link && chosen === link.title) await link.run();
  if (chosen === again) retry?.();
  if (chosen === test) await (await loadSetup(services)).testConnection(connection);
}
