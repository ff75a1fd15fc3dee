import type { SessionPool } from "../../connections/session-pool";
import { text } from "../../core/text";
import type { MetricsSnapshot } from "../../features/overview/metrics-history";
import { MetricsMonitor } from "../../features/overview/monitor";
import { FeatureService } from "./feature-service";

/** The metrics of each connection. */
export class MetricsService extends FeatureService<"overview", MetricsSnapshot, MetricsMonitor> {
  constructor(pool: SessionPool, report: (error: unknown) => void) {
    super({
      feature: "overview",
      pool,
      monitor: ({ run, ...parts }) =>
        new MetricsMonitor({ ...parts, sample: (signal) => run(signal, (source, inner) => source.sample(inner)) }),
      unsupported: (name) => text("{0} does not report metrics.", name),
      report,
    });
  }
}
