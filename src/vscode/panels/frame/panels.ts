import { commands, type Disposable, type Tab, TabInputWebview, ViewColumn, type WebviewPanel, window } from "vscode";
import { getOutage } from "../../../connections/connection-state";
import { describeNotRunning, explainNotRunning } from "../../../connections/outage";
import {
  type Address,
  connectionAddress,
  containsAddress,
  formatAddress,
  parseAddress,
  shownPath,
} from "../../../core/address";
import type { Departure } from "../../../core/contract/edit";
import { findDestination } from "../../../core/edits/departures";
import { notePageInUtc } from "../../../core/input/shown-zones";
import { features } from "../../../features/features";
import { connectionLabel, findSystem, labelPath, offering } from "../../../systems/index";
import type { Choices } from "../../../webview/panel/protocol/messages";
import { EVERYTHING } from "../../../webview/panel/search/choices";
import { copyText } from "../../command-kit/copy-value";
import { findEverywhere } from "../../command-kit/find-everywhere";
import { pickCounterpart } from "../../command-kit/pick-counterpart";
import { carryView, findView } from "../../documents/carried-views";
import { localize, reader } from "../../localize";
import { applyRemedy, askMapping } from "../../notifications";
import { buildChip, buildSwitchChip } from "../../profiles/profile-chip";
import { SECTION } from "../../settings";
import { openDocument, toUri } from "../../uris";
import { WEBVIEW_OPTIONS } from "../../webview-html";
import { isCompared } from "./compared-pages";
import type { FeatureContext } from "./context";
import { createItemHost, type ItemContext } from "./item-host";
import { KeptFields } from "./kept-fields";
import type { InitialChoices } from "./kind";
import { keptChoices, wasPreview } from "./messages";
import { openRule } from "./open-rule";
import { PanelController } from "./panel-controller";
import { getPreviewSuffix, PanelTab, type TabPort } from "./panel-tab";
import { isSharedTab, type Preview } from "./preview";
import type { StoppedServer } from "./status";
import { carryChoices } from "./tabs/carry-choices";
import type { AnyKind, TabbedKind } from "./tabs/select-tab";
import { withGrid } from "./tabs/with-grid";
import { deliverTable } from "./values/deliver-table";

type PanelsContext = ItemContext & Pick<FeatureContext, "report">;

const movePlace =
  (departures: readonly Departure[]) =>
  (place: string): string => {
    const address = parseAddress(place);
    const to = address && findDestination(departures, address);
    return to ? formatAddress(to) : place;
  };

interface OpenPanel<S> {
  readonly address: Address;
  readonly tab: PanelTab;
  readonly conversation: PanelController<S>;
}

/** The choices that give a panel each of its titles. */
const TITLE_CHOICES: readonly InitialChoices[] = [
  {},
  { search: { ...EVERYTHING, live: true } },
  { search: { ...EVERYTHING, places: [""] } },
];

/**
 * The open panels of one kind, at most one for each subject (`PageKind.onePer`). They are restored after a reload of
 * the window.
 */
export class Panels<S> implements Disposable {
  private readonly open = new Map<string, OpenPanel<S>>();
  private readonly stopListening: readonly (() => void)[];

  /** @param preview The shared preview tab. Without it, this kind always opens a tab of its own. */
  constructor(
    private readonly kind: AnyKind<S>,
    private readonly context: PanelsContext,
    private readonly intervalMs: () => number,
    private readonly preview?: Preview,
  ) {
    const { profiles, observer } = context.services;
    const departing = context.editor.onDidDepart((departures) => this.follow(departures));
    this.stopListening = [
      () => departing.dispose(),
      profiles.onDidChange(() => {
        for (const { conversation } of this.open.values()) conversation.updateProfile();
      }),
      observer.reconnector.addViewer((connection) =>
        this.listAbout(connectionAddress(connection)).some(({ tab }) => tab.panel.visible),
      ),
      observer.onDidChangeState((connection) => {
        for (const { conversation } of this.listAbout(connectionAddress(connection))) conversation.sendStatus();
      }),
      observer.onServerEvent((event) => {
        for (const { conversation } of this.listAbout(event.address)) conversation.followServer(event);
      }),
    ];
  }

  /** The panels of an address's connection, and those of its whole profile. */
  private listAbout({ profile, connection }: Address): OpenPanel<S>[] {
    return [...this.open.values()].filter(
      ({ address }) => address.profile === profile && [connection, ""].includes(address.connection),
    );
  }

  /** The page of a renamed item keeps its tab and choices. One that has lost its items reads again. */
  private follow(departures: readonly Departure[]): void {
    for (const { address, tab, conversation } of [...this.open.values()]) {
      const to = findDestination(departures, address);
      if (!to) {
        const left = departures.find(({ from }) => containsAddress(from, address));
        if (left) conversation.startAfresh(left.from);
      } else if (this.open.has(formatAddress(to))) tab.panel.dispose();
      else {
        const { chosen } = conversation;
        const search = chosen.search && { ...chosen.search, places: chosen.search.places.map(movePlace(departures)) };
        if (this.createGrid) carryView(findView(toUri(address)), toUri(to));
        this.take(tab, to, { ...chosen, search });
        tab.wake();
      }
    }
  }

  /** Lets the open pages show the records that an edit has written. */
  showWritten(records: readonly Address[]): void {
    for (const { conversation } of this.open.values()) conversation.showWritten(records);
  }

  openRow(page: Address, row: string): void {
    this.open.get(formatAddress(page))?.conversation.openRow(row);
  }

  /** Opens the panel of a connection in a tab that stays, or brings it to the front. */
  show(connection: Address, wanted: InitialChoices = {}, preserveFocus = false): void {
    const root = this.rootOf(connection);
    const { tab, conversation } = this.open.get(formatAddress(root)) ?? this.create(root, wanted, preserveFocus);
    tab.keep();
    // An editor that keeps the focus must also stay visible, such as the code at a breakpoint.
    // The tabs are asked, because a restored panel does not report its column reliably.
    const isOwn = ({ input }: Tab) => input instanceof TabInputWebview && input.viewType.endsWith(tab.panel.viewType);
    const coversEditor = preserveFocus && window.activeTextEditor && window.tabGroups.activeTabGroup.tabs.some(isOwn);
    tab.panel.reveal(coversEditor ? ViewColumn.Beside : undefined, preserveFocus);
    conversation.show(wanted);
  }

  /** Works like `show`, after a click on a row: a place that has no tab yet takes the preview. */
  showClicked(connection: Address, wanted: InitialChoices = {}, preserveFocus = false): void {
    const root = this.rootOf(connection);
    const key = formatAddress(root);
    const isPreview = this.preview?.click(`${this.kind.id} ${key}`) ?? false;
    // A kept tab that has not been restored yet is replaced by a kept one.
    const previews = isPreview && !this.open.has(key) && this.dormantTabs(root).length !== 1;
    const reused = previews ? this.preview?.tab : undefined;
    const { tab, conversation } =
      this.open.get(key) ?? (reused ? this.take(reused, root) : this.create(root, wanted, preserveFocus, previews));
    if (!isPreview) tab.keep();
    conversation.show(wanted);
    tab.wake();
    conversation.readAhead();
    if (!preserveFocus || !tab.panel.visible) tab.panel.reveal(undefined, preserveFocus);
  }

  /** Opens a page in another profile. It gets a tab of its own, so that the two can be compared. */
  private async switchProfile(from: Address, chosen: Choices): Promise<void> {
    const { services } = this.context;
    const to = await pickCounterpart(services, from);
    const profile = to && services.profiles.byId(to.profile);
    if (!to || !profile) return;
    const needsRequest = this.kind.needsRequest?.(to) ?? false;
    const choices = carryChoices(chosen, {
      from: { address: from, profile: services.profiles.byId(from.profile) },
      to: { address: to, profile },
      needsRequest,
    });
    if (this.createGrid) carryView(findView(toUri(from)), toUri(to));
    const { filter, facets, search, tab, view } = choices;
    if (!this.open.has(formatAddress(to))) this.take(this.openTab(to, choices, false), to, choices);
    // Another search would stop a profiler that is running there.
    else this.show(to, needsRequest ? {} : { filter, facets, search, tab, view });
  }

  private rootOf({ profile, connection, path }: Address): Address {
    const { onePer } = this.kind;
    return { profile, connection: onePer === "profile" ? "" : connection, path: onePer === "address" ? path : [] };
  }

  private create(root: Address, wanted: InitialChoices, preserveFocus: boolean, isPreview = false): OpenPanel<S> {
    return this.take(this.openTab(root, wanted, preserveFocus, isPreview), root);
  }

  private openTab(root: Address, wanted: InitialChoices, preserveFocus: boolean, isPreview = false): PanelTab {
    const dormant = isPreview
      ? listTabs().filter((tab) => isSharedTab(tab) && tab.label.endsWith(getPreviewSuffix()))
      : this.dormantTabs(root);
    const webview = window.createWebviewPanel(
      this.viewType,
      this.title(root, wanted),
      {
        viewColumn: this.kind.onePer === "window" && window.activeTextEditor ? ViewColumn.Beside : chooseColumn(),
        preserveFocus,
      },
      // A preview stays loaded behind a document, since loading takes longer than all the rest of a click.
      // So does a grid, whose sorted or filtered rows may have taken minutes.
      { ...WEBVIEW_OPTIONS, retainContextWhenHidden: isPreview || this.createGrid !== undefined },
    );
    // The label of a tab that was kept a moment ago may still be that of a preview.
    const isStale = isPreview && this.preview?.hasHadTab;
    if (dormant.length === 1 && !isStale) void window.tabGroups.close(dormant, true);
    return this.createTab(webview, isPreview);
  }

  private createTab(webview: WebviewPanel, isPreview: boolean): PanelTab {
    const tab = new PanelTab(webview, this.context.extension.extensionUri, isPreview);
    webview.onDidChangeViewState(() => this.context.services.observer.reconnector.update());
    if (isPreview) this.preview?.adopt(tab);
    return tab;
  }

  /**
   * Finds the tabs of an address that have not been restored yet. After a reload, VS Code restores a hidden tab only
   * when it is clicked, and offers no other way to reveal it.
   */
  private dormantTabs(root: Address): Tab[] {
    // The tab may be from a time with another number of profiles.
    const subjects = [this.subject(root), this.subject(root, this.namesProfile)];
    const hasSubject = (title: string) =>
      this.kind.onePer === "window" || subjects.includes(title.split(": ").slice(1).join(": "));
    if ([...this.open.values()].some(({ tab }) => hasSubject(tab.panel.title))) return [];
    if (this.preview) {
      const titles = TITLE_CHOICES.flatMap((choices) => [this.title(root, choices), this.title(root, choices, true)]);
      return listTabs().filter((tab) => isSharedTab(tab) && titles.includes(tab.label));
    }
    return listTabs().filter(
      ({ input, label }) =>
        input instanceof TabInputWebview && input.viewType.endsWith(this.viewType) && hasSubject(label),
    );
  }

  /** Shows another address in the tab of `from`. Returns false if `to` has a tab of its own, which is shown instead. */
  navigate(from: Address, to: Address): boolean {
    const panel = this.open.get(formatAddress(from));
    if (!panel || this.open.has(formatAddress(to))) {
      this.show(to);
      return false;
    }
    this.take(panel.tab, to, {
      ...panel.conversation.chosen,
      filter: "",
      open: undefined,
      tab: undefined,
      fields: undefined,
    });
    panel.tab.wake();
    panel.tab.panel.reveal();
    return true;
  }

  /** The choices of the open panel at an address. */
  chosenAt(address: Address): Choices | undefined {
    return this.open.get(formatAddress(address))?.conversation.chosen;
  }

  get active(): PanelController<S> | undefined {
    return [...this.open.values()].find(({ tab }) => tab.panel.active)?.conversation;
  }

  private get createGrid(): TabbedKind<S>["createGrid"] {
    return "listTabs" in this.kind ? this.kind.createGrid : undefined;
  }

  private get viewType(): string {
    return `${SECTION}.${this.kind.id}`;
  }

  /** Restores a panel at the address in its saved state. A tab with an invalid or duplicate address is closed. */
  restore(webview: WebviewPanel, state: unknown): void {
    const choices = keptChoices(state);
    const connection = choices?.panel === undefined ? undefined : parseAddress(choices.panel);
    const isSubject = connection && (this.kind.onePer === "address" || connection.path.length === 0);
    const isPreview = wasPreview(state) && this.preview?.isEnabled === true;
    if (!isSubject || this.open.has(formatAddress(connection)) || (isPreview && this.preview?.tab)) webview.dispose();
    else this.take(this.createTab(webview, isPreview), connection, choices);
  }

  private take(tab: PanelTab, connection: Address, kept?: Choices): OpenPanel<S> {
    const key = formatAddress(connection);
    const { createGrid } = this;
    const { controller } = tab.load((port) => {
      const controller = this.createConversation(tab, port, connection, kept);
      const conversation = createGrid
        ? withGrid(
            controller,
            () => createGrid(connection, (message) => port.post({ type: "grid", message })),
            this.context.report,
          )
        : controller;
      return { kind: this.kind.id, address: connection, controller, conversation, onEnd: () => this.open.delete(key) };
    });
    const panel = { address: connection, tab, conversation: controller };
    this.open.set(key, panel);
    this.context.services.observer.reconnector.update();
    return panel;
  }

  private createConversation(tab: PanelTab, port: TabPort, connection: Address, kept?: Choices): PanelController<S> {
    const { extension, services, report } = this.context;
    // This one also names exported files, which outlast the window, so it always has the profile.
    let title = this.title(connection, kept ?? {}, true);
    port.setTitle(this.title(connection, kept ?? {}));
    return new PanelController(
      this.kind,
      connection,
      {
        get title() {
          return title;
        },
        updateTitle: (choices, scope = connection) => {
          title = this.title(scope, choices, true);
          port.setTitle(this.title(scope, choices));
        },
        listChips: () =>
          this.kind.listProfiles
            ? [...new Set(this.kind.listProfiles(connection))].map((id) => buildChip(services, id))
            : [buildSwitchChip(services, connection.profile)],
        isWritingLikely() {
          const profile = services.profiles.byId(connection.profile);
          return !profile || (profile.access === "edit" && !profile.production);
        },
        switchProfile: (choices) => this.switchProfile(connection, choices),
        compareWith: isCompared(this.kind.id, services.observer, connection)
          ? async () => commands.executeCommand(`${SECTION}.compare`, toUri(connection))
          : undefined,
        intervalMs: this.intervalMs(),
        keptFields: new KeptFields(extension.workspaceState, `${this.kind.id} ${formatAddress(connection)}`),
        items: createItemHost(this.context),
        post: port.post,
        refocus: port.refocus,
        describeNotRunning: () => this.describeNotRunning(connection),
        allowRetry: () => services.observer.allowRetry(),
        reader,
        noteUtc: (isInUtc) => notePageInUtc(port, isInUtc),
        attempt: (work) => void work().catch(report),
        openDocument: (address) => openDocument(toUri(address)),
        askMapping,
        applyRemedy,
        openRule: (rule) => openRule(extension.extensionUri, rule, tab.panel.viewColumn),
        deliver: (delivery, to, others) => deliverTable(delivery, to, others, title),
        useCell: (action, value) => (action === "copy" ? copyText(value) : findEverywhere(value, connection.profile)),
      },
      kept,
    );
  }

  /** A page that only the user may start, such as the profiler, keeps its own failure. */
  private describeNotRunning(address: Address): StoppedServer | undefined {
    const { observer } = this.context.services;
    const connection = observer.connection(address);
    const outage = connection && getOutage(observer.state(connection));
    if (!connection || outage?.kind !== "notRunning" || this.kind.needsRequest?.(address)) return undefined;
    const name = connectionLabel(connection);
    const sentence = outage.takenPort ?? explainNotRunning(name, outage) ?? describeNotRunning([{ name, outage }]);
    return { sentence, isPaused: outage.paused !== undefined };
  }

  private title(connection: Address, choices: InitialChoices, withProfile = this.namesProfile): string {
    if (this.kind.onePer === "window") return localize(this.kind.title);
    const kind = localize(this.kind.titleAt?.(connection, choices) ?? this.kind.title);
    return [kind, this.subject(connection, withProfile)].filter(Boolean).join(": ");
  }

  /** Whether titles name the profile. They leave it out if it is the only one and is not production. */
  private get namesProfile(): boolean {
    const [first, second] = this.context.services.profiles.all;
    return !first || first.production || second !== undefined;
  }

  /** The second part of a title: `local › orders`. */
  subject(connection: Address, withProfile = true): string {
    if (this.kind.subjectAt) return this.kind.subjectAt(connection);
    const { observer, profiles } = this.context.services;
    const known = observer.connection(connection);
    const profile = profiles.byId(connection.profile)?.name ?? connection.profile;
    const name = known && known.name !== known.system ? connection.connection : undefined;
    // The address of a prefix ends with an empty segment.
    const below = shownPath(labelPath(known, connection.path).filter(Boolean).slice(-1));
    const system = name || below ? undefined : this.ambiguousSystem(connection);
    return [withProfile && profile, name, system, below].filter(Boolean).join(" › ");
  }

  /** The system's title, if the profile has other connections that can have such a panel. */
  private ambiguousSystem(connection: Address): string | undefined {
    const id = this.kind.id === "server" ? "overview" : features.find((feature) => feature.id === this.kind.id)?.id;
    if (!id) return undefined;
    const { observer } = this.context.services;
    const all = observer.connections().filter(({ profile }) => profile.id === connection.profile);
    const known = observer.connection(connection);
    return offering(id, all).length > 1 && known ? findSystem(known.system)?.title : undefined;
  }

  dispose(): void {
    for (const stop of this.stopListening) stop();
    for (const { tab } of [...this.open.values()]) tab.dispose();
  }
}

const listTabs = (): Tab[] => window.tabGroups.all.flatMap(({ tabs }) => tabs);

/**
 * The active column, or another one if that shows a page of VS Code such as the walkthrough, whose tab has no `input`.
 * The walkthrough's `toSide:` links do this only while it is wide.
 */
function chooseColumn(): ViewColumn {
  const { all, activeTabGroup } = window.tabGroups;
  const showsPage = activeTabGroup.activeTab && !activeTabGroup.activeTab.input;
  return (showsPage && all.find(({ isActive }) => !isActive)?.viewColumn) || ViewColumn.Active;
}
