import type { Address } from "../../core/address";
import type { ConsoleLine, ConsoleResult } from "../../core/contract/console";
import type { EditOutcome } from "../../core/contract/edit";
import { throwIfAborted } from "../../core/deadline";
import { asFailure, type Failure } from "../../core/failure";
import { plural, type Text, text } from "../../core/text";
import { type LongTask, type Planner, planEdit } from "../edits/plan-edit";
import type { Observer } from "../observer";
import type { ScriptLine } from "./script";

/** Characters of responses after which a run stops. */
const MAX_RESPONSE_LENGTH = 8_000_000;

export type StepResult =
  | ConsoleResult
  | { readonly kind: "note"; readonly why: Text }
  | { readonly kind: "failed"; readonly failure: Failure }
  | { readonly kind: "edited"; readonly outcome: EditOutcome };

/** A read, consecutive writes, or a remark about the whole run. */
export interface ScriptStep {
  readonly lines: readonly ConsoleLine[];
  readonly target?: Address;
  readonly result: StepResult;
}

export interface ScriptHost {
  /** Runs reads in a way that the user can cancel. */
  read<T>(task: LongTask<T>): Promise<T>;
  /** Plans, confirms and applies writes. Undefined: they were not confirmed. */
  edit(target: Address, planner: Planner): Promise<EditOutcome | undefined>;
  show(step: ScriptStep): void;
}

/** Consecutive commands of one kind for one database. */
interface LineGroup {
  readonly kind: ScriptLine["kind"];
  readonly target: Address;
  readonly lines: ScriptLine[];
}

export const isCommand = ({ kind }: ScriptLine): boolean => kind !== "blank" && kind !== "target";

/** Runs lines in order, up to the first that fails. If one is refused, none runs: it may be the MULTI of the others. */
export async function runScript(observer: Observer, lines: readonly ScriptLine[], host: ScriptHost): Promise<void> {
  const commands = lines.filter(isCommand);
  const run = new ScriptRun(observer, host);
  for (const group of run.groupLines(commands)) if (!(await run.runGroup(group))) break;
  const left = commands.length - run.reported;
  const why = plural(left, "1 other line was not run.", "{0} other lines were not run.");
  if (left > 0) host.show({ lines: [], result: { kind: "note", why } });
}

class ScriptRun {
  /** The number of lines that have a result. */
  reported = 0;
  private responseLength = 0;

  constructor(
    private readonly observer: Observer,
    private readonly host: ScriptHost,
  ) {}

  /** Empty if a line cannot run. */
  groupLines(commands: readonly ScriptLine[]): readonly LineGroup[] {
    const groups: LineGroup[] = [];
    for (const line of commands) {
      const { kind } = line;
      const target = line.problem?.message ?? line.target;
      if (!("path" in target)) {
        this.report({ lines: [line], result: { kind: "refused", why: target } });
        return [];
      }
      const last = groups.at(-1);
      if (last?.kind === kind && last.target === target) last.lines.push(line);
      else groups.push({ kind, target, lines: [line] });
    }
    return groups;
  }

  /** Returns whether the run may continue. */
  async runGroup({ kind, target, lines }: LineGroup): Promise<boolean> {
    if (kind === "write")
      return this.report({ lines, target, result: await this.write(target, lines).catch(toFailed) });
    return this.host.read(async (progress, signal) => {
      for (const [index, line] of lines.entries()) {
        progress({ text: text("Line {0}", `${line.number}`), fraction: index ? index / lines.length : undefined });
        const result = await this.read(target, line, signal).catch(toFailed);
        if (!this.report({ lines: [line], target, result })) return false;
      }
      return true;
    });
  }

  private report(step: ScriptStep): boolean {
    const { lines, result } = step;
    this.reported += lines.length;
    this.host.show(step);
    if (result.kind === "edited") return result.outcome.failed.length + result.outcome.left.length === 0;
    return result.kind !== "failed" && result.kind !== "refused";
  }

  private async read(target: Address, line: ConsoleLine, signal: AbortSignal): Promise<StepResult> {
    throwIfAborted(signal);
    if (this.responseLength > MAX_RESPONSE_LENGTH)
      return { kind: "refused", why: text("The responses above are too long to add more. Run fewer lines at once.") };
    const names = this.observer.knownNames.at(target);
    const result = await this.observer.runConsoleLine(target, line.text, signal);
    if (result.kind === "response") {
      names?.addAddresses(result.links);
      this.responseLength += result.json.length;
    }
    return result;
  }

  private async write(target: Address, lines: readonly ConsoleLine[]): Promise<StepResult> {
    const { observer } = this;
    const outcome = await this.host.edit(target, (_progress, signal) =>
      planEdit(observer, target, signal, async () => {
        const plan = await (await observer.consoleSource(target, signal)).plan(target, lines, signal);
        // The confirmation shows a single line, so its keys need no list before that.
        return lines.length > 1 ? plan : { ...plan, review: undefined };
      }),
    );
    return outcome ? { kind: "edited", outcome } : { kind: "refused", why: text("You did not confirm the change.") };
  }
}

const toFailed = (error: unknown): StepResult => ({
  kind: "failed",
  failure: asFailure(error),
});
