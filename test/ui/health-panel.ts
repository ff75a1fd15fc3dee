import { eventually } from "../support/eventually";
import type { WorkbenchPage } from "../workbench/page";

/** Reads the visible parts of the Cluster Health panel. */
export class HealthPanel {
  constructor(private readonly workbench: WorkbenchPage) {}

  get frame() {
    return this.workbench.panelFrame();
  }

  get details() {
    return this.frame.locator("section.details");
  }

  private get rows() {
    return this.frame.locator("main .list tbody tr");
  }

  /** Waits until the rows, as "connection | health", match from the top. */
  async shows(...patterns: RegExp[]) {
    const read = () =>
      this.rows.evaluateAll((rows) =>
        rows.map((row) =>
          [...row.querySelectorAll("td")]
            .slice(0, 2)
            .map((cell) => cell.textContent)
            .join(" | "),
        ),
      );
    await eventually(`${patterns}`, read, (rows) => patterns.every((pattern, at) => pattern.test(rows[at] ?? "")));
  }

  async open(connection: string) {
    await this.rows.locator("td:first-child").getByText(connection, { exact: true }).click();
    await this.details.getByRole("heading", { name: connection, exact: true }).waitFor();
  }

  /** Selects a node of the diagram, and waits for what is said about it. */
  async select(node: RegExp, said: RegExp) {
    await this.details.locator(".diagram-node").filter({ hasText: node }).first().click();
    await this.details.locator(".diagram output").filter({ hasText: said }).waitFor();
  }

  async press(name: string) {
    await this.frame.getByRole("button", { name, exact: true }).last().click();
  }
}
