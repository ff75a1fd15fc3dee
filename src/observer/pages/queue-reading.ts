import type { Address } from "../../core/address";
import type { QueueList, QueuePage } from "../../core/contract/queues";
import { Monitor } from "../../features/monitor";
import type { SubscribeOptions, Subscription } from "../../features/subscription";
import { disconnected } from "../monitors/feature-service";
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
  let known = sessions.connection(address);
  let before = known && sessions.state(known).state;
  const stopListening = sessions.onDidChangeState((connection) => {
    if (connection !== sessions.connection(address)) return;
    const { state } = sessions.state(connection);
    // A changed profile also closes the session, but has a new connection.
    const isDisconnected = state === "closed" && before === "connected" && connection === known;
    [known, before] = [connection, state];
    if (isDisconnected) monitor.setDisconnected(disconnected(connection));
    else if (state !== "closed") monitor.setDisconnected(undefined);
  });
  return Object.assign(monitor.subscribe(options), {
    dispose() {
      stopListening();
      monitor.dispose();
      onDispose();
    },
  });
}
