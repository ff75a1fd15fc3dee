import { l10n } from "vscode";
import { escapeMarkup } from "../../escape-markup";
import type { Services } from "../../services";
import { askConnection } from "./ask-connection";
import { emptyDraft } from "./draft";
import { ProfileWizard, wizardFor } from "./profile-wizard";
import { runSteps, type Step } from "./steps";

/** “Add Connection…”: asks for the connection first, and then for its profile, unless that is given. */
export async function addConnection(services: Services, profileId?: string): Promise<void> {
  const title = l10n.t("Add Connection");
  await runSteps(async (ask) => {
    const choice = await askConnection(ask, title);
    const addTo = (id: string | undefined) => {
      const existing = id === undefined ? undefined : wizardFor(services, id);
      return (existing ?? new ProfileWizard(services, emptyDraft())).continueWith(choice);
    };
    const own = services.profiles.all.filter(({ origin }) => origin === "user");
    const items = [
      ...own.map(({ id, name }) => ({ label: escapeMarkup(name), id })),
      { label: `$(add) ${l10n.t("New Profile…")}`, id: undefined },
    ];
    const askProfile: Step = async (ask) => addTo((await ask.pick(title, l10n.t("Select a profile"), items)).id);
    return profileId === undefined && own.length ? askProfile : addTo(profileId);
  });
}
