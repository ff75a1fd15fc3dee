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
import type { Marked } from "./checked-place";
import { takeCopyMark } from "./copy-mark";
import { ErrorCounter } from "./error-counter";
import { takeLogMark } from "./log-mark";
import { Mark } from "./mark";
import type { Reading } from "./place-mark";
import { failedCoverage, type ReadingListener, startReading, sumCoverage } from "./reading";

export interface MarkOptions extends ReadingListener {
  /** Decides whether the values of a place are read although that leaves the given trace. */
  allowTrace(place: Address, trace: Text): boolean | Promise<boolean>;
  /** says how to allow a trace that was refused; absent: with the option of the API */
  readonly traceFix?: Text;
  /** milliseconds after which the mark is ready in any case; what was not read by then is a gap */
  readonly timeLimit?: number;
  /** milliseconds of `timeLimit` that the caller has used up */
  readonly timeSpent?: number;
  /** Returns why a place must not be read, which makes it a gap. */
  refuse?(place: Address): Failure | undefined;
}

/** Marks all places at once. Of several, or with a time limit, one that fails is a gap. */
export async function takeMark(
  observer: Observer,
  places: readonly Address[],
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
      places.map((place) => {
        const refusal = refuse?.(place) ?? (timeLeft > 0 ? undefined : late);
        return refusal ?? markPlace(observer, place, options, reading).catch(orFailure(signal));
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
  return new Mark(takenAt, places, sumCoverage(places, coverages), marked, observer, errors);
}

async function markPlace(
  observer: Observer,
  place: Address,
  { allowTrace, traceFix }: MarkOptions,
  reading: Reading,
): Promise<Marked> {
  const names = observer.knownNames.at(place);
  const kind = await observer.withChanges(place, reading.signal, async (source) => source.kind);
  const mark =
    kind === "log"
      ? await takeLogMark(place, bindSource<LogSource>(observer, place, kind), reading)
      : await takeCopyMark(
          place,
          bindSource<ItemSource>(observer, place, kind),
          (trace) => allowTrace(place, trace),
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
  const system = findSystem(observer.connection(place)?.system ?? "");
  const has = { items: kind !== "log", records: kind === "log", locks: system?.offers?.locks !== undefined };
  return { mark, names, has, checks: await Promise.all(checks) };
}

/** Runs calls on the source of a place. Its kind differs only if the settings now give the connection another system. */
const bindSource =
  <Source extends ChangeSource>(observer: Observer, place: Address, kind: Source["kind"]) =>
  <T>(signal: AbortSignal, call: (source: Source, signal: AbortSignal) => Promise<T>): Promise<T> =>
    observer.withChanges(place, signal, (source, inner) => {
      if (source.kind === kind) return call(source as Source, inner);
      throw new Failure({ code: "invalid", what: text("The connection has changed since the mark.") });
    });

const tooSlow = (ms: number): Failure =>
  new Failure({ code: "timeout", what: text("It was not marked completely within {0}.", duration(ms)) });
