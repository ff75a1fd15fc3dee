import type { Locator, Page } from "playwright-core";
import { eventually } from "../support/eventually";
import { restPointer, tooltipOf, tryChooseFromMenu, tryClickEntry } from "./pointer";
import { repeatUntil } from "./repeat";
import { follow, type Row } from "./rows";

/** A tree view in the side bar. A row is named by its label, or by the labels from the root down to it. */
export class TreeView {
  /** the view with its title, welcome text and message */
  readonly pane: Locator;
  private readonly list: Locator;
  private readonly painted: Locator;

  constructor(
    private readonly page: Page,
    readonly name: string,
    /** resolves when the extension has begun the commands of earlier clicks, and their messages are visible */
    private readonly settle: () => Promise<void> = async () => {},
  ) {
    // The label contains the view's description, such as its filter, between the two words.
    const header = page.locator(`.pane-header[aria-label^="${name}"][aria-label$="Section"]`);
    this.pane = page.locator(".split-view-view .pane").filter({ has: header });
    this.list = this.pane.locator(".pane-body .monaco-list");
    // Excludes sticky parents at the top of a scrolled tree.
    this.painted = this.list.locator(".monaco-list-rows > .monaco-list-row");
  }

  /** The visible rows: a tree renders only what fits into the view. */
  async rows(): Promise<Row[]> {
    const rows = await this.painted.evaluateAll((elements) =>
      elements.map((element) => ({
        index: Number(element.getAttribute("data-index")),
        level: Number(element.getAttribute("aria-level")),
        label: element.querySelector(".label-name")?.textContent ?? "",
        description: element.querySelector(".label-description")?.textContent ?? "",
        accessible: element.getAttribute("aria-label") ?? "",
        last: element.getAttribute("data-last-element") === "true",
        open: element.getAttribute("aria-expanded"),
      })),
    );
    return rows
      .sort((one, other) => one.index - other.index)
      .map(({ open, ...row }) => ({ ...row, expanded: open === null ? undefined : open === "true" }));
  }

  /** All rows whose parents are expanded, also those outside the visible part. */
  async allRows(): Promise<Row[]> {
    const found = new Map<number, Row>();
    await this.scan((rows) => {
      for (const row of rows) found.set(row.index, row);
      return undefined;
    });
    return [...found.values()].sort((one, other) => one.index - other.index);
  }

  /** Waits for a row, scrolls to it and returns it as an element. */
  async row(...path: string[]): Promise<Locator> {
    const row = await this.find(path);
    await this.scrollAboveEdge(row);
    const label = this.page.locator(".label-name").getByText(row.label, { exact: true });
    // Rows above it may come or go before it is clicked, so its index only tells it from namesakes.
    const named = this.painted.and(this.page.locator(`[aria-level="${row.level}"]`)).filter({ has: label });
    if (row.label && (await named.count()) === 1) return named.first();
    const element = this.painted.and(this.page.locator(`[data-index="${row.index}"]`));
    return row.label ? element.filter({ has: label }) : element;
  }

  /**
   * Turns the wheel if the lower edge of the view hides the middle of a row. VS Code takes back Playwright's own
   * scrolling in the next frame, which can fall between the press and the release of a click.
   */
  private scrollAboveEdge({ index }: Row): Promise<void> {
    return this.list.evaluate((list, at) => {
      const row = list.querySelector(`.monaco-list-rows > [data-index="${at}"]`);
      if (!row) return;
      const hidden = row.getBoundingClientRect().bottom - list.getBoundingClientRect().bottom;
      // A notch of the wheel counts 120, and scrolls by 50 pixels.
      const wheel = { bubbles: true, wheelDeltaY: (-hidden * 120) / 50 };
      if (hidden >= row.clientHeight / 2)
        row.dispatchEvent(new row.ownerDocument.defaultView.WheelEvent("wheel", wheel));
    }, index);
  }

  /** Waits for a row and returns its data. */
  async find(path: readonly string[]): Promise<Row> {
    const search = async () => {
      const seen = new Map<number, Row>();
      return this.scan((rows) => {
        for (const row of rows) seen.set(row.index, row);
        const all = [...seen.values()];
        return follow(all, this.toLabels(path, all));
      });
    };
    const row = await eventually(`the row ${path.join(" › ")} in ${this.name}`, search, (found) => found !== undefined);
    if (!row) throw new Error("unreachable");
    return row;
  }

  /** The labels of the rows on a path. */
  protected toLabels(path: readonly string[], _rows: readonly Row[]): readonly string[] {
    return path;
  }

  /** Expands all rows on the path and waits for their children. */
  async expand(...path: string[]): Promise<void> {
    const hasProfileRow = (await this.find(path.slice(0, 1))).label !== "Overview";
    for (let length = hasProfileRow ? 1 : 2; length <= path.length; length++)
      await this.fold(path.slice(0, length), true);
  }

  async collapse(...path: string[]): Promise<void> {
    await this.fold(path, false);
  }

  private async fold(path: readonly string[], open: boolean): Promise<void> {
    const state = async () => (await this.find(path)).expanded;
    const before = await state();
    if (before === undefined) throw new Error(`${path.join(" › ")} cannot be expanded.`);
    const click = async () => (await this.row(...path)).locator(".monaco-tl-twistie").click();
    const what = `${open ? "expanding" : "collapsing"} ${path.join(" › ")}`;
    const isDone = async () => (await state()) === open && (!open || (await this.staysExpanded(path)));
    if (before !== open || !(await isDone())) await repeatUntil(what, click, isDone);
    await this.idle();
  }

  /**
   * Waits for the children of an expanded row, since the progress bar starts only some time after the click. Returns false
   * if VS Code collapses the row instead, as it does at the end of a repaint above it that began before the click.
   */
  private async staysExpanded(path: readonly string[]): Promise<boolean> {
    let hasChildren = false;
    await eventually(`the children of ${path.join(" › ")}`, async () => {
      hasChildren = await this.showsChildren(path);
      return hasChildren || !(await this.find(path)).expanded;
    });
    return hasChildren;
  }

  /** Whether the row's first child is painted, or would be below the visible part. */
  private async showsChildren(path: readonly string[]): Promise<boolean> {
    const parent = await this.find(path);
    return this.list.evaluate((list, { index, level }) => {
      const [row, next] = [index, index + 1].map((at) =>
        list.querySelector(`.monaco-list-rows > [data-index="${at}"]`),
      );
      if (next) return Number(next.getAttribute("aria-level")) > level;
      return !!row && row.getBoundingClientRect().bottom >= list.getBoundingClientRect().bottom - 1;
    }, parent);
  }

  /** Waits until neither the view nor a row shows that it is loading. */
  async idle(): Promise<void> {
    const loading = this.pane.locator(".codicon-tree-item-loading, .monaco-progress-container.active");
    await eventually(
      `${this.name} to have loaded`,
      () => loading.count(),
      (count) => count === 0,
    );
  }

  /** Hovers over a row and returns the text of its tooltip once it is loaded. */
  async hover(...path: string[]): Promise<string> {
    const tooltip = tooltipOf(this.page);
    const hover = async () => {
      await restPointer(this.page);
      await (await this.row(...path)).locator(".monaco-icon-label").hover();
    };
    let text = "";
    const isLoaded = async () => {
      text = (await tooltip.allInnerTexts()).join();
      return text !== "" && !/^Loading\.*$/.test(text);
    };
    // A row that is rendered again loses its tooltip, and shows none until the pointer moves.
    await repeatUntil(`hovering over ${path.join(" › ")}`, hover, isLoaded);
    return text;
  }

  /** Chooses an entry of a row's context menu, or of one of its submenus. */
  async menu(path: string | readonly string[], entry: string): Promise<void> {
    const choose = async () => (await tryChooseFromMenu(this.page, entry)) && !(await this.dismissRefusal());
    await this.openMenu([path].flat(), choose);
  }

  /** Whether the extension asks to choose again, as it does when the row takes long to reload. */
  private async dismissRefusal(): Promise<boolean> {
    await this.settle();
    await this.page.locator(".statusbar-item", { hasText: "Waiting for the view" }).waitFor({ state: "hidden" });
    await this.settle();
    const toast = this.page.locator(".notification-toast", { hasText: "The view was reloading" });
    if (!(await toast.count())) return false;
    await toast.locator(".codicon-notifications-clear").dispatchEvent("click");
    return true;
  }

  /**
   * VS Code reuses the elements of rows when it redraws a tree. If that happens after Playwright has found the element
   * and before it clicks, the menu is missing or that of another row. A menu also closes when an edit reveals its row.
   *
   * @param use returns false if the menu had no effect
   */
  private async openMenu(path: readonly string[], use: () => Promise<boolean>): Promise<void> {
    const menu = this.page.locator(".monaco-menu").first();
    const open = async () => {
      if (await menu.isVisible()) await this.closeMenu();
      await (await this.row(...path)).locator(".monaco-icon-label").click({ button: "right" });
      // A pointer that rests on the menu would open and close submenus by itself.
      await this.page.mouse.move(2, 2);
    };
    const focused = this.painted.and(this.page.locator(".focused")).locator(".label-name");
    const { label } = await this.find(path);
    const isOpen = async () => (await menu.isVisible()) && (await focused.allTextContents()).join() === label;
    await repeatUntil(`opening the menu of ${path.join(" › ")}`, open, async () => (await isOpen()) && use());
  }

  /** Opens a row's context menu, returns its entries and closes it. */
  entries(...path: string[]): Promise<string[]> {
    const labels = this.page.locator(".monaco-menu .action-label:not(.monaco-submenu *):visible");
    return this.readMenu(path, () => labels.allInnerTexts());
  }

  /** Like `entries`, for a submenu. */
  submenuEntries(path: readonly string[], submenu: string): Promise<string[]> {
    return this.readMenu(path, async () => {
      if (!(await tryClickEntry(this.page, submenu))) return [];
      return this.page.locator(".monaco-submenu .action-label:visible").allInnerTexts();
    });
  }

  private async readMenu(path: readonly string[], read: () => Promise<string[]>): Promise<string[]> {
    let entries: string[] = [];
    await this.openMenu(path, async () => {
      entries = await read();
      return entries.length > 0;
    });
    await this.closeMenu();
    return entries.map((entry) => entry.trim()).filter(Boolean);
  }

  private async closeMenu(): Promise<void> {
    const { page } = this;
    const escapeAll = async () => {
      if (await page.locator(".monaco-submenu").count()) await page.keyboard.press("Escape");
      await page.keyboard.press("Escape");
    };
    await repeatUntil("closing a menu", escapeAll, async () => (await page.locator(".monaco-menu").count()) === 0);
  }

  /** Clicks one of the buttons at the end of a row. */
  async action(path: string | readonly string[], title: string): Promise<void> {
    const row = await this.row(...[path].flat());
    await row.hover();
    await row.locator(`.actions .action-label[aria-label="${title}"]`).click();
  }

  /** Clicks one of the buttons in the view's title. */
  async press(title: string): Promise<void> {
    const header = await this.hoverTitle();
    // One event instead of a press and a release: VS Code can replace the buttons between the two, which loses the click.
    await header.locator(`.action-label[aria-label="${title}"]:visible`).dispatchEvent("click");
  }

  /** Runs an action of the view's title, from its menu unless it has a button. */
  async titleMenu(entry: string): Promise<void> {
    if ((await this.buttons()).includes(entry)) return this.press(entry);
    const open = async () => (await this.hoverTitle()).locator(".codicon-toolbar-more:visible").click();
    await repeatUntil(`opening the menu for ${entry}`, open, () => tryChooseFromMenu(this.page, entry));
  }

  /** The buttons in the view's title, without the one for its menu. */
  async buttons(): Promise<string[]> {
    const buttons = (await this.hoverTitle()).locator(".action-label.codicon:not(.codicon-toolbar-more):visible");
    return buttons.evaluateAll((all) => all.map((one) => one.getAttribute("aria-label") ?? ""));
  }

  /** A view that is alone in the sidebar shares its title. */
  private async hoverTitle(): Promise<Locator> {
    const header = this.pane.locator(".pane-header");
    const title = (await header.isVisible()) ? header : this.page.locator(".sidebar .composite.title");
    await title.hover();
    return title;
  }

  /** Calls `visit` with the visible rows while it scrolls from top to bottom, until `visit` returns a value. */
  private async scan<T>(visit: (rows: Row[]) => T | undefined): Promise<T | undefined> {
    let rows = await this.rows();
    if (rows[0] && rows[0].index > 0) rows = await this.scroll("top");
    let result = visit(rows);
    while (result === undefined && rows.at(-1)?.last === false) {
      const further = await this.scroll("down");
      if (further.at(-1)?.index === rows.at(-1)?.index) break;
      rows = further;
      result = visit(rows);
    }
    return result;
  }

  /** Turns the wheel, which leaves the focus where it is. Half a page down, no new row is behind the sticky parents. */
  private async scroll(direction: "top" | "down"): Promise<Row[]> {
    await this.list.locator(".monaco-list-rows").evaluate((rows, to) => {
      const pixels = to === "top" ? -rows.clientHeight : (rows.parentElement?.clientHeight ?? 0) / 2;
      const wheel = { bubbles: true, wheelDeltaY: (-pixels * 120) / 50 };
      rows.dispatchEvent(new rows.ownerDocument.defaultView.WheelEvent("wheel", wheel));
    }, direction);
    return this.rows();
  }
}
