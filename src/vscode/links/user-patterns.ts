import { type Context, createContext, Script } from "node:vm";
import { isRecord } from "../../core/collections/is-record";

/** @limit Views | Time for a pattern of the setting `links`, in up to 100 lines | {count} ms */
const MAX_MATCH_MS = 500;
export const MAX_LINES_AT_ONCE = 100;

/** Runs regular expressions from the settings. One may backtrack for hours, and only a script's timeout can stop it. */
export class UserPatterns {
  private readonly stopped = new Set<string>();
  private readonly script = new Script("work()");
  private context: Context | undefined;

  /** @param onStopped is called once for a pattern that was too slow, which is not run again */
  constructor(private readonly onStopped: (pattern: string) => void) {}

  /** The matches in each line. The result is empty for a pattern that is invalid or too slow. */
  match(pattern: string, lines: readonly string[]): readonly (readonly RegExpExecArray[])[] {
    if (this.stopped.has(pattern)) return [];
    this.context ??= createContext();
    this.context.work = () => {
      const expression = new RegExp(pattern, "g");
      return lines.map((line) => [...line.matchAll(expression)].filter(([found]) => found));
    };
    try {
      return this.script.runInContext(this.context, { timeout: MAX_MATCH_MS });
    } catch (error) {
      if (isRecord(error) && error.code === "ERR_SCRIPT_EXECUTION_TIMEOUT") {
        this.stopped.add(pattern);
        this.onStopped(pattern);
      }
      return [];
    }
  }
}
