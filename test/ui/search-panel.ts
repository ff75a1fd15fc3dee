import type { FrameLocator, Locator } from "playwright-core";
import { eventually } from "../support/eventually";
import type { WorkbenchPage } from "../workbench/page";

/** Uses the Search panel, and reads what it shows. */
export class SearchPanel {
  constructor(private readonly workbench: WorkbenchPage) {}

  get frame(): FrameLocator {
    return this.workbench.panelFrame();
  }

  /** The texts of the visible rows, cell by cell. */
  rows(): Promise<readonly (readonly string[])[]> {
    return this.frame
      .locator("main .list table tbody tr")
      .evaluateAll((rows) =>
        rows.map((row) => [...row.querySelectorAll("td:not(.check-cell)")].map((cell) => cell.textContent ?? "")),
      );
  }

  async has(what: string, accept: (rows: readonly (readonly string[])[]) => boolean): Promise<void> {
    await eventually(what, () => this.rows(), accept);
  }

  async search(text: string): Promise<void> {
    const box = this.frame.getByRole("textbox", { name: /^Text, / });
    await box.fill(text);
    await box.press("Enter");
  }

  /** The end of the toolbar, followed by the caveats and the places that are listed. */
  async progress(): Promise<string[]> {
    const lines = await this.frame.locator(".search-status, .search-state").allInnerTexts();
    return lines.map((line) => line.replace(/\s+/g, " "));
  }

  async says(status: string): Promise<void> {
    await eventually(
      status,
      () => this.progress(),
      (lines) => lines.join() === status,
    );
  }

  button(name: string): Locator {
    return this.frame.getByRole("button", { name, exact: true }).first();
  }
}
