import { commands, type Disposable, l10n, Uri, window, workspace } from "vscode";
import type { Candidate } from "../../../connections/import/candidate";
import { listEnvironments, type ProjectEnvironment } from "../../../connections/import/environments";
import type { Skipped } from "../../../connections/import/scan";
import { acceptOffer } from "../../../connections/project/accept-offer";
import { followsFiles, forgetRefusals, type OfferedServer, planOffer } from "../../../connections/project/offer";
import type { Connection } from "../../../core/contract/system";
import { systems } from "../../../systems/index";
import { explain, inform } from "../../notifications";
import type { Services } from "../../services";
import { SECTION } from "../../settings";
import { suggestProfileName } from "../import/pick-profile";
import { reportSkipped } from "../import/report-skipped";
import { saveCandidates } from "../import/save-candidates";
import { buildOfferRows, describeOffer, type ShownOffer } from "./offer-rows";
import { OFFER_VIEW, OfferTree } from "./offer-tree";
import { ProjectFiles } from "./project-files";

/** The view “This Project”, which exists while the project's files name servers to connect to. It contacts none of them. */
export class OfferView implements Disposable {
  private readonly tree = new OfferTree();
  private readonly files = new ProjectFiles(() => this.refresh());
  private readonly subscriptions: readonly Disposable[];
  private offer: ShownOffer = { servers: [], unpublished: [], environments: [] };
  private queue: Promise<unknown> = Promise.resolve();
  private isDisposed = false;

  constructor(
    private readonly services: Services,
    private readonly isSidebarVisible: () => boolean,
  ) {
    this.subscriptions = [
      this.tree.view.onDidChangeVisibility(() => this.refresh()),
      window.onDidChangeWindowState(({ focused }) => focused && this.refresh()),
      { dispose: services.profiles.onDidChange(() => this.refresh()) },
    ];
  }

  /** Nobody has asked for this, so a failure is only logged. */
  refresh(): void {
    if (this.isDisposed || !workspace.isTrusted || !(this.tree.view.visible || this.isSidebarVisible())) return;
    this.enqueue(() => this.plan()).catch(
      (error: unknown) => this.isDisposed || this.services.log.warn(explain(error)),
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
    const keys = [...this.offer.servers, ...this.offer.unpublished, ...this.offer.environments].map(({ key }) => key);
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
    const { project, observer, profiles, secrets } = this.services;
    const found = await this.files.read();
    const production = profiles.all.flatMap((profile) => (profile.production ? profile.connections : []));
    const offer = await planOffer(found, project.state, observer.connections(), secrets, production);
    const environments = listEnvironments(found.candidates, observer.connections(), production);
    await this.show({
      ...offer,
      environments: environments.filter(({ key }) => !project.state.dismissed.includes(key)),
    });
    return found.skipped.filter(({ unpublished }) => !unpublished);
  }

  private async show(offer: ShownOffer): Promise<void> {
    if (this.isDisposed) return;
    const { profiles, project } = this.services;
    const profile = profiles.all.find(({ name }) => name === project.state.profile?.name);
    const name = profile?.name ?? suggestProfileName(findFolder(offer.servers[0]?.candidate));
    const rows = buildOfferRows(offer, this.tree.checked, name);
    this.offer = offer;
    void commands.executeCommand("setContext", `${SECTION}.offersServers`, offer.servers.length > 0);
    await this.tree.show(rows, describeOffer(offer, profile));
  }

  dispose(): void {
    this.isDisposed = true;
    for (const one of [...this.subscriptions, this.files, this.tree]) one.dispose();
  }
}

function findFolder(candidate: Candidate | undefined) {
  const file = candidate?.sources[0]?.file;
  return file === undefined ? undefined : workspace.getWorkspaceFolder(Uri.file(file));
}
