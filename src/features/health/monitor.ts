import type { Address } from "../../core/address";
import type { HealthSample } from "../../core/contract/health";
import { systemClock } from "../../core/deadline";
import { isFailure } from "../../core/failure";
import { Monitor, type MonitorParts } from "../monitor";
import { healthAfter, isTransient } from "./failed";
import { judgeHealth } from "./judge";
import type { Health, HealthSnapshot } from "./snapshot";
import { SuddenLoss } from "./sudden-loss";
import { Timeline } from "./timeline";

interface HealthMonitorParts extends Omit<MonitorParts<never>, "read"> {
  readonly connection: Address;
  sample(signal: AbortSignal): Promise<HealthSample>;
}

/** An unreachable cluster is a result here, not a failure: polling does not back off while the user waits for recovery. */
export class HealthMonitor extends Monitor<HealthSnapshot> {
  private timeline = new Timeline();
  private suddenLoss = new SuddenLoss();

  constructor(private readonly own: HealthMonitorParts) {
    super({ ...own, read: (signal) => this.read(signal) });
  }

  override reset(): void {
    this.timeline = new Timeline();
    this.suddenLoss = new SuddenLoss();
    super.reset();
  }

  private async read(signal: AbortSignal): Promise<HealthSnapshot> {
    const { timeline } = this;
    const health = await this.judge(signal);
    return { ...health, connection: this.own.connection, events: timeline.add(health) };
  }

  private async judge(signal: AbortSignal): Promise<Health> {
    const { sample, clock = systemClock } = this.own;
    try {
      return await judgeHealth(this.suddenLoss.check(await sample(signal)), signal);
    } catch (error) {
      if (signal.aborted || !isFailure(error) || !isTransient(error)) throw error;
      return healthAfter(error, clock.now());
    }
  }
}
