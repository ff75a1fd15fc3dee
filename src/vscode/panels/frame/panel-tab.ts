import { commands, type Disposable, l10n, Uri, type WebviewPanel } from "vscode";
import type { Address } from "../../../core/address";
import { setUserZone } from "../../../core/input/shown-zones";
import type { ToPage } from "../../../webview/panel/protocol/messages";
import { listenToPage, notePageChange } from "../../command-kit/open-pages";
import { SECTION } from "../../settings";
import { WEBVIEW_OPTIONS, webviewHtml } from "../../webview-html";
import { readMessage, readVisit } from "./messages";
import type { PanelController } from "./panel-controller";
import { startsWork } from "./starts-work";

/** What a tab shows: one place in one kind of panel. */
export interface TabContent {
  /** see `PanelKind.id` */
  readonly kind: string;
  readonly address?: Address;
  readonly conversation: Pick<PanelController<unknown>, "receive" | "visible" | "dispose">;
  /** Called when the tab is closed, or gets other content. */
  onEnd(): void;
}

/** The ways in which content reaches its tab. They do nothing once the tab has other content. */
export interface TabPort {
  post(message: ToPage): void;
  setTitle(title: string): void;
  refocus(): void;
}

/** VS Code cannot set a webview's title in italics. The no-break space tells this ending from that of a key's name. */
export const getPreviewSuffix = (): string => `\u00a0${l10n.t("(Preview)")}`;

/**
 * A webview in the editor area, with a strict content security policy. Its content can be replaced without loading the
 * page again. Each content is a visit with a number, which the page repeats, so that late messages are dropped.
 */
export class PanelTab implements Disposable {
  private readonly subscriptions: Disposable[];
  private content: TabContent | undefined;
  private visit = 0;
  private title = "";
  /** The time zone of the page. Undefined while no page is loaded. */
  private timeZone: string | undefined;
  /** true while the conversation knows that the page is ready */
  private isAwake = false;

  constructor(
    readonly panel: WebviewPanel,
    private readonly extension: Uri,
    private previews: boolean,
  ) {
    const { webview } = panel;
    webview.options = WEBVIEW_OPTIONS;
    this.subscriptions = [
      listenToPage(
        panel,
        () => this.content?.address,
        (message) => this.receive(message),
      ),
      panel.onDidChangeViewState(() => this.viewChanged()),
      panel.onDidDispose(() => this.dispose()),
    ];
    webview.html = webviewHtml(extension, "panel", "Cluster Observer");
  }

  /** true: the next click on a topic or table replaces its content */
  get isPreview(): boolean {
    return this.previews;
  }

  get isLoaded(): boolean {
    return this.timeZone !== undefined;
  }

  /** Ends the present content, and takes the new one. That starts with `wake`, or when the page is ready. */
  load<C extends TabContent>(create: (port: TabPort) => C): C {
    const before = this.content?.kind;
    this.endContent();
    const visit = ++this.visit;
    this.clearPage();
    const content = create({
      post: (message) => visit === this.visit && this.post(message),
      refocus: () => visit === this.visit && this.panel.active && this.panel.reveal(),
      setTitle: (title) => visit === this.visit && this.setTitle(title),
    });
    this.content = content;
    notePageChange();
    const icon = (theme: string) => Uri.joinPath(this.extension, "media/icons", `${content.kind}-${theme}.svg`);
    if (content.kind !== before) this.panel.iconPath = { light: icon("light"), dark: icon("dark") };
    this.setContexts();
    return content;
  }

  /** Starts the conversation with a page that is already loaded, and so will not say “ready”. */
  wake(): void {
    if (this.isLoaded && this.panel.visible && !this.isAwake) this.begin({ type: "ready", timeZone: this.timeZone });
  }

  /** Turns a preview into an ordinary tab. */
  keep(): void {
    if (!this.previews) return;
    this.previews = false;
    this.setTitle(this.title);
    this.setContexts();
    this.saveTab();
  }

  dispose(): void {
    this.previews = false;
    this.visit++;
    for (const subscription of this.subscriptions.splice(0)) subscription.dispose();
    this.endContent();
    this.panel.dispose();
  }

  private endContent(): void {
    this.content?.conversation.dispose();
    this.content?.onEnd();
    this.content = undefined;
  }

  private receive(value: unknown): void {
    const isCurrent = readVisit(value) === this.visit;
    // Long lists of rows are validated only once, by the conversation, unless this is a preview.
    const message = isCurrent && !this.previews ? undefined : readMessage(value);
    if (message?.type === "ready") {
      this.timeZone = message.timeZone;
      setUserZone(message.timeZone);
      this.clearPage();
      // After a change of content, the page's saved choices may be those of the previous place.
      if (this.visit > 1) this.wake();
      else if (this.panel.visible || !this.isRetained) this.begin(message);
    } else if (isCurrent) {
      if (message && startsWork(message)) this.keep();
      this.content?.conversation.receive(value);
    }
  }

  private begin(ready: object): void {
    this.isAwake = true;
    this.saveTab();
    this.content?.conversation.receive(ready);
  }

  private get isRetained(): boolean {
    return this.panel.options.retainContextWhenHidden === true;
  }

  private viewChanged(): void {
    const { visible } = this.panel;
    this.setContexts();
    this.content?.conversation.visible(visible);
    if (visible) this.wake();
    else {
      if (!this.isRetained) this.timeZone = undefined;
      // A retained page is emptied, so that it holds no rows, and does not show them when it returns for another place.
      this.clearPage();
    }
  }

  private clearPage(): void {
    this.isAwake = false;
    if (this.isLoaded) this.post({ type: "clear", visit: this.visit });
  }

  private saveTab(): void {
    if (this.content && this.isLoaded)
      this.post({ type: "tab", tab: { kind: this.content.kind, isPreview: this.previews } });
  }

  private setTitle(title: string): void {
    this.title = title;
    this.panel.title = this.previews ? title + getPreviewSuffix() : title;
  }

  /** The view type of a tab is that of its first content, so menus ask these keys. */
  private setContexts(): void {
    if (!this.panel.active) return;
    void commands.executeCommand("setContext", `${SECTION}.panelKind`, this.content?.kind);
    void commands.executeCommand("setContext", `${SECTION}.panelIsPreview`, this.previews);
  }

  /** Messages to a page that is not loaded are lost. It gets everything when it is ready. */
  private post(message: ToPage): void {
    void this.panel.webview.postMessage(message);
  }
}
