import { accessSync, constants, mkdirSync } from "node:fs";
import { join } from "node:path";
import { findAccountHome } from "../../connections/expand-home";
import type { Environment } from "../../connections/profile";
import { HOLDS_FOLDER, type StoredHold } from "../../connections/stored";
import { errorMessage } from "../../core/failure";
import type { HoldStore } from "../host";
import { SharedFiles } from "./shared-files";

const FOLDER_VARIABLE = "CLUSTER_OBSERVER_LOCKS_FOLDER";
/** The size limit of one file, which is several times what the most holds take. */
const MAX_FILE_BYTES = 8 * 2 ** 20;

/** The holds that all processes of a user share. */
export class HoldsFolder implements HoldStore {
  private readonly path: string;
  private readonly files: SharedFiles;
  /** The loaded holds, which are cached until the current task ends, since `load` is called for each lock. */
  private fresh: readonly unknown[] | undefined;

  constructor(environment: Environment) {
    this.path =
      environment[FOLDER_VARIABLE] || process.env[FOLDER_VARIABLE] || join(findAccountHome(), ...HOLDS_FOLDER);
    this.files = new SharedFiles(this.path, "holds", MAX_FILE_BYTES);
  }

  load(): unknown {
    if (this.fresh) return this.fresh;
    this.fresh = this.files.load();
    queueMicrotask(() => {
      this.fresh = undefined;
    });
    return this.fresh;
  }

  /** Replaces the holds that `load` has returned last. */
  async store(holds: readonly StoredHold[]): Promise<void> {
    const problem = this.findProblem();
    if (problem) throw new Error(problem);
    this.files.replace(holds);
    this.fresh &&= holds;
  }

  /** Creates the folder. If it cannot be written, returns the consequence and the fix, in English. */
  findProblem(): string | undefined {
    try {
      mkdirSync(this.path, { recursive: true, mode: 0o700 });
      accessSync(this.path, constants.W_OK);
      return undefined;
    } catch (error) {
      return `Hold times cannot be stored, so the next check may miss a forgotten lock (${errorMessage(error)}). Set ${FOLDER_VARIABLE} to a writable folder.`;
    }
  }
}
