// The lists and channels on which the workers of some libraries sleep until a lock is released.

/** python-redis-lock's waiters block on this list, which its release pushes to. */
const SIGNAL = "lock-signal:";
/** Spring's `RedisLockRegistry` has one channel for all its locks, which are named `REGISTRY:name`. */
const REGISTRY_CHANNEL = "-channel";

/** The lock whose waiters block on this list. */
export const parseSignal = (list: string): string | undefined =>
  list.startsWith(SIGNAL) ? `lock:${list.slice(SIGNAL.length)}` : undefined;

/** The prefix of the locks whose waiters may sleep on this channel. */
export const parseRegistryChannel = (channel: string): string | undefined =>
  channel.endsWith(REGISTRY_CHANNEL) ? `${channel.slice(0, -REGISTRY_CHANNEL.length)}:` : undefined;
