import { randomBytes } from "node:crypto";
import type { Address } from "../../core/address";
import type { Coverage } from "../../core/contract/coverage";
import type { DocumentPart } from "../../core/contract/document";
import { coverageOf, uniteGaps } from "../../core/coverage";
import { throwIfAborted } from "../../core/deadline";
import { errorMessage, type Failure, isFailure, orFailure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import type { Mask } from "../masking/mask";
import { readShapes } from "./baseline/read-shapes";
import { type Change, MAX_CHANGES, type Side } from "./change";
import type { ReadValues } from "./change-values";
import { CHECKS } from "./checks/check-list";
import { CheckedPlace, type Marked, type ProgramState } from "./checks/checked-place";
import { PreviousRuns } from "./history/previous-runs";
import { RunHistory } from "./history/run-history";
import type { ChangesHost } from "./host";
import { type CheckedReport, type JudgedReport, judgeReport } from "./judge";
import type { ErrorCounter } from "./marks/error-counter";
import type { PlaceMark } from "./marks/place-mark";
import { type ReadingListener, startReading, sumCoverage } from "./marks/reading";
import { narrowReport } from "./narrow";

export interface MarkOptions extends ReadingListener {
  /** Decides whether the values of a place are read although that leaves the given trace. */
  allowTrace(place: Address, trace: Text): boolean | Promise<boolean>;
  /** The advice on how to allow a trace that was refused. By default, it names the option `allowTrace`. */
  readonly traceFix?: Text;
  /** The milliseconds after which the mark is ready in any case. What was not read by then becomes a gap. */
  readonly timeLimit?: number;
  /** The milliseconds of `timeLimit` that the caller has already used. */
  readonly timeSpent?: number;
  /** Returns why a place must not be read, which makes it a gap. */
  refuse?(place: Address): Failure | undefined;
}

export interface CompareOptions extends ProgramState, ReadingListener {
  /** Gets the report before it has all findings, since some rules wait for a few seconds. */
  onPartial?(report: JudgedReport): void;
  /** Requests the shapes of the run, for which all new values are decoded once more. */
  readonly shapes?: ShapeOptions;
  /** True if no program ran since the mark. Earlier findings are then neither checked again nor replaced. */
  readonly isBackground?: boolean;
}

export interface ShapeOptions {
  /** The name of the launch or task. With it, the report has the previous run, and this one is kept for the next. */
  readonly runName?: string;
  readonly mask?: Mask;
}

/** The state of some places at one moment. It lives in memory, for as long as something refers to it. */
export class Mark {
  /** A random ID, so that one from another window or process never names a different mark. */
  readonly id = randomBytes(6).toString("hex");
  private readonly history: RunHistory;
  private readonly previousRuns: PreviousRuns;

  /** Only `markPlaces` creates marks. `takenAt` is in milliseconds since 1970. */
  constructor(
    readonly takenAt: number,
    readonly places: readonly Address[],
    readonly coverage: Coverage,
    private readonly marked: readonly Marked[],
    private readonly host: ChangesHost,
    private readonly errors: ErrorCounter,
  ) {
    this.history = new RunHistory(
      host,
      marked.map(({ mark }) => mark.address),
    );
    this.previousRuns = new PreviousRuns(host, places);
  }

  /** The marks of the single places, except those that could not be marked. */
  get placeMarks(): readonly PlaceMark[] {
    return this.marked.map(({ mark }) => mark);
  }

  /** Reads what has changed since the mark, by anyone, and applies the rules. A place that fails is a gap. */
  async compare(options: CompareOptions, signal: AbortSignal): Promise<JudgedReport> {
    const comparedAt = Date.now();
    const reading = startReading(options, MAX_CHANGES, signal);
    const places = await Promise.all(
      this.marked.map(async (marked) => {
        const result = await marked.mark.compare(reading).catch(orFailure(signal));
        if (!isFailure(result)) marked.names?.addChanges(result.changes, comparedAt);
        const place = new CheckedPlace(marked, result);
        await place.checkJobs(options, signal);
        return place;
      }),
    );
    const reachable = places.flatMap(({ hasFailed, mark }) => (hasFailed ? [] : mark.address));
    const failedCommands = await this.errors.compare(reachable, signal);
    throwIfAborted(signal);
    const changes = ([] as Change[]).concat(...places.map((place) => place.changes));
    const buildReport = (history?: Partial<CheckedReport>): JudgedReport =>
      judgeReport(
        { comparedAt, changes, failedCommands, rechecked: [], ...this.sumResults(places), ...history },
        this.host.readFindingSettings(),
      );
    const reportPartial = () => options.onPartial?.(buildReport());
    reportPartial();
    await Promise.all(places.map((place) => place.runChecks(options, reportPartial, signal)));
    if (options.isPaused) return buildReport();
    const history = options.isBackground ? {} : await this.history.update(places, signal);
    const shapes = options.shapes && (await this.readShapes(places, comparedAt, options.shapes, signal));
    return buildReport({ ...shapes, ...history });
  }

  /** Narrows a report to one place, and judges the findings that remain. */
  narrow(report: JudgedReport, place: Address): JudgedReport {
    return judgeReport(narrowReport(report, place), this.host.readFindingSettings());
  }

  /** Returns a function that decodes changes of this mark. It keeps its decoder, so use it for one request only. */
  createReader(mask?: Mask): ReadValues {
    return this.host.createChangeReader(this, mask);
  }

  private async readShapes(
    places: readonly CheckedPlace[],
    comparedAt: number,
    { runName, mask }: ShapeOptions,
    signal: AbortSignal,
  ): Promise<Pick<CheckedReport, "shapes" | "previousRun" | "storeProblem">> {
    const shapes = await readShapes(this.host, this, places, { comparedAt, mask }, signal);
    if (runName === undefined) return { shapes };
    const storeProblem = await this.previousRuns.save(runName, shapes).then(
      () => undefined,
      (error: unknown) => text("This run could not be stored for a comparison with the next: {0}", errorMessage(error)),
    );
    return { shapes, previousRun: this.previousRuns.find(runName), storeProblem };
  }

  private sumResults(places: readonly CheckedPlace[]): Omit<CheckedReport, "comparedAt" | "changes" | "rechecked"> {
    const addresses = places.map(({ mark }) => mark.address);
    const coverages = places.map((one) => coverageOf(one.coverage.read, ...one.coverage.gaps, ...one.list("gaps")));
    const { read, gaps } = sumCoverage(addresses, coverages, this.places.length > 1);
    return {
      coverage: coverageOf(read, ...uniteGaps(this.coverage.gaps, gaps)),
      found: CHECKS.flatMap((check) => places.flatMap((one) => one.list("findings", [check]))),
      checked: [...new Set(CHECKS.flatMap((check) => places.flatMap((one) => one.list("applied", [check]))))],
      consumed: places.flatMap((one) => one.list("consumed")),
      queues: places.flatMap((one) => one.list("queues")),
      caveats: [
        ...new Set(places.flatMap(({ mark, changes }) => (changes.length ? mark.caveat : mark.blindSpot) ?? [])),
      ],
    };
  }

  /**
   * Reads one side of a change as a document to decode. Resolves with undefined if its value was not read or not kept.
   */
  readDocument(change: Change, side: Side, signal: AbortSignal): Promise<DocumentPart | undefined> {
    const [first, second] = this.marked;
    if (first && !second) return first.mark.readDocument(change, side, signal);
    const { profile, connection } = change.address;
    // The places of one connection read documents alike.
    const own = this.marked.find(
      ({ mark }) => mark.address.profile === profile && mark.address.connection === connection,
    );
    return own?.mark.readDocument(change, side, signal) ?? Promise.resolve(undefined);
  }
}
