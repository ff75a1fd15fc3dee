import { extname } from "node:path";
import type { Locator, Page } from "playwright-core";
import { eventually } from "../support/eventually";

/** Excludes the box that is just fading out. */
const WIDGET = ".quick-input-widget:not(.quick-input-widget-closing)";

/** The quick input at the top of the workbench: the palette, a list or an input box. */
export class QuickInput {
  readonly widget: Locator;
  private readonly input: Locator;
  private readonly entries: Locator;

  constructor(private readonly page: Page) {
    this.widget = page.locator(`${WIDGET}:visible`);
    this.input = this.widget.locator(".quick-input-box input");
    this.entries = this.widget.locator(".quick-input-list .monaco-list-row");
  }

  /** Waits for a quick input with this title, or for any if none is given. */
  async asks(title?: string): Promise<void> {
    if (title === undefined) await this.widget.waitFor();
    else
      await eventually(
        `the question ${title}`,
        () => this.title(),
        (now) => now === title,
      );
  }

  /** The title; empty if there is none. */
  async title(): Promise<string> {
    return (await this.widget.locator(".quick-input-title:visible").allInnerTexts()).join().trim();
  }

  /** The labels of the visible items. */
  async choices(): Promise<string[]> {
    return this.entries.evaluateAll((rows) => rows.map((row) => row.querySelector(".label-name")?.textContent ?? ""));
  }

  /** The message below the text: a prompt, a hint or an error. Waits for `containing`, if given. */
  async message(containing = ""): Promise<string> {
    const read = async () => (await this.widget.locator(".quick-input-message:visible").allInnerTexts()).join();
    return eventually(`the message ${containing}`, read, (message) => message.includes(containing));
  }

  /** Waits until the message or one of the items contains this. */
  async says(text: string): Promise<void> {
    // A reused row keeps the hidden text of an earlier list.
    await this.widget.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** The text that is in the box. */
  text(): Promise<string> {
    return this.input.inputValue();
  }

  /** Replaces the text in the box. */
  async type(text: string): Promise<void> {
    await this.focus();
    await this.input.fill(text);
  }

  paste(): Promise<void> {
    return this.pressKey("ControlOrMeta+V");
  }

  async accept(): Promise<void> {
    await this.pressKey("Enter");
  }

  /** Types a text and accepts it. */
  async answer(text: string): Promise<void> {
    await this.type(text);
    await this.accept();
  }

  /** Answers a save dialog. It first waits for the suggested name, which would replace a path that was typed earlier. */
  async saveAs(path: string): Promise<void> {
    await eventually(
      "the suggested file",
      () => this.text(),
      (suggested) => suggested.endsWith(extname(path)),
    );
    await this.answer(path);
  }

  /** Chooses the item with exactly this label. `typed` filters a long list first. */
  async pick(label: string, typed?: string): Promise<void> {
    if (typed !== undefined) await this.type(typed);
    const name = this.page.locator(".label-name").getByText(label, { exact: true });
    await this.entries.filter({ has: name }).first().click();
  }

  /** Chooses an item, and answers the input box that follows. The list stays for a moment, and would take the text. */
  async pickAndAnswer(label: string, text: string): Promise<void> {
    await this.pick(label);
    await this.widget.filter({ hasNot: this.page.locator(".quick-input-list:visible") }).waitFor();
    await this.answer(text);
  }

  /** Filters the palette by a text, without waiting. Returns false if the palette is not open. */
  tryFilterCommands(text: string): Promise<boolean> {
    return this.input.evaluateAll(([input], typed) => {
      if (!input?.value.startsWith(">")) return false;
      if (input.value === typed) return true;
      input.value = typed;
      return input.dispatchEvent(new Event("input", { bubbles: true }));
    }, `>${text}`);
  }

  /**
   * Chooses the item with this label if it is listed now. The words that an alias adds in parentheses may be left out.
   * Looking and clicking are one step in the page.
   */
  tryPick(label: string): Promise<boolean> {
    return this.entries.evaluateAll(
      (rows, { wanted, widget }) => {
        // Playwright has found the rows in an earlier step. A webview may since have taken the focus, and closed the box.
        const listed = rows.filter((one) => one.closest(widget) && one.checkVisibility());
        const row = listed.find((one) => {
          const text = one.querySelector(".label-name")?.textContent;
          return text === wanted || text?.replace(/ \(.*\)|（.*）/, "") === wanted;
        });
        row?.click();
        return row !== undefined;
      },
      { wanted: label, widget: WIDGET },
    );
  }

  /** Clicks a button in the title, such as "Back". Its label may also contain a keyboard shortcut. */
  async press(title: string): Promise<void> {
    const label = `.action-label[aria-label="${title}"]:visible, .action-label[aria-label^="${title} ("]:visible`;
    await this.widget.locator(label).click();
  }

  async cancel(): Promise<void> {
    await this.pressKey("Escape");
    await this.closed();
  }

  async closed(): Promise<void> {
    await this.widget.waitFor({ state: "hidden" });
  }

  private async pressKey(key: string): Promise<void> {
    await this.focus();
    await this.input.press(key);
  }

  /**
   * Focuses the box, and waits until a tree can no longer take the focus back. A tree learns from a timer that it has
   * lost the focus, and focuses itself if a refresh ends before that (`doRefresh` in VS Code's treeView.ts).
   */
  private async focus(): Promise<void> {
    await eventually("the focus in the quick input", () =>
      this.input.evaluate(async (input) => {
        input.focus();
        await new Promise((resolve) => setTimeout(resolve));
        return input.ownerDocument.activeElement === input;
      }),
    );
  }
}
