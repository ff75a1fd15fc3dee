// One window for several test files, each of which also passes alone. `close` closes editors, terminals and notifications,
// resets the views, deactivates the extension, and deletes its stored data, its secrets and the contents of `WORKSPACE`.
// The next file gets its own settings and a new activation (driver-main.cjs).
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { atExit, makeScratch, removeScratch } from "../../dev/workbench/cleanup";
import { QUIET, type Settings, writeSettingsFile } from "../../dev/workbench/settings";
import manifest from "../../package.json";
import { FOLDER_VARIABLE } from "../../src/agents/bridge/window-files";
import { HISTORY_FOLDER } from "../../src/connections/stored";
import { eventually } from "../support/eventually";
import {
  type BrowserWorkbench,
  CONTAINER,
  type OpenedWorkbench,
  openWorkbench,
  TEST_SETTINGS,
  VIEWPORT,
} from "./browser";
import { Driver } from "./driver";
import { WorkbenchPage } from "./page";

export interface SharedWindowOptions extends Pick<BrowserWorkbench, "settings" | "viewport" | "companion"> {
  /** the settings of the open folder */
  readonly workspaceSettings?: Settings;
}

const scratch = makeScratch();
atExit(() => removeScratch(scratch));

/** The folder that is open in the shared window. A file fills it in `before`; `close` empties it. */
export const WORKSPACE = join(scratch, "shop");
mkdirSync(WORKSPACE);

// Test windows inherit this, so that those that allow agents stay apart from the user's own.
process.env[FOLDER_VARIABLE] = join(scratch, "windows");

/** The window that the test files of this process use one after another. */
export class SharedWorkbench extends WorkbenchPage {
  constructor(
    private readonly window: OpenedWorkbench,
    private readonly driver: Driver,
  ) {
    super(window.page, CONTAINER);
  }

  override async ready(): Promise<void> {
    await super.ready();
    await this.driver.connected();
  }

  override async reload(): Promise<void> {
    this.driver.disconnect();
    await super.reload();
  }

  /** Messages keep their order, and a command takes three round trips: its activation, its call and its own message. */
  protected override async settle(): Promise<void> {
    for (let trip = 0; trip < 3; trip++) await this.driver.send("execute", "noop");
    await super.settle();
  }

  /** Activates the extension again with its stored data. Unlike `reload`, this restores no editors: close them first. */
  async restartExtension(): Promise<void> {
    await this.driver.send("deactivate");
    // Otherwise a test could mistake the old rows for new ones.
    await this.page.locator(".sidebar .customview-tree .monaco-list-row").first().waitFor({ state: "detached" });
    await this.driver.send("activate");
  }

  /** Waits until VS Code has backed up unsaved text, which it does after a delay. A reload loses it before that. */
  async waitForBackup(content: string): Promise<void> {
    const folder = join(dirname(this.window.settingsFile), "Backups");
    const hasBackup = async () => {
      const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter(
        (one) => one.isFile() && !one.name.endsWith(".vsctmp"),
      );
      const texts = await Promise.all(files.map(({ parentPath, name }) => readFile(join(parentPath, name), "utf8")));
      return texts.some((text) => text.includes(content));
    };
    // The folder is created with the first backup, and its files are replaced meanwhile.
    await eventually("a backup of the unsaved text", () => hasBackup().catch(() => false));
  }

  /** Waits until a monitor has stored an accepted item. A reload does not wait for the last write of the old window. */
  async waitForHistory<Item>(feature: "lag" | "locks", accept: (item: Item) => boolean): Promise<Item | undefined> {
    const storage = join(dirname(this.window.settingsFile), "globalStorage", `${manifest.publisher}.${manifest.name}`);
    const folder = join(storage, HISTORY_FOLDER);
    const read = async () =>
      readdirSync(folder)
        .filter((name) => name.startsWith(feature) && name.endsWith(".json"))
        .flatMap((name): Item[] => JSON.parse(readFileSync(join(folder, name), "utf8")));
    return (await eventually(`the stored history of ${feature}`, read, (items) => items.some(accept))).find(accept);
  }

  /** Runs a command by its ID, as a keybinding does. */
  async execute(command: string, ...args: unknown[]): Promise<void> {
    await this.driver.send("execute", command, ...args);
  }

  /** Resolves when the setting is in effect. */
  async setUserSetting(key: string, value: Settings[string]): Promise<void> {
    await this.driver.send("configure", "Global", key, value);
  }

  /** Activates the extension for the next file, as in a new window with these settings. */
  async start({ settings, workspaceSettings = {}, viewport = VIEWPORT }: SharedWindowOptions): Promise<void> {
    await this.page.setViewportSize(viewport);
    const set = Object.entries({ ...QUIET, ...TEST_SETTINGS, ...settings }).filter(([, value]) => value !== undefined);
    await this.configure("Global", this.window.settingsFile, Object.fromEntries(set));
    await this.configure("Workspace", WORKSPACE_SETTINGS, workspaceSettings);
    // VS Code's file watcher starts late, and may have missed what the test file has put into the folder.
    await this.driver.send("execute", "workbench.files.action.refreshFilesExplorer");
    await this.driver.send("activate");
  }

  /** Ends a file's use of the window. After a failed test the state is unknown, so the next file gets a new window. */
  async close(): Promise<void> {
    if (this.page.url() === "about:blank") isSpoiled = true;
    try {
      if (!isSpoiled) await this.reset();
    } catch (error) {
      isSpoiled = true;
      throw error;
    } finally {
      if (isSpoiled) await closeSharedWindow();
      for (const name of readdirSync(WORKSPACE)) rmSync(join(WORKSPACE, name), { recursive: true });
    }
  }

  private async reset(): Promise<void> {
    const { driver, page } = this;
    const execute = (command: string) => driver.send("execute", command);
    if (await page.locator(".monaco-dialog-box, .monaco-menu").count()) await page.keyboard.press("Escape");
    await execute("workbench.action.closeQuickOpen");
    await driver.send("closeEditors");
    await this.resetViews();
    await execute("workbench.view.explorer");
    await driver.send("deactivate");
    await execute("workbench.action.closePanel");
    await execute("notifications.clearAll");
    await driver.send("clearState");
    await this.configure("Workspace", WORKSPACE_SETTINGS, {});
    await page.evaluate("navigator.clipboard.writeText('')");
  }

  /**
   * Gives the views their initial expansion and their initial shares of the height. It reaches only those that are shown,
   * so call it before a test removes the last connection of a collapsed view.
   */
  async resetViews(): Promise<void> {
    await this.driver.send("execute", "workbench.view.extension.clusterObserver");
    await this.page.locator('.sidebar .pane-header[aria-expanded="false"]').evaluateAll((headers) => {
      for (const header of headers) header.click();
    });
    // A double click on the border between two views divides their height, so the second round evens out the first.
    const borders = await this.page.locator(".sidebar .monaco-pane-view .monaco-sash:not(.disabled)").all();
    for (const border of [...borders, ...borders]) await border.dispatchEvent("dblclick");
  }

  /** Changes the settings of a scope to exactly these. Through the API, which resolves when they are in effect. */
  private async configure(target: "Global" | "Workspace", file: string, wanted: Settings): Promise<void> {
    const present = readSettings(file);
    for (const key of Object.keys({ ...present, ...wanted })) {
      if (isDeepStrictEqual(present[key], wanted[key])) continue;
      if (key in wanted) await this.driver.send("configure", target, key, wanted[key]);
      else await this.driver.send("configure", target, key);
    }
  }
}

const WORKSPACE_SETTINGS = join(WORKSPACE, ".vscode", "settings.json");

const readSettings = (file: string): Settings => (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {});

let shared: { workbench: SharedWorkbench; window: OpenedWorkbench; driver: Driver } | undefined;
/** whether the window is in an unknown state, or a test has left it */
let isSpoiled = false;

/**
 * Returns the window of this process in the state of a new one; `close` it in `after`. A `companion` is only loaded at
 * the start of a window, so a file that has one should be the first of its `@window`.
 */
export async function useSharedWindow(options: SharedWindowOptions = {}): Promise<SharedWorkbench> {
  if (options.companion) await closeSharedWindow();
  isSpoiled = false;
  try {
    if (shared) await shared.workbench.start(options);
    else shared = await openSharedWindow(options);
    return shared.workbench;
  } catch (error) {
    await closeSharedWindow();
    throw error;
  }
}

async function openSharedWindow({ workspaceSettings, ...options }: SharedWindowOptions) {
  if (workspaceSettings) writeSettingsFile(WORKSPACE_SETTINGS, workspaceSettings);
  const driver = new Driver(scratch);
  let window: OpenedWorkbench | undefined;
  try {
    window = await openWorkbench({ ...options, folder: WORKSPACE, extension: driver.extension });
    await driver.connected();
    return { workbench: new SharedWorkbench(window, driver), window, driver };
  } catch (error) {
    driver.close();
    await window?.close();
    throw error;
  }
}

async function closeSharedWindow(): Promise<void> {
  const closing = shared;
  shared = undefined;
  closing?.driver.close();
  await closing?.window.close();
}

// Hooks of Mocha's root suite, since test files import this module while they are loaded.
afterEach(function () {
  if (this.currentTest?.state === "failed") isSpoiled = true;
});

after(closeSharedWindow);
