import { l10n } from "vscode";
import type { EditPlan } from "../../core/contract/edit";
import type { ImportOptions } from "../../core/contract/transfer";
import { findSystem } from "../../systems/index";
import { type Action, confirm, explain } from "../notifications";

/** Plans, confirms and applies a copy or an import. `offer` gives the second button of its confirmation. */
export type TransferAttempt<T> = (options: ImportOptions, offer: (plan: EditPlan) => Action | undefined) => Promise<T>;

/**
 * Runs a copy or an import without asking for options first: existing items are skipped, and records keep their
 * timestamps. Where the other choice makes a difference, it is a button that starts a second attempt. If
 * some records would expire at once, only these get new timestamps.
 */
export async function offerOptions<T>(system: string, attempt: TransferAttempt<T>): Promise<T | undefined> {
  const areRecords = findSystem(system)?.transfer?.areRecords;
  const title = areRecords ? l10n.t("Use New Timestamps…") : l10n.t("Replace Existing…");
  let isChosen = false;
  let isRejected = false;
  let hasExpired = false;
  const other: Action = {
    title,
    async run() {
      isChosen = true;
    },
  };
  const onRejectedTimestamp = () => {
    isRejected = true;
  };
  try {
    const result = await attempt({ onRejectedTimestamp }, (plan) => {
      hasExpired = plan.hasExpiredRecords === true;
      return areRecords || plan.skipsExisting ? other : undefined;
    });
    if (!isChosen) return result;
  } catch (error) {
    if (!isRejected) throw error;
    if (!(await confirm(l10n.t("Nothing was imported."), explain(error), title))) return undefined;
  }
  return attempt(areRecords ? { newTimestamps: hasExpired ? "expired" : true } : { replace: true }, () => undefined);
}
