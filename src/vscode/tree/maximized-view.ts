import { commands } from "vscode";
import { Listeners } from "../../core/collections/listeners";
import { SECTION } from "../settings";

/**
 * The system whose view has the room of the others. An extension can neither resize nor collapse a view, so their
 * `when` clauses hide them. VS Code then divides the height evenly between the views that are left, and
 * remembers the earlier heights.
 */
export class MaximizedView {
  private current: string | undefined;
  private readonly listeners = new Listeners();
  readonly onDidChange = this.listeners.add;

  constructor() {
    // The window keeps its context keys when only the extension host restarts.
    void setContext(undefined);
  }

  get system(): string | undefined {
    return this.current;
  }

  /** Maximizes the view of a system. Pass undefined to show all views again. */
  async set(system: string | undefined): Promise<void> {
    if (system === this.current) return;
    this.current = system;
    this.listeners.fire();
    // A view that appears gets its old height. It grows only if it is there when the others go.
    await setContext(undefined);
    if (this.current) await setContext(this.current);
  }

  /** Passes the room to the view that the user turns to, if one is maximized. */
  async passTo(system: string): Promise<void> {
    if (this.current) await this.set(system);
  }
}

const setContext = (system: string | undefined) =>
  commands.executeCommand("setContext", `${SECTION}.maximized`, system ?? false);
