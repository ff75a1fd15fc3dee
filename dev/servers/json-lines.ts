// Files to which several processes append, and any of them may be killed at any time.
import { appendFileSync, existsSync, readFileSync } from "node:fs";

/** The line break comes first, so that a line that a killed process left unfinished does not spoil the next one. */
export function appendJsonLine(file: string, value: unknown): void {
  appendFileSync(file, `\n${JSON.stringify(value)}`);
}

/** Leaves out unfinished lines. A missing file has no lines. */
export function readJsonLines<T>(file: string): T[] {
  return (existsSync(file) ? readFileSync(file, "utf8").split("\n") : []).flatMap((line) => {
    try {
      return [JSON.parse(line) as T];
    } catch {
      return [];
    }
  });
}
