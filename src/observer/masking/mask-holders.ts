import { shown } from "../../core/bytes";
import type { Connection } from "../../core/contract/system";
import { readLockSettings } from "../../core/input/lock-settings";
import { pseudonym } from "../../core/secrets/pseudonym";
import { listHolders } from "../../features/locks/labels";
import type { Holder, LockStatus } from "../../features/locks/snapshot";
import type { Mask } from "../../features/masking/mask";
import { maskText, readName } from "../../features/masking/mask-value";

/** A longer value is no name. It may have been cut when it was read, and could then no longer be masked. */
const MAX_HOLDER_LENGTH = 180;

export type NameHolder = (holder: Pick<Holder, "id" | "decoded">) => string;

/**
 * What agents see of a lock's holders, waiters and the clients of its findings, by their stored texts. They are masked like other text, and as a
 * whole if the profile masks `holder`, the lock's name, or the field that a custom convention reads.
 */
export async function maskHolders(
  lock: LockStatus,
  clients: readonly string[],
  profileMask: Mask,
  connection: Connection | undefined,
): Promise<ReadonlyMap<string, string>> {
  const { conventions } = readLockSettings(connection?.values ?? {});
  const own = conventions.find(({ pattern }) => lock.convention.id === `own:${pattern}`);
  const ofLock = profileMask.enterListed(readName(lock.name)).withoutPaths();
  const mask = ["holder", own && "holder" in own ? `${own.holder}` : ""].reduce(
    (outer, name) => outer.enter(name),
    ofLock,
  );
  const waiters = lock.waiters === "unknown" ? [] : (lock.waiters.order ?? []);
  const holders: readonly Pick<Holder, "id" | "decoded">[] = [
    ...listHolders(lock),
    ...lock.holders,
    ...lock.masters.flatMap((master) => master.holders),
    ...waiters,
    ...clients.map((id) => ({ id })),
  ];
  const masked = new Map<string, string>();
  for (const { id, decoded = id } of holders)
    if (!masked.has(decoded))
      masked.set(decoded, decoded.length > MAX_HOLDER_LENGTH ? pseudonym(id) : shown(await maskText(decoded, mask)));
  return masked;
}
