import type { Failure } from "../../../../../core/failure";
import type { SearchSnapshot } from "../../../../../features/search/running-search";

/** “Notify on Match”: a hidden panel reads on until its first new match, or the failure that ends its search. */
export class MatchNotifier {
  /** See `Choices.notifies`. */
  isOn = false;
  /** The number of live hits when the panel was hidden. Undefined unless it waits for a match. */
  private arrivedBefore: number | undefined;

  constructor(private readonly notify: (failure?: Failure) => void) {}

  wait(places: readonly SearchSnapshot[]): void {
    this.arrivedBefore ??= countArrived(places);
  }

  cancel(): void {
    this.arrivedBefore = undefined;
  }

  /** Notifies at most once after each `wait`. */
  check(places: readonly SearchSnapshot[]): void {
    if (this.arrivedBefore === undefined) return;
    const hasMatch = countArrived(places) > this.arrivedBefore;
    const failure = places.find((place) => place.failure)?.failure;
    if (!hasMatch && !failure) return;
    this.cancel();
    this.notify(hasMatch ? undefined : failure);
  }
}

const countArrived = (places: readonly SearchSnapshot[]): number =>
  places.reduce((sum, { arrived }) => sum + arrived, 0);
