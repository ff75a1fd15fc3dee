import type { WorkbenchPage } from "./page";
import { saveScreenshot } from "./pictures";

/** For `afterEach`: takes a screenshot of the workbench if the test has failed, and one of its unread notifications. */
export function screenshotOnFailure(workbench: () => WorkbenchPage | undefined): Mocha.Func {
  return async function () {
    const page = workbench()?.page;
    if (!page || this.currentTest?.state !== "failed") return;
    const name = `failed ${this.currentTest.title.slice(0, 40)}`;
    await saveScreenshot(page, name);
    // A toast disappears before a test times out, and it may name the cause.
    if (!(await page.locator(".statusbar .codicon-bell-dot").isVisible())) return;
    // An open menu or dialog would intercept a real click.
    const toggleCenter = () => page.locator('[id="status.notifications"] a').dispatchEvent("click");
    await toggleCenter();
    await page.locator(".notifications-center.visible").waitFor();
    await saveScreenshot(page, `${name} (notifications)`);
    await toggleCenter();
  };
}
