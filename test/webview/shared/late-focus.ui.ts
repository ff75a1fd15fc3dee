// @needs nothing

import assert from "node:assert/strict";
import { eventually } from "../../support/eventually";
import { Panels } from "../opened-panel";

// The frames are nested as in VS Code, where the order of the steps depends on the machine's load.
describe("a page to which VS Code returns the focus", () => {
  const panels = new Panels();
  after(() => panels.close());

  for (const [bundle, host] of [
    ["panel", "panel.test"],
    ["data", "workbench.test"],
  ] as const)
    it(`takes it, unless a question has opened meanwhile (${bundle} in ${host})`, async () => {
      const { page } = await panels.open({ bundle });
      const serve = (path: string, body: string) =>
        page.route(`**/${path}`, (route) => route.fulfill({ contentType: "text/html", body }));
      await serve("workbench", '<input><iframe src="https://panel.test/outer"></iframe>');
      await serve("outer", '<iframe src="/" sandbox="allow-same-origin allow-scripts"></iframe>');
      await page.addInitScript("window.parent = window; window.top = window; window.frameElement = null;");
      await page.goto(`https://${host}/workbench`);
      const [, outer, inner] = page.frames();
      assert.ok(outer && inner);
      const waitForOuter = (isFocused: boolean) =>
        eventually(async () => assert.equal(await outer.evaluate("document.hasFocus()"), isFocused));
      const question = page.locator("input");
      await question.click();
      for (const asksAgain of [true, false]) {
        await page.evaluate("frames[0].focus()");
        await waitForOuter(true);
        if (asksAgain) await question.focus();
        await waitForOuter(!asksAgain);
        await outer.evaluate("frames[0].focus()");
        assert.equal(await inner.evaluate("document.hasFocus()"), !asksAgain);
      }
    });
});
