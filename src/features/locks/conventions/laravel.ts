// Laravel's cache locks: a string below the prefix of the cache, with a random owner.
import {
  hasLaravelPrefix,
  isLaravelLockName,
  isScheduleClaim,
  isScheduleLock,
  isUniqueJobLock,
} from "../../../core/frameworks/laravel";
import { mentionsLock, suggestsLock } from "../../../core/frameworks/lock-names";
import { verbatim } from "../../../core/text";
import { type Convention, guess, type InterpretedLock, shape } from "../convention";
import { stringLock } from "./string-locks";

export const OWNER_LENGTH = 16;
/** An owner, which phpredis serializes if it is configured to. */
const OWNER = /^(?:s:16:")?([A-Za-z0-9]{16})(?:";)?$/;
/** The cache stores numbers as they are, and serializes strings. */
const CACHED = /^s:|^\d+(?:e\d+)?$/i;
/** What older schedulers store instead of an owner. */
const PHP_TRUE = "b:1;";

const cacheLock = stringLock({
  id: "laravel",
  title: verbatim("Laravel"),
  recognise(value, name) {
    if (isLaravelLockName(name) && (value === PHP_TRUE || OWNER.test(value)))
      return shape("Laravel gives this name to the lock of a job or a scheduled task.");
    if (!OWNER.test(value) || isScheduleClaim(name) || (CACHED.test(value) && !suggestsLock(name))) return undefined;
    if (hasLaravelPrefix(name) || /laravel|_cache_?:/i.test(name))
      return shape("Its name has the prefix of a Laravel cache, and its value is an owner of 16 letters and digits.");
    if (!mentionsLock(name)) return undefined;
    return guess(
      "The value is 16 letters and digits, as written by {0}; other libraries may use the same format.",
      "Laravel",
    );
  },
  parts(value) {
    const owner = OWNER.exec(value)?.[1];
    return owner === undefined ? [] : [{ part: "owner", value: owner }];
  },
});

export const laravel: Convention = {
  ...cacheLock,
  read(name, entries, around): InterpretedLock {
    const reading = cacheLock.read(name, entries, around);
    if (reading.state !== "held") return reading;
    // By default, every unique job that waits in its queue has a lock without a time to live.
    if (isUniqueJobLock(name)) return { ...reading, endless: true, isHeldLong: true };
    return isScheduleLock(name) ? { ...reading, isHeldLong: true, isReusable: reading.token === PHP_TRUE } : reading;
  },
};
