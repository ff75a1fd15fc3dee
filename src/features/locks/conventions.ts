import type { Entry, EntryType, OwnConvention } from "../../core/contract/locks";
import type { Convention, Recognised } from "./convention";
import { bullmq, shedLock, sidekiqUniqueJobs } from "./conventions/job-locks";
import { laravel } from "./conventions/laravel";
import { curatorSemaphore, kazooSemaphore, nodeQueues } from "./conventions/node-queues";
import { ownConvention } from "./conventions/own";
import { casLock } from "./conventions/plain-lock";
import { medallion, medallionReadWrite, rueidislock } from "./conventions/quorum-locks";
import { redissonLock, redissonPermits, redissonReadWrite } from "./conventions/redisson";
import {
  anyRedlock,
  nodeRedlock,
  pythonRedisLock,
  redBeat,
  redisPy,
  redLockNet,
  redsync,
  spring,
  upstash,
} from "./conventions/string-locks";
import { symfony } from "./conventions/symfony";

/** All known conventions, the most certain first: the first one that recognises a lock wins. */
export const CONVENTIONS: readonly Convention[] = [
  redBeat,
  bullmq,
  shedLock,
  sidekiqUniqueJobs,
  rueidislock,
  medallionReadWrite,
  medallion,
  redissonReadWrite,
  redissonLock,
  redissonPermits,
  symfony,
  pythonRedisLock,
  redLockNet,
  redisPy,
  nodeRedlock,
  redsync,
  laravel,
  upstash,
  spring,
  casLock,
  curatorSemaphore,
  kazooSemaphore,
  ...nodeQueues,
];

/** The conventions for a system whose locks consist of such entries. @param types absent: those of Redis */
export const selectConventions = (types: readonly EntryType[] | undefined): readonly Convention[] =>
  CONVENTIONS.filter((by) =>
    by.reads("").entries.every(({ as }) => (types ? as !== "any" && types.includes(as) : as !== "children")),
  );

/** The convention for a string under a name from the profile, whatever the value looks like. */
export const fallback = (masters: number): Convention => (masters > 1 ? anyRedlock : casLock);

export const ownConventions = (settings: readonly OwnConvention[]): readonly (OwnConvention & { by: Convention })[] =>
  settings.map((own) => ({ ...own, by: ownConvention(own) }));

/** Finds the lock that an entry belongs to by its name alone, and the conventions that claim it. */
export function identifyLock(
  name: string,
  conventions: readonly Convention[] = CONVENTIONS,
): { readonly lock: string; readonly by: readonly Convention[] } {
  let lock: string | undefined;
  const by: Convention[] = [];
  for (const convention of conventions) {
    const claimed = convention.parseLockName?.(name);
    lock ??= claimed;
    if (claimed !== undefined && claimed === lock) by.push(convention);
  }
  return { lock: lock ?? name, by };
}

export function recogniseAmong(
  conventions: readonly Convention[],
  name: string,
  entries: ReadonlyMap<string, Entry>,
  good: (by: Convention, recognised: Recognised) => boolean = () => true,
): { readonly by: Convention; readonly recognised: Recognised } | undefined {
  for (const by of conventions) {
    const recognised = by.recognise(name, entriesFor(by, name, entries));
    if (recognised && good(by, recognised)) return { by, recognised };
  }
  return undefined;
}

const NONE: Entry = { type: "none" };

/** The entries in the order that a convention reads them; what was not read is "none". */
export const entriesFor = (by: Convention, name: string, entries: ReadonlyMap<string, Entry>): readonly Entry[] =>
  by.reads(name).entries.map(({ key }) => entries.get(key) ?? NONE);
