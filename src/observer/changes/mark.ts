import { randomBytes } from "node:crypto";
import type { Address } from "../../core/address";
import type { Coverage, Gap } from "../../core/contract/coverage";
import type { DocumentPart } from "../../core/contract/document";
import { coverageOf, gap, uniteGaps } from "../../core/coverage";
import { throwIfAborted } from "../../core/deadline";
import { type Failure, formatReason, isFailure, orFailure } from "../../core/failure";
import { same } from "../../core/same";
import { text } from "../../core/text";
import type { Change, Side } from "../../features/changes/change";
import { MAX_CHANGES } from "../../features/changes/copy";
import type { RuleId } from "../../features/changes/finding";
import { type CheckedReport, type JudgedReport, judgeReport } from "../../features/changes/judge";
import type { NameRecorder } from "../names/known-names";
import type { Observer } from "../observer";
import { CHECKS } from "./check-list";
import type { CheckResult, ListedCheck, LocationContent, RunCheck } from "./checks";
import type { Comparison, LocationMark } from "./location-mark";
import { failedCoverage, startReading, sumCoverage } from "./reading";
import { RunHistory } from "./run-history";

export interface CompareOptions {
  /** Reports the number of items that have been read. */
  onProgress?(items: number): void;
  /** true: the program is stopped at a breakpoint */
  readonly isPaused?: boolean;
  /** true: the program is known to have exited */
  readonly hasEnded?: boolean;
  /** true: a program was started more than once since the mark */
  readonly isRestarted?: boolean;
  /** Gets the report before it has all findings, since some rules wait for a few seconds. */
  onPartial?(report: JudgedReport): void;
}

export interface Marked {
  readonly mark: LocationMark;
  readonly checks: readonly (RunCheck | Failure)[];
  readonly names?: NameRecorder;
  readonly has: Readonly<Record<LocationContent, boolean>>;
}

/** The state of some locations at one moment. It lives in memory, for as long as something refers to it. */
export class Mark {
  /** Random, so that an ID from another window or process never names a different mark. */
  readonly id = randomBytes(6).toString("hex");
  private readonly history: RunHistory;

  /** @param takenAt milliseconds since 1970 */
  constructor(
    readonly takenAt: number,
    readonly locations: readonly Address[],
    readonly coverage: Coverage,
    private readonly marked: readonly Marked[],
    private readonly observer: Observer,
  ) {
    this.history = new RunHistory(
      observer,
      marked.map(({ mark }) => mark.address),
    );
  }

  /** Reads what has changed since the mark, by anyone, and applies the rules. A location that fails is a gap. */
  async compare(options: CompareOptions, signal: AbortSignal): Promise<JudgedReport> {
    const { marked } = this;
    const { isPaused = false, hasEnded } = options;
    const comparedAt = Date.now();
    const reading = startReading(options, MAX_CHANGES, signal);
    const comparisons = await Promise.all(
      marked.map(async ({ mark, names }) => {
        const result = await mark.compare(reading).catch(orFailure(signal));
        if (!isFailure(result)) names?.addChanges(result.changes, comparedAt);
        return isFailure(result) ? { changes: [], coverage: failedCoverage(result), hasFailed: true } : result;
      }),
    );
    throwIfAborted(signal);
    const changes = comparisons.flatMap((comparison) => comparison.changes);
    const results: CheckResult[][] = marked.map(() => []);
    const applied = new Set<RuleId>();
    const listGaps = (at: number, ofWarnings: boolean) =>
      CHECKS.flatMap(({ isWarning = false }, check) => (isWarning === ofWarnings && results[at]?.[check]?.gaps) || []);
    const sum = (coverages: readonly Coverage[]) =>
      sumCoverage(
        marked.map(({ mark }) => mark.address),
        coverages,
        this.locations.length > 1,
      );
    const buildReport = (history: Partial<CheckedReport> = {}): JudgedReport => {
      const { read, gaps } = sum(
        comparisons.map(({ coverage }, at) => coverageOf(coverage.read, ...coverage.gaps, ...listGaps(at, false))),
      );
      const ofWarnings = sum(marked.map((_, at) => coverageOf(0, ...listGaps(at, true))));
      const report = {
        comparedAt,
        changes,
        coverage: coverageOf(read, ...uniteGaps(this.coverage.gaps, gaps)),
        found: CHECKS.flatMap((_, check) => results.flatMap((own) => own[check]?.findings ?? [])),
        checked: [...new Set(CHECKS.flatMap(({ rules }) => rules).filter((rule) => applied.has(rule)))],
        rechecked: [],
        consumed: results.flat().flatMap(({ consumed = [] }) => consumed),
        unchecked: ofWarnings.gaps.filter(({ why }) => !gaps.some((other) => same(other.why, why))),
      };
      return judgeReport({ ...report, ...history }, this.observer.readFindingSettings());
    };
    options.onPartial?.(buildReport());
    const running = marked.flatMap(({ checks, has }, at) =>
      checks.map(async (check, index) => {
        const own = comparisons[at]?.changes ?? [];
        const { rules, needs, isWarning, runsWithoutChanges } = CHECKS[index] as ListedCheck;
        if (!own.length && !runsWithoutChanges) return;
        if (options.isRestarted && rules.includes("duplicate-record")) {
          if (!needs || has[needs]) (results[at] as CheckResult[])[index] = { findings: [], gaps: [RESTARTED] };
          return;
        }
        const result = isFailure(check)
          ? check
          : await check({ changes: own, isPaused, hasEnded, signal }).catch(orFailure(signal));
        (results[at] as CheckResult[])[index] = isFailure(result)
          ? { findings: [], gaps: [unchecked(result)] }
          : { ...result, findings: result.findings.map((finding) => ({ isWarning, ...finding })) };
        if (isFailure(result)) return;
        if (!needs || has[needs]) for (const rule of result.applied ?? rules) applied.add(rule);
        if (result.findings.length) options.onPartial?.(buildReport());
      }),
    );
    await Promise.all(running);
    if (isPaused) return buildReport();
    const locations = marked.map(({ mark }, at) => ({
      ...(comparisons[at] as Comparison),
      mark,
      found: CHECKS.flatMap((_, check) => results[at]?.[check]?.findings ?? []),
      partialRules: CHECKS.flatMap(({ rules }, check) => (results[at]?.[check]?.gaps?.length ? rules : [])),
    }));
    return buildReport(await this.history.update(locations, signal));
  }

  /** The value of a change as `decode` would have read it; undefined if it was not read or not kept. */
  async readDocument(change: Change, side: Side, signal: AbortSignal): Promise<DocumentPart | undefined> {
    const { profile, connection } = change.address;
    // The locations of one connection read documents alike.
    const own = this.marked.find(
      ({ mark }) => mark.address.profile === profile && mark.address.connection === connection,
    );
    return own?.mark.readDocument(change, side, signal);
  }
}

const RESTARTED = gap(text("A program ran twice since the mark, so duplicates are not reported."));

const unchecked = (failure: Failure): Gap => gap(text("Not all rules were checked: {0}", formatReason(failure)));
