import { l10n, window } from "vscode";
import { connectionAddress } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { hasCode, isFailure } from "../../core/failure";
import { findSystem } from "../../systems/index";
import { needsStoredSecret } from "../../systems/kit/connection/relevant-secrets";
import { escapeMarkup } from "../escape-markup";
import { type Action, explain, logError, toLinkAction } from "../notifications";
import type { Services } from "../services";
import { loadSetup } from "./load-setup";

/** Reports the failure of a connection, with buttons to correct and test it. */
export async function offerTest(
  services: Services,
  connection: Connection,
  error: unknown,
  retry?: () => void,
): Promise<void> {
  if (hasCode(error, "cancelled")) return;
  logError(error, services.log, "error");
  const again = l10n.t("Try Again");
  const test = l10n.t("Test Connection");
  const fix = toLinkAction(error, connectionAddress(connection)) ?? toPasswordAction(services, connection, error);
  const buttons = [...(fix ? [fix.title] : []), ...(retry ? [again] : []), test];
  const chosen = await window.showErrorMessage(escapeMarkup(explain(error)), ...buttons);
  if (fix && chosen === fix.title) {
    await fix.run();
    // The row keeps its failure until it is read again. A login that is still rejected is not repeated.
    if (services.observer.state(connection).state !== "failed") retry?.();
  }
  if (chosen === again) retry?.();
  if (chosen === test) await (await loadSetup(services)).testConnection(connection);
}

/** The button for a failed login that a stored secret can correct. */
function toPasswordAction(services: Services, connection: Connection, error: unknown): Action | undefined {
  const fields = findSystem(connection.system)?.fields ?? [];
  if (!isFailure(error) || !needsStoredSecret(error, fields, connection.values)) return undefined;
  return { title: l10n.t("Set Password…"), run: async () => (await loadSetup(services)).setPassword(connection) };
}
