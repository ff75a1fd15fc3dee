// The loop of `count` and `fields`, which read all of their places, and pause at a front end's time limit.
import type { Address } from "../../core/address";
import type { Coverage, Gap } from "../../core/contract/coverage";
import type { ReadSource } from "../../core/contract/read-source";
import { addCoverage } from "../../core/coverage";
import type { Text } from "../../core/text";
import type { CountedPlace, CountRequest } from "../count/count-place";
import { keepCount } from "../count/paused-counts";
import { type Call, listenToRead } from "./call";
import { decideTrace } from "./decide-trace";

export interface ReadSoFar {
  readonly coverage: Coverage;
  readonly origin: ReadSource | undefined;
  /** One for each step, in their order. */
  readonly hints: readonly (Text | undefined)[];
}

interface PlacesReading<Result> extends Pick<CountRequest, "query"> {
  readonly places: readonly Address[];
  readonly allowTrace: boolean | undefined;
  /** The gap of a result that has a cursor. */
  readonly paused: Gap;
  read(place: Address, request: CountRequest, signal: AbortSignal): Promise<CountedPlace>;
  report(soFar: ReadSoFar, signal: AbortSignal): Promise<Result>;
}

export function readPlaces<Result extends object>(
  call: Call,
  endsAt: number,
  { query, places, allowTrace, paused, read, report }: PlacesReading<Result>,
): Promise<Result & { readonly cursor?: string }> {
  const { observer, frontEnd, mask, screen } = call;
  const left = [...places];
  const hints: (Text | undefined)[] = [];
  let finished: Coverage = { read: 0, of: 0, gaps: [] };
  let origin: ReadSource | undefined;
  let resume: CountedPlace["resume"];

  async function begin(place: Address, until: number, signal: AbortSignal): Promise<CountedPlace> {
    const mayTrace = await decideTrace({ observer, frontEnd, signal }, place, allowTrace);
    return read(place, { query, endsAt: until, allowTrace: mayTrace, ...listenToRead(call), screen }, signal);
  }

  async function proceed(until: number, signal: AbortSignal): Promise<Result & { readonly cursor?: string }> {
    for (let place = left[0]; place; place = left[0]) {
      const step = await (resume ? resume(until, signal) : begin(place, until, signal));
      const coverage = addCoverage(finished, screen?.screenCoverage(step.coverage) ?? step.coverage);
      origin ??= step.origin;
      hints.push(step.hint);
      resume = step.resume;
      if (resume) {
        const soFar = { ...coverage, of: left.length > 1 ? undefined : coverage.of, gaps: [paused, ...coverage.gaps] };
        const result = await report({ coverage: soFar, origin, hints }, signal);
        return { ...result, cursor: keepCount(mask ?? observer, proceed) };
      }
      finished = coverage;
      left.shift();
    }
    return report({ coverage: finished, origin, hints }, signal);
  }

  return proceed(endsAt, call.signal);
}
