// Keeps `npm start` and `npm test` in two terminals from deleting each other's unfinished downloads.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execute } from "./commands.mjs";

/**
 * Runs `work` while no other process fetches into `folder`. The lock is a file with the holder's pid.
 * @param {string} folder
 * @param {() => void} work
 */
export function withFetchLock(folder, work) {
  const lock = join(folder, "lock");
  mkdirSync(folder, { recursive: true });
  for (let hasSaid = false; !claim(lock);) {
    const pid = findHolder(lock);
    if (pid) {
      if (!hasSaid)
        console.error(`Waiting for another run to fetch programs (pid ${pid}). If there is none, delete ${lock}`);
      hasSaid = true;
      execute("sleep", ["1"]);
    } else rmSync(lock, { force: true });
  }
  try {
    work();
  } finally {
    rmSync(lock, { force: true });
  }
}

/** @param {string} lock */
function claim(lock) {
  try {
    writeFileSync(lock, `${process.pid}`, { flag: "wx" });
    return true;
  } catch (error) {
    if (error.code === "EEXIST") return false;
    throw error;
  }
}

/**
 * The pid of the holder, unless it has ended. In a restarted container, this process may have its pid.
 * @param {string} lock
 */
function findHolder(lock) {
  try {
    const pid = Number(readFileSync(lock, "utf8"));
    process.kill(pid, 0);
    return pid === process.pid ? undefined : pid;
  } catch {
    return undefined;
  }
}
