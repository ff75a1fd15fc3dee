import assert from "node:assert/strict";
import { source } from "axe-core";
import type { FrameLocator } from "playwright-core";

/** Fails if axe-core finds a serious or critical violation in a webview of the workbench. */
export async function assertAccessible(webview: FrameLocator): Promise<void> {
  const frame = await (await webview.locator("main").elementHandle())?.ownerFrame();
  assert.ok(frame, "the page is shown");
  if (!(await frame.evaluate("'axe' in globalThis"))) await frame.evaluate(source);
  const violations = await frame.evaluate(`axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) =>
    violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary }) => id + " " + target + ": " + failureSummary)))`);
  assert.deepEqual(violations, []);
}
