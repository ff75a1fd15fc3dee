import { homedir } from "node:os";
import { join } from "node:path";

/** Replaces a leading `~/` with the home directory. */
export const expandHome = (path: string): string => (path.startsWith("~/") ? join(homedir(), path.slice(2)) : path);
