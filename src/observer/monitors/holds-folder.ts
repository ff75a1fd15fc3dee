import { randomUUID } from "node:crypto";
import {
  accessSync,
  constants,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { findAccountHome } from "../../connections/expand-home";
import type { Environment } from "../../connections/profile";
import { HOLDS_FOLDER, type StoredHold } from "../../connections/stored";
import { errorMessage } from "../../core/failure";
import type { HoldStore } from "../host";

const FOLDER_VARIABLE = "CLUSTER_OBSERVER_LOCKS_FOLDER";
const FILE_NAME = /^holds-[\da-f-]{36}\.json$/;
/** How often the folder is listed if other processes replace its files meanwhile. */
const MAX_LISTINGS = 3;

/**
 * The holds that all processes of a user share. A file never changes: a writer adds a new one, and deletes only those
 * that it has read. So checks that run at the same time need no lock, and lose nothing. The calls are synchronous,
 * because a program may exit as soon as it has its result.
 */
export class HoldsFolder implements HoldStore {
  private readonly path: string;
  private loaded: { readonly names: readonly string[]; readonly holds: readonly unknown[] } = { names: [], holds: [] };
  /** true for the rest of the task that has listed the folder, since `load` is called for each lock */
  private isFresh = false;

  constructor(environment: Environment) {
    this.path =
      environment[FOLDER_VARIABLE] || process.env[FOLDER_VARIABLE] || join(findAccountHome(), ...HOLDS_FOLDER);
  }

  load(): unknown {
    if (this.isFresh) return this.loaded.holds;
    this.isFresh = true;
    queueMicrotask(() => {
      this.isFresh = false;
    });
    for (let listings = 0; listings < MAX_LISTINGS; listings++) {
      const names = this.listFiles();
      if (names.join() === this.loaded.names.join()) break;
      this.loaded = { names, holds: names.flatMap((name) => this.readFile(name)) };
    }
    return this.loaded.holds;
  }

  /** Replaces the holds that `load` has returned last. */
  async store(holds: readonly StoredHold[]): Promise<void> {
    const problem = this.findProblem();
    if (problem) throw new Error(problem);
    const name = `holds-${randomUUID()}.json`;
    const temporary = join(this.path, `${name}.tmp`);
    try {
      writeFileSync(temporary, JSON.stringify(holds), { mode: 0o600 });
      renameSync(temporary, join(this.path, name));
    } finally {
      rmSync(temporary, { force: true });
    }
    const replaced = this.loaded.names;
    this.loaded = { names: [name], holds };
    for (const old of replaced) rmSync(join(this.path, old), { force: true });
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

  private listFiles(): readonly string[] {
    try {
      return readdirSync(this.path).filter((name) => FILE_NAME.test(name));
    } catch {
      // There is no folder yet. `store` reports any other cause.
      return [];
    }
  }

  private readFile(name: string): unknown {
    try {
      return JSON.parse(readFileSync(join(this.path, name), "utf8"));
    } catch {
      // It is damaged, or another process has replaced it.
      return [];
    }
  }
}
