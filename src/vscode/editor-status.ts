// The status bar items and context keys that follow the active editor. VS Code sends each call to the window, even if it
// changes nothing, and the window answers all of them before it draws any file that the user opens.
import { commands, type Disposable, StatusBarAlignment, type StatusBarItem, ThemeColor, window } from "vscode";
import { same } from "../core/same";
import { SECTION } from "./settings";

interface StatusContent extends Pick<StatusBarItem, "text" | "command"> {
  readonly tooltip: string;
  readonly hasWarningColor?: boolean;
}

/** An item at the right of the status bar, which sends only its changes. */
export class EditorStatus implements Disposable {
  private readonly item: StatusBarItem;
  private content: StatusContent | undefined;

  constructor(id: string, name: string, priority: number) {
    this.item = window.createStatusBarItem(`${SECTION}.${id}`, StatusBarAlignment.Right, priority);
    this.item.name = name;
  }

  show(content: StatusContent): void {
    if (same(content, this.content)) return;
    this.content = content;
    const { text, tooltip, command, hasWarningColor } = content;
    const backgroundColor = hasWarningColor ? new ThemeColor("statusBarItem.warningBackground") : undefined;
    Object.assign(this.item, { text, tooltip, command, backgroundColor }).show();
  }

  hide(): void {
    if (this.content) this.item.hide();
    this.content = undefined;
  }

  dispose(): void {
    this.item.dispose();
  }
}

/** A key for the `when` clauses of package.json, which sends only its changes. */
export class ContextFlag {
  private value: boolean | undefined;

  constructor(private readonly name: string) {}

  set(value: boolean): void {
    if (value !== this.value) void commands.executeCommand("setContext", `${SECTION}.${this.name}`, value);
    this.value = value;
  }
}
