import type { Holder } from "../../../../dev/servers/locks/holder";
import {
  type Deployment,
  startNode,
  startRedisPy,
  startRedisson,
  startRedsync,
} from "../../../../dev/servers/locks/workers/program";
import type { HoldRule } from "../../../../src/features/locks/recording/snapshot";

/**
 * - compares: a release leaves another holder's lock alone
 * - extends: the holder can renew its lock
 * - extendsLate: it also sends a renewal after the expiry, which node-redlock refuses by itself
 * - threads: the token names a thread, so the lock is reentrant
 * - default: it can hold a lock for as long as it likes, without a time to live or with a watchdog
 */
export type Trait = "compares" | "extends" | "extendsLate" | "threads" | "default";

export interface Library {
  /** Part of the names of locks and clients. It must neither suggest a lock nor look like an ID. */
  readonly id: string;
  readonly title: string;
  readonly traits: readonly Trait[];
  /** A rule that every use of it breaks. */
  readonly flaw?: HoldRule;
  start(deployment: Deployment): Promise<Holder>;
}

export const REDIS_PY: Library = {
  id: "python",
  title: "redis-py",
  traits: ["compares", "extends", "extendsLate", "default"],
  start: startRedisPy,
};
export const REDISSON: Library = {
  id: "java",
  title: "Redisson",
  traits: ["compares", "threads", "default"],
  start: startRedisson,
};
export const REDSYNC: Library = {
  id: "go",
  title: "redsync",
  traits: ["compares", "extends", "extendsLate"],
  start: startRedsync,
};
export const NODE_REDLOCK: Library = {
  id: "node",
  title: "node-redlock",
  traits: ["compares", "extends"],
  start: (deployment) => startNode("redlock", deployment),
};
export const HANDWRITTEN: readonly Library[] = [
  {
    id: "script",
    title: "SET NX with a script",
    traits: ["compares", "extends", "extendsLate"],
    start: (deployment) => startNode("script", deployment),
  },
  {
    id: "del",
    title: "SET NX with DEL",
    traits: ["extends", "extendsLate"],
    start: (deployment) => startNode("del", deployment),
  },
  {
    id: "setnx",
    title: "SETNX with PEXPIRE and DEL",
    flaw: "lock-unsafe",
    traits: ["extends", "extendsLate"],
    start: (deployment) => startNode("setnx", deployment),
  },
];
