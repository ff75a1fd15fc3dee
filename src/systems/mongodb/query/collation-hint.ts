import type { Address } from "../../../core/address";
import type { SearchFilter } from "../../../core/contract/search";
import { orUnknown } from "../../../core/failure";
import { text } from "../../../core/text";
import { valueAt } from "../bson/elements";
import type { Queries } from "../client/queries";
import { fullName, isCollection, parseTarget } from "../tree/target";

/** Adds a hint if the searched collection compares text differently from a condition, which is the same in all systems. */
export async function noteCollation(
  queries: Queries,
  address: Address,
  filter: SearchFilter,
  signal: AbortSignal,
): Promise<void> {
  const target = filter.remarkOnText && parseTarget(address);
  if (!isCollection(target)) return;
  const definition = await queries.definition(target, signal).catch(orUnknown);
  if (valueAt(definition, "options", "collation"))
    filter.remarkOnText?.(
      text("Conditions and counts ignore the collation of {0}. To apply it, use a MongoDB query.", fullName(target)),
    );
}
