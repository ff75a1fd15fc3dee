import type { Clock } from "../../core/deadline";

/**
 * The longest time that a command waits for its rows. A repaint takes a fraction of that, and a reload may take longer.
 */
export const MAX_WAIT_MS = 3_000;
const ATTEMPT_INTERVAL_MS = 50;

/** The members of a `TreeView` that `MenuRows` uses. */
interface SelectionView {
  readonly selection: readonly unknown[];
  onDidChangeSelection(listener: () => void): { dispose(): void };
}

/**
 * Finds the rows of a menu whose entry was chosen during a repaint, when VS Code passes `undefined` for them. A menu
 * focuses its row, but the API reports only the selection. So the focused row is toggled into the selection and back.
 */
export class MenuRows {
  private readonly views = new Set<SelectionView>();
  private selectionChanges = 0;
  /** True while this class toggles a row, so that changes of the selection are not the user's. */
  isToggling = false;

  /** @param toggle Toggles the selection of the focused row, in the list that had the focus last. */
  constructor(
    private readonly clock: Clock,
    private readonly toggle: () => PromiseLike<unknown>,
  ) {}

  add(view: SelectionView): { dispose(): void } {
    if (this.views.has(view)) return { dispose: () => {} };
    this.views.add(view);
    return view.onDidChangeSelection(() => this.selectionChanges++);
  }

  /**
   * Recovers the arguments of the menu's command. Returns undefined if a row is gone or still loading, or if the user
   * has selected another.
   * @param selected The command's second argument, which VS Code passes if the menu is that of several rows.
   */
  async find(selected?: readonly unknown[]): Promise<readonly unknown[] | undefined> {
    const end = this.clock.now() + MAX_WAIT_MS;
    let expectedChanges = this.selectionChanges;
    while (this.clock.now() < end) {
      await new Promise<void>((resolve) => this.clock.after(ATTEMPT_INTERVAL_MS, resolve));
      if (this.isToggling || this.selectionChanges !== expectedChanges) return undefined;
      const row = await this.findFocused();
      expectedChanges += 2;
      if (this.selectionChanges !== expectedChanges) return undefined;
      if (row && !selected) return [row, undefined];
      const selection = [...this.views].find((view) => view.selection.includes(row))?.selection;
      if (row && selection?.length === selected?.length) return [row, selection];
    }
    return undefined;
  }

  private async findFocused(): Promise<unknown> {
    const listSelected = () => [...this.views].flatMap(({ selection }) => selection);
    this.isToggling = true;
    try {
      const before = listSelected();
      await this.toggle();
      const toggled = listDifferent(before, listSelected());
      await this.toggle();
      // Rows also enter and leave the selection while they are repainted.
      return toggled.length === 1 && listDifferent(before, listSelected()).length === 0 ? toggled[0] : undefined;
    } finally {
      this.isToggling = false;
    }
  }
}

const listDifferent = (one: readonly unknown[], other: readonly unknown[]): unknown[] =>
  [...one, ...other].filter((row) => one.includes(row) !== other.includes(row));
