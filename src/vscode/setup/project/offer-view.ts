import { commands, type Disposable, l10n, Uri, window, workspace } from "vscode";
import type { Container } from "../../../connections/containers/container";
import type { Candidate } from "../../../connections/import/candidate";
import { listEnvironments, type ProjectEnvironment } from "../../../connections/import/environments";
import type { ScanResult, Skipped } from "../../../connections/import/scan";
import { acceptOffer } from "../../../connections/project/accept-offer";
import {
  addActualPorts,
  addRunningProjects,
  addRunningServices,
  matchOfferedServers,
} from "../../../connections/project/match-containers";
import {
  followsFiles,
  forgetRefusals,
  type OfferedServer,
  type ProjectOffer,
  planOffer,
} from "../../../connections/project/offer";
import type { Connection } from "../../../core/contract/system";
import { systems } from "../../../systems/index";
import { inform, logError } from "../../notifications";
import type { ProjectFiles } from "../../profiles/project-files";
import type { Services } from "../../services";
import { SECTION } from "../../settings";
import type { RunningContainers } from "../containers/running-containers";
import { suggestProfileName } from "../import/pick-profile";
import { reportSkipped } from "../import/report-skipped";
import { saveCandidates } from "../import/save-candidates";
import { buildOfferRows, describeOffer, type ShownOffer } from "./offer-rows";
import { OFFER_VIEW, OfferTree } from "./offer-tree";

/** The key under which the offer of all tests' containers is dismissed, since each run has new ones. */
const TESTS_KEY = "tests";
/** The row of a test says how long ago it started. */
const AGE_INTERVAL_MS = 5_000;

/**
 * The view “This Project”, which exists while the project's files name servers to connect to, or a test runs some. It
 * contacts none of them.
 */
export class OfferView implements Disposable {
  private readonly tree = new OfferTree();
  private readonly subscriptions: readonly Disposable[];
  private offer: ShownOffer = { servers: [], unpublished: [], environments: [], tests: [] };
  private ageTimer: NodeJS.Timeout | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private isDisposed = false;

  constructor(
    private readonly services: Services,
    private readonly files: ProjectFiles,
    private readonly running: RunningContainers,
    private readonly isSidebarVisible: () => boolean,
  ) {
    this.subscriptions = [
      this.tree.view.onDidChangeVisibility(() => this.refresh()),
      window.onDidChangeWindowState(({ focused }) => focused && this.refresh()),
      { dispose: services.profiles.onDidChange(() => this.refresh()) },
      { dispose: files.onDidChange(() => this.refresh()) },
      { dispose: running.onDidChange(() => this.refresh()) },
    ];
  }

  /** Nobody has asked for this, so a failure is only logged. */
  refresh(): void {
    if (this.isDisposed) return;
    const isShown = workspace.isTrusted && (this.tree.view.visible || this.isSidebarVisible());
    this.running.setShown(isShown);
    if (!isShown) return;
    this.enqueue(() => this.plan()).catch(
      (error: unknown) => this.isDisposed || logError(error, this.services.log, "warn"),
    );
  }

  /** Saves the servers that were shown at the click and the checked environments, and returns their connections. */
  accept(): Promise<readonly Connection[]> {
    const { project } = this.services;
    const seen = new Set([...this.offer.servers, ...this.offer.environments].map(({ key }) => key));
    return this.enqueue(async () => {
      const servers = this.offer.servers.filter(({ key }) => seen.has(key));
      const environments = this.offer.environments.filter(({ key }) => seen.has(key));
      const wanted = environments.filter(({ key }) => this.tree.checked.has(key));
      if (!servers.length && !wanted.length) {
        if (environments.length) void inform(l10n.t("Check the environments to connect to."));
        return [];
      }
      const added = [...(await this.saveServers(servers))];
      for (const environment of wanted) added.push(...(await this.saveEnvironment(environment)));
      // An unchecked box is an answer too, so the view makes room for the tree.
      await project.update({ dismissed: [...project.state.dismissed, ...environments.map(({ key }) => key)] });
      await this.show({ ...this.offer, environments: [] });
      return added;
    });
  }

  /** Returns the servers that the project's files offer for some containers, by their IDs. */
  async matchServers(containers: readonly Container[]): Promise<ReadonlyMap<string, OfferedServer>> {
    const found = await this.files.read(true);
    return matchOfferedServers((await this.planServers(found, [], containers)).servers, found.ports, containers);
  }

  acceptServers(servers: readonly OfferedServer[]): Promise<readonly Connection[]> {
    return this.enqueue(() => this.saveServers(servers));
  }

  private async saveServers(servers: readonly OfferedServer[]): Promise<readonly Connection[]> {
    const { project, secrets, observer } = this.services;
    if (!servers[0]) return [];
    const name = suggestProfileName(findFolder(servers[0].candidate));
    const { names, ...saved } = await acceptOffer(servers, project.state, name, secrets, process.env);
    // A new password alone would not close a session.
    for (const { replaces } of servers) if (replaces) await observer.disconnect(replaces);
    await this.show({ ...this.offer, servers: [] });
    await project.update(saved);
    return observer.connections().filter((one) => followsFiles(one, project.state) && names.includes(one.name));
  }

  /** Its servers may be anywhere, so it takes the way of an import, which asks before they get the user's credentials. */
  private async saveEnvironment({ name, candidates }: ProjectEnvironment): Promise<readonly Connection[]> {
    const profile = suggestProfileName(findFolder(candidates[0]), name);
    await saveCandidates(this.services, profile, candidates, name);
    return this.services.profiles.byId(profile)?.connections ?? [];
  }

  dismiss(): Promise<void> {
    const { project } = this.services;
    const { servers, unpublished, environments, tests } = this.offer;
    const keys = [...servers, ...unpublished, ...environments].map(({ key }) => key);
    if (tests.length) keys.push(TESTS_KEY);
    return this.enqueue(async () => {
      await project.update({ dismissed: [...project.state.dismissed, ...keys] });
      await this.plan();
    });
  }

  /** “Find Project's Servers” reads the files again, and also shows what was dismissed, removed or skipped. */
  async showAgain(): Promise<void> {
    if (workspace.isTrusted) {
      this.files.forget();
      const { project, observer } = this.services;
      await project.update(forgetRefusals(project.state, observer.connections(), systems));
      void reportSkipped(this.services, await this.enqueue(() => this.plan()));
    }
    if (!this.tree.isEmpty) return commands.executeCommand(`${OFFER_VIEW}.focus`);
    const why = workspace.isTrusted
      ? l10n.t("No further local servers were found in this project's files.")
      : l10n.t("In Restricted Mode, no servers are offered. Trust this workspace, or select them yourself.");
    if (await inform(why, l10n.t("Import Connections…"))) await commands.executeCommand(`${SECTION}.importConnections`);
  }

  /** Runs one step at a time, so that a double click adds nothing twice, and an old plan never replaces a newer one. */
  private enqueue<T>(step: () => Promise<T>): Promise<T> {
    const result = this.queue.then(step);
    this.queue = result.catch(() => {});
    return result;
  }

  /** Shows the current offer, and returns what was skipped and has no row in it. */
  private async plan(): Promise<readonly Skipped[]> {
    const { project, observer, running } = this.services;
    const found = await this.files.read(await this.hasEngine());
    const { dismissed } = project.state;
    const environments = listEnvironments(found.candidates, observer.connections(), this.listProduction());
    const tests = this.running.tests.filter(({ key }) => running.findName(key) === undefined);
    await this.show({
      ...(await this.planServers(found, dismissed, this.running.composed)),
      environments: environments.filter(({ key }) => !dismissed.includes(key)),
      tests: dismissed.includes(TESTS_KEY) ? [] : tests,
    });
    return found.skipped.filter(({ unpublished }) => !unpublished);
  }

  private async planServers(
    found: ScanResult,
    dismissed: readonly string[],
    containers: readonly Container[],
  ): Promise<ProjectOffer> {
    const { project, observer, secrets } = this.services;
    const state = { ...project.state, dismissed };
    const offer = await planOffer(
      await addRunningServices(found, containers),
      state,
      observer.connections(),
      secrets,
      this.listProduction(),
    );
    const servers = await addActualPorts(offer.servers, found.ports, containers);
    return { ...offer, servers: await addRunningProjects(servers, state.accepted, containers) };
  }

  private listProduction(): readonly Connection[] {
    return this.services.profiles.all.flatMap((profile) => (profile.production ? profile.connections : []));
  }

  /** A project whose connections use the engine gets no other offer just because the engine is stopped. */
  private async hasEngine(): Promise<boolean> {
    const { engine } = await this.services.observer.containers();
    if (engine.isEnabled && this.services.project.state.accepted.some(({ values }) => values.compose)) return true;
    return this.running.hasEngine ?? engine.isAvailable(new AbortController().signal);
  }

  private async show(offer: ShownOffer): Promise<void> {
    if (this.isDisposed) return;
    const { profiles, project } = this.services;
    const profile = profiles.all.find(({ name }) => name === project.state.profile?.name);
    const name = profile?.name ?? suggestProfileName(findFolder(offer.servers[0]?.candidate));
    const rows = buildOfferRows(offer, this.tree.checked, name);
    this.offer = offer;
    clearTimeout(this.ageTimer);
    if (offer.tests.length) this.ageTimer = setTimeout(() => this.refresh(), AGE_INTERVAL_MS);
    void commands.executeCommand("setContext", `${SECTION}.offersServers`, offer.servers.length > 0);
    await this.tree.show(rows, describeOffer(offer, profile));
  }

  dispose(): void {
    this.isDisposed = true;
    clearTimeout(this.ageTimer);
    for (const one of [...this.subscriptions, this.tree]) one.dispose();
  }
}

function findFolder(candidate: Candidate | undefined) {
  const file = candidate?.sources[0]?.file;
  return file === undefined ? undefined : workspace.getWorkspaceFolder(Uri.file(file));
}
