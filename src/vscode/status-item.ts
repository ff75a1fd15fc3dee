// Status bar items and context keys that are set often. VS Code sends each call to the window, even if it changes nothing.
// The window answers all of them before it draws a file that the user opens, and each update closes the item's tooltip.
import { commands, type Disposable, StatusBarAlignment, type StatusBarItem, ThemeColor, window } from "vscode";
import { same } from "../core/collections/same";
import { SECTION } from "./settings";

interface StatusContent extends Pick<StatusBarItem, "text" | "command"> {
  readonly tooltip: string;
  readonly accessibilityInformation?: StatusBarItem["accessibilityInformation"];
  /** The ID of a theme color for the text. */
  readonly color?: string;
  readonly hasWarningColor?: boolean;
}

/** An item of the status bar, which sends only its changes. */
export class StatusItem implements Disposable {
  private readonly item: StatusBarItem;
  private content: StatusContent | undefined;

  constructor(id: string, name: string, priority: number, alignment = StatusBarAlignment.Right) {
    this.item = window.createStatusBarItem(`${SECTION}.${id}`, alignment, priority);
    this.item.name = name;
  }

  show(content: StatusContent): void {
    if (same(content, this.content)) return;
    this.content = content;
    const { text, tooltip, command, accessibilityInformation, hasWarningColor } = content;
    const backgroundColor = hasWarningColor ? new ThemeColor("statusBarItem.warningBackground") : undefined;
    const color = content.color && new ThemeColor(content.color);
    Object.assign(this.item, { text, tooltip, command, accessibilityInformation, color, backgroundColor }).show();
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
