import assert from "node:assert/strict";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import type { StandaloneObserver } from "../../../src/standalone";
import { tenths, timed } from "../figures";
import type { ObserverCall } from "../processes";
import { alternate, planRounds } from "../rounds";

export interface Lookup {
  /** The options of our search. */
  readonly options: object;
  /** The same rows from the driver. */
  readonly driver: () => Promise<readonly unknown[]>;
}

/** Times lookups in the production build. Each round asks for other values, so that no cache has its result. */
export async function compareLookups(
  { connection, path }: Pick<ObserverCall, "connection" | "path">,
  lookups: Readonly<Record<string, (round: number) => Lookup>>,
  smoke: boolean,
): Promise<object> {
  const { api, close }: StandaloneObserver = require(join(REPOSITORY, "dist", "observer.js")).openObserver({
    profiles: [{ name: "bench", connections: [connection] }],
  });
  const figures: Record<string, object> = {};
  try {
    for (const [name, create] of Object.entries(lookups)) {
      const counts = { ours: [] as number[], driver: [] as number[] };
      const toSide = (found: number[], find: (lookup: Lookup) => Promise<readonly unknown[]>) => async () => {
        const { ms, result } = await timed(() => find(create(found.length)));
        found.push(result.length);
        return { ms };
      };
      const search = async ({ options }: Lookup) => {
        const result = await api.search(`cluster://bench/${connection.system}${path}`, {
          ...options,
          values: true,
          limit: 1_000,
        });
        assert.ok(result.complete, result.why ?? name);
        return result.hits;
      };
      const sides = { ours: toSide(counts.ours, search), driver: toSide(counts.driver, ({ driver }) => driver()) };
      const { ours, driver } = await alternate(sides, planRounds(smoke, 21, 3));
      assert.deepEqual(counts.ours, counts.driver, name);
      figures[name] = { rows: counts.ours[0], ms: ours.ms, driverMs: driver.ms, allowedMs: tenths(2 * driver.ms + 20) };
    }
    return figures;
  } finally {
    await close();
  }
}
