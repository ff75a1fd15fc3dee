import { type Disposable, type Tab, TabInputWebview, Uri, ViewColumn, type WebviewPanel, window } from "vscode";
import { type Address, formatAddress, parseAddress, shownPath } from "../../core/address";
import { findSystem, labelPath, offering } from "../../systems/index";
import type { Choices } from "../../webview/panel/protocol";
import { deliverRows } from "../deliver-rows";
import { openDocument, toUri } from "../documents/uris";
import { localize, reader } from "../localize";
import { SECTION } from "../settings";
import { webviewHtml } from "../webview-html";
import type { FeatureContext } from "./context";
import type { InitialChoices, PanelKind } from "./kind";
import { keptChoices } from "./messages";
import { openRule } from "./open-rule";
import { PanelController } from "./panel-controller";

type PanelsContext = Pick<FeatureContext, "extension" | "services" | "report">;

/** The open panels of one kind, at most one for each connection. They are restored after a reload of the window. */
export class Panels<S> implements Disposable {
  private readonly open = new Map<string, Panel<S>>();

  constructor(
    private readonly kind: PanelKind<S>,
    private readonly context: PanelsContext,
    private readonly intervalMs: () => number,
  ) {}

  /** Opens the panel of a connection, or brings it to the front. */
  show(connection: Address, wanted: InitialChoices = {}, preserveFocus = false): void {
    const { perAddress, perProfile } = this.kind;
    const root = {
      profile: connection.profile,
      connection: perProfile ? "" : connection.connection,
      path: perAddress ? connection.path : [],
    };
    const known = this.open.get(formatAddress(root));
    if (known) {
      known.show(wanted, preserveFocus);
      return;
    }
    const options = { enableScripts: true, localResourceRoots: resourceRoots(this.context.extension.extensionUri) };
    const title = this.title(root, wanted);
    const dormant = this.dormantTabs(this.subject(root));
    const webview = window.createWebviewPanel(
      this.viewType,
      title,
      {
        viewColumn: this.kind.perWindow && window.activeTextEditor ? ViewColumn.Beside : chooseColumn(),
        preserveFocus,
      },
      options,
    );
    if (dormant.length === 1) void window.tabGroups.close(dormant, true);
    this.take(webview, root).show(wanted, preserveFocus);
  }

  /** After a reload, VS Code restores a hidden tab only when it is clicked, and offers no other way to reveal it. */
  private dormantTabs(subject: string): Tab[] {
    const hasSubject = (title: string) => this.kind.perWindow || title.slice(title.indexOf(": ") + 2) === subject;
    if ([...this.open.values()].some((panel) => hasSubject(panel.title))) return [];
    return window.tabGroups.all
      .flatMap(({ tabs }) => tabs)
      .filter(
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
    this.open.delete(formatAddress(from));
    this.take(panel.detach(), to).show({ filter: "", open: undefined });
    return true;
  }

  /** The choices of the open panel at an address. */
  chosenAt(address: Address): Choices | undefined {
    return this.open.get(formatAddress(address))?.conversation.chosen;
  }

  get active(): PanelController<S> | undefined {
    return [...this.open.values()].find((panel) => panel.active)?.conversation;
  }

  private get viewType(): string {
    return `${SECTION}.${this.kind.id}`;
  }

  /** The saved state of the webview contains its connection. */
  restore(webview: WebviewPanel, state: unknown): void {
    const choices = keptChoices(state);
    const connection = choices?.panel === undefined ? undefined : parseAddress(choices.panel);
    const isSubject = connection && (this.kind.perAddress || connection.path.length === 0);
    if (!isSubject || this.open.has(formatAddress(connection))) webview.dispose();
    else this.take(webview, connection, choices);
  }

  private take(webview: WebviewPanel, connection: Address, kept?: ReturnType<typeof keptChoices>): Panel<S> {
    const key = formatAddress(connection);
    const options = {
      getTitle: (choices: InitialChoices, scope = connection) => this.title(scope, choices),
      intervalMs: this.intervalMs(),
      kept,
    };
    const panel = new Panel(webview, this.kind, connection, options, this.context);
    this.open.set(key, panel);
    panel.onDidDispose(() => {
      this.open.delete(key);
      panel.dispose();
    });
    return panel;
  }

  private title(connection: Address, choices: InitialChoices): string {
    if (this.kind.perWindow) return localize(this.kind.title);
    return `${localize(this.kind.titleAt?.(connection, choices) ?? this.kind.title)}: ${this.subject(connection)}`;
  }

  /** The second part of a title: `local › orders`. */
  subject(connection: Address): string {
    const { observer, profiles } = this.context.services;
    const known = observer.connection(connection);
    const profile = profiles.byId(connection.profile)?.name ?? connection.profile;
    const name = known && known.name !== known.system ? connection.connection : undefined;
    // The address of a prefix ends with an empty segment.
    const below = shownPath(labelPath(known, connection.path).filter(Boolean).slice(-1));
    const system = name || below ? undefined : this.ambiguousSystem(connection);
    return [profile, name, system, below].filter(Boolean).join(" › ");
  }

  /** The system's title, if the profile has other connections that can have such a panel. */
  private ambiguousSystem(connection: Address): string | undefined {
    const { id } = this.kind;
    if (id === "changes" || id === "restore") return undefined;
    const { observer } = this.context.services;
    const all = observer.connections().filter(({ profile }) => profile.id === connection.profile);
    const known = observer.connection(connection);
    return offering(id, all).length > 1 && known ? findSystem(known.system)?.title : undefined;
  }

  dispose(): void {
    for (const panel of [...this.open.values()]) panel.dispose();
    this.open.clear();
  }
}

/**
 * The active column, or another one if that shows a page of VS Code such as the walkthrough, whose tab has no `input`.
 * The walkthrough's `toSide:` links do this only while it is wide.
 */
function chooseColumn(): ViewColumn {
  const { all, activeTabGroup } = window.tabGroups;
  const showsPage = activeTabGroup.activeTab && !activeTabGroup.activeTab.input;
  return (showsPage && all.find(({ isActive }) => !isActive)?.viewColumn) || ViewColumn.Active;
}

interface PanelOptions {
  getTitle(choices: InitialChoices, scope?: Address): string;
  readonly intervalMs: number;
  readonly kept?: Choices;
}

/** A webview panel in the editor area, with a strict content security policy. */
class Panel<S> implements Disposable {
  readonly conversation: PanelController<S>;
  private readonly subscriptions: Disposable[];

  constructor(
    private readonly webviewPanel: WebviewPanel,
    kind: PanelKind<S>,
    connection: Address,
    { getTitle, intervalMs, kept }: PanelOptions,
    { extension: { extensionUri: extension }, services, report }: PanelsContext,
  ) {
    const { webview } = webviewPanel;
    const at = (folder: string, file: string) => Uri.joinPath(extension, folder, file);
    let title = getTitle(kept ?? {});
    webviewPanel.title = title;
    webviewPanel.iconPath = { light: at("media", `${kind.id}-light.svg`), dark: at("media", `${kind.id}-dark.svg`) };
    webview.options = { enableScripts: true, enableForms: false, localResourceRoots: resourceRoots(extension) };
    this.conversation = new PanelController(
      kind,
      connection,
      {
        get title() {
          return title;
        },
        updateTitle: (choices, scope) => {
          title = getTitle(choices, scope);
          webviewPanel.title = title;
        },
        intervalMs,
        // Messages to a hidden webview are lost. It gets everything when it is visible again.
        post: (message) => void webview.postMessage(message),
        allowRetry: () => services.observer.allowRetry(),
        reader: (timeZone) => ({ ...reader(), ...(timeZone ? { timeZone } : {}) }),
        attempt: (work) => void work().catch(report),
        openDocument: (address) => openDocument(toUri(address)),
        openRule: (rule) => openRule(extension, rule, webviewPanel.viewColumn),
        deliver: (records, to, format) => deliverRows(records, to, format, title),
      },
      kept,
    );
    this.subscriptions = [
      webview.onDidReceiveMessage((message: unknown) => this.conversation.receive(message)),
      webviewPanel.onDidChangeViewState(() => this.conversation.visible(webviewPanel.visible)),
    ];
    webview.html = webviewHtml(webview, extension, "panel", title);
  }

  get title(): string {
    return this.webviewPanel.title;
  }

  get active(): boolean {
    return this.webviewPanel.active;
  }

  show(wanted: InitialChoices, preserveFocus = false): void {
    // An editor that keeps the focus must also stay visible, such as the code at a breakpoint.
    // The tabs are asked, because a restored panel does not report its column reliably.
    const isOwn = ({ input }: Tab) =>
      input instanceof TabInputWebview && input.viewType.endsWith(this.webviewPanel.viewType);
    const coversEditor = preserveFocus && window.activeTextEditor && window.tabGroups.activeTabGroup.tabs.some(isOwn);
    this.webviewPanel.reveal(coversEditor ? ViewColumn.Beside : undefined, preserveFocus);
    this.conversation.show(wanted);
  }

  onDidDispose(listener: () => void): void {
    this.subscriptions.push(this.webviewPanel.onDidDispose(listener));
  }

  /** Ends this panel, but leaves its tab open. */
  detach(): WebviewPanel {
    for (const subscription of this.subscriptions.splice(0)) subscription.dispose();
    this.conversation.dispose();
    return this.webviewPanel;
  }

  dispose(): void {
    this.detach().dispose();
  }
}

const resourceRoots = (extension: Uri): Uri[] => ["dist", "media"].map((folder) => Uri.joinPath(extension, folder));
