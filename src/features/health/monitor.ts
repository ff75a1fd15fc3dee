import type { Address } from "../../core/address";
import type { HealthSample } from "../../core/contract/health";
import { systemClock } from "../../core/deadline";
import { isFailure } from "../../core/failure";
import { mayEndByItself } from "../../core/polling";
import { Monitor, type MonitorParts } from "../monitor";
import { healthAfter } from "./failed";
import { ForgottenNodes } from "./forgotten-nodes";
import { judgeHealth } from "./judge";
import type { Health, HealthSnapshot } from "./snapshot";
import { SuddenLoss } from "./sudden-loss";
import { Timeline } from "./timeline";

interface HealthMonitorParts extends Omit<MonitorParts<never>, "read"> {
  readonly connection: Address;
  sample(signal: AbortSignal): Promise<HealthSample>;
}

/** Creates the parts that compare a sample with earlier ones. */
const emptyHistory = () => ({
  timeline: new Timeline(),
  suddenLoss: new SuddenLoss(),
  forgotten: new ForgottenNodes(),
});

/**
 * Monitors the health of one connection. An unreachable cluster is a result, not a failure, so that polling does not
 * back off while the user waits for recovery.
 */
export class HealthMonitor extends Monitor<HealthSnapshot> {
  private history = emptyHistory();

  constructor(private readonly own: HealthMonitorParts) {
    super({ ...own, read: (signal) => this.read(signal) });
  }

  override reset(): void {
    this.history = emptyHistory();
    super.reset();
  }

  /** An outage is a snapshot here, and not a failure. */
  override retry(): void {
    if (this.last?.isUnread) this.readAgain();
  }

  private async read(signal: AbortSignal): Promise<HealthSnapshot> {
    const { timeline } = this.history;
    const health = await this.judge(signal);
    return { ...health, connection: this.own.connection, events: timeline.add(health) };
  }

  private async judge(signal: AbortSignal): Promise<Health> {
    const { sample, clock = systemClock } = this.own;
    const { suddenLoss, forgotten } = this.history;
    try {
      const read = forgotten.check(await sample(signal));
      const doubt = suddenLoss.check(read);
      const health = await judgeHealth(doubt ? { ...read, missing: [...read.missing, doubt] } : read, signal);
      // An outage that the cluster itself reports leaves no doubt.
      return health.state === "unavailable" ? { ...health, missing: read.missing } : health;
    } catch (error) {
      if (signal.aborted || !isFailure(error) || !mayEndByItself(error)) throw error;
      return healthAfter(error, clock.now());
    }
  }
}
