const BITS = 26;
/** The limit of the Web Mercator projection, which Redis uses instead of 90°. */
const MAX_LATITUDE = 85.05112878;

export interface Coordinates {
  readonly longitude: number;
  readonly latitude: number;
}

/** The position that GEOADD stores as a score, as GEOPOS returns it. Undefined for any other score. */
export function decodeGeohash(score: number): Coordinates | undefined {
  if (!Number.isInteger(score) || score < 0 || score >= 2 ** (2 * BITS)) return undefined;
  // The bits alternate, the lowest being that of the latitude.
  const center = (firstBit: number): number => {
    let cell = 0;
    for (let bit = 0; bit < BITS; bit++) cell += (Math.floor(score / 2 ** (2 * bit + firstBit)) % 2) * 2 ** bit;
    return (cell + 0.5) / 2 ** (BITS - 1) - 1;
  };
  return { longitude: center(1) * 180, latitude: center(0) * MAX_LATITUDE };
}

/** Lower scores, such as points and times in milliseconds, all lie south of 63° S and west of 135° W. */
const MIN_LIKELY_SCORE = 2 ** 46;

/** Whether GEOADD may have written a sorted set with these scores. */
export const mayBeGeohashes = (scores: readonly number[]): boolean =>
  scores.some((score) => score >= MIN_LIKELY_SCORE) && scores.every((score) => decodeGeohash(score));
