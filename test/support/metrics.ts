import assert from "node:assert/strict";
import type { Session } from "../../src/core/contract/system";
import { MetricsHistory } from "../../src/features/overview/metrics-history";
import { NEVER } from "./session";

/** The metrics of a card by their IDs, as if some work had taken one second. A rate is then a count. */
export async function measureMetrics({ overview }: Session, work: () => Promise<unknown> = async () => {}) {
  assert.ok(overview);
  const history = new MetricsHistory();
  history.add(0, await overview.sample(NEVER));
  await work();
  const { metrics } = history.add(1_000, { ...(await overview.sample(NEVER)), uptimeMs: undefined });
  return Object.fromEntries(metrics.map((metric) => [metric.id, metric]));
}
