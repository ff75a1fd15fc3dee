import { type Disposable, workspace } from "vscode";
import { type Container, findGroup } from "../../../connections/containers/container";
import { followContainers } from "../../../connections/containers/follow-containers";
import { listServerGroups, type ServerGroup } from "../../../connections/running/running-servers";
import { Listeners } from "../../../core/collections/listeners";
import { same } from "../../../core/collections/same";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { logError } from "../../notifications";
import { SCAN_HOST } from "../../profiles/scan-host";
import type { Services } from "../../services";
import { CONTAINERS_ENABLED, SECTION } from "../../settings";

/** Follows the engine while the sidebar offers what runs, or a profile shows running containers. */
export class RunningContainers implements Disposable {
  private readonly changed = new Listeners();
  readonly onDidChange = this.changed.add;
  private readonly subscriptions: readonly Disposable[];
  private following: AbortController | undefined;
  private isShown = false;
  private queue: Promise<void> = Promise.resolve();
  /** Whether an engine has responded at the last look. It is undefined before the first one. */
  hasEngine: boolean | undefined;
  /** The containers of all Compose projects at the last look. */
  composed: readonly Container[] = [];
  /** The servers of the tests that run now. */
  tests: readonly ServerGroup[] = [];

  constructor(private readonly services: Services) {
    this.subscriptions = [
      { dispose: services.running.onDidChange(() => this.update()) },
      workspace.onDidChangeConfiguration((event) => {
        if (!event.affectsConfiguration(`${SECTION}.${CONTAINERS_ENABLED}`)) return;
        this.stop();
        this.update();
      }),
    ];
  }

  setShown(isShown: boolean): void {
    this.isShown = isShown;
    this.update();
  }

  /** Asks the engine for the servers of some groups, or of all. Resolves with none without an engine. */
  async list(signal: AbortSignal, isWanted?: (container: Container) => boolean) {
    const { engine } = await this.services.observer.containers();
    const containers = (await engine.list(signal)) ?? [];
    const wanted = isWanted ? containers.filter(isWanted) : containers;
    return { containers, groups: await listServerGroups(wanted, engine, SCAN_HOST, signal) };
  }

  /** Gives a group a read-only profile for as long as it runs, and returns the profile's name. */
  async open(key: string, signal: AbortSignal): Promise<string> {
    const { running, profiles } = this.services;
    const [group] = (await this.list(signal, (container) => findGroup(container).key === key)).groups;
    if (!group)
      throw new Failure({ code: "notFound", what: text("These containers no longer run a server that can be shown.") });
    return running.open(
      group,
      profiles.all.map(({ id }) => id),
    );
  }

  private update(): void {
    if (!this.isShown && !this.services.running.isInUse) this.stop();
    else if (!this.following) this.start();
  }

  private start(): void {
    this.following = new AbortController();
    const { signal } = this.following;
    const take = (containers: readonly Container[] | undefined) => {
      this.queue = this.queue
        .then(() => this.take(containers, signal))
        .catch((error: unknown) => void (signal.aborted || logError(error, this.services.log, "warn")));
    };
    void this.services.observer.containers().then(({ engine }) => followContainers(engine, take, signal));
  }

  private async take(containers: readonly Container[] | undefined, signal: AbortSignal): Promise<void> {
    const { observer, running } = this.services;
    const isNeeded = (one: Container) => one.test !== undefined || running.findName(findGroup(one).key) !== undefined;
    const { engine } = await observer.containers();
    const groups = await listServerGroups(containers?.filter(isNeeded) ?? [], engine, SCAN_HOST, signal);
    if (signal.aborted) return;
    const composed = containers?.filter(({ compose }) => compose) ?? [];
    const hasTests = groups.length > 0 || this.tests.length > 0;
    const isSame = this.hasEngine === (containers !== undefined) && !hasTests && same(composed, this.composed);
    this.composed = composed;
    this.hasEngine = containers !== undefined;
    this.tests = groups.filter(({ test }) => test);
    running.update(groups);
    if (!isSame) this.changed.fire();
  }

  private stop(): void {
    this.following?.abort();
    this.following = undefined;
    this.tests = [];
    this.composed = [];
    this.hasEngine = undefined;
  }

  dispose(): void {
    this.stop();
    for (const subscription of this.subscriptions) subscription.dispose();
  }
}
