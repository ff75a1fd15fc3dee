import { encodeUtf8 } from "../../core/bytes";
import type { ScanFilter, ScannedKey } from "../../core/contract/locks";
import { hasLaravelPrefix, isLaravelLockName } from "../../core/frameworks/laravel";
import {
  isLockName,
  mentionsLeader,
  mentionsLockOrLease,
  suggestsElection,
  suggestsLock,
} from "../../core/frameworks/lock-names";
import { globber } from "../../core/names/matcher";
import { binary, type Convention } from "./convention";
import { CONVENTIONS, identifyLock } from "./conventions";
import { isActiveList } from "./conventions/job-locks";
import { OWNER_LENGTH } from "./conventions/laravel";
import { MAX_OBJECT_LENGTH } from "./conventions/plain-lock";

/**
 * Max time to live in milliseconds of a lock that is not named like one. Keys that live longer are sessions and caches.
 */
const MAX_LOCK_TTL_MS = 3_600_000;
const MAX_LENGTHS = { string: 256, hash: 100, sortedSet: 100 };

/** Libraries write 24 characters of base64, or at least 32 others. */
const isTokenLength = (length: number): boolean => length === 24 || length >= 32;

/** Keys that lock libraries keep next to their locks: never a lock of their own. */
const SIDE_ENTRY = /^(?:lock-signal:|redisson_)|:rwlock_timeout:\d+$/;

export const isNamedLikeLock = (name: string): boolean =>
  mentionsLockOrLease(name) || mentionsLeader(name) || isLaravelLockName(name) || identifyLock(name).by.length > 0;

/** Whether a name by itself is a reason to inspect its key. Other locks are only found by inspecting every key. */
export const isPromising = (name: string): boolean =>
  isActiveList(name) ||
  isLaravelLockName(name) ||
  identifyLock(name).by.length > 0 ||
  (mentionsLockOrLease(name) && suggestsLock(name)) ||
  (mentionsLeader(name) && suggestsElection(name));

export const isSideEntry = (name: string): boolean => SIDE_ENTRY.test(name);

/** What earlier rounds of a scan have found out about names. */
interface SeenNames {
  /** whether a lock of this name (binary text) is followed already */
  follows(lock: string, database?: string): boolean;
  readonly passed?: PassedNames;
  readonly conventions: readonly Convention[];
}

/**
 * Chooses what is worth a look in a scan.
 *
 * @param patterns of the profile: what matches one is a lock
 * @param seen absent: every name is looked at
 */
export function scanFilter(patterns: readonly string[], seen?: SeenNames): ScanFilter {
  const globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
  return {
    name(bytes, database) {
      if (seen?.passed?.has(bytes, database)) return "no";
      const name = binary(bytes);
      // A read-write lock of which only a reader's timeout was scanned is found by its own name.
      if (SIDE_ENTRY.test(name)) return "no";
      if (globs.some((matches) => matches(bytes))) return "lock";
      if (seen?.follows(name, database)) return "no";
      const { lock, by } = identifyLock(name, seen?.conventions ?? CONVENTIONS);
      if (lock !== name && seen?.follows(lock, database)) return "no";
      if (by.some(({ id }) => SURE.has(id))) return "lock";
      return "look";
    },
    suggestsLock(bytes) {
      const name = binary(bytes);
      return isPromising(name) || identifyLock(name, seen?.conventions ?? CONVENTIONS).by.length > 0;
    },
    maxTtl(bytes) {
      const name = binary(bytes);
      return isNamedLikeLock(name) || hasLaravelPrefix(name) || isActiveList(name) ? undefined : MAX_LOCK_TTL_MS;
    },
    maxLength({ name, type, ttl }) {
      if (type !== "string" && type !== "hash" && (type !== "sortedSet" || ttl === null)) return undefined;
      const text = binary(name);
      if (type === "string" && isLockName(text)) return MAX_OBJECT_LENGTH;
      if ((ttl !== null && ttl <= MAX_LOCK_TTL_MS) || isNamedLikeLock(text)) return MAX_LENGTHS[type];
      return type === "string" && hasLaravelPrefix(text) ? OWNER_LENGTH : undefined;
    },
    shape(found) {
      const worth = isLockShaped(found);
      if (!worth) seen?.passed?.add(found.name, found.database);
      return worth;
    },
  };
}

function isLockShaped({ name, type, length, ttl }: ScannedKey): boolean {
  const text = binary(name);
  const named = isNamedLikeLock(text);
  switch (type) {
    case "string":
      if (named && isLockName(text)) return length <= MAX_OBJECT_LENGTH;
      if (named && isLaravelLockName(text)) return length <= MAX_LENGTHS.string;
      if (length === OWNER_LENGTH && hasLaravelPrefix(text)) return true;
      if (length < 8 || length > MAX_LENGTHS.string) return false;
      return named || (ttl !== null && ttl <= MAX_LOCK_TTL_MS && isTokenLength(length));
    case "hash":
      return length >= 1 && length <= MAX_LENGTHS.hash && (named || (ttl !== null && ttl <= MAX_LOCK_TTL_MS));
    case "sortedSet":
      // Symfony's locks always expire.
      if (ttl !== null && length <= MAX_LENGTHS.sortedSet && (named || ttl <= MAX_LOCK_TTL_MS)) return true;
      return identifyLock(text).by.length > 0;
    case "set":
      return identifyLock(text).by.length > 0;
    case "list":
      return isActiveList(text);
    case "children":
      return true;
    default:
      return false;
  }
}

/** Conventions whose key names no other software uses. */
const SURE: ReadonlySet<string> = new Set(["redbeat", "sidekiq-unique-jobs", "rueidislock"]);

/** Number of hashes that are kept: four megabytes, however many names there are. */
const SLOTS = 1 << 20;
/** Slots in which a name may be stored. With four, thousands of 500,000 names would displace each other in every round. */
const BUCKET_SIZE = 16;
/** Rounds of a scan after which a name is looked at again: it may hold something else by then. */
const MIN_REMEMBERED_ROUNDS = 32;
/** About how many names one round forgets at most. In a large keyspace, a name is therefore kept for more rounds. */
const MAX_FORGOTTEN = 2_000;
/** The bit of a tag that marks a promising name. */
const PROMISING = 2;

/**
 * Names that a scan has looked at and that are no locks, so that the next round asks only about new ones. A name may be
 * forgotten early, where another takes its slot; it is then looked at once more.
 */
export class PassedNames {
  private readonly tags = new Int32Array(SLOTS);
  /** The first of the slots that were kept longest. */
  private oldest = 0;

  has(name: Uint8Array, database?: string): boolean {
    const [slot, tag] = hashes(name, database);
    return this.findInBucket(slot, tag) !== undefined;
  }

  add(name: Uint8Array, database?: string): void {
    const [slot, tag] = hashes(name, database);
    const target = this.findInBucket(slot, tag) ?? this.findInBucket(slot, 0) ?? slot;
    this.tags[target] = isPromising(binary(name)) ? tag | PROMISING : tag;
  }

  /**
   * Ends a round of the scan, and forgets the part of the names that was kept longest.
   * @param isSparing true: of those, only the promising ones are forgotten
   * @param names The number of names in the round.
   */
  age(isSparing: boolean, names: number): void {
    const size = Math.ceil(SLOTS / Math.max(MIN_REMEMBERED_ROUNDS, names / MAX_FORGOTTEN));
    const part = this.tags.subarray(this.oldest, this.oldest + size);
    if (isSparing) part.set(part.map((tag) => (tag & PROMISING ? 0 : tag)));
    else part.fill(0);
    this.oldest = (this.oldest + part.length) % SLOTS;
  }

  private findInBucket(slot: number, tag: number): number | undefined {
    const first = slot - (slot % BUCKET_SIZE);
    for (let at = first; at < first + BUCKET_SIZE; at++) if (((this.tags[at] ?? 0) & ~PROMISING) === tag) return at;
    return undefined;
  }
}

/** Two independent hashes (FNV-1a and a multiplicative one): together 48 bits, so that no two names are taken for one. */
function hashes(name: Uint8Array, database?: string): readonly [slot: number, tag: number] {
  const seed = database === undefined ? 0 : Math.imul(Number(database) + 1, 0x27d4eb2f);
  let [one, other] = [0x811c9dc5 ^ seed, 0x9e3779b9 ^ seed];
  for (const byte of name) {
    one = Math.imul(one ^ byte, 0x01000193);
    other = Math.imul(other + byte, 0x85ebca6b) ^ (other >>> 15);
  }
  // 0 stands for an empty slot.
  return [(one ^ (one >>> 12)) & (SLOTS - 1), (other | 1) & ~PROMISING];
}
