// The words that libraries and programs put into the names of locks. These quick tests also accept `block` and
// `release`; features/locks/names.ts looks at whole words.

export const mentionsLock = (name: string): boolean => /lock|mutex/i.test(name);

export const mentionsLockOrLease = (name: string): boolean => mentionsLock(name) || /lease/i.test(name);

export const mentionsLeader = (name: string): boolean => /leader/i.test(name);

export const mentionsElection = (name: string): boolean => mentionsLeader(name) || /elect|master/i.test(name);
