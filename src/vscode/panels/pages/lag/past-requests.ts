import { DEFAULT_PAST_MS, type PastStatus } from "../../../../features/lag/past/story";

/** Decides when a page reads the server's past: for the chosen period, but in production only after a click. */
export class PastRequests {
  private periodMs = DEFAULT_PAST_MS;
  /** The longest period that the button has read. */
  private clickedMs?: number;

  constructor(
    private readonly read: (spanMs: number) => void,
    private readonly isProduction: () => boolean,
  ) {}

  /** Called with each choice of the page, including a restored one. */
  choose(periodMs: number): void {
    if (periodMs > Math.max(this.periodMs, DEFAULT_PAST_MS) && !this.isProduction()) this.read(periodMs);
    this.periodMs = periodMs;
  }

  click(): void {
    this.clickedMs = Math.max(this.periodMs, this.clickedMs ?? 0);
    this.read(this.periodMs);
  }

  /** Whether the button would read more of the period. */
  isOffered({ state }: PastStatus): boolean {
    return state === "onRequest" || (this.isProduction() && this.periodMs > (this.clickedMs ?? this.periodMs));
  }
}
