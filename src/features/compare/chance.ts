// Decides what chance explains. Each class holds all tests of one kind in a comparison, and limits the probability that
// any of them fires if both sides are random samples of the same data. So more fields do not bring more false alarms.

/** `count` of `of` items have some property. */
export interface Share {
  readonly count: number;
  readonly of: number;
}

/** The probability of a false alarm in one comparison, for each kind of test. They add up to 1 in 200. */
export const FALSE_ALARMS = { structure: 0.003, values: 0.001, shares: 0.001 } as const;

/** In millions of rows, chance explains almost nothing. A share must also move by this much, or by this factor. */
const MIN_SHIFT = 0.01;
const MIN_FACTOR = 2;
/** A product of probabilities ends here, far below every threshold. */
const NEGLIGIBLE = 1e-20;

export const toFraction = ({ count, of }: Share): number => (of > 0 ? count / of : 0);

/** Finds the properties that only one side has, by Fisher's exact test. */
export class AbsenceTests<T> {
  /** The probability of each outcome that would leave a property on one side, whether or not it has happened. */
  private readonly outcomes: number[] = [];
  private readonly observed: { readonly chance: number; readonly describe: () => T }[] = [];

  constructor(private readonly falseAlarms: number) {}

  /** Add every property, also one that both sides have: it could have been a false alarm too. */
  add(one: Share, other: Share, describe: () => T): void {
    const count = one.count + other.count;
    if (count === 0 || one.of === 0 || other.of === 0) return;
    const inOne = findChanceOfOneSide(count, one.of, other.of);
    const inOther = findChanceOfOneSide(count, other.of, one.of);
    this.outcomes.push(inOne, inOther);
    if (one.count === 0 || other.count === 0)
      this.observed.push({ chance: other.count === 0 ? inOne : inOther, describe });
  }

  /** The least likely outcomes count, as many as together stay below the limit. Chance explains the others. */
  judge(): { readonly found: readonly T[]; listExplained(): readonly T[] } {
    let sum = 0;
    const firstTooLikely = this.outcomes
      .sort((one, other) => one - other)
      .find((chance) => {
        sum += chance;
        return sum > this.falseAlarms;
      });
    const groups = Object.groupBy(this.observed, ({ chance }) =>
      chance < (firstTooLikely ?? 1) ? "found" : "explained",
    );
    const list = (observed: typeof this.observed = []) => observed.map(({ describe }) => describe());
    return { found: list(groups.found), listExplained: () => list(groups.explained) };
  }
}

/** The probability that `count` items all fall into a sample of `own` items, and none into one of `other`. */
function findChanceOfOneSide(count: number, own: number, other: number): number {
  if (count > own) return 0;
  const all = own + other;
  // The hypergeometric distribution is symmetric in these two, so the product can have the fewer factors.
  const factors = Math.min(count, other);
  const avoided = Math.max(count, other);
  let chance = 1;
  for (let at = 0; at < factors && chance > NEGLIGIBLE; at++) chance *= (all - avoided - at) / (all - at);
  return chance;
}

/** Finds the shares that differ, by the G-test with Bonferroni's correction. */
export class ShareTests<T> {
  private tests = 0;
  private readonly observed: { readonly evidence: number; readonly describe: () => T }[] = [];

  constructor(private readonly falseAlarms: number) {}

  add(one: Share, other: Share, describe: () => T): void {
    if (one.of === 0 || other.of === 0) return;
    const count = one.count + other.count;
    if (count === 0 || count === one.of + other.of) return;
    this.tests++;
    if (isNotable(toFraction(one), toFraction(other))) this.observed.push({ evidence: weigh(one, other), describe });
  }

  judge(): readonly T[] {
    const needed = Math.log((2 * this.tests) / this.falseAlarms);
    return this.observed.filter(({ evidence }) => evidence > needed).map(({ describe }) => describe());
  }
}

function isNotable(one: number, other: number): boolean {
  const isMultiple = (low: number, high: number) => high >= MIN_FACTOR * low;
  const low = Math.min(one, other);
  const high = Math.max(one, other);
  return high - low >= MIN_SHIFT || isMultiple(low, high) || isMultiple(1 - high, 1 - low);
}

/** Half of the G statistic. Chance gives so large a difference in one direction with a probability of about e^-result. */
function weigh(one: Share, other: Share): number {
  const pooled = (one.count + other.count) / (one.of + other.of);
  const term = (observed: number, expected: number) => (observed > 0 ? observed * Math.log(observed / expected) : 0);
  const ofSide = ({ count, of }: Share) => term(count, of * pooled) + term(of - count, of * (1 - pooled));
  return ofSide(one) + ofSide(other);
}
