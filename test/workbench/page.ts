import { join } from "node:path";
import { errors, type FrameLocator, type Locator, type Page } from "playwright-core";
import { REPOSITORY } from "../../dev/workbench/install";
import { eventually, toggleUntil } from "./eventually";
import { restPointer, tooltipOf } from "./pointer";
import { QuickInput } from "./quick-input";
import { TreeView } from "./tree-view";

/** Milliseconds after which the palette is opened again. */
const ATTEMPT = 10_000;
/** Milliseconds for one attempt to click something that may move. */
const GRASP = 3_000;
/** VS Code shows at most three toasts in this many milliseconds; further ones only reach the notification center. */
const TOAST_INTERVAL_MS = 800;

/** Drives the workbench in a page like a user, by what is visible. All methods wait until the workbench is ready. */
export class WorkbenchPage {
  readonly quickInput: QuickInput;
  private readonly icon: string;

  /** @param container title of the extension's icon in the activity bar */
  constructor(
    readonly page: Page,
    container: string,
  ) {
    this.icon = `.action-label[aria-label^="${container}"]`;
    this.quickInput = new QuickInput(page);
  }

  /** Waits until the workbench and the extension's icon are there. */
  async ready(): Promise<void> {
    await this.page.locator(".monaco-workbench").waitFor();
    await this.page.locator(`.activitybar ${this.icon}`).waitFor();
  }

  /** Reloads the window and waits for the workbench. */
  async reload(): Promise<void> {
    // Uses the command, because then the workbench saves its state before it reloads.
    await this.page.evaluate("globalThis.beforeReload = true");
    await this.runCommand("Developer: Reload Window");
    await this.page.waitForFunction("!globalThis.beforeReload");
    await this.ready();
  }

  /** Shows the side bar with the extension's views. */
  async showContainer(): Promise<void> {
    const item = this.page.locator(".activitybar .action-item").filter({ has: this.page.locator(this.icon) });
    const views = this.page.locator(".sidebar .pane-header");
    const isShown = async () => {
      // A click on the icon of the visible container would hide it. After a reload the side bar reappears, perhaps
      // during the click: then the next attempt clicks again.
      if ((await item.getAttribute("aria-selected")) !== "true") await item.click();
      await this.page.waitForTimeout(200);
      return (await item.getAttribute("aria-selected")) === "true" && (await views.count()) > 0;
    };
    await eventually("the extension's views", isShown, (shown) => shown);
    // Otherwise the icon's tooltip would cover the rows.
    await restPointer(this.page);
  }

  /**
   * Shows and expands a view.
   * @param alone collapses the other views, so that it gets the whole height
   */
  async view(name: string, { alone = false } = {}): Promise<TreeView> {
    await this.showContainer();
    const view = new TreeView(this.page, name);
    await this.fold(view.pane, true);
    if (!alone) return view;
    for (const other of await this.page.locator(".sidebar .pane").all()) {
      const label = await other.locator(".pane-header").getAttribute("aria-label");
      if (!label?.startsWith(name)) {
        await this.fold(other, false);
      }
    }
    return view;
  }

  private async fold(pane: Locator, open: boolean): Promise<void> {
    const header = pane.locator(".pane-header").first();
    const isOpen = async () => (await header.getAttribute("aria-expanded")) === "true";
    // Clicks at the left end: there may be buttons in the middle.
    const click = () => header.click({ position: { x: 30, y: 8 } });
    await toggleUntil("the view to fold", click, async () => (await isOpen()) === open);
  }

  /**
   * Runs a command from the palette by its title there: "Cluster Observer: Add Profile".
   * @param choice the item to choose in the box that the command opens
   */
  async runCommand(title: string, choice?: string): Promise<void> {
    const palette = async () => {
      await this.page.keyboard.press("F1");
      // The box closes again if something else takes the focus while it opens. Then it is opened once more.
      try {
        await this.quickInput.type(`>${title}`, ATTEMPT);
        await this.quickInput.pick(title, undefined, ATTEMPT);
        if (choice !== undefined) await this.quickInput.pick(choice, undefined, ATTEMPT);
        return true;
      } catch (error) {
        if (!(error instanceof errors.TimeoutError)) throw error;
        // An open palette does not list commands that were registered after it opened, as after a reload.
        await this.page.keyboard.press("Escape");
        return false;
      }
    };
    await eventually(`the command ${title}`, palette, (ran) => ran);
  }

  /** Clicks a row and waits for the editor it opens. @param title of its tab; default: the row's label */
  async openDocument(view: TreeView, path: string | readonly string[], title?: string): Promise<void> {
    const labels = [path].flat();
    await (await view.row(...labels)).locator(".monaco-icon-label").click();
    const expected = title ?? labels.at(-1) ?? "";
    await eventually(
      `the editor ${expected}`,
      () => this.activeTab(),
      (tab) => tab === expected,
    );
  }

  /** Takes a screenshot in the light theme, which must be the current one, and one in the dark theme. */
  async screenshotInBothThemes(name: string): Promise<void> {
    for (const theme of ["light", "dark"]) {
      await this.screenshot(`${name}-${theme}`);
      await this.runCommand("Preferences: Toggle between Light/Dark Themes");
      await this.page.locator(`.monaco-workbench.${theme === "light" ? "vs-dark" : "vs"}`).waitFor();
    }
  }

  /** The title of the active tab; empty if none is open. */
  async activeTab(): Promise<string> {
    // Not its text: VS Code renders a file's extension as a separate element.
    const tab = this.page.locator(".editor-group-container.active .tab.active").first();
    return (await tab.count()) ? ((await tab.getAttribute("data-resource-name")) ?? "") : "";
  }

  /** The visible lines of the active editor. Waits for `containing`, if given. */
  async editorText(containing = ""): Promise<string> {
    const lines = this.page.locator(".editor-group-container.active .editor-instance .view-lines .view-line");
    const read = async () => {
      const painted = await lines.evaluateAll((elements) =>
        elements.map((element) => ({
          top: Number.parseFloat(/top:\s*([\d.]+)/.exec(element.getAttribute("style") ?? "")?.[1] ?? "0"),
          text: (element.textContent ?? "").replaceAll("\u00a0", " "),
        })),
      );
      painted.sort((one, other) => one.top - other.top);
      return painted.map(({ text }) => text).join("\n");
    };
    // Some lines may be missing while the editor is being laid out.
    let last = "";
    const settled = (text: string) => {
      const same = text === last;
      last = text;
      return same && text !== "" && text.includes(containing);
    };
    return eventually(`${containing || "text"} in the editor`, read, settled);
  }

  /** The document inside the visible webview. */
  panelFrame(): FrameLocator {
    const outer = this.page.locator("iframe.webview.ready:visible").last();
    return outer.contentFrame().locator("iframe#active-frame").contentFrame();
  }

  /** Expands “Details” in the visible tooltip and returns its whole text. */
  async unfoldTooltip(): Promise<string> {
    const tooltip = tooltipOf(this.page);
    await tooltip.locator("summary").click();
    return (await tooltip.allInnerTexts()).join();
  }

  /** The texts of the visible notifications. */
  async notifications(): Promise<string[]> {
    return this.page.locator(".notifications-toasts .notification-list-item-message").allInnerTexts();
  }

  /** Waits for a notification that holds this text. */
  async notification(containing: string | RegExp): Promise<Locator> {
    const toast = this.page.locator(".notification-toast").filter({ hasText: containing }).first();
    await toast.waitFor();
    return toast;
  }

  /** Clicks a button of a notification, or closes the notification if no button is named. */
  async dismiss(containing: string, button?: string): Promise<void> {
    const toast = await this.notification(containing);
    // A test is faster than a user, so the toast of its next step could be suppressed.
    await this.page.waitForTimeout(TOAST_INTERVAL_MS);
    const target = button
      ? toast.getByRole("button", { name: button, exact: true })
      : toast.locator(".codicon-notifications-clear");
    // A notification moves when the one below it closes, and shows its buttons only while the pointer is over it.
    const press = async () => {
      try {
        await toast.hover({ timeout: GRASP });
        await target.click({ timeout: GRASP });
        return true;
      } catch (error) {
        if (error instanceof errors.TimeoutError) return false;
        throw error;
      }
    };
    await eventually(`the notification “${containing}” to be pressed`, press, (pressed) => pressed);
    await toast.waitFor({ state: "hidden" });
  }

  /** Waits for the modal dialog, presses a button and returns what it said. */
  async dialog(button: string): Promise<string> {
    const box = this.page.locator(".monaco-dialog-box");
    await box.waitFor();
    const said = (await box.locator(".dialog-message-container").allInnerTexts()).join();
    // This very one: the next dialog may take its place at once.
    const shown = await box.elementHandle();
    await box.getByRole("button", { name: button, exact: true }).click();
    await shown?.waitForElementState("hidden");
    return said;
  }

  /** Waits until the clipboard holds a text. */
  async clipboard(text: string): Promise<void> {
    const read = () => this.page.evaluate<string>("navigator.clipboard.readText()");
    await eventually(`${text} in the clipboard`, read, (held) => held === text);
  }

  /** The texts of the status bar's entries. */
  async statusBar(): Promise<string[]> {
    return this.page.locator(".statusbar .statusbar-item").allInnerTexts();
  }

  /** Saves a screenshot in `screenshots/`, which git ignores. Returns its path. */
  async screenshot(name: string): Promise<string> {
    const path = join(REPOSITORY, "screenshots", `${name}.png`);
    await this.page.screenshot({ path });
    return path;
  }
}
