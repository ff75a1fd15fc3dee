import type { Locator } from "playwright-core";
import { eventually } from "../support/eventually";

/** Clicks with Ctrl, which draws a link anew while it is pressed. */
export async function followLink(text: Locator, right = 3): Promise<void> {
  const page = text.page();
  // A line that is redrawn just after it was found has no box.
  const { x = 0, y = 0, height = 0 } = (await eventually("the link", () => text.boundingBox(), Boolean)) ?? {};
  const { keyboard, mouse } = page;
  await mouse.move(x + right, y + height / 2);
  await keyboard.down("Control");
  await mouse.move(x + right + 1, y + height / 2);
  const tooltip = page.getByText("Open in Cluster Observer");
  await page.locator(".detected-link-active").or(tooltip).first().waitFor();
  await mouse.click(x + right + 1, y + height / 2);
  await keyboard.up("Control");
}
