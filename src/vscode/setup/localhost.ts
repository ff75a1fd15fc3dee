import { commands, l10n } from "vscode";
import { profileId } from "../../connections/profile";
import type { System } from "../../core/contract/system";
import { withDeadline } from "../../core/deadline";
import { hasCode } from "../../core/failure";
import { verbatim } from "../../core/text";
import { systems } from "../../systems/index";
import { inform, withProgress } from "../notifications";
import { saveProfile } from "../profiles/profile-settings";
import type { Services } from "../services";
import { SECTION } from "../settings";

const NAME = "local";
const PROBE_TIMEOUT = 1_500;

/**
 * "Find Local Servers": tries each system's default port once and creates a profile for those that answer.
 * Resolves with false if it creates none.
 */
export async function lookOnLocalhost(services: Services): Promise<boolean> {
  const found = await withProgress(l10n.t("Looking for servers on localhost…"), async (signal) => {
    const responses = await Promise.all(systems.map((system) => respondsOnLocalhost(system, services, signal)));
    return signal.aborted ? undefined : systems.filter((_, index) => responses[index]);
  });
  if (!found) return false;
  const ports = systems.map((system) => `${system.title} ${system.localhost.port}`).join(", ");
  if (found.length === 0) {
    const none = l10n.t("No servers found on localhost ({0}). Start a server, or add a connection.", ports);
    if (await inform(none, l10n.t("Add Connection…"))) await commands.executeCommand(`${SECTION}.addConnection`);
    return false;
  }
  const taken = services.profiles.all.some((profile) => profile.id === profileId(NAME));
  const name = taken ? freeName(services) : NAME;
  const connections = found.map((system) => ({ system: system.id, ...system.localhost.values }));
  await saveProfile({ name, access: "observe", color: "blue", connections }, "user");
  const titles = found.map((system) => system.title).join(", ");
  void inform(l10n.t("Found on localhost: {0}. Added to the profile “{1}”.", titles, name));
  return true;
}

function freeName({ profiles }: Services): string {
  let number = 2;
  while (profiles.byId(profileId(`${NAME}-${number}`))) number++;
  return `${NAME}-${number}`;
}

/** An open port is not enough: the server must speak the protocol. One that requires a password counts. */
async function respondsOnLocalhost(system: System, { observer }: Services, signal: AbortSignal): Promise<boolean> {
  const { id, localhost } = system;
  const profile = { id: "localhost", name: "localhost", access: "observe" } as const;
  const tested = await observer.prepareTest(system, { profile, name: id, system: id, values: localhost.values });
  try {
    const { dialer } = await tested.access();
    const probe = (inner: AbortSignal) => dialer.open({ host: "localhost", port: localhost.port }, inner);
    (await withDeadline(verbatim("localhost"), PROBE_TIMEOUT, signal, probe)).destroy();
    await tested.run(signal, (session, inner) => session.check(inner));
    return true;
  } catch (error) {
    return hasCode(error, "authentication");
  } finally {
    await tested.close();
  }
}
