import assert from "node:assert/strict";
import { randomInt } from "node:crypto";

const MINUTES = Number(process.env.CLUSTER_OBSERVER_LOSSES_MINUTES || 0);
const SEEDS = process.env.CLUSTER_OBSERVER_LOSSES_SEEDS?.split(",").filter(Boolean).map(Number) ?? [];

/**
 * Declares the tests of a search: one for each fixed or replayed seed, or one that tries new seeds for some minutes.
 * @param trySeed returns the steps of a seed that has broken a promise
 */
export function searchSeeds(
  fixed: readonly number[],
  listSystems: (seed: number) => readonly string[],
  trySeed: (seed: number) => Promise<string | undefined>,
): void {
  for (const seed of MINUTES ? [] : SEEDS.length ? SEEDS : fixed) {
    it(`lose nothing with seed ${seed} (${listSystems(seed).join(", ")})`, async () => {
      const failure = await trySeed(seed);
      if (failure) assert.fail(failure);
    });
  }

  if (MINUTES)
    it(`lose nothing in ${MINUTES} minutes with new seeds`, async function () {
      this.timeout(this.timeout() + MINUTES * 60_000);
      const failures: string[] = [];
      for (let seed = randomInt(1e9), end = Date.now() + MINUTES * 60_000; Date.now() < end; seed++) {
        const failure = await trySeed(seed);
        console.log(failure ?? `Seed ${seed} (${listSystems(seed).join(", ")}) lost nothing.`);
        if (failure) failures.push(failure);
      }
      if (failures.length) assert.fail(`${failures.length} seeds failed.\n\n${failures.join("\n\n")}`);
    });
}
