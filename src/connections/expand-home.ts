import { homedir, userInfo } from "node:os";
import { join, sep } from "node:path";

/** Replaces a leading `~/`, and on Windows also `~\`, with the home directory. */
export const expandHome = (path: string): string =>
  path.startsWith("~/") || path.startsWith(`~${sep}`) ? join(homedir(), path.slice(2)) : path;

/**
 * Returns the account's home directory. It prefers that to `HOME`, since some clients start the MCP server with almost
 * no environment variables.
 */
export function findAccountHome(): string {
  try {
    return userInfo().homedir || homedir();
  } catch {
    // A container's user may have no account.
    return homedir();
  }
}
