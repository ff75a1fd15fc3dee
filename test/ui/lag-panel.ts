import type { FrameLocator, Locator } from "playwright-core";
import { eventually } from "../support/eventually";
import type { WorkbenchPage } from "../workbench/page";

/** Reads the visible parts of the Consumer Lag panel. */
export class LagPanel {
  constructor(private readonly workbench: WorkbenchPage) {}

  get frame(): FrameLocator {
    return this.workbench.panelFrame();
  }

  get details(): Locator {
    return this.frame.locator("section.details");
  }

  /** Group and verdict of each visible row, from the top. */
  async rows(): Promise<{ group: string; verdict: string }[]> {
    const rows = this.frame.locator("main .list table tbody tr");
    const cells = await rows.evaluateAll((elements) =>
      elements.map((element) =>
        [...element.querySelectorAll("td:not(.check-cell)")].slice(0, 2).map((cell) => cell.textContent ?? ""),
      ),
    );
    return cells.map(([group = "", verdict = ""]) => ({ group: group.trim(), verdict: verdict.trim() }));
  }

  /** Waits until `accept` returns true for the rows. */
  async shows(what: string, accept: (rows: readonly { group: string; verdict: string }[]) => boolean): Promise<void> {
    await eventually(what, () => this.rows(), accept);
  }

  async has(group: string, verdict: string | RegExp): Promise<void> {
    await this.shows(`${group} to be ${verdict}`, (rows) =>
      rows.some(
        (row) =>
          row.group === group && (typeof verdict === "string" ? row.verdict === verdict : verdict.test(row.verdict)),
      ),
    );
  }

  row(group: string): Locator {
    return this.frame
      .locator("main .list table tbody tr")
      .filter({ has: this.frame.getByText(group, { exact: true }) });
  }

  async open(group: string): Promise<void> {
    await this.row(group).locator("td:not(.check-cell)").first().click();
    await this.opened(group);
  }

  /** Waits until the details of a group are shown. */
  async opened(group: string): Promise<void> {
    await this.details.getByRole("heading", { name: group, exact: true }).waitFor();
    await this.details.getByRole("button", { name: "Why?" }).waitFor();
  }

  async press(label: string): Promise<void> {
    await this.frame.getByRole("button", { name: label, exact: true }).first().click();
  }
}
