import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { findAccountHome } from "../connections/expand-home";
import type { Environment } from "../connections/profile";
import { replaceFile } from "../connections/replace-file";
import { FINDINGS_FOLDER } from "../connections/stored";
import type { ListStore } from "../core/collections/list-store";
import { errorMessage } from "../core/failure";

const FOLDER_VARIABLE = "CLUSTER_OBSERVER_FINDINGS_FOLDER";

/** The open findings of the runs in one directory, which stands for a project as a workspace does in the editor. */
export function openFindingsFile(directory: string, environment: Environment): ListStore<unknown> {
  const locate = (): string =>
    join(
      environment[FOLDER_VARIABLE] || process.env[FOLDER_VARIABLE] || join(findAccountHome(), ...FINDINGS_FOLDER),
      `${hash("sha256", directory).slice(0, 32)}.json`,
    );
  return {
    load() {
      try {
        return JSON.parse(readFileSync(locate(), "utf8"));
      } catch {
        // It is absent or damaged. `store` reports any other cause.
        return undefined;
      }
    },
    async store(findings) {
      try {
        await (findings.length ? writeFindings(locate(), JSON.stringify(findings)) : rm(locate(), { force: true }));
      } catch (error) {
        throw new Error(`${errorMessage(error)}. Set ${FOLDER_VARIABLE} to a writable folder.`);
      }
    },
  };
}

async function writeFindings(path: string, content: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await replaceFile(path, content, 0o600);
}
