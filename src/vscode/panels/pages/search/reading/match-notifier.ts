import type { SearchHit } from "../../../../../core/contract/search";
import type { Failure } from "../../../../../core/failure";
import type { SearchSnapshot } from "../../../../../features/search/running-search";

/** A wait that the status bar shows. It ends with its first new match, with a failure, or without either. */
export type EndWait = (outcome?: SearchHit | Failure) => void;

/** “Notify on Match”: a hidden panel reads on until its first new match, or the failure that ends its search. */
export class MatchNotifier {
  /** See `Choices.notifies`. */
  isOn = false;
  /** The number of live hits of each place when the panel was hidden. Undefined unless it waits for a match. */
  private waiting: { readonly arrived: readonly number[]; readonly end: EndWait | undefined } | undefined;

  /** @param onFound Called before a wait ends with a match or a failure. */
  constructor(
    private readonly begin: () => EndWait | undefined,
    private readonly onFound: () => void,
  ) {}

  wait(places: readonly SearchSnapshot[]): void {
    this.waiting ??= { arrived: places.map(({ arrived }) => arrived), end: this.begin() };
  }

  cancel(): void {
    this.waiting?.end?.();
    this.waiting = undefined;
  }

  /** Notifies at most once after each `wait`. */
  check(places: readonly SearchSnapshot[]): void {
    const { waiting } = this;
    if (!waiting) return;
    const outcome =
      places.find(({ arrived }, at) => arrived > (waiting.arrived[at] ?? 0))?.newArrival ??
      places.find(({ failure }) => failure)?.failure;
    if (!outcome) return;
    this.waiting = undefined;
    this.onFound();
    waiting.end?.(outcome);
  }
}
