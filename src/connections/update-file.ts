import { lstat, readFile, realpath, rm, stat, writeFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../core/failure";
import { text } from "../core/text";
import { replaceFile } from "./replace-file";

/** A lock is held only to compare and replace a file, so one that stays for this many milliseconds is a leftover. */
const MAX_LOCK_AGE = 60_000;
const RETRY_DELAY = 20;

/**
 * Changes a file of the user without losing what an editor or another process saves meanwhile. If the file has changed
 * by the time its new content is ready, that is computed again.
 * @param change Computes the new content. It gets undefined if there is no file, and returns undefined to change
 *   nothing.
 */
export async function updateFile(
  path: string,
  change: (old: Buffer | undefined) => string | undefined | Promise<string | undefined>,
): Promise<void> {
  for (;;) {
    const target = await realpath(path).catch(() => path);
    const read = () => readFile(target).catch(ignoreMissing);
    const old = await read();
    const content = await change(old);
    if (content === undefined) return;
    const unlock = await lock(`${target}.lock`);
    try {
      const now = await read();
      if (now && old ? now.equals(old) : now === old)
        return await replaceFile(target, content, (await stat(target).catch(ignoreMissing))?.mode ?? 0o666);
    } finally {
      await unlock();
    }
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}

/**
 * Takes the lock file, and returns a function that releases it. A leftover lock is not taken over, since two processes
 * could do that at once.
 */
async function lock(path: string): Promise<() => Promise<void>> {
  for (;;) {
    try {
      await writeFile(path, "", { flag: "wx" });
      return () => rm(path, { force: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    const held = await lstat(path).catch(ignoreMissing);
    if (held && Math.abs(Date.now() - held.mtimeMs) > MAX_LOCK_AGE)
      throw new Failure({
        code: "unavailable",
        what: text("Nothing was written, since an interrupted update has left the lock {0}.", path),
        fix: text("Delete it, and try again."),
      });
    await sleep(RETRY_DELAY);
  }
}
