import {
  type Disposable,
  EventEmitter,
  l10n,
  MarkdownString,
  ThemeColor,
  ThemeIcon,
  type TreeDataProvider,
  TreeItem,
  TreeItemCollapsibleState,
  type TreeView,
  window,
} from "vscode";
import type { ConnectionState } from "../../connections/connection-state";
import type { Problem, Profile } from "../../connections/profile";
import { same } from "../../core/collections/same";
import type { Connection } from "../../core/contract/system";
import { duration } from "../../core/text";
import { connectionLabel } from "../../systems/index";
import { localize } from "../localize";
import { SECTION } from "../settings";
import { toThemeColorId } from "../theme-color";
import { PRESERVE_FOCUS, SHOW_SERVER } from "../uris";
import type { ClusterView } from "./cluster-view";
import { checkConnectionsIn } from "./connection-checks";
import { guardTree } from "./guarded-tree";
import { connectionIcon, connectionVerdict, failureTooltip, stateWords } from "./items";
import { buildOverviewCommand, buildOverviewItem } from "./overview-row";
import { type Extra, toNode } from "./rows";
import type { TreeServices } from "./tree-services";
import { buildTroubleItem, type SummaryRow, type TroubleRow, type TroubleRows } from "./trouble-rows";

export type ProfileRow =
  | { readonly type: "profile"; readonly profile: Profile }
  | { readonly type: "profileConnection"; readonly connection: Connection; readonly profile: Profile }
  | { readonly type: "problem"; readonly problem: Problem };

/** A view of the sidebar, for those who wait until it is visible. */
export type Pane = Pick<TreeView<unknown>, "visible" | "onDidChangeVisibility">;

type ViewRow = ProfileRow | SummaryRow;

/** The profiles, the live state of each connection, and what is wrong in the settings. */
export class ProfilesView implements TreeDataProvider<ViewRow>, Disposable {
  private readonly changed = new EventEmitter<SummaryRow[] | undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  private readonly subscriptions: readonly Disposable[];
  private readonly listTrouble: (profile: Profile) => readonly TroubleRow[];
  private shownExtras: readonly (Extra | undefined)[] = [];
  /** When a row was last selected, by `performance.now()`. */
  usedAt = 0;
  readonly panes: readonly Pane[];

  constructor(
    private readonly services: TreeServices,
    private readonly views: readonly ClusterView[],
    private readonly trouble: TroubleRows,
  ) {
    const { observer, profiles } = services;
    const view = window.createTreeView(`${SECTION}.profilesView`, { treeDataProvider: guardTree(this) });
    // It never has a row, so it shows its welcome text.
    const welcome = window.createTreeView(`${SECTION}.welcomeView`, {
      treeDataProvider: guardTree<TreeItem>({ getChildren: () => [], getTreeItem: (item) => item }),
    });
    this.panes = [view, welcome];
    const refresh = () => this.changed.fire(undefined);
    this.listTrouble = trouble.showIn(view, (row) => (row.type === "profile" ? row.profile : undefined));
    this.subscriptions = [
      view,
      { dispose: trouble.onDidChange((rows) => this.changed.fire(rows)) },
      { dispose: observer.onDidChangeState(refresh) },
      ...views.map(({ overlay }) => ({ dispose: overlay.onDidChange(() => this.repaint()) })),
      { dispose: profiles.onDidChange(refresh) },
      checkConnectionsIn(view, observer),
      view.onDidChangeSelection(({ selection: [row] }) => {
        if (row) this.usedAt = performance.now();
        if (row?.type === "profileConnection") void services.maximized.passTo(row.connection.system);
      }),
      welcome,
    ];
  }

  getChildren(row?: ViewRow): ViewRow[] {
    if (!row) return [...this.trouble.listOverviews(), ...profileRows(this.services.profiles)];
    if (row.type !== "profile") return [];
    const { profile } = row;
    // Trouble comes first, since this view is often too short for all rows.
    return [
      ...this.listTrouble(profile),
      ...profile.connections.map((connection): ViewRow => ({ type: "profileConnection", connection, profile })),
    ];
  }

  getTreeItem(row: ViewRow): TreeItem {
    if (row.type === "overview") return buildOverviewItem(row, this.services.profiles.all);
    if (row.type === "trouble") return buildTroubleItem(row.summary);
    return profileTreeItem(
      row,
      this.services.observer,
      row.type === "profileConnection" ? this.findExtra(row.connection) : undefined,
    );
  }

  private findExtra(connection: Connection): Extra | undefined {
    const view = this.views.find(({ system }) => system.id === connection.system);
    return view?.overlay.of(toNode({ type: "connection", connection }));
  }

  /**
   * Repaints only if the overlay of a connection has changed. Overlays change at every poll, but rarely for a
   * connection.
   */
  private repaint(): void {
    const extras = this.services.observer.connections().map((connection) => this.findExtra(connection));
    if (same(extras, this.shownExtras)) return;
    this.shownExtras = extras;
    this.changed.fire(undefined);
  }

  dispose(): void {
    for (const subscription of [...this.subscriptions, this.changed]) subscription.dispose();
  }
}

export const profileRows = ({ all, problems }: TreeServices["profiles"]): ProfileRow[] => [
  ...all.map((profile) => ({ type: "profile" as const, profile })),
  ...problems.map((problem) => ({ type: "problem" as const, problem })),
];

export function profileTreeItem(row: ProfileRow, observer: TreeServices["observer"], extra?: Extra): TreeItem {
  switch (row.type) {
    case "profile":
      return profileItem(row.profile);
    case "profileConnection":
      return connectionItem(
        row.connection,
        row.profile,
        observer.state(row.connection),
        observer.describeEndpoint(row.connection),
        extra,
      );
    case "problem":
      return problemItem(row.problem);
  }
}

function connectionItem(
  connection: Connection,
  profile: Profile,
  state: ConnectionState,
  endpoint: string,
  extra?: Extra,
): TreeItem {
  const { id, color, production } = profile;
  const { name } = connection;
  const item = new TreeItem(connectionLabel(connection));
  const verdict = connectionVerdict(state, extra);
  const status = verdict.line ?? stateWords(state);
  item.id = `${id}/${name}`;
  // The icon says whether it is connected. A problem precedes the address, since a narrow view cuts off the end.
  const problem = state.state === "failed" ? status : verdict.trouble;
  const isConnecting = !verdict.line && state.state === "connecting";
  item.description = [problem, endpoint, verdict.notes, isConnecting && status].filter(Boolean).join(" · ");
  item.iconPath = verdict.icon ?? stateIcon(state.state) ?? connectionIcon({ state, color, production });
  item.contextValue = `profileConnection ${state.state} ${connection.system}`;
  const row: ProfileRow = { type: "profileConnection", connection, profile };
  item.command =
    state.state === "connected"
      ? { command: SHOW_SERVER, title: l10n.t("Open"), arguments: [row, PRESERVE_FOCUS] }
      : { command: `${SECTION}.connect`, title: l10n.t("Connect"), arguments: [row] };
  item.tooltip = status;
  if (state.state === "failed") item.tooltip = failureTooltip(state.failure);
  if (state.state === "connected") {
    const { latency } = state;
    item.tooltip = verdict.line ?? (latency ? l10n.t("Connected in {0}.", localize(duration(latency))) : status);
  }
  item.accessibilityInformation = { label: `${name}, ${endpoint} · ${status}` };
  return item;
}

export function profileItem(profile: Profile): TreeItem {
  const item = new TreeItem(profile.name, TreeItemCollapsibleState.Expanded);
  item.id = profile.id;
  // Without a command, a click would collapse the row, which also stops its checks.
  item.command = buildOverviewCommand(profile);
  item.iconPath = new ThemeIcon(
    profile.production ? "lock" : "circle-filled",
    profile.color && new ThemeColor(toThemeColorId(profile.color)),
  );
  item.description = [
    profile.access === "edit" ? l10n.t("editable") : l10n.t("read-only"),
    profile.production ? l10n.t("production") : "",
    profile.agents ? l10n.t("agents allowed") : "",
    profile.origin === "project" ? l10n.t("this project only") : "",
    profile.origin === "running" ? l10n.t("while it runs") : "",
    profile.origin === "workspace" ? l10n.t("from the workspace") : "",
    profile.origin === "machine" ? l10n.t("from the machine") : "",
  ]
    .filter(Boolean)
    .join(" · ");
  item.contextValue = `profile ${profile.origin}${profile.access === "edit" ? " editable" : ""}`;
  item.accessibilityInformation = { label: l10n.t("profile {0}, {1}", profile.name, item.description) };
  return item;
}

function problemItem(problem: Problem): TreeItem {
  const item = new TreeItem(localize(problem.profile));
  item.description = [problem.field, localize(problem.why)].filter(Boolean).join(" ");
  item.iconPath = new ThemeIcon("warning", new ThemeColor("list.warningForeground"));
  item.contextValue = "problem";
  item.tooltip = new MarkdownString().appendText(`${localize(problem.profile)}: ${item.description}`);
  item.command = {
    command: "clusterObserver.openProfilesSetting",
    title: l10n.t("Open Settings"),
    arguments: [problem.origin],
  };
  return item;
}

function stateIcon(state: string): ThemeIcon | undefined {
  if (state === "connected") return new ThemeIcon("pass");
  if (state === "connecting") return new ThemeIcon("loading~spin");
  return state === "closed" ? new ThemeIcon("circle-outline") : undefined;
}
