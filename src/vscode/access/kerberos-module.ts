import { createRequire } from "node:module";
import { join } from "node:path";

/** Servers keep their modules in a folder, some desktop builds in an archive. */
const MODULE_FOLDERS = ["node_modules", "node_modules.asar"];

/**
 * Loads the native module that VS Code ships for proxy logins, so that the extension needs no binaries of its own.
 * This is not an official API. The paths are absolute, or Node would also search the folders above the editor.
 */
export function loadKerberos(appRoot: string): unknown {
  const load = createRequire(join(appRoot, "package.json"));
  for (const folder of MODULE_FOLDERS) {
    let entry: string;
    try {
      entry = load.resolve(join(appRoot, folder, "kerberos"));
    } catch {
      continue;
    }
    return load(entry);
  }
  throw new Error(`No module "kerberos" in ${appRoot}`);
}
