import type { FrameLocator, Locator } from "playwright-core";
import { eventually } from "../support/eventually";
import type { WorkbenchPage } from "../workbench/page";

interface LockLine {
  readonly lock: string;
  readonly state: string;
  readonly cells: readonly string[];
}

/** Reads the visible parts of the Lock Status panel. */
export class LocksPanel {
  constructor(private readonly workbench: WorkbenchPage) {}

  get frame(): FrameLocator {
    return this.workbench.panelFrame();
  }

  get details(): Locator {
    return this.frame.locator(".details");
  }

  /** The visible rows, from the top. */
  async rows(): Promise<LockLine[]> {
    const rows = this.frame.locator(".list table tbody tr");
    const cells = await rows.evaluateAll((elements) =>
      elements.map((element) =>
        [...element.querySelectorAll("td:not(.check-cell)")].map((cell) => (cell.textContent ?? "").trim()),
      ),
    );
    return cells.map((texts) => ({ lock: texts[0] ?? "", state: texts[1] ?? "", cells: texts }));
  }

  /** Waits until `accept` returns true for the rows. */
  async shows(what: string, accept: (rows: readonly LockLine[]) => boolean): Promise<void> {
    await eventually(what, () => this.rows(), accept);
  }

  async has(lock: string, state: string): Promise<void> {
    await this.shows(`${lock} to be ${state}`, (rows) => rows.some((row) => row.lock === lock && row.state === state));
  }

  row(lock: string): Locator {
    return this.frame.locator(".list table tbody tr").filter({ has: this.frame.getByText(lock, { exact: true }) });
  }

  async open(lock: string): Promise<void> {
    await this.row(lock).locator("td:not(.check-cell)").first().click();
    await this.opened(lock);
  }

  /** Waits until the details of a lock are shown. */
  async opened(lock: string): Promise<void> {
    await this.details.getByRole("heading", { name: lock, exact: true }).waitFor();
    await this.details.locator(".cause").first().waitFor();
  }

  async says(pattern: RegExp): Promise<void> {
    await eventually(
      `the details to say ${pattern}`,
      async () => (await this.details.textContent()) ?? "",
      (said) => pattern.test(said),
    );
  }

  async selectTab(name: "Now" | "Recording"): Promise<void> {
    await this.frame.getByRole("tab", { name }).click();
    await this.frame.getByRole("tab", { name, selected: true }).waitFor();
  }

  async filter(typed: string): Promise<void> {
    await this.frame.getByRole("textbox", { name: "Filter", exact: true }).fill(typed);
  }

  /** Runs an action from the menu of the details. */
  async pick(label: string): Promise<void> {
    await this.details.getByRole("button", { name: "Other Actions" }).click();
    await this.frame.getByRole("menuitem", { name: label, exact: true }).click();
  }

  async press(label: string): Promise<void> {
    await this.frame.getByRole("button", { name: label, exact: true }).first().click();
  }
}
