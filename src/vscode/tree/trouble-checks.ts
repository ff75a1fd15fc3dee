import { type Disposable, workspace } from "vscode";
import type { Profile } from "../../connections/profile";
import { connectionAddress } from "../../core/address";
import { Listeners } from "../../core/collections/listeners";
import type { Connection } from "../../core/contract/system";
import type { TroubleSummary } from "../../features/trouble/summary";
import type { TroubleBoard } from "../../observer/monitors/trouble-board";
import { report } from "../notifications";
import { LIVE_TREES, SECTION, settings } from "../settings";
import type { ClusterTree } from "./cluster-tree";
import type { TreeServices } from "./tree-services";

/** Checks the lag, jobs and locks of the connected profiles whose rows are visible. */
export class TroubleChecks implements Disposable {
  private board?: TroubleBoard;
  private isLoading = false;
  /** The connections that have been opened once. After “Disconnect”, only the user opens them again. */
  private readonly opened = new WeakSet<Connection>();
  private readonly listeners = new Listeners();
  /** Adds a listener for when a summary may have changed. */
  readonly onDidChange = this.listeners.add;
  private readonly subscriptions: Disposable[];

  /** @param loadFeatures Loads the monitors with their overlays, which put the count on the activity icon. */
  constructor(
    private readonly services: TreeServices,
    private readonly tree: ClusterTree,
    private readonly loadFeatures: () => Promise<unknown>,
  ) {
    this.subscriptions = [
      {
        dispose: services.observer.onDidChangeState((connection) => {
          this.opened.add(connection);
          this.update();
          this.listeners.fire();
        }),
      },
      { dispose: services.profiles.onDidChange(() => this.update()) },
      workspace.onDidChangeConfiguration((event) => {
        if (!event.affectsConfiguration(`${SECTION}.${LIVE_TREES}`)) return;
        this.update();
        this.listeners.fire();
      }),
    ];
  }

  summarize(profile: Profile): readonly TroubleSummary[] {
    return (settings.followsServer(false) && this.board?.summarize(profile.id, mayPoll(profile))) || [];
  }

  update(): void {
    const { profiles, observer, log } = this.services;
    const shown = settings.followsServer(false) ? profiles.all.filter(({ id }) => this.tree.isProfileInSight(id)) : [];
    if (shown.length) this.openConnections(shown);
    this.board?.setPolled(shown.filter(mayPoll).map(({ id }) => id));
    const isConnected = ({ connections }: Profile) =>
      connections.some((one) => observer.state(one).state === "connected");
    if (this.isLoading || !shown.some(isConnected)) return;
    this.isLoading = true;
    this.load().catch((error: unknown) => report(error, log));
  }

  /** Opens the connections that need no click, since only open ones are checked. */
  private openConnections(shown: readonly Profile[]): void {
    for (const connection of this.tree.listSelfOpening()) {
      if (this.opened.has(connection) || !shown.some(({ id }) => id === connection.profile.id)) continue;
      this.opened.add(connection);
      // The connection's row shows a failure.
      this.services.observer.check(connectionAddress(connection), new AbortController().signal).catch(() => {});
    }
  }

  private async load(): Promise<void> {
    await this.loadFeatures();
    this.board = (await this.services.observer.monitors()).trouble;
    this.subscriptions.push({ dispose: this.board.onDidChange(() => this.listeners.fire()) });
    this.update();
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
    this.board?.setPolled([]);
  }
}

const mayPoll = ({ production }: Profile): boolean => settings.followsServer(production ?? false);
