// Ends all that a run has started, however the run ends. The runner does so when it exits, and a janitor if it is killed.
import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { LEDGER_VARIABLE, type LedgerEntry, readLedger } from "../../../dev/servers/ledger";
import { pollSync } from "../../../dev/servers/polling";
import { birth } from "../../../dev/servers/process";
import { findFamily, readProcesses } from "./process-table.cjs";

/** How long to wait for killed processes. One that hangs in the kernel must not keep the runner from ending. */
const MAX_WAIT_MS = 30_000;
const POLL_MS = 20;

const locateLedger = (scratch: string): string => join(scratch, "ledger.jsonl");

/** Records the servers of this process and of its descendants from now on, and removes them and `scratch` at its end. */
export function cleanUpAtEnd(scratch: string): void {
  const janitor = process.platform === "win32" ? undefined : startJanitor(scratch);
  process.env[LEDGER_VARIABLE] = locateLedger(scratch);
  process.on("exit", () => {
    const children = readProcesses().filter(({ pid, parent }) => parent === process.pid && pid !== janitor?.pid);
    removeLeftovers(
      scratch,
      children.map(({ pid }) => pid),
    );
    janitor?.kill("SIGKILL");
  });
}

/** A shell waits for the end of its input, which comes with the end of this process. Until then, it costs nothing. */
function startJanitor(scratch: string) {
  const command = [process.execPath, "--import", "tsx", join(__dirname, "janitor.ts"), scratch];
  return spawn("/bin/sh", ["-c", 'read -r line; exec "$@"', "janitor", ...command], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
}

/**
 * Kills the recorded processes that still run, with their descendants, and deletes their temporary data. It is synchronous,
 * so that nothing new can start, and no test is reported as failed because its server is gone.
 * @param others the pids of further processes to kill
 */
export function removeLeftovers(scratch: string, others: readonly number[] = []): void {
  const frozen = new Set<number>();
  let left: LedgerEntry[];
  let count: number;
  // A killed parent no longer leads to its children, and a running one can start more. So all are stopped first.
  do {
    count = frozen.size;
    const table = readProcesses();
    const pids = new Set(table.map(({ pid }) => pid));
    left = readLedger(locateLedger(scratch)).filter(({ pid, born }) => pids.has(pid) && born === birth(pid));
    for (const { pid } of findFamily(table, [...others, ...left.map(({ pid }) => pid), ...frozen])) {
      if (!frozen.has(pid) && sendSignal(pid, "SIGSTOP")) frozen.add(pid);
    }
  } while (frozen.size > count);
  for (const pid of frozen) sendSignal(pid, "SIGKILL");
  pollSync(() => readProcesses().every(({ pid, hasEnded }) => hasEnded || !frozen.has(pid)), MAX_WAIT_MS, POLL_MS);
  const folders = left.flatMap(({ dir }) => (dir && isTemporary(dir) ? dir : []));
  for (const folder of [...folders, scratch]) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

/** The repository itself may be in the temporary folder. */
const isTemporary = (dir: string): boolean =>
  dir.startsWith(join(tmpdir(), sep)) && !join(dir, sep).startsWith(join(REPOSITORY, sep));

/** Returns false if the process has ended, or belongs to another user. */
function sendSignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
