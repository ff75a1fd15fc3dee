// Seeded rides, with the kinds of fields that real records have: rare ones, skewed ones, IDs, times and lists.

import type { Decoded } from "../../../src/core/values/decoded";
import { compareFields } from "../../../src/features/compare/compare-fields";
import { mapPair, type Pair } from "../../../src/features/compare/difference";
import { FieldCollector } from "../../../src/features/fields/collector";
import type { Random } from "../../support/random";

export type Ride = Record<string, unknown>;

const CITIES = ["Oslo", "Oslo", "Oslo", "Lyon", "Lyon", "Porto", "Porto", "Graz"];
const uniform = (random: Random): number => (random.below(1e9) + 0.5) / 1e9;
const normal = (random: Random): number =>
  Math.sqrt(-2 * Math.log(uniform(random))) * Math.cos(2 * Math.PI * uniform(random));

/** @param first The number of the first ride, from which its ID and time follow. */
export const makeRides = (random: Random, count: number, first = 0): Ride[] =>
  Array.from({ length: count }, (_, at) => ({
    seq: first + at,
    at: new Date(Date.UTC(2026, 2, 1) + (first + at) * 1_000).toISOString(),
    uuid: random.bytes(8).toString("hex"),
    city: random.pick(CITIES),
    zone: `Z${random.spread(400)}`,
    paid: random.chance(0.7),
    seats: 1 + random.below(4),
    km: Math.round(100 * Math.exp(1 + normal(random))) / 100,
    tip: random.chance(0.01) ? null : random.below(500),
    rider: { id: random.below(900), ...(random.chance(0.3) && { tier: random.pick(["gold", "silver"]) }) },
    stops: Array.from({ length: random.below(4) }, () => ({ minutes: random.below(30) })),
    ...(random.chance(0.25) && { fare: { amount: random.chance(0.002) ? "n/a" : 5 + random.below(7_500) / 100 } }),
    ...(random.chance(0.005) && { promo: { code: "WINTER" } }),
    ...(random.chance(0.0005) && { debug: true }),
  }));

/** Adds fields of every frequency, each with a few values and some nulls. */
export function addManyFields(random: Random, rides: readonly Ride[], fields: number): void {
  for (let field = 0; field < fields; field++) {
    const name = `${String.fromCharCode(97 + (field % 26), 97 + Math.floor(field / 26))}Field`;
    for (const ride of rides) {
      if (!random.chance(0.5 ** (field % 11))) continue;
      const value = field % 2 ? `v${random.spread(30)}` : random.spread(10_000);
      const group = `group${"ABCDEFGHIJ"[field % 10]}`;
      ride[group] ??= {};
      (ride[group] as Ride)[name] = random.chance(0.05) ? null : value;
    }
  }
}

const toDecoded = (value: unknown): Decoded => {
  if (Array.isArray(value)) return value.map(toDecoded);
  if (value === null || typeof value !== "object") return value as Decoded;
  return new Map(
    Object.entries(value).flatMap(([name, inner]) => (inner === undefined ? [] : [[name, toDecoded(inner)]])),
  );
};

export function compareRides(sides: Pair<readonly Ride[]>, isUnfinished = false) {
  const summaries = mapPair(sides, (rides) => {
    const collector = new FieldCollector();
    for (const ride of rides) collector.add(toDecoded(ride));
    return collector.summarize(1_000);
  });
  return compareFields(summaries, { isUnfinished, isLive: false, partitionColumns: new Set() });
}
