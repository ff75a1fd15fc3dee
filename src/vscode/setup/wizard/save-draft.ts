import type { Connection } from "../../../core/contract/system";
import { saveProfile } from "../../profiles/profile-settings";
import type { Services } from "../../services";
import { checkDraft, type Draft, type DraftConnection, toRawProfile } from "./draft";

/** Writes a draft's secrets to secret storage, and the rest to the settings. */
export async function saveDraft({ consent, secrets, observer }: Services, draft: Draft): Promise<void> {
  // The key of a secret depends on the checked values, which include variables and the profile's route.
  const { profile } = checkDraft(draft);
  const withNewSecrets = new Set<Connection>();
  for (const connection of draft.connections) {
    const known = profile?.connections.find(({ name }) => name === (connection.name?.trim() ?? connection.system.id));
    if (!known) continue;
    // New connections are allowed implicitly, unless an untrusted profile may have chosen their route. Untrusted ones do
    // not become allowed by an edit to their profile.
    const hasRoute = draft.kept?.ssh !== undefined || draft.kept?.proxy !== undefined;
    if (connection.before ? consent.isAllowed(connection.before) : !hasRoute) await consent.allow(known);
    for (const [field, secret] of Object.entries(connection.secrets))
      await secrets.set(connection.system, known, field, secret);
    if (Object.keys(connection.secrets).length) withNewSecrets.add(known);
  }
  await saveProfile(toRawProfile(draft), draft.origin, draft.replaces);
  // A secret is not part of the settings, so they may not have changed.
  for (const connection of withNewSecrets) await observer.useNewSecret(connection);
}

/**
 * Takes the stored secrets into the draft of a connection that the user has changed without changing its servers. In a
 * workspace's settings they are bound to all fields, and would be lost.
 */
export async function keepSecrets({ consent, secrets }: Services, connection: DraftConnection): Promise<void> {
  const { system, before } = connection;
  if (!before?.foreign || !consent.isAllowed(before)) return;
  for (const { name, type } of system.fields) {
    const stored = type === "secret" && (await secrets.get(system, before, name));
    if (stored) connection.secrets[name] ??= stored;
  }
}
