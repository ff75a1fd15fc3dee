import type { Address } from "../../core/address";
import { getTable, LIST_TAB, type TabTable } from "../../core/contract/place-page";
import type { QueuePage } from "../../core/contract/queues";
import type { Clock } from "../../core/deadline";
import { Monitor } from "../../features/monitor";
import type { SubscribeOptions, Subscription } from "../../features/subscription";
import { followConnection } from "../monitors/feature-service";
import type { Sessions } from "../sessions";

export type QueueSnapshot = { readonly list?: TabTable; readonly page?: QueuePage; readonly takenAt: number };

/** Polls the table of queues, or the page of one. After “Disconnect”, it does not reconnect by itself. */
export function subscribeToQueues(
  sessions: Sessions,
  address: Address,
  isList: boolean,
  options: SubscribeOptions<QueueSnapshot>,
  onDispose: () => void,
  clock?: Clock,
): Subscription<QueueSnapshot> {
  const monitor = new Monitor<QueueSnapshot>({
    read: async (signal) =>
      isList
        ? { list: getTable(await sessions.readPageTab(address, LIST_TAB, signal)), takenAt: Date.now() }
        : { page: await sessions.readQueue(address, signal), takenAt: Date.now() },
    allowLogin: () => sessions.allowLogin(address),
    clock,
  });
  const stop = sessions.findPollStop(address);
  if (stop) monitor.stop(stop);
  const stopListening = sessions.onDidChangeState((connection, closedFrom) => {
    if (connection === sessions.connection(address))
      followConnection(monitor, connection, sessions.state(connection), closedFrom);
  });
  return Object.assign(monitor.subscribe(options), {
    recover: () => monitor.retry(),
    dispose() {
      stopListening();
      monitor.dispose();
      onDispose();
    },
  });
}
