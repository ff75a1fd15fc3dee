// Splits a call by key, and lets the conventions say what it did to each.
import { encodeUtf8 } from "../../../core/bytes";
import { groupBy } from "../../../core/collections/group-by";
import type { Call, Words } from "../../../core/contract/lock-feed";
import type { LockSettings, OwnConvention } from "../../../core/contract/locks";
import { isJobData } from "../../../core/frameworks/library-locks";
import { isLockName, mentionsLeader, mentionsLockOrLease, suggestsLock } from "../../../core/frameworks/lock-names";
import { isRateCounter } from "../../../core/frameworks/rate-limiters";
import { globber } from "../../../core/names/matcher";
import { bytesOfBinary, shownToken } from "../convention";
import { CONVENTIONS } from "../conventions";
import { interpretHashScript } from "../conventions/commands/hash-commands";
import { rewriteOwnCommand, toOwnHolder } from "../conventions/commands/own-commands";
import { DELETES, EXPIRES, findCommand, type Step } from "../conventions/commands/step";
import { interpretCommand, interpretStringScript, parseSignal, SETS } from "../conventions/commands/string-commands";
import { parseChannel } from "../conventions/redisson";
import { isSideEntry } from "../scan-filter";

export interface KeyStep {
  readonly key: string;
  /** "unrecorded": it takes a kind of lock that cannot be replayed */
  readonly step: Step | "unrecorded";
  /** the command as one line, without values */
  describe(): string;
}

export const FLUSHES: readonly string[] = ["FLUSHDB", "FLUSHALL", "SWAPDB"];
export const LISTINGS: readonly string[] = ["KEYS", "SCAN"];
const SCRIPTS = ["EVAL", "EVALSHA", "FCALL"];
const SUBSCRIPTIONS = ["SUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "SUNSUBSCRIBE"];
/** These may concern a lock of any name. */
const ALWAYS = new Set([...SCRIPTS, ...FLUSHES, ...LISTINGS, "SETNX", "DELEX", "DELIFEQ"]);
/** These matter only on a key that may be a lock. */
const ON_LOCKS = new Set([
  ...SETS,
  ...DELETES,
  ...EXPIRES.keys(),
  ...["PERSIST", "GET", "GETSET", "MSETNX", "HSETNX", "HSET", "HGET", "HEXISTS", "HDEL"],
]);
const UNRECORDED = CONVENTIONS.filter((by) => by.unrecordedCommand);
/** Max commands of a script that are shown. */
const MAX_SHOWN = 4;

export class CallReader {
  private readonly declared: readonly { matches(name: Uint8Array): boolean; readonly own?: OwnConvention }[];

  constructor(
    { patterns, conventions }: LockSettings,
    private readonly isFollowed: (key: string) => boolean,
  ) {
    this.declared = [
      ...conventions.map((own) => ({ matches: globber(encodeUtf8(own.pattern)), own })),
      ...patterns.map((pattern) => ({ matches: globber(encodeUtf8(pattern)) })),
    ];
  }

  wants(command: string, key: string, hasWord: (word: string) => boolean): boolean {
    if (ALWAYS.has(command)) return true;
    if (command === "BLPOP") return parseSignal(key) !== undefined;
    if (!ON_LOCKS.has(command)) return SUBSCRIPTIONS.includes(command) && parseChannel(key).length > 0;
    return this.isFollowed(key) || (command === "SET" && hasWord("NX")) || this.isNamed(key);
  }

  /** Whether the profile or the name says that a key is a lock. */
  isNamed(key: string): boolean {
    if (this.findDeclared(key)) return true;
    if (!mentionsLockOrLease(key) && !mentionsLeader(key)) return false;
    return suggestsLock(key) && !isSideEntry(key) && !isJobData(key) && !isRateCounter(key, 1);
  }

  read({ at, words, inner = [] }: Call): readonly KeyStep[] {
    const [name = ""] = words;
    const steps = SCRIPTS.includes(name)
      ? this.readScript(words, inner, at)
      : (name === "EXEC" ? inner : [words]).flatMap((command) => this.readCommand(command, at, name === "EXEC"));
    return steps.filter(({ key }) => !isSideEntry(key) && !this.isBookkeeping(key));
  }

  /** Whether a key is a job library's data. BullMQ sets, compares and deletes a deduplication key just like a lock. */
  private isBookkeeping(key: string): boolean {
    return isJobData(key) && !suggestsLock(key) && !this.findDeclared(key);
  }

  private findDeclared(key: string) {
    const bytes = this.declared.length ? bytesOfBinary(key) : undefined;
    return bytes && this.declared.find(({ matches }) => matches(bytes));
  }

  private readCommand(words: Words, at: number, isInTransaction: boolean): readonly KeyStep[] {
    const [name = "", ...rest] = words;
    const toSteps = (keys: Words, step: Step) => keys.map((key) => ({ key, step, describe: () => name }));
    if (SUBSCRIPTIONS.includes(name))
      return toSteps(rest.flatMap(parseChannel), { kind: name.includes("UN") ? "unsubscribe" : "subscribe" });
    if (name === "BLPOP") {
      const locks = rest.flatMap((list) => parseSignal(list) ?? []);
      return toSteps(locks, { kind: "block", ms: Number(rest.at(-1)) * 1_000 || Infinity });
    }
    if (DELETES.includes(name) && rest.length > 1) return toSteps(rest, { kind: "delete", isCleanup: true });
    const [key = ""] = rest;
    const own = this.findDeclared(key)?.own;
    const [command = []] = own ? rewriteOwnCommand(own, words) : [words];
    let step: KeyStep["step"] | undefined = interpretCommand(command, at);
    // After WATCH and GET, the transaction runs only if the lock is still free.
    if (isInTransaction && step?.kind === "overwrite" && !step.ifExists && step.token.isUnique && this.isNamed(key))
      step = { kind: "acquire", token: step.token, ttl: step.ttl ?? Infinity, succeeded: true };
    if (!step && this.isUnrecorded(key, [command], false)) step = "unrecorded";
    return step ? [{ key, step, describe: () => describeCommand(words) }] : [];
  }

  private readScript([name = "", , keyCount, ...rest]: Words, ran: readonly Words[], at: number): readonly KeyStep[] {
    const [keys, given] = [rest.slice(0, Number(keyCount)), rest.slice(Number(keyCount))];
    const all = ran.flatMap(splitByKey);
    return [...groupBy(all, ([, key = ""]) => key)].flatMap(([key, written]) => {
      const own = this.findDeclared(key)?.own;
      const commands = own ? written.flatMap((words) => rewriteOwnCommand(own, words)) : written;
      const args = own ? given.map((word) => toOwnHolder(own, word)) : given;
      const run = { at, keys, args, all, commands, isNamed: this.isNamed(key) };
      const step =
        interpretHashScript(run) ??
        (this.isUnrecorded(key, commands, true) ? "unrecorded" : interpretStringScript(run));
      const describe = () => [name, written.slice(0, MAX_SHOWN).map(describeCommand).join("; ")].join(" → ");
      return step ? [{ key, step, describe }] : [];
    });
  }

  private isUnrecorded(key: string, commands: readonly Words[], isInScript: boolean): boolean {
    if (UNRECORDED.some((by) => findCommand(commands, [by.unrecordedCommand ?? ""]) && by.parseLockName?.(key)))
      return true;
    const takes = findCommand(commands, ["GETSET", "HSETNX", "MSETNX", ...(isInScript ? ["ZADD"] : [])]);
    if (!takes) return false;
    const isNamed = isLockName(key) || (takes[0] === "ZADD" && /semaphore/i.test(key));
    // The keys of a job queue whose name has the word are no locks.
    return this.findDeclared(key) !== undefined || (isNamed && !/^\{?bull/.test(key));
  }
}

function splitByKey(words: Words): readonly Words[] {
  const [name = "", ...rest] = words;
  if (name === "MSETNX" && rest.length === 2) return [["SETNX", ...rest]];
  return DELETES.includes(name) ? rest.map((key) => [name, key]) : [words];
}

/** Shows the key, the options and the time to live, and `…` for every other word. */
function describeCommand([name = "", key = "", ...rest]: Words): string {
  const shown = rest.slice(0, 6).map((word, index) => {
    const isTtl = index ? /^[EP]X(?:AT)?$/i.test(rest[index - 1] ?? "") : EXPIRES.has(name) || name.endsWith("SETEX");
    return (isTtl ? /^\d{1,16}$/ : /^(?:[NXEP]X|[EP]XAT|IFEQ)$/i).test(word) ? word.toUpperCase() : "…";
  });
  return [shownToken(name), shownToken(key), ...shown].join(" ");
}
