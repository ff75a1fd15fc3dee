// A server tells only when an item expires. The time to live that was set is therefore known only to within the length
// of the run, and that of an older item only from below.

import type { ItemState } from "../../../../core/contract/changes";
import { count, duration, type Text, text } from "../../../../core/text";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../core/time-units";
import type { Change } from "../../change";
import { MIN_SIBLINGS } from "../evidence";
import { describeStart } from "../named-siblings";
import type { Fault, RunTime } from "./siblings";
import { YEAR } from "./times";

/** Lifetimes that people choose, the shortest first. Nobody chooses 1,000 times one of them, such as 3 d 11 h 20 min. */
const ROUND_LIFETIMES = [
  ...[0.5, 1, 1.5, 2, 3, 5, 10, 15, 20, 30, 45].map((minutes) => minutes * MINUTE_MS),
  ...[1, 1.5, 2, 3, 4, 6, 8, 12].map((hours) => hours * HOUR_MS),
  ...[1, 2, 3, 7, 14, 30, 90].map((days) => days * DAY_MS),
];
/** In a longer run, any expiry could be a round one. */
const MAX_EXACT_RUN = 15 * MINUTE_MS;
/** Some servers count in whole seconds. */
const TOLERANCE = 1_500;
/** "About 1,000 times" allows for jitter, and for older items that have used up some of their time. */
const MIN_RATIO = 700;
const MAX_RATIO = 5_000;
/** The geometric middle between a duration and 1,000 times that. */
const HALFWAY = 32;

/** A time to live that the run has set, in milliseconds. */
interface Lifetime {
  readonly change: Change;
  readonly min: number;
  readonly max: number;
}

const includes = ({ min, max }: Lifetime, ms: number): boolean => min - TOLERANCE <= ms && ms <= max + TOLERANCE;
const isMultiple = (one: Lifetime, unit: number): boolean =>
  includes(one, Math.max(1, Math.floor((one.max + TOLERANCE) / unit)) * unit);
/** Whether it ends with a window of the clock, so that its length is an accident. */
const endsOnTime = ({ change }: Lifetime, unit: number): boolean =>
  ((change.after?.expiresAt ?? 0) + TOLERANCE) % unit <= 2 * TOLERANCE;
const findLongest = (all: readonly number[]): number => all.reduce((one, other) => Math.max(one, other), 0);

/** @param older some siblings at the mark */
export function* findWrongTtls(
  changes: readonly Change[],
  older: readonly ItemState[],
  run: RunTime,
): Iterable<Fault | undefined> {
  const [written, epochs, distant]: [Lifetime[], Lifetime[], Lifetime[]] = [[], [], []];
  for (const [at, change] of changes.entries()) {
    if (at % 5_000 === 0) yield;
    const end = change.after?.expiresAt;
    if (!end || Math.abs(end - (change.before?.expiresAt ?? 0)) <= TOLERANCE) continue;
    const one = { change, min: end - run.to, max: end - run.from };
    if (one.max > run.from - DAY_MS && one.min < run.to + YEAR + DAY_MS && !isMultiple(one, YEAR)) epochs.push(one);
    else (Math.abs(end / 1_000 - run.to) < 2 * YEAR ? distant : written).push(one);
  }
  yield buildFault(epochs, "long", 50 * YEAR, text("as if a point in time was passed as a duration"));
  yield buildFault(distant, "long", 1_000 * YEAR, AS_SECONDS);
  if (!written.length) return;
  const left = older.flatMap(({ expiresAt }) => (expiresAt ? expiresAt - run.from : []));
  const long = findLong(written, left, run);
  yield long;
  if (!long) yield findShort(written, left, older);
}

const AS_SECONDS = text("as if milliseconds were taken for seconds");

function findLong(written: readonly Lifetime[], older: readonly number[], run: RunTime): Fault | undefined {
  const longest = findLongest(written.map(({ max }) => max));
  const limit = longest / HALFWAY;
  const odd = written.filter(({ max }) => max > limit);
  const usual = [...older, ...written.map(({ max }) => max)].filter((ms) => ms <= limit);
  const reference = findLongest(usual);
  const findMeant = (one: Lifetime) => ROUND_LIFETIMES.find((ms) => includes(one, ms * 1_000));
  // Older items that live as long show that it is meant.
  if (!odd[0] || older.some((ms) => ms > longest / 2)) return undefined;
  const isRound =
    run.to - run.from <= MAX_EXACT_RUN &&
    odd.every((one) => findMeant(one) && (run.to - run.from < MINUTE_MS || !endsOnTime(one, HOUR_MS)));
  const ratio = longest / reference;
  // "Remember me" for 30 days is 720 times a session of one hour.
  const isChosen = (one: Lifetime) =>
    isMultiple(one, one.max < 3 * DAY_MS ? HOUR_MS : DAY_MS) || endsOnTime(one, HOUR_MS) || one.max < HOUR_MS;
  if (usual.length >= MIN_SIBLINGS && ratio >= MIN_RATIO && ratio <= MAX_RATIO && (isRound || !odd.some(isChosen)))
    return buildFault(
      odd,
      "long",
      limit,
      text("but at most {0} in {1} others, {2}", duration(reference), count(usual.length), AS_SECONDS),
    );
  if (!isRound) return undefined;
  return buildFault(
    odd,
    "long",
    limit,
    text("which is 1,000 times {0}, {1}", duration(findMeant(odd[0]) ?? 0), AS_SECONDS),
  );
}

function findShort(
  written: readonly Lifetime[],
  left: readonly number[],
  older: readonly ItemState[],
): Fault | undefined {
  const all = [...left, ...written.map(({ max }) => max)];
  const reference = findLongest(all);
  const cause = text("as if seconds were taken for milliseconds");
  // 86.4 seconds need no siblings, if the run was short enough to tell them from 90.
  const meant = [DAY_MS, 7 * DAY_MS, 30 * DAY_MS].find((ms) =>
    written.every(
      (one) =>
        one.min <= ms / 1_000 &&
        ms / 1_000 <= one.max &&
        !isMultiple(one, MINUTE_MS / 2) &&
        !endsOnTime(one, MINUTE_MS),
    ),
  );
  if (meant && written.length >= MIN_SIBLINGS && !left.length)
    return buildFault(
      written,
      "short",
      meant / HALFWAY,
      text("which is a thousandth of {0}, {1}", duration(meant), cause),
    );

  const limit = reference / HALFWAY;
  const odd = written.filter(({ max }) => max < limit);
  const usual = all.filter((ms) => ms >= limit).length;
  const original = ROUND_LIFETIMES.find((ms) => ms >= reference * 0.98) ?? reference;
  const fits = (one: Lifetime) =>
    [reference, original].some((ms) => one.min <= ms / 990 && ms / 1_010 <= one.max) &&
    !isMultiple(one, MINUTE_MS) &&
    !includes(one, MINUTE_MS / 2);
  if (!odd.length || usual < MIN_SIBLINGS || !odd.every(fits)) return undefined;
  // A cached miss or a marker of work in progress is meant to be brief, and looks unlike the other values.
  const lasting = [
    ...older,
    ...written
      .filter(({ max }) => max >= limit)
      .slice(0, 100)
      .flatMap(({ change }) => change.after ?? []),
  ];
  const measure = ({ value, size }: ItemState) => value?.length ?? size ?? 0;
  const state = odd[0]?.change.after as ItemState;
  if (!lasting.some((other) => describeStart(other) === describeStart(state) && measure(state) >= measure(other) * 0.7))
    return undefined;
  return buildFault(
    odd,
    "short",
    limit,
    text("but up to {0} in {1} others, {2}", duration(reference), count(usual), cause),
  );
}

function buildFault(
  odd: readonly Lifetime[],
  direction: "long" | "short",
  limit: number,
  reason: Text,
): Fault | undefined {
  if (!odd[0]) return undefined;
  const { max } = odd[0];
  const length = max > 3 * YEAR ? text("{0} years", count(Math.round(max / YEAR))) : duration(max);
  return {
    rule: "wrong-unit",
    symptom: { kind: "ttl", paths: [], odd: direction, usual: direction === "long" ? "short" : "long", limit },
    changes: odd.map(({ change }) => change),
    describe: (items) => text("The time to live of {0} is about {1}, {2}.", items, length, reason),
  };
}
