import type { PanelId } from "../../features/features";
import type { Monitors } from "../../observer/create-monitors";
import type { FeatureContext } from "./frame/context";
import { MatchWaits } from "./frame/match-waits";
import { Preview } from "./frame/preview";
import { activateCompare } from "./pages/compare/compare";
import { activateDirectory } from "./pages/directory/directory";
import { activateEntries } from "./pages/entries/entries";
import { activateHealth } from "./pages/health/health";
import { activateJobs } from "./pages/jobs/jobs";
import { toPageAddress } from "./pages/jobs/list-page";
import { activateLag } from "./pages/lag/lag";
import { activateListTable } from "./pages/list-table/list-table";
import { activateLocks } from "./pages/locks/locks";
import { activateOverview } from "./pages/overview/overview";
import { activatePending } from "./pages/pending/pending";
import { SET_POSITION } from "./pages/pending/pending-frame";
import { activateQueues } from "./pages/queues/queues";
import { activateSearch } from "./pages/search/search";
import { activateUsage } from "./pages/usage/usage";

/** Adds the panels, commands, tree rows and watches of all features. */
export function activateFeatures(loader: Omit<FeatureContext, "preview">, monitors: Monitors) {
  const preview = new Preview();
  const context = { ...loader, preview };
  context.extension.subscriptions.push(...preview.listen());
  context.addCommands({ keepPanelOpen: () => preview.tab?.keep() });
  const waits = new MatchWaits();
  context.extension.subscriptions.push(waits);
  const search = activateSearch(context, monitors.lag, waits);
  const { lag, showLag } = activateLag(context, monitors.lag, {
    search: search.open,
    showJobs: (...request): void => jobs.show(...request),
    showPending: (...request): void => pending(...request),
    showLock: (connection, id): void => monitored.locks.showRecorded(connection, id),
    setPosition: (connection, group) => context.editor.run(SET_POSITION, [toPageAddress(connection, group)]),
  });
  const jobs = activateJobs({ ...context, service: monitors.lag, showLag });
  const pending = activatePending({ ...context, service: monitors.lag, showLag });
  const monitored = {
    health: activateHealth(context, monitors.health),
    lag,
    jobs,
    pending,
    locks: activateLocks(context, monitors.locks, monitors.lockEvents),
  };
  return {
    ...monitored,
    ...activateOverview(context, monitors, monitored, search.show),
    search,
    usage: activateUsage(context, search.show),
    diskUsage: activateDirectory(context),
    entries: activateEntries(context, waits),
    queues: activateQueues(context, monitors.lag),
    listTable: activateListTable(context),
    compare: activateCompare(context, search.show),
  } satisfies Record<PanelId, unknown>;
}

export type ActiveFeatures = ReturnType<typeof activateFeatures>;
