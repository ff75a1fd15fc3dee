import type { Address } from "../../core/address";
import { Failure, orFailure } from "../../core/failure";
import { text } from "../../core/text";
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

/** Rejects if an agent would change what a cache is known to evict by reading an item, unless the connection allows it. */
export async function assertMayRead({ observer, frontEnd, address, signal }: Call): Promise<void> {
  if (!frontEnd.isAgent || !address.path.length || observer.allowsTrace(address)) return;
  if ((await observer.evictsByUse(address, signal)) !== true) return;
  throw new Failure({
    code: "forbidden",
    what: text(
      "Reading a value changes what this cache evicts. Only the user can allow that, with the connection's field “{0}”.",
      "allowTrace",
    ),
  });
}
