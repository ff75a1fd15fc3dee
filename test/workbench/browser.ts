import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { BrowserContext } from "playwright-core";
import { freePort } from "../../dev/servers/process";
import { tally } from "../../dev/servers/tally";
import { atExit, exitOnSignals, makeScratch, removeScratch } from "../../dev/workbench/cleanup";
import { REPOSITORY } from "../../dev/workbench/install";
import { type Settings, settingsFile, writeMachineSettings } from "../../dev/workbench/settings";
import { type RunningWorkbench, startWorkbench } from "../../dev/workbench/workbench";
import { TIMEOUT_MS } from "../support/eventually";
import { launchForWorkbench } from "./chromium";
import { WorkbenchPage } from "./page";

/** The title of the extension's icon in the activity bar. */
export const CONTAINER = "Cluster Observer";
export const VIEWPORT = { width: 1280, height: 900 };

/** The user's settings in every test window. A file that changes a default of the product says why. */
export const TEST_SETTINGS: Settings = {
  // The theme follows the browser, which prefers a light one except for pictures.
  "window.autoDetectColorScheme": true,
  // A busy machine must not fail a test.
  "clusterObserver.timeout": 60,
  // No tooltips: a late one would cover the next target of a click.
  "workbench.hover.delay": 600_000,
  // Without a graphics card, each frame costs processor time.
  "editor.cursorBlinking": "solid",
  "editor.minimap.enabled": false,
  "workbench.experimental.modernUI": false,
  "workbench.reduceMotion": "on",
  "workbench.shadows": false,
};

/** The settings of a file that reads tooltips. */
export const TOOLTIPS: Settings = { "workbench.hover.delay": 500 };

/** The languages of our documents, and the themes. The other ninety take a fifth of each start. */
const BUILT_IN = ["json", "log", "markdown-basics", "sql", "theme-defaults", "theme-seti", "xml"];

export interface BrowserWorkbench {
  readonly settings?: Settings;
  /** settings of the machine on which the extensions run */
  readonly machineSettings?: Settings;
  /** the folder to open; default: an empty one */
  readonly folder?: string;
  /** whether VS Code asks if a folder is trusted; default: every folder is trusted */
  readonly asksForTrust?: boolean;
  /** the display language: `zh-cn` */
  readonly locale?: string;
  /** the time zone of the browser; default: this machine's, which the extensions always have */
  readonly timeZone?: string;
  /** the folder of a built extension or a .vsix; default: this project */
  readonly extension?: string;
  /** the folder of a second extension */
  readonly companion?: string;
  /** further extensions of VS Code itself */
  readonly builtIn?: readonly string[];
  readonly viewport?: { readonly width: number; readonly height: number };
  /** The pixels of a screenshot for each pixel of the viewport. Default: 1. */
  readonly scale?: number;
}

/** The workbench in its own browser, with a new profile. */
export interface OpenedWorkbench extends WorkbenchPage {
  /** the path of the user's settings.json */
  readonly settingsFile: string;
  close(): Promise<void>;
}

/** Opens VS Code with the extension in a headless browser; `close` it in `after`. Prefer `useSharedWindow`. */
export async function openWorkbench(options: BrowserWorkbench = {}): Promise<OpenedWorkbench> {
  const { locale, asksForTrust, extension = REPOSITORY, companion } = options;
  tally("window");
  const scratch = makeScratch();
  let server: RunningWorkbench | undefined;
  let browser: BrowserContext | undefined;
  const end = () => {
    server?.kill();
    removeScratch(scratch);
  };
  const forgetSignals = exitOnSignals();
  let forgetEnd = atExit(end);
  const close = async () => {
    await browser?.close();
    await server?.stop();
    removeScratch(scratch);
    forgetEnd();
    forgetSignals();
  };
  try {
    const folder = options.folder ?? join(scratch, "workspace");
    mkdirSync(folder, { recursive: true });
    const settings = { ...TEST_SETTINGS, ...options.settings };
    if (options.machineSettings) writeMachineSettings(join(scratch, "user-data"), options.machineSettings);
    const port = await freePort();
    server = await startWorkbench({
      ...{ dir: scratch, port, extension, companion, folder, settings, locale, asksForTrust },
      builtIn: [...BUILT_IN, ...(options.builtIn ?? [])],
      idleLimit: 300,
    });
    browser = await launchForWorkbench(scratch, {
      viewport: options.viewport ?? VIEWPORT,
      deviceScaleFactor: options.scale,
      locale: "en-US",
      timezoneId: options.timeZone,
      permissions: ["clipboard-read", "clipboard-write"],
    });
    // Playwright closes the browser when the process exits, and only then can the folder be deleted.
    forgetEnd();
    forgetEnd = atExit(end);
    browser.setDefaultTimeout(TIMEOUT_MS);
    const page = browser.pages()[0] ?? (await browser.newPage());
    await page.goto(server.url, { waitUntil: "commit" });
    const workbench = new WorkbenchPage(page, CONTAINER);
    await workbench.ready();
    return Object.assign(workbench, { close, settingsFile: settingsFile(join(scratch, "user-data")) });
  } catch (error) {
    await close();
    throw error;
  }
}
