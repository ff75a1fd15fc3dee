import {
  commands,
  type Disposable,
  EventEmitter,
  l10n,
  type TreeItem,
  type TreeView,
  Uri,
  window,
  workspace,
} from "vscode";
import type { Skipped } from "../../../connections/import/scan";
import { acceptOffer } from "../../../connections/project/accept-offer";
import { forgetRefusals, type ProjectOffer, planOffer } from "../../../connections/project/offer";
import { same } from "../../../core/collections/same";
import { systems } from "../../../systems/index";
import { explain, inform } from "../../notifications";
import type { Services } from "../../services";
import { SECTION } from "../../settings";
import { guardFirstLoad } from "../../tree/first-load";
import { suggestProfileName } from "../import/pick-profile";
import { reportSkipped } from "../import/report-skipped";
import { buildOfferRows, describeOffer } from "./offer-rows";
import { ProjectFiles } from "./project-files";

const VIEW = `${SECTION}.offerView`;

/** The view “This Project”, which exists while the project's files name servers to connect to. It contacts none of them. */
export class OfferView implements Disposable {
  private readonly changed = new EventEmitter<undefined>();
  private readonly files = new ProjectFiles(() => this.refresh());
  private readonly view: TreeView<TreeItem>;
  private readonly subscriptions: readonly Disposable[];
  private offer: ProjectOffer = { servers: [], unpublished: [] };
  private rows: TreeItem[] = [];
  private queue: Promise<unknown> = Promise.resolve();
  private isDisposed = false;

  constructor(
    private readonly services: Services,
    private readonly isSidebarVisible: () => boolean,
  ) {
    this.view = window.createTreeView(VIEW, {
      treeDataProvider: guardFirstLoad<TreeItem>({
        getChildren: () => this.rows,
        getTreeItem: (row) => row,
        onDidChangeTreeData: this.changed.event,
      }),
    });
    this.subscriptions = [
      this.view.onDidChangeVisibility(() => this.refresh()),
      window.onDidChangeWindowState(({ focused }) => focused && this.refresh()),
      { dispose: services.profiles.onDidChange(() => this.refresh()) },
    ];
  }

  /** Nobody has asked for this, so a failure is only logged. */
  refresh(): void {
    if (this.isDisposed || !workspace.isTrusted || !(this.view.visible || this.isSidebarVisible())) return;
    this.enqueue(() => this.plan()).catch(
      (error: unknown) => this.isDisposed || this.services.log.warn(explain(error)),
    );
  }

  /** Saves the servers that were shown at the click, and returns the names of their connections. */
  accept(): Promise<readonly string[]> {
    const { project, secrets, observer } = this.services;
    const seen = this.offer;
    return this.enqueue(async () => {
      const servers = this.offer.servers.filter(({ key }) => seen.servers.some((one) => one.key === key));
      const file = servers[0]?.candidate.sources[0]?.file;
      if (!file) return [];
      const name = suggestProfileName(workspace.getWorkspaceFolder(Uri.file(file)));
      const { names, ...saved } = await acceptOffer(servers, project.state, name, secrets, process.env);
      // A new password alone would not close a session.
      for (const { replaces } of servers) if (replaces) await observer.disconnect(replaces);
      await this.show({ ...this.offer, servers: [] });
      await project.update(saved);
      return names;
    });
  }

  dismiss(): Promise<void> {
    const { project } = this.services;
    const keys = [...this.offer.servers, ...this.offer.unpublished].map(({ key }) => key);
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
    if (this.rows.length) return commands.executeCommand(`${VIEW}.focus`);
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
    await this.show(await planOffer(found, project.state, observer.connections(), secrets, production));
    return found.skipped.filter(({ unpublished }) => !unpublished);
  }

  private async show(offer: ProjectOffer): Promise<void> {
    if (this.isDisposed) return;
    const profile = this.services.profiles.all.find(({ origin }) => origin === "project");
    const rows = buildOfferRows(offer);
    this.offer = offer;
    this.view.message = describeOffer(offer, profile);
    // VS Code can lose a click on a row that it is redrawing.
    if (!same(rows.map(listTexts), this.rows.map(listTexts))) {
      this.rows = rows;
      this.changed.fire(undefined);
    }
    void commands.executeCommand("setContext", `${SECTION}.offersServers`, offer.servers.length > 0);
    await commands.executeCommand("setContext", `${SECTION}.hasOffer`, rows.length > 0);
  }

  dispose(): void {
    this.isDisposed = true;
    for (const one of [...this.subscriptions, this.files, this.view, this.changed]) one.dispose();
  }
}

const listTexts = ({ label, description, tooltip }: TreeItem): unknown[] => [label, description, tooltip];
