import { join } from "node:path";
import { freePort } from "../../dev/servers/process";
import { tally } from "../../dev/servers/tally";
import { atExit, interruption, makeScratch, removeScratch } from "../../dev/workbench/cleanup";
import { startCodeServer } from "../../dev/workbench/code-server";
import { installWorkbench } from "../../dev/workbench/install";
import { writeLanguagePack } from "../../dev/workbench/language";
import { address } from "../../dev/workbench/workbench";
import { launchForWorkbench } from "./chromium";
import { type CodeArguments, readArguments } from "./code-arguments";
import { expectOutcome, FAILED, INTERRUPTED, wrapSuite } from "./outcome";

/** The time limit of a suite in seconds: CLUSTER_OBSERVER_SUITE_LIMIT, default 15 minutes. */
const LIMIT = Number(process.env.CLUSTER_OBSERVER_SUITE_LIMIT || 900);

/** Runs a suite in the extension host, as desktop VS Code does with these arguments. Returns the exit code. */
export async function runAsCode(argv: readonly string[]): Promise<number> {
  const asked = readArguments(argv);
  if (!asked.tests) {
    console.error("This VS Code only runs suites: --extensionTestsPath is missing.");
    return FAILED;
  }
  const interrupted = interruption();
  const scratch = makeScratch();
  const forget = atExit(() => removeScratch(scratch));
  try {
    return await run(asked, asked.tests, scratch, interrupted);
  } catch (error) {
    if (interrupted.aborted) return INTERRUPTED;
    console.error(error instanceof Error ? error.message : error);
    return FAILED;
  } finally {
    removeScratch(scratch);
    forget();
  }
}

async function run(asked: CodeArguments, tests: string, scratch: string, interrupted: AbortSignal): Promise<number> {
  tally("window");
  const installation = await installWorkbench({ signal: interrupted, log: console.error });
  const { userData = join(scratch, "user-data"), extensions = join(scratch, "extensions"), locale } = asked;
  if (locale) writeLanguagePack(userData, locale);
  const suite = wrapSuite(tests, scratch);
  const port = await freePort();
  const place = { dir: scratch, port, userData, extensions, locale };
  const server = await startCodeServer(installation, { ...place, smokeTestDriver: true, idleLimit: 300 });
  const forget = atExit(server.kill);
  try {
    const browser = await launchForWorkbench(scratch);
    try {
      const page = browser.pages()[0] ?? (await browser.newPage());
      const { code } = await expectOutcome({ page, suite, isServing: server.isAlive, limit: LIMIT, interrupted });
      const at = (path: string) => `vscode-remote://127.0.0.1:${port}${path}`;
      const url = address(port, asked.folder, [
        ...asked.development.map((path) => ["extensionDevelopmentPath", at(path)] as const),
        ["extensionTestsPath", at(suite.file)],
      ]);
      const opened = page.goto(url, { timeout: 120_000, waitUntil: "commit" });
      return await Promise.race([code, opened.then(() => code)]);
    } finally {
      await browser.close();
    }
  } finally {
    await server.stop();
    forget();
  }
}
