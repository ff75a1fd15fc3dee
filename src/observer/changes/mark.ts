import { randomBytes } from "node:crypto";
import { type Address, shownPath } from "../../core/address";
import type { ChangeSource, ItemSource } from "../../core/contract/changes";
import type { Coverage, Gap } from "../../core/contract/coverage";
import type { DocumentPart } from "../../core/contract/document";
import type { LogSource } from "../../core/contract/log-changes";
import { coverageOf, gap, uniteGaps } from "../../core/coverage";
import { throwIfAborted } from "../../core/deadline";
import { Failure, formatReason, isFailure, orFailure } from "../../core/failure";
import { same } from "../../core/same";
import { duration, type Text, text } from "../../core/text";
import type { Change, Side } from "../../features/changes/change";
import { MAX_CHANGES, MAX_MARKED_ITEMS, MarkBudget } from "../../features/changes/copy";
import { type JudgedReport, judgeReport } from "../../features/changes/judge";
import { findSystem } from "../../systems/index";
import type { NameRecorder } from "../names/known-names";
import type { Observer } from "../observer";
import { CHECKS, type LocationContent } from "./check-list";
import type { CheckResult, RunCheck } from "./checks";
import { takeCopyMark } from "./copy-mark";
import type { LocationMark, Reading } from "./location-mark";
import { takeLogMark } from "./log-mark";

export interface MarkOptions {
  /** Decides whether the values of a location are read although that leaves the given trace. */
  allowTrace(location: Address, trace: Text): boolean | Promise<boolean>;
  /** says how to allow a trace that was refused; absent: with the option of the API */
  readonly traceFix?: Text;
  /** milliseconds after which the mark is ready in any case; what was not read by then is a gap */
  readonly timeLimit?: number;
  /** milliseconds of `timeLimit` that the caller has used up */
  readonly timeSpent?: number;
  /** Returns why a location must not be read, which makes it a gap. */
  refuse?(location: Address): Failure | undefined;
  /** Reports the number of items that have been read. */
  onProgress?(items: number): void;
}

export interface CompareOptions extends Pick<MarkOptions, "onProgress"> {
  /** true: the program is stopped at a breakpoint */
  readonly isPaused?: boolean;
  /** Gets the report before it has all findings, since some rules wait for a few seconds. */
  onPartial?(report: JudgedReport): void;
}

interface Marked {
  readonly mark: LocationMark;
  readonly checks: readonly (RunCheck | Failure)[];
  readonly names?: NameRecorder;
  readonly has: Readonly<Record<LocationContent, boolean>>;
}

/** Marks all locations at once. Of several, or with a time limit, one that fails is a gap. */
export async function takeMark(
  observer: Observer,
  locations: readonly Address[],
  options: MarkOptions,
  signal: AbortSignal,
): Promise<Mark> {
  const { timeLimit, timeSpent = 0, refuse } = options;
  const takenAt = Date.now();
  const limit = new AbortController();
  const late = timeLimit === undefined ? undefined : tooSlow(timeLimit);
  const timeLeft = (timeLimit ?? Number.POSITIVE_INFINITY) - timeSpent;
  const timer = late && timeLeft > 0 ? setTimeout(() => limit.abort(late), timeLeft) : undefined;
  const reading = startReading(options, MAX_MARKED_ITEMS, AbortSignal.any([signal, limit.signal]));
  const results = await Promise.all(
    locations.map((location) => {
      const refusal = refuse?.(location) ?? (timeLeft > 0 ? undefined : late);
      return refusal ?? markLocation(observer, location, options, reading).catch(orFailure(signal));
    }),
  ).finally(() => clearTimeout(timer));
  throwIfAborted(signal);
  if (results.length === 1 && timeLimit === undefined && isFailure(results[0])) throw results[0];
  const coverages = results.map((result) => (isFailure(result) ? failedCoverage(result) : result.mark.coverage));
  const marked = results.flatMap((result) => (isFailure(result) ? [] : result));
  return new Mark(takenAt, locations, sumCoverage(locations, coverages), marked, () => observer.readFindingSettings());
}

async function markLocation(
  observer: Observer,
  location: Address,
  { allowTrace, traceFix }: MarkOptions,
  reading: Reading,
): Promise<Marked> {
  const names = observer.knownNames.at(location);
  const kind = await observer.withChanges(location, reading.signal, async (source) => source.kind);
  const mark =
    kind === "log"
      ? await takeLogMark(location, bindSource<LogSource>(observer, location, kind), reading)
      : await takeCopyMark(
          location,
          bindSource<ItemSource>(observer, location, kind),
          (trace) => allowTrace(location, trace),
          reading,
          traceFix,
        );
  names?.addMarked(mark.listMarked(), mark.takenAt);
  const checks = CHECKS.map(async ({ check }) => {
    try {
      return await check.start(observer, mark, reading.signal);
    } catch (error) {
      if (isFailure(error)) return error;
      throw error;
    }
  });
  const system = findSystem(observer.connection(location)?.system ?? "");
  const has = { items: kind !== "log", records: kind === "log", locks: system?.offers?.locks !== undefined };
  return { mark, names, has, checks: await Promise.all(checks) };
}

/** Runs calls on the source of a location. Its kind differs only if the settings now give the connection another system. */
const bindSource =
  <Source extends ChangeSource>(observer: Observer, location: Address, kind: Source["kind"]) =>
  <T>(signal: AbortSignal, call: (source: Source, signal: AbortSignal) => Promise<T>): Promise<T> =>
    observer.withChanges(location, signal, (source, inner) => {
      if (source.kind === kind) return call(source as Source, inner);
      throw new Failure({ code: "invalid", what: text("The connection has changed since the mark.") });
    });

/** The state of some locations at one moment. It lives in memory, for as long as something refers to it. */
export class Mark {
  /** Random, so that an ID from another window or process never names a different mark. */
  readonly id = randomBytes(6).toString("hex");

  /** @param takenAt milliseconds since 1970 */
  constructor(
    readonly takenAt: number,
    readonly locations: readonly Address[],
    readonly coverage: Coverage,
    private readonly marked: readonly Marked[],
    private readonly readSettings: () => readonly unknown[],
  ) {}

  /** Reads what has changed since the mark, by anyone, and applies the rules. A location that fails is a gap. */
  async compare(options: CompareOptions, signal: AbortSignal): Promise<JudgedReport> {
    const { marked } = this;
    const { isPaused = false } = options;
    const comparedAt = Date.now();
    const reading = startReading(options, MAX_CHANGES, signal);
    const comparisons = await Promise.all(
      marked.map(async ({ mark, names }) => {
        const result = await mark.compare(reading).catch(orFailure(signal));
        if (!isFailure(result)) names?.addChanges(result.changes, comparedAt);
        return isFailure(result) ? { changes: [], coverage: failedCoverage(result) } : result;
      }),
    );
    throwIfAborted(signal);
    const changes = comparisons.flatMap((comparison) => comparison.changes);
    const results: CheckResult[][] = marked.map(() => []);
    const applied = new Set<number>();
    const listGaps = (at: number, ofWarnings: boolean) =>
      CHECKS.flatMap(({ isWarning = false }, check) => (isWarning === ofWarnings && results[at]?.[check]?.gaps) || []);
    const sum = (coverages: readonly Coverage[]) =>
      sumCoverage(
        marked.map(({ mark }) => mark.address),
        coverages,
        this.locations.length > 1,
      );
    const buildReport = (): JudgedReport => {
      const { read, gaps } = sum(
        comparisons.map(({ coverage }, at) => coverageOf(coverage.read, ...coverage.gaps, ...listGaps(at, false))),
      );
      const ofWarnings = sum(marked.map((_, at) => coverageOf(0, ...listGaps(at, true))));
      const report = {
        comparedAt,
        changes,
        coverage: coverageOf(read, ...uniteGaps(this.coverage.gaps, gaps)),
        found: CHECKS.flatMap(({ isWarning }, check) =>
          results.flatMap((own) => own[check]?.findings ?? []).map((finding) => ({ isWarning, ...finding })),
        ),
        checked: [...new Set(CHECKS.filter((_, check) => applied.has(check)).map(({ rule }) => rule))],
        unchecked: ofWarnings.gaps.filter(({ why }) => !gaps.some((other) => same(other.why, why))),
      };
      return judgeReport(report, this.readSettings());
    };
    options.onPartial?.(buildReport());
    const running = marked.flatMap(({ checks, has }, at) =>
      checks.map(async (check, index) => {
        const own = comparisons[at]?.changes ?? [];
        if (!own.length) return;
        const result = isFailure(check)
          ? check
          : await check({ changes: own, isPaused, signal }).catch(orFailure(signal));
        (results[at] as CheckResult[])[index] = isFailure(result)
          ? { findings: [], gaps: [unchecked(result)] }
          : result;
        if (isFailure(result)) return;
        const needs = CHECKS[index]?.needs;
        if (!needs || has[needs]) applied.add(index);
        if (result.findings.length) options.onPartial?.(buildReport());
      }),
    );
    await Promise.all(running);
    return buildReport();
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

function startReading(
  { onProgress, timeLimit }: Pick<MarkOptions, "onProgress" | "timeLimit">,
  maxItems: number,
  signal: AbortSignal,
): Reading {
  let total = 0;
  const onRead = (items: number): void => {
    total += items;
    onProgress?.(total);
  };
  return { budget: new MarkBudget(maxItems), signal, isUrgent: timeLimit !== undefined, onRead };
}

const tooSlow = (ms: number): Failure =>
  new Failure({ code: "timeout", what: text("It was not marked completely within {0}.", duration(ms)) });

const failedCoverage = (failure: Failure): Coverage => coverageOf(0, gap(formatReason(failure)));

const unchecked = (failure: Failure): Gap => gap(text("Not all rules were checked: {0}", formatReason(failure)));

/** @param namesLocations true: each gap begins with the name of its location */
function sumCoverage(
  locations: readonly Address[],
  coverages: readonly Coverage[],
  namesLocations = locations.length > 1,
): Coverage {
  const gaps = locations.flatMap(({ connection, path }, at) => {
    const name = path.length ? `${connection}/${shownPath(path)}` : connection;
    const own = coverages[at]?.gaps ?? [];
    return namesLocations ? own.map((one) => ({ ...one, why: text("{0}: {1}", name, one.why) })) : own;
  });
  return coverageOf(
    coverages.reduce((sum, { read }) => sum + read, 0),
    ...gaps,
  );
}
