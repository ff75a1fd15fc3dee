import type { Address } from "../../core/address";
import type { ChangeSource, ItemSource } from "../../core/contract/changes";
import type { LogSource } from "../../core/contract/log-changes";
import { throwIfAborted } from "../../core/deadline";
import { Failure, isFailure, orFailure } from "../../core/failure";
import { duration, type Text, text } from "../../core/text";
import { MAX_MARKED_ITEMS } from "../../features/changes/copy";
import { findSystem } from "../../systems/index";
import type { Observer } from "../observer";
import { CHECKS } from "./check-list";
import type { Marked } from "./checked-location";
import { takeCopyMark } from "./copy-mark";
import { ErrorCounter } from "./error-counter";
import type { Reading } from "./location-mark";
import { takeLogMark } from "./log-mark";
import { Mark } from "./mark";
import { failedCoverage, type ReadingListener, startReading, sumCoverage } from "./reading";

export interface MarkOptions extends ReadingListener {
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
  const markAll = async () => {
    const all = await Promise.all(
      locations.map((location) => {
        const refusal = refuse?.(location) ?? (timeLeft > 0 ? undefined : late);
        return refusal ?? markLocation(observer, location, options, reading).catch(orFailure(signal));
      }),
    );
    const copied = all.flatMap((result) => (isFailure(result) || !result.has.items ? [] : result.mark.address));
    return [all, await ErrorCounter.start(observer, copied, reading.signal)] as const;
  };
  const [results, errors] = await markAll().finally(() => clearTimeout(timer));
  throwIfAborted(signal);
  if (results.length === 1 && timeLimit === undefined && isFailure(results[0])) throw results[0];
  const coverages = results.map((result) => (isFailure(result) ? failedCoverage(result) : result.mark.coverage));
  const marked = results.flatMap((result) => (isFailure(result) ? [] : result));
  return new Mark(takenAt, locations, sumCoverage(locations, coverages), marked, observer, errors);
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

const tooSlow = (ms: number): Failure =>
  new Failure({ code: "timeout", what: text("It was not marked completely within {0}.", duration(ms)) });
