import { commands } from "vscode";
import type { FieldFix, Step } from "../../connections/connection-test/steps";
import { connectionAddress } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { health } from "../../features/features";
import { findSystem } from "../../systems/index";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { toUri } from "../uris";
import { showConnectionTest } from "./show-test";
import { wizardFor } from "./wizard/profile-wizard";

/** Tests a connection of the settings, and again after each correction. Returns the steps of the last test. */
export async function testConnection(services: Services, connection: Connection): Promise<readonly Step[]> {
  const system = findSystem(connection.system);
  if (!system) return [];
  services.consent.assertAllowed(connection);
  const { steps, next } = await showConnectionTest(services, { system, connection, isSaved: true });
  if (next.do === "health")
    await commands.executeCommand(`${SECTION}.${health.show}`, toUri(connectionAddress(connection)));
  if (next.do === "edit") await wizardFor(services, connection.profile.id)?.run();
  if (next.do === "correct" && (await correctField(services, connection, next.fix))) {
    const corrected = services.observer.connection(connectionAddress(connection));
    if (corrected) return testConnection(services, corrected);
  }
  if (!steps.some(({ state }) => state === "failed")) reconnect(services, connection);
  return steps;
}

/** Asks for the field, with the suggested value, and writes the answer into the settings. */
async function correctField(
  services: Services,
  connection: Connection,
  { field, suggestion }: FieldFix,
): Promise<boolean> {
  const saved = await wizardFor(services, connection.profile.id)?.change(connection.name, field, suggestion);
  // A password is not part of the settings, so the session must be reopened explicitly.
  if (saved) await services.observer.disconnect(connection);
  return saved ?? false;
}

/** Reconnects after a successful test, so that the views no longer show the failure. */
function reconnect({ observer }: Services, connection: Connection): void {
  if (observer.state(connection).state !== "failed") return;
  const { signal } = new AbortController();
  observer.allowRetry();
  observer.check(connectionAddress(connection), signal).catch(() => {});
}
