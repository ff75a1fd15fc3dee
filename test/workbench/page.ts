import assert from "node:assert/strict";
import { join } from "node:path";
import type { FrameLocator, Locator, Page } from "playwright-core";
import { tally } from "../../dev/servers/tally";
import { eventually } from "../support/eventually";
import { isFolded } from "./folded-titles";
import { savePictures } from "./pictures";
import { restPointer, tooltipOf } from "./pointer";
import { QuickInput } from "./quick-input";
import { repeatUntil } from "./repeat";
import { isSystemTitle, SystemTree } from "./system-tree";
import { TreeView } from "./tree-view";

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
    tally("reload");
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
    const isSelected = async () => (await item.getAttribute("aria-selected")) === "true";
    // A click on the icon of the visible container would hide it.
    if (!(await isSelected())) await repeatUntil("showing the side bar", () => item.click(), isSelected);
    await views.first().waitFor({ state: "attached" });
    // Otherwise the icon's tooltip would cover the rows.
    await restPointer(this.page);
  }

  /**
   * Shows a view of the sidebar. The title of a system gives its rows in the tree.
   * @param alone collapses the other systems or views
   */
  async view(name: string, { alone = false } = {}): Promise<TreeView> {
    if (!isSystemTitle(name)) return this.showPane(name, { alone });
    await this.showContainer();
    const tree = new SystemTree(this.page, name, () => this.settle());
    await this.fold(tree.pane, true);
    if (alone) await tree.makeRoom();
    return tree;
  }

  /**
   * Shows and expands the view with this title.
   * @param alone collapses the other views, so that it gets the whole height
   */
  private async showPane(name: string, { alone = false } = {}): Promise<TreeView> {
    await this.showContainer();
    const view = new TreeView(this.page, name, () => this.settle());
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

  /** Waits for the frames in which VS Code shows what it has received. */
  protected async settle(): Promise<void> {
    await this.page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))");
  }

  private async fold(pane: Locator, open: boolean): Promise<void> {
    // Looking and clicking are one step in the page, because the extension also expands views.
    await pane
      .locator(".pane-header")
      .first()
      .evaluate((header, wanted) => {
        if (header.getAttribute("aria-expanded") !== wanted) header.click();
      }, `${open}`);
  }

  /**
   * Runs a command from the palette by its title there: "Cluster Observer: Add Profile".
   * @param choice the item to choose in the box that the command opens
   */
  async runCommand(title: string, choice?: string): Promise<void> {
    const { page, quickInput } = this;
    if (isFolded(title)) {
      await this.runCommand("Cluster Observer: More Commands…");
      await quickInput.asks("More Commands");
      await quickInput.type(title.replace(/…$/, ""));
      await eventually(title, () => quickInput.tryPick(title));
      if (choice !== undefined) await quickInput.pick(choice);
      return;
    }
    // The palette does not list commands that are registered after it opened.
    // Then it is opened again, which is safe: `tryPick` reports whether it has run the command.
    let attempts = 0;
    const open = async () => {
      if (attempts++ > 0) await page.keyboard.press("Escape");
      await page.keyboard.press("F1");
    };
    const run = async () => (await quickInput.tryFilterCommands(title.replace(/…$/, ""))) && quickInput.tryPick(title);
    await repeatUntil(`opening the palette for ${title}`, open, run);
    if (choice !== undefined) await quickInput.pick(choice);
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

  /**
   * Takes the focus from the sidebar, and waits until its tree knows that. A refresh could otherwise take the focus back
   * from whatever gets it next (see `QuickInput.focus`).
   */
  async leaveSidebar(): Promise<void> {
    await eventually("the focus outside the sidebar", () =>
      this.page.locator("body").evaluate(async (body) => {
        body.querySelector(".sidebar :focus")?.blur();
        await new Promise((resolve) => setTimeout(resolve));
        return !body.querySelector(".sidebar :focus");
      }),
    );
  }

  /** Clicks into an editor, so that it gets the next keys. */
  async clickEditor(target = this.page.locator(".monaco-editor .view-lines").first()): Promise<void> {
    await this.leaveSidebar();
    await target.click();
  }

  /**
   * Opens a file with “Go to File”, by its absolute path. VS Code looks up a name in the list of files from its previous
   * search until it has read the new one, and so can miss a file that was written since.
   */
  async openFile(folder: string, name: string): Promise<void> {
    await this.leaveSidebar();
    await this.page.keyboard.press("ControlOrMeta+P");
    await this.quickInput.pick(name, join(folder, name));
  }

  /** Opens the palette to read what it lists. */
  async openPalette(): Promise<void> {
    await this.leaveSidebar();
    await this.page.keyboard.press("F1");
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

  /**
   * Clicks a link above a document that opens another document or a quick input. VS Code loses the click if it redraws
   * the links in that moment, and first draws those of a reopened document as plain text.
   * @param expected a text in what it opens
   */
  async followLens(title: string, expected: string): Promise<void> {
    const link = this.page.locator(".codelens-decoration a:visible", { hasText: title });
    const lines = this.page.locator(".editor-group-container.active .editor-instance .view-lines");
    const opened = lines.or(this.quickInput.widget).filter({ hasText: expected });
    const isOpen = async () => (await opened.count()) > 0;
    const click = async () => {
      // The link is gone if an earlier click was only slow.
      await link.or(opened).first().waitFor();
      if (!(await isOpen())) await link.first().click();
    };
    await link.first().waitFor();
    assert.ok(!(await isOpen()), `${expected} is shown before the click`);
    await repeatUntil(`clicking ${title}`, click, isOpen);
  }

  /** The document inside the visible webview. @param extension the name of its extension, if several are visible */
  panelFrame(extension?: string): FrameLocator {
    const owner = extension ? `[src*=".${extension}&"]` : "";
    const outer = this.page.locator(`iframe.webview.ready${owner}:visible`).last();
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

  /** Waits until VS Code shows toasts again. A test is faster than a user, so its next one could be suppressed. */
  async waitForToastInterval(): Promise<void> {
    await this.page.waitForTimeout(TOAST_INTERVAL_MS);
  }

  /** Clicks a button of a notification, or closes the notification if no button is named. */
  async dismiss(containing: string, button?: string): Promise<void> {
    const toast = await this.notification(containing);
    await this.waitForToastInterval();
    if (button) await toast.getByRole("button", { name: button, exact: true }).click();
    // This icon is only visible under the pointer, and a notification moves away when the one below it closes.
    else await toast.locator(".codicon-notifications-clear").dispatchEvent("click");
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

  /** Saves pictures of the window if they were requested (see pictures.ts). Does nothing in a normal run. */
  picture(name: string): Promise<void> {
    return savePictures(this.page, name);
  }
}
