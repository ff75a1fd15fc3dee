// The steps on a lock that is one string. They follow from what a call did to the key and from the tokens that it
// carries, so a new library needs no new code.
import { hash } from "node:crypto";
import { BoundedMap } from "../../../../core/collections/bounded-map";
import type { Operation, SetOperation } from "../shadow/operations";
import { computeDigest, isSameToken, type Token, toToken } from "../shadow/token";
import { parseSignal } from "./signals";
import { findTtl, type ScriptRun, type Step } from "./step";

/** Max arguments of a script that are compared with the holders' tokens. */
const MAX_TOKENS = 8;
const MAX_SCRIPTS = 1_000;

/** Interprets a command that a client sent itself, or in a transaction. */
export function interpretOperation(operation: Operation | undefined): Step {
  switch (operation?.kind) {
    case "set": {
      const { value: token, ttl = Infinity, condition } = operation;
      if (condition === "absent") return { kind: "acquire", token, ttl };
      if (typeof condition === "object" && isSameToken(condition, token))
        return { kind: "guarded", intent: "renewal", tokens: [token] };
      return { kind: "overwrite", token, ifExists: condition !== undefined };
    }
    case "delete":
      return operation.condition
        ? { kind: "guarded", intent: "release", tokens: [operation.condition] }
        : { kind: "delete", scope: "single" };
    case "expire":
      return { kind: "expire", ttl: operation.ttl };
    case "read":
      return { kind: operation.of === "value" ? "read" : "probe" };
    default:
      return { kind: "other" };
  }
}

/** Interprets scripts by the branch that they took. */
export class StringScripts {
  /** The scripts that have acquired a lock. When one fails, it only reads the key, just as a failed release does. */
  private readonly acquiring = new BoundedMap<number, true>(MAX_SCRIPTS);

  interpret(run: ScriptRun): Step {
    const { operations, all } = run;
    const set = operations.findLast((operation) => operation.kind === "set");
    if (set) return this.interpretSet(run, set);
    // A script that counts is a rate limiter or a semaphore.
    if (operations.some(({ kind }) => kind === "modify") && !operations.some(isDelete)) return { kind: "other" };
    const write = operations.find(isDelete) ?? operations.findLast(({ kind }) => kind !== "read");
    if (!write) return this.interpretLook(run);
    if (operations.some(readsValue) && run.args.length && write.kind !== "unknown")
      return {
        kind: "guarded",
        tokens: listTokens(run),
        intent: isDelete(write) ? "release" : "renewal",
        succeeded: true,
      };
    // python-redis-lock's reset wakes the waiters of each lock before it deletes that.
    const isReset = isDelete(write) && parseSignal(all.at(-2)?.[1] ?? "") !== undefined;
    return isReset ? { kind: "delete", scope: "reset" } : interpretOperation(write);
  }

  /**
   * Notes a run that has read the key and then set it. Some libraries renew in that way, and the first renewal of a
   * hold from before the start looks like an acquisition, so the latest run counts.
   */
  noteSuccess(run: ScriptRun, wasHolder: boolean): void {
    if (!run.operations.some(readsValue)) return;
    if (wasHolder) this.acquiring.delete(identifyScript(run));
    else this.acquiring.set(identifyScript(run), true);
  }

  private interpretSet({ operations, commands, args, isNamed }: ScriptRun, set: SetOperation): Step {
    const token = set.value;
    const renewedFor = findTtl(operations);
    const ttl = renewedFor ?? set.ttl ?? Infinity;
    if (set.condition === "absent")
      return { kind: "acquire", token, ttl, mayRenew: renewedFor !== undefined && operations.some(readsValue) };
    const hasLooked = operations[0] !== set || commands.length > operations.length;
    const isChecked = hasLooked && args.some((word) => computeDigest(word) === token.digest);
    // BullMQ takes a job's lock without a check, with a token from a packed argument.
    const acquires = !set.condition && (isChecked || (isNamed && token.isUnique && ttl < Infinity));
    return acquires ? { kind: "acquire", token, ttl, succeeded: true } : interpretOperation(set);
  }

  /** Interprets a script that has left the key as it was. */
  private interpretLook(run: ScriptRun): Step {
    const { operations, commands, all, args, keys, isNamed } = run;
    const tokens = operations.length ? listTokens(run) : [];
    const [token] = tokens;
    if (!token) return interpretOperation(operations.at(-1));
    const isLast = commands.at(-1)?.[1] === all.at(-1)?.[1];
    // A script for several resources stops at the first one that is taken.
    const isAttempt = operations.some(readsValue)
      ? this.acquiring.size > 0 && this.acquiring.has(identifyScript(run))
      : isLast && all.every(([name]) => name === "EXISTS");
    if (isAttempt) return { kind: "acquire", token, ttl: Infinity, succeeded: false };
    if (!operations.every(readsValue)) return { kind: "other" };
    const packed = isNamed ? args.flatMap(unpackStrings).map(toToken) : [];
    // A renewal passes a time to live, which is BullMQ's last argument.
    const renews = packed.length
      ? isAmount(args.at(-1) ?? "")
      : args.length > 1 && args.some(isAmount) && !keys.some(parseSignal);
    return {
      kind: "guarded",
      tokens: [...tokens, ...packed],
      intent: renews ? "renewal" : "release",
      succeeded: false,
      hasContinued: !isLast && all.at(-1)?.[0] !== "GET",
    };
  }
}

const isDelete = ({ kind }: Operation): boolean => kind === "delete";

const readsValue = (operation: Operation): boolean => operation.kind === "read" && operation.of === "value";

/** One script may do several things, depending on its number of arguments. */
const identifyScript = ({ words: [name, script = ""], args }: ScriptRun): number =>
  computeDigest(
    `${args.length} ${name === "EVAL" ? hash("sha1", Buffer.from(script, "latin1")) : script.toLowerCase()}`,
  );

const listTokens = ({ args }: ScriptRun): readonly Token[] =>
  args
    .slice(0, MAX_TOKENS)
    .sort((one, other) => Number(isAmount(one)) - Number(isAmount(other)) || other.length - one.length)
    .map(toToken);

const isAmount = (word: string): boolean => /^\d{1,9}$/.test(word);

/** The strings of 32 to 255 bytes in a MessagePack map or array, which is how BullMQ passes its tokens. */
function unpackStrings(word: string): readonly string[] {
  if (!/^[\x80-\x9f\xdc-\xdf]/.test(word)) return [];
  return [...word.matchAll(/\xd9([ -\xff])([ -~]{32,255})/g)].map(([, size = "", rest = ""]) =>
    rest.slice(0, size.charCodeAt(0)),
  );
}
