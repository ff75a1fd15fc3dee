import type { WorkbenchPage } from "./page";
import { saveScreenshot } from "./pictures";

/** For `afterEach`: takes a screenshot of the workbench if the test has failed. */
export function screenshotOnFailure(workbench: () => WorkbenchPage | undefined): Mocha.Func {
  return async function () {
    const page = workbench()?.page;
    if (page && this.currentTest?.state === "failed")
      await saveScreenshot(page, `failed ${this.currentTest.title.slice(0, 40)}`);
  };
}
