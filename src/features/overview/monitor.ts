import type { MetricsSample } from "../../core/contract/overview";
import { systemClock } from "../../core/deadline";
import { Monitor, type MonitorParts } from "../monitor";
import { MetricsHistory, type MetricsSnapshot } from "./metrics-history";

interface MetricsMonitorParts extends Omit<MonitorParts<never>, "read"> {
  sample(signal: AbortSignal): Promise<MetricsSample>;
}

/** A longer time between two samples is a break in the charts, unless it is the interval. */
const MAX_GAP_MS = 60_000;

/** Polls the metrics of one connection, and keeps their history. */
export class MetricsMonitor extends Monitor<MetricsSnapshot> {
  private history = new MetricsHistory();

  constructor(private readonly own: MetricsMonitorParts) {
    super({ ...own, read: (signal) => this.read(signal) });
  }

  override reset(): void {
    this.history = new MetricsHistory();
    super.reset();
  }

  /** Draws a break, since the connection was lost. */
  interrupt(): void {
    this.history.interrupt();
  }

  private async read(signal: AbortSignal): Promise<MetricsSnapshot> {
    const { history, last } = this;
    const { clock = systemClock } = this.own;
    const sample = await this.own.sample(signal).catch((error: unknown) => {
      if (!signal.aborted) history.interrupt();
      throw error;
    });
    if (last && clock.now() - last.takenAt > MAX_GAP_MS + (this.interval() ?? 0)) history.interrupt();
    return history.add(clock.now(), sample);
  }
}
