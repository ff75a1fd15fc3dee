import type { Findings } from "../../features/compare/difference";

/** One part of a comparison, such as that of the keys. It reads in steps, so that a comparison can pause. */
export interface PartComparison {
  readonly isDone: boolean;
  /** The number of items that it has read so far. */
  readonly read: number;
  /**
   * Reads on until it is done, or until soon after `endsAt`. It cannot continue after a rejection.
   * @param endsAt A time of `performance.now()`.
   */
  step(endsAt: number, signal: AbortSignal): Promise<void>;
  /** What it has found so far. */
  report(): Findings;
}

export const NO_FINDINGS: Findings = { differences: [], compared: [], gaps: [] };

/** A part that is read in one step. */
export class SingleStep implements PartComparison {
  private findings: Findings | undefined;

  constructor(private readonly compare: (signal: AbortSignal) => Promise<Findings>) {}

  get read(): number {
    return this.findings?.read ?? 0;
  }

  get isDone(): boolean {
    return this.findings !== undefined;
  }

  async step(_endsAt: number, signal: AbortSignal): Promise<void> {
    this.findings = await this.compare(signal);
  }

  report(): Findings {
    return this.findings ?? NO_FINDINGS;
  }
}
