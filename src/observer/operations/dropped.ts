import type { ApiPage } from "../../api";
import { explainDropped } from "../../connections/profile";
import type { Address } from "../../core/address";
import type { Observer } from "../observer";
import { profilePlaces } from "../search/profile-places";
import type { Call } from "./call";

/** Rejects an address for which invalid settings have left no connection, with their problem. */
export function assertNotDropped(observer: Observer, address: Address): void {
  const exists = address.connection
    ? observer.connection(address)
    : observer.profiles.byId(address.profile)?.connections.length;
  const failure = !exists && explainDropped(observer.profiles.dropped, address);
  if (failure) throw failure;
}

/** A result about all connections of a profile is partial if invalid settings have dropped one of them. */
export function addDroppedGaps<Result>(
  result: Result,
  { observer, address, render }: Pick<Call, "observer" | "address" | "render">,
): Result {
  const { profile, connection } = address;
  const dropped = connection ? [] : observer.profiles.dropped.filter((one) => one.profile === profile);
  if (!dropped.length || profilePlaces(observer, profile).named.length) return result;
  // Every operation that takes a profile has these members.
  const { coverage, why } = result as Pick<ApiPage, "coverage" | "why">;
  const reasons = dropped.map((one) => render(one.why));
  return {
    ...result,
    complete: false,
    coverage: {
      ...coverage,
      gaps: [...coverage.gaps, ...reasons.map((reason) => ({ why: reason, resumable: false, state: "final" }))],
    },
    why: [why ?? [], reasons].flat().join("\n"),
  };
}
