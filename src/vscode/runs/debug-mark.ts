import { l10n, workspace } from "vscode";
import type { Profile } from "../../connections/profile";
import { MARK_OFFERED_KEY } from "../../connections/stored";
import { root } from "../../core/address";
import { hasCode } from "../../core/failure";
import { checkConsent } from "../../observer/runs/run-places";
import { pickEnvironment } from "../command-kit/command";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirmDone, explain, inform, report, withProgress } from "../notifications";
import { hasCheckpoints, promiseCheckpoint } from "../panels/pages/changes/checkpoint-offers";
import { listRunPlaces } from "../panels/pages/changes/setting-places";
import { CHECKPOINT_BEFORE_FIRST_RUN, MARK_ON_DEBUG, SECTION, saveProjectSetting, settings } from "../settings";
import type { RunHost } from "./run-host";

/** A failure does not prevent the run. One that would come again at each run is only mentioned in the status bar. */
export async function saveFirstCheckpoint(
  { services, changes }: RunHost,
  places = listRunPlaces(services),
): Promise<void> {
  if (places.length === 0) return;
  try {
    await (await changes.loadCheckpoints()).saveFirst(places);
  } catch (error) {
    if (hasCode(error, "unsupported") || hasCode(error, "forbidden"))
      confirmDone(l10n.t("No checkpoint was saved: {0}", explain(error)));
    else void report(error, services.log);
  }
}

/** Never waits for the user. Resolves with false if no mark was taken. */
export async function markForLaunch(
  { services, changes }: RunHost,
  getSpent: () => number,
  timeLimit: number,
  getRunName: () => string,
): Promise<boolean> {
  const places = listRunPlaces(services);
  if (places.length === 0) return false;
  const editorMark = await changes.load();
  const mark = await editorMark.markNow(places, {
    timeLimit,
    timeSpent: getSpent(),
    refuse: (place) => checkConsent(services.observer, place),
    isSilent: true,
    isFromSetting: true,
    getRun: () => ({ name: getRunName(), isTask: false }),
  });
  return mark !== undefined;
}

/** Offers the setting once in a workspace, unless it has a value. */
export async function offerMarkOnDebug(host: RunHost): Promise<void> {
  const { workspaceState, globalState } = host.extension;
  const isDecided = readChosenValue(MARK_ON_DEBUG) ?? globalState.get(MARK_OFFERED_KEY);
  if (isDecided || workspaceState.get(MARK_OFFERED_KEY) || listMarkableProfiles(host).length === 0) return;
  await workspaceState.update(MARK_OFFERED_KEY, true);

  const [accept, never] = [l10n.t("Show Changes of Each Run"), l10n.t("Don't Ask Again")];
  const checkpoint =
    readChosenValue(CHECKPOINT_BEFORE_FIRST_RUN) !== false &&
    promiseCheckpoint(listMarkableProfiles(host).flatMap(({ connections }) => connections));
  const question = [
    l10n.t(
      "Show what your next runs change on your servers? Cluster Observer then reads them for up to 3 seconds before each run.",
    ),
    ...(checkpoint ? [localize(checkpoint)] : []),
  ].join(" ");
  const answer = await inform(question, accept, never);
  if (answer === never) await globalState.update(MARK_OFFERED_KEY, true);
  if (answer === accept) await enableMarkOnDebug(host);
}

/** Turns on marks before each run, and the checkpoint before the first, if there can be one and it is not turned off. */
export async function enableMarkOnDebug(host: RunHost): Promise<void> {
  const { services, changes } = host;
  const items = listMarkableProfiles(host).map(({ id, name }) => ({ label: escapeMarkup(name), id }));
  if (items.length === 0) return void inform(l10n.t("There is no profile to mark."));
  const chosen = await pickEnvironment(items, l10n.t("Show Changes of Each Run"));
  if (!chosen) return;
  // Narrower places of this profile stay.
  const isListed = listRunPlaces(services).some(({ profile }) => profile === chosen.id);
  if (!isListed) await saveProjectSetting(MARK_ON_DEBUG, [...settings.markOnDebug(), chosen.id]);
  const connections = services.profiles.byId(chosen.id)?.connections ?? [];
  if (readChosenValue(CHECKPOINT_BEFORE_FIRST_RUN) === undefined && connections.some(hasCheckpoints))
    await saveProjectSetting(CHECKPOINT_BEFORE_FIRST_RUN, true);

  // The mark of a launch does not wait for these questions.
  for (const connection of connections) await services.consent.request(connection);
  const editorMark = await changes.load();
  await withProgress(l10n.t("Checking the connections…"), (signal) =>
    editorMark.askAboutTraces([root(chosen.id, "")], signal),
  );
  confirmDone(l10n.t("Each run now shows its changes."));
}

const listMarkableProfiles = ({ services }: RunHost): readonly Profile[] =>
  services.profiles.all.filter(({ production }) => !production);

/** The value of a setting, without its default. */
function readChosenValue(name: string): unknown {
  const { globalValue, workspaceValue } = workspace.getConfiguration(SECTION).inspect(name) ?? {};
  return workspaceValue ?? globalValue;
}
