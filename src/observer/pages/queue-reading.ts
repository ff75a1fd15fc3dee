import type { Address } from "../../core/address";
import type { QueueList, QueuePage } from "../../core/contract/queues";
import { Monitor } from "../../features/monitor";
import type { SubscribeOptions, Subscription } from "../../features/subscription";
import { followConnection } from "../monitors/feature-service";
import type { Sessions } from "../sessions";

export type QueueSnapshot = (QueueList | QueuePage) & { readonly takenAt: number };

/** Polls the table of queues, or the page of one. After “Disconnect”, it does not reconnect by itself. */
export function subscribeToQueues(
  sessions: Sessions,
  address: Address,
  options: SubscribeOptions<QueueSnapshot>,
  onDispose: () => void,
): Subscription<QueueSnapshot> {
  const monitor = new Monitor<QueueSnapshot>({
    read: async (signal) => ({ ...(await sessions.readQueues(address, signal)), takenAt: Date.now() }),
  });
  const stopListening = sessions.onDidChangeState((connection, closedFrom) => {
    if (connection === sessions.connection(address))
      followConnection(monitor, connection, sessions.state(connection), closedFrom);
  });
  return Object.assign(monitor.subscribe(options), {
    dispose() {
      stopListening();
      monitor.dispose();
      onDispose();
    },
  });
}
