import { l10n } from "vscode";
import type { Address } from "../../../../core/address";
import { isFailure } from "../../../../core/failure";
import { readRunPlace } from "../../../../observer/runs/run-places";
import { confirmDone, explain } from "../../../notifications";
import type { Services } from "../../../services";
import { settings } from "../../../settings";

/**
 * The places of the setting that may be marked. The others get a brief message and no error, since a project's settings
 * may name a profile that only some of its developers have.
 */
export function listRunPlaces({ observer, log, hasConnected }: Services): readonly Address[] {
  return settings.markOnDebug().flatMap((entry) => {
    const place = readRunPlace(observer, entry);
    if (!isFailure(place)) return place;
    const message = l10n.t("Not marked: {0}", explain(place));
    log.warn(message);
    if (hasConnected()) confirmDone(message);
    return [];
  });
}
