import type { Locator, Page } from "playwright-core";
import { eventually } from "../support/eventually";

/** The visible tooltip. */
export function tooltipOf(page: Page): Locator {
  return page.locator(".workbench-hover-container .monaco-hover").last();
}

/** Moves the pointer to an empty place and waits until no tooltip is visible. */
export async function restPointer(page: Page): Promise<void> {
  const tooltip = tooltipOf(page);
  const count = async () => {
    // A tooltip that opens late closes only after the pointer has been over it.
    const box = (await tooltip.count()) > 0 ? await tooltip.boundingBox({ timeout: 1_000 }).catch(() => null) : null;
    if (box) await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
    await page.mouse.move(2, 2);
    // VS Code closes it 200 ms after the pointer has left. Moving over it again before that would keep it open.
    if (box) await tooltip.waitFor({ state: "detached", timeout: 2_000 }).catch(() => undefined);
    return tooltip.count();
  };
  await eventually("the last tooltip to go", count, (shown) => shown === 0);
}

/** Chooses an entry of the open menu and waits until the menu is closed. */
export async function chooseFromMenu(page: Page, entry: string): Promise<void> {
  await eventually(`the menu entry ${entry}`, () => tryChooseFromMenu(page, entry));
}

/** Like `chooseFromMenu`, but returns false, having chosen nothing, if neither the open menu nor a submenu has the entry. */
export async function tryChooseFromMenu(page: Page, entry: string): Promise<boolean> {
  const submenus = await page.locator(".monaco-menu .monaco-submenu-item > .action-label").allTextContents();
  let isChosen = await tryClickEntry(page, entry);
  for (const submenu of submenus)
    isChosen ||= (await tryClickEntry(page, submenu)) && (await tryClickEntry(page, entry));
  if (isChosen) await page.locator(".monaco-menu").first().waitFor({ state: "detached" });
  return isChosen;
}

/** Clicks an entry of the open menu, such as one that opens a submenu. Returns false if there is none. */
export function tryClickEntry(page: Page, entry: string): Promise<boolean> {
  return page.locator(".monaco-menu .action-item .action-label").evaluateAll(async (labels, wanted) => {
    if (!labels.some((one) => one.textContent === wanted)) return false;
    // A menu ignores clicks until a timer of 100 ms has fired (`enableMouseUp` in VS Code's menu.ts). A later timer in
    // the same page fires after it, however slow the machine is.
    await new Promise((resolve) => setTimeout(resolve, 110));
    const label = labels.find((one) => one.isConnected && one.textContent === wanted);
    label?.dispatchEvent(new label.ownerDocument.defaultView.MouseEvent("mouseup", { bubbles: true }));
    return label !== undefined;
  }, entry);
}
