import { l10n } from "vscode";
import type { Address } from "../../core/address";
import { isRecord } from "../../core/collections/is-record";
import type { Observer } from "../../observer/observer";
import { confirmDone } from "../notifications";
import { readRawProfile, saveProfile } from "./profile-settings";

/** “Always for This Connection” sets `allowTrace` in the settings that define the connection of an address. */
export async function saveAllowTrace(observer: Observer, address: Address): Promise<void> {
  const connection = observer.connection(address);
  if (connection) await observer.consent.allowTrace(connection);
  const profile = observer.profiles.byId(address.profile);
  const raw = profile && readRawProfile(profile);
  if (!connection || !profile || !Array.isArray(raw?.connections))
    throw new Error(l10n.t("The profile “{0}” is no longer in the settings.", address.profile));
  const connections = raw.connections.map((entry: unknown) =>
    isRecord(entry) && String(entry.name ?? entry.system).trim() === connection.name
      ? { ...entry, allowTrace: true }
      : entry,
  );
  if (!observer.allowsTrace(address)) await saveProfile({ ...raw, connections }, profile.origin, String(raw.name));
  confirmDone(l10n.t("Values in {0} › {1} are now read without asking.", profile.name, connection.name));
}
