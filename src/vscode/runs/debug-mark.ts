import { l10n, workspace } from "vscode";
import type { Profile } from "../../connections/profile";
import { MARK_OFFERED_KEY } from "../../connections/stored";
import { root } from "../../core/address";
import { checkConsent } from "../../observer/runs/run-places";
import { pickEnvironment } from "../commands/command";
import { escapeMarkup } from "../escape-markup";
import { inform, report, withProgress } from "../notifications";
import { MARK_ON_DEBUG, SECTION, saveProjectSetting } from "../settings";
import type { RunHost } from "./run-host";
import { listRunPlaces } from "./setting-places";

/** A failure is reported, and does not prevent the run. */
export async function saveFirstCheckpoint(
  { services, changes }: RunHost,
  places = listRunPlaces(services),
): Promise<void> {
  try {
    await (await changes.loadCheckpoints()).saveFirst(places);
  } catch (error) {
    void report(error, services.log);
  }
}

/** Never waits for the user. Resolves with false if no mark was taken. */
export async function markForLaunch(
  { services, changes }: RunHost,
  getSpent: () => number,
  timeLimit: number,
): Promise<boolean> {
  const places = listRunPlaces(services);
  if (places.length === 0) return false;
  const editorMark = await changes.load();
  const mark = await editorMark.markNow(places, {
    timeLimit,
    timeSpent: getSpent(),
    refuse: (location) => checkConsent(services.observer, location),
    isSilent: true,
    isFromSetting: true,
  });
  return mark !== undefined;
}

/** How long the first launch waits for an answer. A notification can be overlooked, or hidden by Do Not Disturb. */
const OFFER_SECONDS = 15;

/**
 * Offers the setting once in a workspace, unless it has a value. An offer that is ignored counts, too. Resolves when
 * the launch may continue.
 */
export async function offerMarkOnDebug(host: RunHost): Promise<void> {
  const { extension, services } = host;
  const { workspaceState, globalState } = extension;
  const { globalValue, workspaceValue } = workspace.getConfiguration(SECTION).inspect(MARK_ON_DEBUG) ?? {};
  const isDecided = globalValue ?? workspaceValue ?? globalState.get(MARK_OFFERED_KEY);
  const profiles = services.profiles.all.filter(({ production }) => !production);
  if (isDecided || workspaceState.get(MARK_OFFERED_KEY) || profiles.length === 0) return;
  await workspaceState.update(MARK_OFFERED_KEY, true);

  const [accept, never] = [l10n.t("Show Changes of Each Run"), l10n.t("Don't Ask Again")];
  const question = l10n.t(
    "Show what this run changes on your servers? Cluster Observer then reads them for up to 3 seconds before each run. Without an answer, the program starts in {0} seconds.",
    OFFER_SECONDS,
  );
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const timer = setTimeout(release, OFFER_SECONDS * 1_000);
  inform(question, accept, l10n.t("No"), never)
    .then(async (answer) => {
      clearTimeout(timer);
      if (answer === never) await globalState.update(MARK_OFFERED_KEY, true);
      if (answer === accept) await enableMarkOnDebug(host, profiles, accept);
    })
    .catch((error: unknown) => void report(error, services.log))
    .finally(release);
  return released;
}

async function enableMarkOnDebug(
  { services, changes }: RunHost,
  profiles: readonly Profile[],
  title: string,
): Promise<void> {
  const items = profiles.map(({ id, name }) => ({ label: escapeMarkup(name), id }));
  const chosen = await pickEnvironment(items, title);
  if (!chosen) return;
  await saveProjectSetting(MARK_ON_DEBUG, [chosen.id]);

  // The mark of a launch does not wait for these questions.
  for (const connection of services.profiles.byId(chosen.id)?.connections ?? [])
    await services.consent.request(connection);
  const editorMark = await changes.load();
  await withProgress(l10n.t("Checking the connections…"), (signal) =>
    editorMark.askAboutTraces([root(chosen.id, "")], signal),
  );
}
