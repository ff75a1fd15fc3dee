import type { Address } from "../../../core/address";
import type { ConsoleLine, ConsoleResponder, ConsoleResult } from "../../../core/contract/console";
import type { EditOutcome, EditPlan } from "../../../core/contract/edit";
import type { Connection } from "../../../core/contract/system";
import { throwIfAborted } from "../../../core/deadline";
import { asFailure, Failure, isFailure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import type { Observer } from "../../observer";
import { guardPlan, type LongTask, requireEditable } from "../plan-edit";
import { groupLines, type LineGroup } from "./group-lines";
import type { ScriptLine } from "./script";
import { findUncheckedBan } from "./script";

/** The total length of the responses, in characters, after which a run reads no more. */
const MAX_RESPONSE_LENGTH = 8_000_000;

export type StepResult =
  | ConsoleResult
  | { readonly kind: "note"; readonly why: Text }
  | { readonly kind: "failed"; readonly failure: Failure };

/** One entry in the output of a run: a line's result, writes that were not sent, or a remark about the whole run. */
export interface ScriptStep {
  readonly lines: readonly ConsoleLine[];
  readonly target?: Address;
  readonly result: StepResult;
}

export interface ScriptHost {
  /** The connections to which this console has written with a confirmation. */
  readonly confirmed: WeakSet<Connection>;
  /** Runs reads in a way that the user can cancel. */
  read<T>(task: LongTask<T>): Promise<T>;
  confirm(target: Address, plan: EditPlan): Promise<boolean>;
  apply(target: Address, plan: EditPlan): Promise<EditOutcome>;
  show(step: ScriptStep): void;
}

export const isCommand = ({ kind }: ScriptLine): boolean =>
  kind !== "blank" && kind !== "target" && kind !== "continued";

/** Runs lines in order, up to the first that fails. If one is refused, none runs: it may be the MULTI of the others. */
export async function runScript(observer: Observer, lines: readonly ScriptLine[], host: ScriptHost): Promise<void> {
  const commands = lines.filter(isCommand);
  const run = new ScriptRun(observer, host, commands);
  const groups = groupLines(commands);
  if ("why" in groups) {
    const { line, why } = groups;
    run.report({
      lines: [line],
      target: "path" in line.target ? line.target : undefined,
      result: { kind: "refused", why },
    });
  } else for (const group of groups) if (!(await run.runGroup(group))) break;
  const left = commands.length - run.reported;
  const why = plural(left, "1 other line was not run.", "{0} other lines were not run.");
  if (left > 0) host.show({ lines: [], result: { kind: "note", why } });
}

class ScriptRun {
  /** The number of lines that have a result. */
  reported = 0;
  private responseLength = 0;
  /** The connections for which the user has confirmed the unchecked lines of this run. */
  private readonly confirmed = new Set<Connection>();

  constructor(
    private readonly observer: Observer,
    private readonly host: ScriptHost,
    private readonly commands: readonly ScriptLine[],
  ) {}

  /** Runs a group of reads or writes. Returns whether the run may continue. */
  async runGroup({ kind, target, lines }: LineGroup): Promise<boolean> {
    if (kind === "write") return this.write(target, lines);
    return this.host.read(async (progress, signal) => {
      for (const [index, line] of lines.entries()) {
        progress({ text: text("Line {0}", `${line.number}`), fraction: index ? index / lines.length : undefined });
        const result = await this.read(target, line, signal).catch(toFailed);
        if (!this.report({ lines: [line], target, result })) return false;
      }
      return true;
    });
  }

  report(step: ScriptStep): boolean {
    const { lines, result } = step;
    this.reported += lines.length;
    this.host.show(step);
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

  /** Plans, confirms and sends writes. Returns whether the server has accepted all lines. */
  private async write(target: Address, lines: readonly ScriptLine[]): Promise<boolean> {
    const open = new Set<ConsoleLine>(lines);
    let isAccepted = true;
    const respond: ConsoleResponder = (line, result) => {
      open.delete(line);
      isAccepted =
        this.report({ lines: [line], target, result: isFailure(result) ? toFailed(result) : result }) && isAccepted;
    };
    try {
      this.assertAllowed(target, lines);
      const plan = await this.planConfirmed(target, lines, respond);
      if (!plan)
        return this.report({
          lines,
          target,
          result: { kind: "refused", why: text("You did not confirm the change.") },
        });
      // The profile may have become production while the confirmation was open.
      this.assertAllowed(target, lines);
      const { failed } = await this.host.apply(target, plan);
      return isAccepted && failed.length === 0 && open.size === 0;
    } catch (error) {
      return this.report({ lines: [...open], target, result: toFailed(error) });
    }
  }

  private assertAllowed(target: Address, lines: readonly ScriptLine[]): void {
    const ban = lines.some(isUnchecked) && findUncheckedBan(this.observer, target);
    if (ban) throw new Failure({ code: "forbidden", what: ban });
  }

  /**
   * Plans writes, and returns undefined if the user declines them. Outside production, one confirmation covers later
   * lines that destroy no whole key. That of a write covers the console's later writes, and that of an unchecked line
   * covers the rest of its run.
   */
  private async planConfirmed(
    target: Address,
    lines: readonly ScriptLine[],
    respond: ConsoleResponder,
  ): Promise<EditPlan | undefined> {
    const { observer, host } = this;
    const connection = requireEditable(observer, target);
    const { destroysKeys, ...planned } = await host.read(async (_progress, signal) =>
      (await observer.consoleSource(target, signal)).plan(target, lines, respond, signal),
    );
    const plan = guardPlan(observer, target, connection, planned);
    // A connection stays the same object when its profile becomes production.
    const isProduction = observer.profiles.byId(target.profile)?.production ?? false;
    const hasUnchecked = lines.some(isUnchecked);
    const confirmed = hasUnchecked ? this.confirmed : host.confirmed;
    const isKnown = !isProduction && (confirmed.has(connection) || this.confirmed.has(connection));
    if (isKnown && !destroysKeys) return plan;
    // The plan of a script that only reads warns of nothing, so it cannot stand for later writes.
    const covers = !isKnown && !isProduction && plan.destroys.kind !== "nothing";
    const scope = hasUnchecked ? this.describeLaterUnchecked(connection, lines) : [COVERS_LATER_LINES];
    const shown = covers ? { ...plan, warnings: [...(plan.warnings ?? []), ...scope] } : plan;
    if (!(await host.confirm(target, shown))) return undefined;
    if (covers) confirmed.add(connection);
    return plan;
  }

  private describeLaterUnchecked(connection: Connection, planned: readonly ScriptLine[]): readonly Text[] {
    const { length } = this.commands
      .slice(this.reported + planned.length)
      .filter(
        (line) => isUnchecked(line) && "path" in line.target && this.observer.connection(line.target) === connection,
      );
    const covered = plural(
      length,
      "This also confirms 1 script or unknown command later in the selection.",
      "This also confirms {0} scripts or unknown commands later in the selection.",
    );
    return length ? [covered] : [];
  }
}

const isUnchecked = ({ kind }: ScriptLine): boolean => kind === "unchecked";

const COVERS_LATER_LINES = text(
  "From now on, this console asks only if a line can destroy a whole key or a group's backlog.",
);

const toFailed = (error: unknown): StepResult => ({
  kind: "failed",
  failure: asFailure(error),
});
