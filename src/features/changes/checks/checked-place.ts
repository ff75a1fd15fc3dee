import type { Coverage, Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { inSlices } from "../../../core/deadline";
import { type Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Change } from "../change";
import type { RuleId } from "../finding";
import type { MarkedNames } from "../host";
import type { Comparison, PlaceMark } from "../marks/place-mark";
import { failedCoverage } from "../marks/reading";
import { dropBookkeeping } from "../queue-activity";
import type { CheckResult, ListedCheck, PlaceContent, RunCheck } from "./check";
import { CHECKS } from "./check-list";
import { JOBS } from "./jobs";

export interface Marked {
  readonly mark: PlaceMark;
  readonly checks: readonly (RunCheck | Failure)[];
  readonly names?: MarkedNames;
  readonly has: Readonly<Record<PlaceContent, boolean>>;
}

export interface ProgramState {
  /** true: the program is stopped at a breakpoint */
  readonly isPaused?: boolean;
  /** true: the program is known to have exited */
  readonly hasEnded?: boolean;
  /** true: a program was started more than once since the mark */
  readonly isRestarted?: boolean;
}

const RESTARTED = gap(text("A program ran twice since the mark, so duplicates are not reported."));

const unchecked = (failure: Failure): Gap => gap(text("Not all rules were checked: {0}", formatReason(failure)));

/** The comparison of one place, and the results of its checks as they arrive. */
export class CheckedPlace implements Comparison {
  readonly mark: PlaceMark;
  readonly changes: readonly Change[];
  readonly coverage: Coverage;
  /** true: nothing could be read, so having no changes means nothing. */
  readonly hasFailed: boolean;
  private readonly results = new Map<ListedCheck, CheckResult>();

  constructor(
    private readonly marked: Marked,
    comparison: Comparison | Failure,
  ) {
    this.mark = marked.mark;
    this.hasFailed = isFailure(comparison);
    this.changes = isFailure(comparison) ? [] : comparison.changes;
    this.coverage = isFailure(comparison) ? failedCoverage(comparison) : comparison.coverage;
  }

  /** Call it before `runChecks`. */
  async checkJobs(state: ProgramState, signal: AbortSignal): Promise<void> {
    await this.run(JOBS, this.changes, state, signal);
  }

  async runChecks(state: ProgramState, onFound: () => void, signal: AbortSignal): Promise<void> {
    const queues = this.list("queues");
    const named = new Set(this.list("findings").map(({ subject }) => subject));
    const worked = queues.filter(
      ({ name = "", counts }) => named.has(name) || Object.keys(counts).join() !== "waiting",
    );
    const own = await inSlices(dropBookkeeping(this.changes, queues), signal);
    const withIdle =
      worked.length < queues.length ? await inSlices(dropBookkeeping(this.changes, worked), signal) : own;
    const running = CHECKS.filter((listed) => listed !== JOBS).map(async (listed) => {
      await this.run(listed, listed.seesIdleQueues ? withIdle : own, state, signal);
      if (this.results.get(listed)?.findings.length) onFound();
    });
    await Promise.all(running);
  }

  /** One member of the results of some checks, in their order. */
  list<Member extends keyof CheckResult>(member: Member, checks = CHECKS): NonNullable<CheckResult[Member]>[number][] {
    return checks.flatMap<NonNullable<CheckResult[Member]>[number]>((check) => this.results.get(check)?.[member] ?? []);
  }

  private async run(
    listed: ListedCheck,
    changes: readonly Change[],
    state: ProgramState,
    signal: AbortSignal,
  ): Promise<void> {
    const check = this.marked.checks[CHECKS.indexOf(listed)];
    if (!check || this.hasFailed || !(changes.length || listed.runsWithoutChanges)) return;
    this.results.set(listed, await this.runCheck(listed, check, changes, state, signal));
  }

  private async runCheck(
    { rules, needs }: ListedCheck,
    check: RunCheck | Failure,
    changes: readonly Change[],
    { isPaused = false, hasEnded, isRestarted }: ProgramState,
    signal: AbortSignal,
  ): Promise<CheckResult> {
    const result = isFailure(check)
      ? check
      : await check({ changes, isPaused, hasEnded, signal }).catch(orFailure(signal));
    if (isFailure(result)) return { findings: [], gaps: [unchecked(result)] };
    const applies = (rule: RuleId) => !isRestarted || rule !== "duplicate-record";
    const findings = result.findings.filter(({ rule }) => applies(rule));
    return {
      ...result,
      findings,
      gaps: [...(result.gaps ?? []), ...(findings.length < result.findings.length ? [RESTARTED] : [])],
      applied: !needs || this.marked.has[needs] ? (result.applied ?? rules).filter(applies) : [],
    };
  }
}
