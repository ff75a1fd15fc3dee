import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { type Browser, type BrowserContext, chromium, type Page } from "playwright-core";
import { makeScratch, removeScratch } from "../../dev/workbench/cleanup";
import type { FromPanel, ToPanel } from "../../src/webview/panel/protocol/messages";
import { page as html } from "../../src/webview/shared/page";
import { eventually } from "../support/eventually";
import { chromiumOptions } from "../workbench/chromium";
import { PICTURE_THEMES, saveScreenshot } from "../workbench/pictures";
import themes from "./themes.json";

const ORIGIN = "https://panel.test";
const REPOSITORY = join(__dirname, "..", "..");
const BODY_CLASS = {
  light: "vscode-light",
  dark: "vscode-dark",
  "hc-light": "vscode-high-contrast-light",
  "hc-dark": "vscode-high-contrast",
};
export type Theme = keyof typeof themes;

export interface PanelOptions {
  readonly theme?: Theme;
  readonly width?: number;
  readonly height?: number;
  /** what the webview kept before a reload */
  readonly kept?: unknown;
  /** its script and its style sheet in dist/ */
  readonly bundle?: "panel" | "data";
  /** Further CSS rules. */
  readonly style?: string;
}

/** The built panel in a browser, under the policy of its page, with the webview's API put in for VS Code's. */
export class Panels {
  private readonly scratch = makeScratch();
  private browser: Browser | undefined;

  async open({
    theme = "light",
    width = 1280,
    height = 800,
    kept,
    bundle = "panel",
    style = "",
  }: PanelOptions = {}): Promise<OpenedPanel> {
    this.browser ??= await chromium.launch(chromiumOptions(this.scratch));
    const context = await this.browser.newContext({
      viewport: { width, height },
      reducedMotion: "reduce",
      locale: "en-US",
    });
    const page = await context.newPage();
    const panel = new OpenedPanel(context, page);
    await page.route(`${ORIGIN}/`, (route) => route.fulfill({ contentType: "text/html", body: pageOf(bundle, style) }));
    await page.addInitScript(
      `${IN_PAGE}; applyKept(${JSON.stringify(kept ?? null)}); applyTheme(${themeArguments(theme)})`,
    );
    await page.goto(`${ORIGIN}/`);
    await panel.said("ready");
    return panel;
  }

  async close(): Promise<void> {
    await this.browser?.close();
    removeScratch(this.scratch);
  }
}

const pageOf = (bundle: string, style: string): string =>
  html({
    script: readFileSync(join(REPOSITORY, "dist", `${bundle}.js`), "utf8"),
    style: readFileSync(join(REPOSITORY, "dist", `${bundle}.css`), "utf8") + style,
    nonce: "dGVzdA",
    locale: "en",
    title: "Consumer Lag",
  });

const themeArguments = (theme: Theme): string => JSON.stringify([themes[theme], BODY_CLASS[theme]]);

/** Runs in the page: what VS Code puts into a webview, and what the tests ask. */
const IN_PAGE = `
  Object.assign(globalThis, { sent: [], kept: undefined, violations: [], acquireVsCodeApi, applyKept, applyTheme, decompress, receive });
  function acquireVsCodeApi() {
    // The host, too, keeps "focused" from the conversation.
    return { postMessage: (message) => { if (message.type === "focused") return; globalThis.sent.push(message); globalThis.toHost?.(message); }, getState: () => globalThis.kept, setState: (state) => { globalThis.kept = state; } };
  }
  function applyKept(state) { globalThis.kept = state === null ? undefined : state; }
  function applyTheme([colors, name]) {
    const apply = () => {
      document.documentElement.removeAttribute("style");
      for (const [key, value] of Object.entries(colors)) document.documentElement.style.setProperty("--vscode-" + key, value);
      document.documentElement.style.setProperty("--vscode-font-family", "system-ui, Ubuntu, 'Droid Sans', sans-serif");
      document.documentElement.style.setProperty("--vscode-font-size", "13px");
      document.body.className = name;
    };
    if (document.body) apply(); else document.addEventListener("DOMContentLoaded", apply);
  }
  document.addEventListener("securitypolicyviolation", ({ violatedDirective, blockedURI }) => globalThis.violations.push(violatedDirective + " " + blockedURI));
  function decompress(base64) {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    return new Response(new Response(bytes).body.pipeThrough(new DecompressionStream("gzip"))).json();
  }
  async function receive(message) {
    const begin = performance.now();
    window.dispatchEvent(new MessageEvent("message", { data: message }));
    for (let turn = 0; turn < 20; turn++) await undefined;
    return performance.now() - begin;
  }
`;

export class OpenedPanel {
  private readonly errors: string[] = [];

  constructor(
    private readonly context: BrowserContext,
    readonly page: Page,
  ) {
    page.on("pageerror", (error) => this.errors.push(String(error)));
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") this.errors.push(message.text());
    });
  }

  /** Has the webview receive a message as from the host. Returns the milliseconds of script until it is drawn. */
  receive(message: ToPanel): Promise<number> {
    // As source code, 100,000 rows would take the DevTools protocol and the compiler many seconds.
    const compressed = gzipSync(JSON.stringify(message), { level: 1 }).toString("base64");
    return this.page.evaluate<number>(`decompress("${compressed}").then(receive)`);
  }

  async theme(theme: Theme): Promise<void> {
    await this.page.evaluate(`applyTheme(${themeArguments(theme)})`);
  }

  sent(): Promise<FromPanel[]> {
    return this.page.evaluate<FromPanel[]>("sent");
  }

  kept(): Promise<unknown> {
    return this.page.evaluate("kept");
  }

  /** Waits for the newest message of that type to be as wanted. */
  async said<T extends FromPanel["type"]>(
    type: T,
    wanted: (message: Extract<FromPanel, { type: T }>) => boolean = () => true,
  ): Promise<Extract<FromPanel, { type: T }>> {
    const is = (message: FromPanel): message is Extract<FromPanel, { type: T }> => message.type === type;
    const newest = async () => (await this.sent()).filter(is).at(-1);
    const found = await eventually(
      `the panel to say "${type}"`,
      newest,
      (message) => message !== undefined && wanted(message),
    );
    if (!found) throw new Error(`The panel never said "${type}".`);
    return found;
  }

  /** What went wrong in the page: exceptions, the console's complaints, and what its policy forbade. */
  async complaints(): Promise<string[]> {
    return [...this.errors, ...(await this.page.evaluate<string[]>("violations"))];
  }

  /** What axe finds against it, one line for each rule and element. */
  async accessibility(): Promise<string[]> {
    if (!(await this.page.evaluate("'axe' in globalThis")))
      await this.page.evaluate(readFileSync(join(REPOSITORY, "node_modules/axe-core/axe.min.js"), "utf8"));
    return this.page.evaluate<string[]>(`axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) =>
      violations.flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary }) => id + " " + target + ": " + failureSummary)))`);
  }

  /** Saves a picture in the current theme if any pictures were requested. */
  async picture(name: string): Promise<void> {
    if (PICTURE_THEMES.length > 0) await saveScreenshot(this.page, name);
  }

  close(): Promise<void> {
    return this.context.close();
  }
}
