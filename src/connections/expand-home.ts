import { homedir, userInfo } from "node:os";
import { join, sep } from "node:path";

/** Replaces a leading `~/`, and on Windows also `~\`, with the home directory. */
export const expandHome = (path: string): string =>
  path.startsWith("~/") || path.startsWith(`~${sep}`) ? join(homedir(), path.slice(2)) : path;

/** The home of the account, not `HOME`: some clients start the server with almost no environment variables. */
export function findAccountHome(): string {
  try {
    return userInfo().homedir || homedir();
  } catch {
    // A container's user may have no account.
    return homedir();
  }
}
