// A first look through the public API, and the comparison of its curves with the poller's readings.
import assert from "node:assert/strict";
import type { ApiGroupLag, ApiLag } from "../../../../src/api";
import { openObserver } from "../../../../src/standalone";
import { eventually, TIMEOUT_MS } from "../../../support/eventually";
import { type Cluster, GUEST } from "./cluster";
import { GROUPS, type Group } from "./groups";
import { boundLag, interpolateLag, loadReadings, type Reading } from "./readings";

export interface Look {
  readonly result: ApiLag;
  /** They reach beyond the end of the look. */
  readonly readings: readonly Reading[];
  readonly began: number;
  readonly ended: number;
}

/** Asks a new observer once, with the default limits. */
export async function takeLook(cluster: Cluster, user: "admin" | "guest"): Promise<Look> {
  const kafka =
    user === "guest"
      ? { ...GUEST, brokers: cluster.guestBrokers, password: `\${env:PASSWORD}` }
      : { brokers: cluster.brokers };
  const environment = { PASSWORD: GUEST.password };
  const observer = openObserver({
    profiles: [{ name: "trial", connections: [{ system: "kafka", ...kafka }] }],
    environment,
    timeoutMs: TIMEOUT_MS,
  });
  const began = Date.now();
  const result = await observer.api.lag("cluster://trial/kafka", { since: "1h" }).finally(() => observer.close());
  const ended = Date.now();
  const isPast = (all: Reading[]) => (all.at(-3)?.from ?? 0) > ended;
  const readings = await eventually("later readings", async () => loadReadings(cluster.dir), isPast);
  return { result, readings, began, ended };
}

export const findGroup = ({ result }: Look, id: string): ApiGroupLag =>
  result.groups.find(({ group }) => group === id) ?? assert.fail(`${id} is not listed`);

/** The points of a curve that the poller contradicts. The present sample is read over a period, and so is left out. */
export function listWrongPoints(look: Look, { id, topic }: Group): string[] {
  return (findGroup(look, id).past ?? []).flatMap(({ at, lag }) => {
    if (lag === null || at >= look.began) return [];
    const [low, high] = boundLag(look.readings, id, topic, at);
    return Number(lag) < low || Number(lag) > high ? `${id}: ${lag} at ${at}, not ${low} to ${high}` : [];
  });
}

/** One line for the manual. It is not asserted, since a busy machine makes the producer's rate uneven. */
export function describeErrors(look: Look): string {
  const points = GROUPS.filter(({ topic }) => topic === "steady").flatMap(({ id }) =>
    (findGroup(look, id).past ?? []).flatMap(({ at, lag }) => {
      const polled = lag === null || at >= look.began ? undefined : interpolateLag(look.readings, id, at);
      return polled === undefined ? [] : { lag: Number(lag), error: Math.abs(Number(lag) - polled) };
    }),
  );
  const errors = points.map(({ error }) => error).sort((one, other) => one - other);
  const [median, largest] = [errors[errors.length >> 1], errors.at(-1)].map((error) => error?.toFixed(1));
  const peak = Math.max(...points.map(({ lag }) => lag));
  return `${points.length} points with a lag of up to ${peak}: median error ${median}, largest ${largest} records`;
}
