import { join } from "node:path";
import { downloadAndUnzipVSCode } from "@vscode/test-electron";
import { LOCAL } from "../../dev/servers/folders";

/** The executable of the desktop VS Code that an environment variable names. A version is downloaded once. */
export async function findDesktopCode(): Promise<string | undefined> {
  const { VSCODE_PATH: path, VSCODE_VERSION: version } = process.env;
  if (path || !version) return path || undefined;
  return downloadAndUnzipVSCode({ version, cachePath: join(LOCAL, "vscode") });
}
