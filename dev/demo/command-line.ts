import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote } from "../../scripts/setup/commands.mjs";
import { REPOSITORY } from "../servers/folders";

/** Makes `npx cluster-observer` run the current build in a folder. */
export async function installCommandLine(workspace: string): Promise<void> {
  const file = join(workspace, "node_modules", ".bin", "cluster-observer");
  const command = [process.execPath, join(REPOSITORY, "dist", "cli.js")].map(shellQuote).join(" ");
  mkdirSync(dirname(file), { recursive: true });
  // After an `npm install` of the package, this is a link into it.
  rmSync(file, { force: true });
  writeFileSync(file, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
}
