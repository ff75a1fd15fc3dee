import { type Failure, isFailure } from "../../../core/failure";
import type { Text } from "../../../core/text";
import { aboutKey, type Command, fullName } from "../allowed";
import type { KeyAccess, KeyCommand } from "../client/deployment";
import { isKeyDenied, isLost, Permissions, refusalText } from "../client/refusals";
import { bigIn, numberIn, type Reply, textIn } from "../client/replies";

/** Information about a key. Values that are denied or were not requested are undefined. */
export interface KeySummary {
  /** as returned by TYPE: "string", "hash", …; "none" if the key does not exist */
  readonly type?: string;
  /** milliseconds; -1: never expires */
  readonly ttl?: number;
  /** size in the server's memory in bytes */
  readonly memory?: bigint;
  readonly encoding?: string;
  /** seconds since the last use, or the frequency of use (up to 255) */
  readonly idle?: number;
  readonly frequency?: number;
  /** true if the key is outside the user's ACL patterns */
  readonly denied?: boolean;
  /** why requested values are undefined */
  readonly failures?: ReadonlyMap<KeyProperty, Failure>;
}

export type KeyProperty = Exclude<keyof KeySummary, "denied" | "failures">;

/**
 * The entries that the server measures for a size that is shown. With its default of 5, it overlooks the one large field
 * of a small hash. Measuring all entries of a large collection would block it.
 */
export const MEMORY_SAMPLES = 100;
export const MEASURE_MEMORY: Command = ["MEMORY", "USAGE", "SAMPLES", `${MEMORY_SAMPLES}`];

/** None of these commands counts as a use of the key. */
export const QUESTIONS: Readonly<Record<KeyProperty, Command>> = {
  type: ["TYPE"],
  ttl: ["PTTL"],
  memory: MEASURE_MEMORY,
  encoding: ["OBJECT", "ENCODING"],
  idle: ["OBJECT", "IDLETIME"],
  frequency: ["OBJECT", "FREQ"],
};

export const whyUnknown = (property: KeyProperty, failure: Failure): Text =>
  refusalText(fullName(QUESTIONS[property]), failure);

/** Reads information about keys without using them. */
export class KeySummaries {
  private permissions = new Permissions();

  /** Tries refused commands again, since permissions can change. */
  forgetRefusals(): void {
    this.permissions = new Permissions();
  }

  /** Reads all keys in one batch. If a server does not answer, its keys have the failure in place of a summary. */
  async read(
    access: KeyAccess,
    db: number,
    keys: readonly Buffer[],
    wanted: readonly KeyProperty[],
    signal: AbortSignal,
  ): Promise<readonly (KeySummary | Failure)[]> {
    const { permissions } = this;
    const asked = wanted.filter((name) => permissions.may(name));
    const commands = keys.flatMap((key) =>
      asked.map((name): KeyCommand => ({ key, command: aboutKey(key, QUESTIONS[name]) })),
    );
    const outcomes = await access.batch(db, commands, signal);
    return keys.map((_, row) => {
      const replies = outcomes.slice(row * asked.length, (row + 1) * asked.length);
      const errors = replies.filter(isFailure);
      const unanswered = errors.find(isLost);
      if (unanswered) return unanswered;
      if (errors.length === replies.length && errors.some(isKeyDenied)) return { denied: true };
      let failures: Map<KeyProperty, Failure> | undefined;
      const learn = <T>(name: KeyProperty, read: (reply: Reply) => T) => {
        if (!wanted.includes(name)) return undefined;
        const outcome = asked.includes(name) ? replies[asked.indexOf(name)] : permissions.refusal(name);
        if (isFailure(outcome)) failures = (failures ?? new Map()).set(name, outcome);
        return permissions.learn(name, outcome, read);
      };
      const ttl = learn("ttl", numberIn);
      return {
        type: ttl === -2 ? "none" : learn("type", textIn),
        ttl,
        memory: learn("memory", orNothing(bigIn)),
        encoding: learn("encoding", orNothing(textIn)),
        idle: learn("idle", orNothing(numberIn)),
        frequency: learn("frequency", orNothing(numberIn)),
        failures,
      };
    });
  }
}

/** A key that no longer exists has an answer without a value. */
const orNothing =
  <T>(read: (reply: Reply) => T) =>
  (reply: Reply): T | undefined =>
    reply === null ? undefined : read(reply);
