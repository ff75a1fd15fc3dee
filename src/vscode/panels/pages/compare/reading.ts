// Runs the comparison of one page. It fills in while it reads, and pauses after a while until the user asks for the rest.
import type { Address } from "../../../../core/address";
import { orFailure } from "../../../../core/failure";
import type { Pair } from "../../../../features/compare/difference";
import { PausableScan, type ScanTask } from "../../../../features/pausable-scan";
import type { SubscribeOptions, Subscription } from "../../../../features/subscription";
import { Comparison, type ComparisonResult } from "../../../../observer/compare/comparison";
import type { Subject } from "../../../../observer/compare/subject";
import type { Places } from "./places";

/** @limit Views | Differences on the page of a comparison | {count} */
const MAX_DIFFERENCES = 5_000;
const STEP_MS = 1_000;
const MS_BEFORE_PAUSE = 10_000;

export interface ComparisonSnapshot extends ComparisonResult {
  readonly subjects: Pair<Subject>;
  readonly state: "reading" | "paused" | "done";
  /** True if values were left out, since reading them leaves a trace. */
  readonly asksAboutTrace: boolean;
  readonly takenAt: number;
  readonly reading: {
    /** Continues after the pause. */
    readRest(): void;
    /** Compares again, with the trace allowed. */
    readValues(): void;
  };
}

/** What the user has allowed. It lasts as long as the page. */
interface Consent {
  allowsTrace: boolean;
  readsAll: boolean;
}

class ComparisonTask implements ScanTask<ComparisonSnapshot> {
  private readonly stopping = new AbortController();
  private prepared: { readonly subjects: Pair<Subject>; readonly comparison: Comparison } | undefined;
  private step: Promise<void> | undefined;
  private snapshot: ComparisonSnapshot | undefined;
  private spentMs = 0;

  constructor(
    private readonly places: Places,
    private readonly addresses: Pair<Address>,
    private readonly consent: Consent,
    private readonly reading: ComparisonSnapshot["reading"],
  ) {}

  get isDone(): boolean {
    return this.state !== "reading";
  }

  private get state(): ComparisonSnapshot["state"] {
    if (this.prepared?.comparison.isDone) return "done";
    return this.spentMs >= MS_BEFORE_PAUSE && !this.consent.readsAll ? "paused" : "reading";
  }

  /** A hidden page lets its step end, since an aborted step could not be continued. A failed one starts over. */
  async run(signal: AbortSignal, onProgress: () => void): Promise<void> {
    while (!this.isDone && !signal.aborted) {
      this.step ??= this.takeStep().finally(() => {
        this.step = undefined;
      });
      await this.step;
      if (!signal.aborted) onProgress();
    }
  }

  private async takeStep(): Promise<void> {
    const { signal } = this.stopping;
    const startedAt = performance.now();
    const { subjects, comparison } = this.prepared ?? (await this.prepare(signal));
    this.prepared = undefined;
    await comparison.step(startedAt + STEP_MS, signal);
    this.prepared = { subjects, comparison };
    this.spentMs += performance.now() - startedAt;
    const asksAboutTrace = comparison.refused.length > 0;
    const { state, reading } = this;
    this.snapshot = { ...comparison.report(), subjects, state, asksAboutTrace, takenAt: Date.now(), reading };
  }

  private async prepare(signal: AbortSignal) {
    this.spentMs = 0;
    const subjects = await this.places.findSubjects(this.addresses, signal);
    const allowTrace = async ({ observer, address }: Subject) =>
      this.consent.allowsTrace ||
      observer.allowsTrace(address) ||
      (await observer.isTraceHarmless(address, signal).catch(orFailure(signal))) === true;
    return { subjects, comparison: await Comparison.prepare(subjects, { limit: MAX_DIFFERENCES, allowTrace }, signal) };
  }

  takeSnapshot(): ComparisonSnapshot | undefined {
    const { snapshot, consent } = this;
    return snapshot && { ...snapshot, ...(snapshot.state === "paused" && consent.readsAll && { state: "reading" }) };
  }

  stop(): void {
    this.stopping.abort();
  }
}

export function openComparison(
  places: Places,
  addresses: Pair<Address>,
  listener: SubscribeOptions<ComparisonSnapshot>["listener"],
): Subscription<ComparisonSnapshot> {
  const consent: Consent = { allowsTrace: false, readsAll: false };
  const actions: ComparisonSnapshot["reading"] = {
    readRest() {
      consent.readsAll = true;
      scan.refresh();
    },
    readValues() {
      consent.allowsTrace = true;
      refresh();
    },
  };
  let task = new ComparisonTask(places, addresses, consent, actions);
  const scan = new PausableScan({ createTask: () => task, listener, updateIntervalMs: 0 });

  function refresh(): void {
    task.stop();
    task = new ComparisonTask(places, addresses, consent, actions);
    scan.refresh();
  }

  return {
    get state() {
      return scan.state;
    },
    set: (options) => scan.set(options),
    setVisibleRows: () => {},
    read: () => scan.read(),
    refresh,
    dispose() {
      scan.dispose();
      task.stop();
    },
  };
}
