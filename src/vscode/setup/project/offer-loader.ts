import { type Disposable, type TreeView, workspace } from "vscode";
import { logError } from "../../notifications";
import type { Services } from "../../services";
import type { RunningContainers } from "../containers/running-containers";
import type { OfferView } from "./offer-view";

/** Loads the view “This Project”, and with it the readers, when the sidebar is first visible in a trusted folder. */
export class OfferLoader implements Disposable {
  private readonly subscriptions: Disposable[];
  private view: Promise<OfferView> | undefined;
  private running: Promise<RunningContainers> | undefined;
  private isDisposed = false;

  constructor(
    private readonly services: Services,
    private readonly sidebar: Pick<TreeView<unknown>, "visible" | "onDidChangeVisibility">,
  ) {
    const update = () => void this.update().catch((error: unknown) => logError(error, services.log, "warn"));
    this.subscriptions = [
      sidebar.onDidChangeVisibility(update),
      workspace.onDidGrantWorkspaceTrust(update),
      workspace.onDidChangeWorkspaceFolders(update),
    ];
    update();
  }

  load(): Promise<OfferView> {
    const { services } = this;
    this.view ??= Promise.all([import("./offer-view"), services.loadProjectFiles(), this.loadRunning()]).then(
      ([{ OfferView }, files, running]) =>
        this.keep(new OfferView(services, files, running, () => this.sidebar.visible)),
    );
    return this.view;
  }

  loadRunning(): Promise<RunningContainers> {
    this.running ??= import("../containers/running-containers").then(({ RunningContainers }) =>
      this.keep(new RunningContainers(this.services)),
    );
    return this.running;
  }

  private keep<T extends Disposable>(part: T): T {
    if (this.isDisposed) part.dispose();
    else this.subscriptions.push(part);
    return part;
  }

  private async update(): Promise<void> {
    // A view that is loaded also needs to know that the sidebar is hidden.
    const isNeeded = this.sidebar.visible && workspace.isTrusted && workspace.workspaceFolders?.length;
    if (isNeeded || this.view) (await this.load()).refresh();
  }

  dispose(): void {
    this.isDisposed = true;
    for (const subscription of this.subscriptions) subscription.dispose();
  }
}
