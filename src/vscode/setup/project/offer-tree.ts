import {
  commands,
  type Disposable,
  EventEmitter,
  type TreeItem,
  TreeItemCheckboxState,
  type TreeView,
  window,
} from "vscode";
import { same } from "../../../core/collections/same";
import { pause } from "../../../core/deadline";
import { SECTION } from "../../settings";
import { VIEW_DELAY_MS } from "../../tree/first-load";
import { guardTree } from "../../tree/guarded-tree";

export const OFFER_VIEW = `${SECTION}.offerView`;

/** A row stays the same object while its label does, so that it can be repainted alone. */
interface OfferRow {
  item: TreeItem;
  wasRepainted?: boolean;
}

/**
 * Draws the rows of “This Project”. While VS Code reloads a whole view, it shows the old rows and ignores their check
 * boxes. So the view reloads only if rows come or go, and is emptied before it is hidden.
 */
export class OfferTree implements Disposable {
  readonly view: TreeView<OfferRow>;
  /** The IDs of the items that the user has checked. */
  readonly checked = new Set<string>();
  private readonly changed = new EventEmitter<OfferRow[] | undefined>();
  private readonly subscription: Disposable;
  private readonly lifetime = new AbortController();
  private rows: OfferRow[] = [];

  constructor() {
    this.view = window.createTreeView(OFFER_VIEW, {
      treeDataProvider: guardTree<OfferRow>({
        getChildren: () => {
          if (this.isEmpty) void setShown(false);
          return this.rows;
        },
        // An item's ID changes with its servers, and VS Code reloads the whole view if a row gets another ID.
        getTreeItem: ({ item }) => ({ ...item, id: undefined }),
        onDidChangeTreeData: this.changed.event,
      }),
    });
    this.subscription = this.view.onDidChangeCheckboxState(({ items }) => {
      for (const [row, state] of items) {
        row.item.checkboxState = state;
        this.checked[state === TreeItemCheckboxState.Checked ? "add" : "delete"](row.item.id ?? "");
        // That repaint may have crossed the click, and reset the box.
        if (row.wasRepainted) this.changed.fire([row]);
      }
    });
  }

  get isEmpty(): boolean {
    return this.rows.length === 0;
  }

  async show(items: readonly TreeItem[], message: string): Promise<void> {
    for (const id of this.checked) if (!items.some((item) => item.id === id)) this.checked.delete(id);
    const wasEmpty = this.isEmpty;
    this.repaint(items);
    if (this.view.message !== message) this.view.message = message;
    // The view appears after its delayed message, which would otherwise move the rows under the pointer.
    if (wasEmpty && !this.isEmpty) await pause(VIEW_DELAY_MS, this.lifetime.signal);
    // A visible view is hidden once it has asked for its empty list.
    if (!this.isEmpty || !this.view.visible) await setShown(!this.isEmpty);
  }

  private repaint(items: readonly TreeItem[]): void {
    const labels = items.map(({ label }) => label);
    const shownLabels = this.rows.map(({ item }) => item.label);
    if (!same(labels, shownLabels)) {
      this.rows = items.map((item) => ({ item }));
      this.changed.fire(undefined);
      return;
    }
    const changed: OfferRow[] = [];
    for (const [index, item] of items.entries()) {
      const row = this.rows[index];
      if (!row || same(listTexts(item), listTexts(row.item))) continue;
      row.item = item;
      row.wasRepainted = true;
      changed.push(row);
    }
    if (changed.length) this.changed.fire(changed);
  }

  dispose(): void {
    this.lifetime.abort();
    for (const one of [this.subscription, this.view, this.changed]) one.dispose();
  }
}

const setShown = (isShown: boolean) => commands.executeCommand("setContext", `${SECTION}.hasOffer`, isShown);

const listTexts = ({ id, description, tooltip }: TreeItem): unknown[] => [id, description, tooltip];
