import type { Address } from "../../core/address";
import { orFailure } from "../../core/failure";
import type { Call } from "./call";

/** Whether a call may leave a trace. Where that changes what a cache evicts, an agent cannot allow it by itself. */
export async function decideTrace<Link>(
  { observer, frontEnd, signal }: Pick<Call<Link>, "observer" | "frontEnd" | "signal">,
  place: Address,
  option: boolean | undefined,
): Promise<boolean> {
  if (!option || !frontEnd.isAgent || observer.allowsTrace(place)) return observer.decideTrace(place, option);
  // The read itself reports a server that does not respond.
  const evicts = await observer.evictsByUse(place, signal).catch(orFailure(signal));
  return observer.decideTrace(place, evicts === false ? option : undefined);
}
