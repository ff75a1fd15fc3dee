// @needs redis kafka hdfs @core @window:core

import { FIRST_LOOK } from "../../dev/demo/window";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { localSettings } from "./local-profile";

describe("the window that npm start opens", () => {
  let workbench: SharedWorkbench;

  before(async () => {
    workbench = await useSharedWindow({
      companion: FIRST_LOOK,
      settings: localSettings(),
      viewport: { width: 1440, height: 900 },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  it("shows the sidebar with rows, the Overview and the walkthrough", async () => {
    const { page } = workbench;
    await page.locator(".sidebar .composite.title").getByText("Cluster Observer").waitFor();
    await page.locator(".sidebar .monaco-list-row").filter({ hasText: "local" }).first().waitFor();
    await page.locator(".sidebar .monaco-list-row").filter({ hasText: "Kafka" }).first().waitFor();
    await workbench.panelFrame().locator(".tile", { hasText: "Offline partitions" }).waitFor();
    await page.getByText("Find an ID everywhere").first().waitFor();
    await workbench.picture("first-look");
  });

  it("opens a panel of the walkthrough beside it, and has ticked “Connect”", async () => {
    const { page } = workbench;
    await page.getByText("Find a forgotten lock").first().click();
    // The button moves while its step unfolds.
    await page.locator(".getting-started-step .monaco-button", { hasText: "Lock Status" }).dispatchEvent("click");
    await page.locator(".editor-group-container").first().locator(".tab", { hasText: "Lock Status" }).waitFor();
    await page.locator('[data-done-step-id$="#connect"].complete').waitFor();
    await workbench.picture("first-panel");
  });
});
