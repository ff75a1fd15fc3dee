import type { Coverage, Gap } from "../../core/contract/coverage";
import { gap } from "../../core/coverage";
import { type Failure, formatReason, isFailure, orFailure } from "../../core/failure";
import { text } from "../../core/text";
import type { Change } from "../../features/changes/change";
import type { RuleId } from "../../features/changes/finding";
import type { NameRecorder } from "../names/known-names";
import { CHECKS } from "./check-list";
import type { CheckResult, ListedCheck, LocationContent, RunCheck } from "./checks";
import type { Comparison, LocationMark } from "./location-mark";
import { failedCoverage } from "./reading";

export interface Marked {
  readonly mark: LocationMark;
  readonly checks: readonly (RunCheck | Failure)[];
  readonly names?: NameRecorder;
  readonly has: Readonly<Record<LocationContent, boolean>>;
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

/** The comparison of one location, and the results of its checks as they arrive. */
export class CheckedLocation implements Comparison {
  readonly mark: LocationMark;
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

  async runChecks(state: ProgramState, onFound: () => void, signal: AbortSignal): Promise<void> {
    const running = CHECKS.map(async (listed, at) => {
      const check = this.marked.checks[at];
      if (!check || this.hasFailed || !(this.changes.length || listed.runsWithoutChanges)) return;
      const result = await this.runCheck(listed, check, state, signal);
      this.results.set(listed, result);
      if (result.findings.length) onFound();
    });
    await Promise.all(running);
  }

  /** One member of the results of some checks, in their order. */
  list<Member extends keyof CheckResult>(member: Member, checks = CHECKS): NonNullable<CheckResult[Member]>[number][] {
    return checks.flatMap<NonNullable<CheckResult[Member]>[number]>((check) => this.results.get(check)?.[member] ?? []);
  }

  private async runCheck(
    { rules, needs, isWarning }: ListedCheck,
    check: RunCheck | Failure,
    { isPaused = false, hasEnded, isRestarted }: ProgramState,
    signal: AbortSignal,
  ): Promise<CheckResult> {
    const { changes } = this;
    const result = isFailure(check)
      ? check
      : await check({ changes, isPaused, hasEnded, signal }).catch(orFailure(signal));
    if (isFailure(result)) return { findings: [], gaps: [unchecked(result)] };
    const applies = (rule: RuleId) => !isRestarted || rule !== "duplicate-record";
    const findings = result.findings.filter(({ rule }) => applies(rule)).map((finding) => ({ isWarning, ...finding }));
    return {
      ...result,
      findings,
      gaps: [...(result.gaps ?? []), ...(findings.length < result.findings.length ? [RESTARTED] : [])],
      applied: !needs || this.marked.has[needs] ? (result.applied ?? rules).filter(applies) : [],
    };
  }
}
