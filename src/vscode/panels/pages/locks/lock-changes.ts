import type { Address } from "../../../../core/address";
import { BoundedMap } from "../../../../core/collections/bounded-map";
import { Listeners } from "../../../../core/collections/listeners";
import type { Edit, EditSource } from "../../../../core/contract/edit";
import type { LockStatus } from "../../../../features/locks/snapshot";
import { createLockEdit, type LockChange, type LockEditId } from "../../../../observer/edits/lock-edits";
import { type LockService, lockKey } from "../../../../observer/monitors/lock-service";

/** The number of locks whose last change is kept. */
const MAX_CHANGES = 100;

/** Offers the edits of locks, and keeps the last change of each lock for its details. */
export class LockChanges {
  private readonly changes = new BoundedMap<string, LockChange>(MAX_CHANGES);
  private readonly listeners = new Listeners();
  /** Adds a listener for changes of locks, and returns a function that removes it. */
  readonly onDidChange = this.listeners.add;

  constructor(private readonly service: LockService) {}

  of(connection: Address, id: string): LockChange | undefined {
    return this.changes.get(lockKey(connection, id));
  }

  /** The edits that a lock offers: only safe ones, and only if the profile allows edits. */
  offered(connection: Address, lock: LockStatus): readonly LockEditId[] {
    return this.service.mayEdit(connection) ? (["extend", "release"] as const).filter((id) => lock[id]) : [];
  }

  /** Creates the edit that releases or extends a lock. Pass the lock as it was shown to the user. */
  createEdit(id: LockEditId, connection: Address, lock: LockStatus): { edit: Edit; source: EditSource } {
    const { service } = this;
    return createLockEdit(id, {
      lock,
      access: service.mayEdit(connection) ? "edit" : "observe",
      openSource: (signal) => service.run(connection, signal, async (source) => source),
      onChange: (change) => {
        this.changes.set(lockKey(connection, lock.id), change);
        this.listeners.fire();
        if (change.what === "extend") service.monitor(connection).ignoreExtension(lock.id);
        if (change.results) service.refresh(connection);
      },
    });
  }
}
