import type { FeatureId } from "../../core/contract/system";
import type { FeatureContext } from "./context";
import { activateDiskUsage } from "./disk-usage/disk-usage";
import { activateEntries } from "./entries/entries";
import { activateHealth } from "./health/health";
import { activateLag } from "./lag/lag";
import { activateLocks } from "./locks/locks";
import { activateSearch } from "./search/search";
import { activateUsage } from "./usage/usage";

/** The entry point of the features' bundle. Each feature returns what it adds to the extension API. */
export function activateFeatures(context: FeatureContext) {
  const search = activateSearch(context);
  return {
    health: activateHealth(context),
    lag: activateLag(context, search.open),
    locks: activateLocks(context),
    search,
    usage: activateUsage(context),
    diskUsage: activateDiskUsage(context),
    entries: activateEntries(context),
  } satisfies Record<FeatureId, unknown>;
}

export type ActiveFeatures = ReturnType<typeof activateFeatures>;
