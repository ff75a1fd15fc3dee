import { type Disposable, l10n, MarkdownString, TreeItem, type TreeView, workspace } from "vscode";
import { isNotRunning } from "../../connections/connection-state";
import type { Profile } from "../../connections/profile";
import { connectionAddress } from "../../core/address";
import { getOrCreate } from "../../core/collections/group-by";
import { Listeners } from "../../core/collections/listeners";
import { same } from "../../core/collections/same";
import type { Connection } from "../../core/contract/system";
import { type Text, text } from "../../core/text";
import type { TroubleSummary, TroubleTopic } from "../../features/trouble/summary";
import type { TroubleBoard } from "../../observer/monitors/trouble-board";
import { localize, localizeAll } from "../localize";
import { report } from "../notifications";
import { LIVE_TREES, SECTION, settings } from "../settings";
import type { ClusterView } from "./cluster-view";
import { stateWords, wrappable } from "./items";
import { buildLevelIcon, type OverviewRow, type ProfileTrouble, selectTroubles } from "./overview-row";
import type { TreeServices } from "./tree-services";

/** A row such as "Locks · 2 leaked". It stays the same object while it is shown, so that it can be repainted alone. */
export interface TroubleRow {
  readonly type: "trouble";
  readonly profile: string;
  summary: TroubleSummary;
}

export type SummaryRow = TroubleRow | OverviewRow;

const TOPICS: Readonly<Record<TroubleTopic, { readonly label: Text; readonly icon: string }>> = {
  lag: { label: text("Consumer Lag"), icon: "graph-line" },
  jobs: { label: text("Jobs"), icon: "checklist" },
  locks: { label: text("Locks"), icon: "lock" },
};

/** The Overview rows, and those on lag, jobs and locks below each connected profile, in the Profiles view and in the single tree. */
export class TroubleRows implements Disposable {
  private board?: TroubleBoard;
  private isLoading = false;
  private readonly rows = new Map<string, readonly TroubleRow[]>();
  /**
   * The Overview rows, by the ID of their profile. A row stays, so that a connection that comes and goes does not move
   * the others.
   */
  private readonly overviews = new Map<string, OverviewRow>();
  /** The IDs of the expanded profiles in each view. */
  private readonly expanded = new Map<{ readonly visible: boolean }, Set<string>>();
  /** The IDs of the profiles whose rows the user has collapsed. */
  private readonly collapsed = new Set<string>();
  /** The connections that have been opened once. After “Disconnect”, only the user opens them again. */
  private readonly opened = new WeakSet<Connection>();
  private readonly listeners = new Listeners<[rows: SummaryRow[] | undefined]>();
  /** Adds a listener, which gets the rows that look different, or undefined if some have come or gone. */
  readonly onDidChange = this.listeners.add;
  private readonly subscriptions: Disposable[];

  /** @param loadFeatures Loads the monitors with their overlays, which put the count on the activity icon. */
  constructor(
    private readonly services: TreeServices,
    private readonly systemViews: readonly ClusterView[],
    private readonly loadFeatures: () => Promise<unknown>,
  ) {
    this.subscriptions = [
      ...systemViews.map(({ view }) => view.onDidChangeVisibility(() => this.update())),
      {
        dispose: services.observer.onDidChangeState((connection) => {
          this.opened.add(connection);
          this.update();
          this.repaint();
        }),
      },
      { dispose: services.profiles.onDidChange(() => this.update()) },
      workspace.onDidChangeConfiguration((event) => {
        if (event.affectsConfiguration(`${SECTION}.${LIVE_TREES}`)) this.update();
      }),
    ];
  }

  /**
   * Follows a view that has rows of profiles, and returns the function for their children. VS Code has no event for a
   * row that starts expanded, but it asks for the children of expanded rows only.
   */
  showIn<R>(
    view: TreeView<R>,
    getProfile: (row: R) => Profile | undefined,
  ): (profile: Profile) => readonly TroubleRow[] {
    const expanded = getOrCreate(this.expanded, view, () => new Set<string>());
    const setExpanded = (profile: Profile | undefined, isExpanded: boolean) => {
      if (!profile || expanded.has(profile.id) === isExpanded) return;
      (isExpanded ? expanded : this.collapsed).add(profile.id);
      (isExpanded ? this.collapsed : expanded).delete(profile.id);
      this.update();
    };
    this.subscriptions.push(
      view.onDidChangeVisibility(() => this.update()),
      view.onDidExpandElement(({ element }) => setExpanded(getProfile(element), true)),
      view.onDidCollapseElement(({ element }) => setExpanded(getProfile(element), false)),
    );
    return (profile) => {
      setExpanded(profile, true);
      return this.rows.get(profile.id) ?? [];
    };
  }

  /** The Overview rows of the first profile, and of those that have been checked or have failed. */
  listOverviews(): OverviewRow[] {
    return this.services.profiles.all.flatMap((profile, index) => {
      const known = this.overviews.get(profile.id);
      const row: OverviewRow = { type: "overview", profile, troubles: this.listTroubles(profile) };
      if (known) return Object.assign(known, row);
      if (index > 0 && !this.rows.get(profile.id)?.length && !row.troubles.length) return [];
      this.overviews.set(profile.id, row);
      return row;
    });
  }

  findSummary({ id }: Profile, topic: TroubleTopic): TroubleSummary | undefined {
    return this.rows.get(id)?.find(({ summary }) => summary.topic === topic)?.summary;
  }

  private listTroubles({ id, connections }: Profile): ProfileTrouble[] {
    const failures = connections.flatMap((connection): ProfileTrouble[] => {
      const state = this.services.observer.state(connection);
      if (state.state !== "failed") return [];
      return [{ level: isNotRunning(state) ? "unknown" : "error", subject: connection.name, words: stateWords(state) }];
    });
    const found = (this.rows.get(id) ?? []).map(({ summary: { level, topic, words } }) => ({
      level,
      subject: localize(TOPICS[topic].label),
      words: localizeAll(words) ?? "",
    }));
    return selectTroubles([...failures, ...found]);
  }

  private update(): void {
    const { profiles, observer, log } = this.services;
    const visible = new Set([...this.expanded].flatMap(([view, ids]) => (view.visible ? [...ids] : [])));
    // With the Profiles view collapsed, the count on the activity icon still needs the checks.
    const isSidebarOpen = this.systemViews.some(({ view }) => view.visible);
    const isShown = ({ id }: Profile) => visible.has(id) || (isSidebarOpen && !this.collapsed.has(id));
    const shown = settings.followsServer(false) ? profiles.all.filter(isShown) : [];
    if (shown.length) this.openForHiddenViews(shown);
    this.board?.setPolled(shown.filter(mayPoll).map(({ id }) => id));
    const isConnected = ({ connections }: Profile) =>
      connections.some((one) => observer.state(one).state === "connected");
    if (this.isLoading || !shown.some(isConnected)) return;
    this.isLoading = true;
    this.load().catch((error: unknown) => report(error, log));
  }

  /** Opens the connections that a system's view would have opened if it were visible, since only open ones are checked. */
  private openForHiddenViews(shown: readonly Profile[]): void {
    for (const connection of this.systemViews.flatMap(({ view, tree }) =>
      view.visible ? [] : tree.listSelfOpening(),
    )) {
      if (this.opened.has(connection) || !shown.some(({ id }) => id === connection.profile.id)) continue;
      this.opened.add(connection);
      // The connection's row shows a failure.
      this.services.observer.check(connectionAddress(connection), new AbortController().signal).catch(() => {});
    }
  }

  private async load(): Promise<void> {
    await this.loadFeatures();
    this.board = (await this.services.observer.monitors()).trouble;
    this.subscriptions.push({ dispose: this.board.onDidChange(() => this.repaint()) });
    this.update();
  }

  private repaint(): void {
    const changed: SummaryRow[] = [];
    let hasOtherRows = false;
    for (const profile of this.services.profiles.all) {
      const summaries = (settings.followsServer(false) && this.board?.summarize(profile.id, mayPoll(profile))) || [];
      const before = this.rows.get(profile.id) ?? [];
      const rows = summaries.map((summary): TroubleRow => {
        const row = before.find((one) => one.summary.topic === summary.topic);
        if (!row) return { type: "trouble", profile: profile.id, summary };
        if (!same(row.summary, summary)) changed.push(Object.assign(row, { summary }));
        return row;
      });
      hasOtherRows ||= rows.length !== before.length || rows.some((row) => !before.includes(row));
      this.rows.set(profile.id, rows);
      const [overview, troubles] = [this.overviews.get(profile.id), this.listTroubles(profile)];
      if (!overview) hasOtherRows ||= troubles.length > 0;
      else if (!same(overview.troubles, troubles)) changed.push(Object.assign(overview, { troubles }));
    }
    if (hasOtherRows || changed.length) this.listeners.fire(hasOtherRows ? undefined : changed);
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
    this.board?.setPolled([]);
  }
}

const mayPoll = ({ production }: Profile): boolean => settings.followsServer(production ?? false);

/** The most gaps that a tooltip lists. The panel has the rest. */
const MAX_GAPS = 5;

export function buildTroubleItem({ topic, level, words, gaps, target }: TroubleSummary): TreeItem {
  const item = new TreeItem(localize(TOPICS[topic].label));
  item.description = localizeAll(words);
  item.iconPath = buildLevelIcon(level, TOPICS[topic].icon);
  const parts = [item.label, item.description].filter(Boolean);
  const lines = [parts.join(" · "), ...gaps.slice(0, MAX_GAPS).map((gap) => localize(gap))];
  item.tooltip = new MarkdownString(lines.map(wrappable).join("\n\n"));
  item.contextValue = "trouble";
  item.command = { command: `${SECTION}.showTrouble`, title: l10n.t("Open"), arguments: [topic, target] };
  item.accessibilityInformation = { label: parts.join(", ") };
  return item;
}
