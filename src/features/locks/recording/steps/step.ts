// What a call tries to do with a lock. The shadow says what became of it, unless the branch of a script shows that.
import type { Words } from "../../../../core/contract/lock-feed";
import type { Operation } from "../shadow/operations";
import type { Token } from "../shadow/token";

export type Intent = "release" | "renewal";

/** Each `ttl` is in milliseconds, and infinite if none was set. */
export type Step =
  | AcquireStep
  | GuardedStep
  | DeleteStep
  | OverwriteStep
  /** A new time to live that compares no token. */
  | { readonly kind: "expire"; readonly ttl: number }
  /** A thread asks whether it has the lock. */
  | { readonly kind: "ask"; readonly token: Token }
  /** "read" gets the value, and "probe" only whether the key exists. "other" concerns only the shadow. */
  | { readonly kind: "read" | "probe" | "other" | "subscribe" | "unsubscribe" }
  /** The client waits for a signal instead of retrying. */
  | { readonly kind: "block"; readonly ms: number };

export interface AcquireStep {
  readonly kind: "acquire";
  readonly token: Token;
  readonly ttl: number;
  /** Absent if only the response would tell, as for `SET NX`. */
  readonly succeeded?: boolean;
  /** True if others may hold the lock too, as readers do. */
  readonly isShared?: boolean;
  /** True if the same script renews the lock for its holder. */
  readonly mayRenew?: boolean;
  /** True if a worker that fails sleeps on a channel that it never leaves. */
  readonly sleeps?: boolean;
}

/** A call that compares a token with the lock: a release, a renewal, or a check before other work. */
export interface GuardedStep {
  readonly kind: "guarded";
  readonly intent: Intent;
  /** The arguments that may be the token, the most likely first. */
  readonly tokens: readonly Token[];
  /** Whether it has changed the lock. Absent if only the response would tell, as for `DELEX`. */
  readonly succeeded?: boolean;
  /** True if the script went on to other keys after the comparison. */
  readonly hasContinued?: boolean;
}

/** A deletion that compares no token. */
export interface DeleteStep {
  readonly kind: "delete";
  /** "single" may be a release, and "reset" is a library's forced one. The others remove many keys. */
  readonly scope: "single" | "reset" | "cleanup" | "flush";
}

/** A write that does not require the key to be free. */
export interface OverwriteStep {
  readonly kind: "overwrite";
  readonly token: Token;
  readonly ifExists: boolean;
}

/** One run of a script, as it concerns one key. */
export interface ScriptRun {
  /** The call, with the script's source, hash or name. */
  readonly words: Words;
  readonly keys: Words;
  readonly args: Words;
  /** All commands that it ran. */
  readonly all: readonly Words[];
  /** Those on this key, and what they do to it. */
  readonly commands: readonly Words[];
  readonly operations: readonly Operation[];
  /** True if the key's name or the profile says that it is a lock. */
  readonly isNamed: boolean;
}

export const findCommand = (commands: readonly Words[], names: readonly string[]): Words | undefined =>
  commands.find(([name = ""]) => names.includes(name));

/** The time to live that the last `EXPIRE` of any kind gives. */
export const findTtl = (operations: readonly Operation[]): number | undefined =>
  operations.findLast((operation) => operation.kind === "expire")?.ttl;
