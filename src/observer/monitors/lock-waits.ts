// Tells Consumer Lag which containers wait for a lock, as far as a running recording sees it.
import type { Address } from "../../core/address";
import { shown } from "../../core/bytes";
import type { LockWait } from "../../features/lag/programs/container-facts";
import { listAwaited } from "../../features/locks/recorded-waiters";
import type { LockRecordings, RecordingState } from "./lock-recordings";

export const listLockWaits = (recordings: LockRecordings): readonly LockWait[] =>
  recordings.listRunning().flatMap((connection) => {
    const state = recordings.current(connection);
    return state ? listOwnWaits(connection, state) : [];
  });

function listOwnWaits(connection: Address, { recording, clients }: RecordingState): readonly LockWait[] {
  return listAwaited(recording).flatMap((row) => {
    const { id, name, longWaits = [] } = row;
    const holder = clients.findHolder(row)?.program.container;
    return longWaits.flatMap(({ client }) => {
      const waiter = clients.find(client)?.program.container;
      return waiter ? { waiter, holder, connection, lock: { id, name: shown(name) } } : [];
    });
  });
}
