import { join } from "node:path";
import type { Page } from "playwright-core";
import { REPOSITORY } from "../../dev/workbench/install";

/** For each theme: the system preferences at which VS Code chooses it, and the class that the workbench then has. */
const THEMES = {
  light: { colorScheme: "light", forcedColors: "none", cssClass: "vs" },
  dark: { colorScheme: "dark", forcedColors: "none", cssClass: "vs-dark" },
  "hc-light": { colorScheme: "light", forcedColors: "active", cssClass: "hc-light" },
  "hc-dark": { colorScheme: "dark", forcedColors: "active", cssClass: "hc-black" },
} as const;
type Theme = keyof typeof THEMES;

/** Time for webviews and charts to follow a change of the theme. */
const REPAINT_MS = 1_000;

/** The themes in which pictures were requested: `CLUSTER_OBSERVER_PICTURES=light,dark`. None in a normal run. */
export const PICTURE_THEMES: readonly Theme[] = (process.env.CLUSTER_OBSERVER_PICTURES ?? "")
  .split(",")
  .filter(Boolean)
  .map((name) => {
    if (Object.hasOwn(THEMES, name)) return name as Theme;
    throw new Error(`CLUSTER_OBSERVER_PICTURES: unknown theme "${name}". Use ${Object.keys(THEMES).join(", ")}.`);
  });

/** Saves a screenshot in `screenshots/`, which git ignores. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: join(REPOSITORY, "screenshots", `${name}.png`) });
}

/** Saves a screenshot of the workbench in each requested theme. Open menus and dialogs stay open. */
export async function savePictures(page: Page, name: string): Promise<void> {
  for (const theme of PICTURE_THEMES) {
    const { cssClass, ...preferences } = THEMES[theme];
    await page.emulateMedia(preferences);
    await page.locator(`.monaco-workbench.${cssClass}`).waitFor();
    await page.waitForTimeout(REPAINT_MS);
    await saveScreenshot(page, `${name}-${theme}`);
  }
}
