import type { EditOutcome, EditStep, Loss } from "../../../core/contract/edit";
import { knownLoss, NO_LOSS } from "../../../core/edits/edit-plan";
import { Failure, isOutcomeUnknown } from "../../../core/failure";
import { count, duration, plural, type Text, text } from "../../../core/text";
import { portion } from "../../../core/wording/quantity";
import { type EditKind, Meter, required, reviewNames, Tally, unsure } from "../edits";
import {
  changedByMany,
  type EditedKey,
  gone,
  type KeyAt,
  type KeyEditContext,
  type KeysDraft,
  selectedKeys,
  shownKey,
  wholeKey,
} from "./edited-key";
import { requireTtl, ttlProblem, ttlText } from "./ttl";

export interface TtlSettingOptions<Context extends KeyEditContext, Key extends EditedKey> {
  readonly keyAt: KeyAt<Key>;
  /**
   * Reads each key's time to live in milliseconds. -1: never expires; -2: no such key; undefined: the server does not
   * report it.
   */
  read(context: Context, keys: readonly Key[]): Promise<readonly (number | undefined)[]>;
  /** Why the server cannot store a time to live of `ttl` milliseconds; undefined if it can. */
  limit?(context: Context, ttl: number): Text | undefined;
  /** The parts of the plan that depend on the system. Its `run` must leave a key alone whose expiry has changed. */
  draft(context: Context, planned: PlannedTtls<Key>): Promise<KeysDraft<Context>>;
}

export interface PlannedTtls<Key> {
  readonly keys: readonly Key[];
  /** What `read` has returned, and when it was called. */
  readonly now: readonly (number | undefined)[];
  readonly sentAt: number;
  /** The new time to live in milliseconds. */
  readonly ttl: number | "none";
}

/** Sets the time to live of one or more keys; "none" removes it. */
export const ttlSetting = <Context extends KeyEditContext, Key extends EditedKey>({
  keyAt,
  read,
  limit,
  draft,
}: TtlSettingOptions<Context, Key>): EditKind<Context> => ({
  async form(context, targets) {
    const chosen = selectedKeys(targets, keyAt);
    const [ttl] = chosen.length === 1 ? await read(context, chosen) : [];
    return [
      {
        name: "ttl",
        type: "text",
        label: text("Time to live"),
        help:
          ttl === undefined
            ? text("90s, 10m, 2h, 7d, or a number of seconds; “none” removes the time to live.")
            : text("Now: {0}. Enter 90s, 10m, 2h, 7d or seconds; “none” removes the time to live.", ttlText(ttl)),
        check: (typed) => ttlProblem(typed, (ms) => limit?.(context, ms)),
      },
    ];
  },

  async draft(context, targets, answers) {
    const ttl = requireTtl(required(answers, "ttl"), (ms) => limit?.(context, ms));
    const chosen = selectedKeys(targets, keyAt);
    const sentAt = Date.now();
    const now = await read(context, chosen);
    const one = chosen.length === 1 ? chosen[0] : undefined;
    if (one && now[0] === -2) throw gone(one.key);
    return {
      ...(await draft(context, { keys: chosen, now, sentAt, ttl })),
      question: formatTtlQuestion(chosen, ttl),
      destroys: expiryLoss(now, ttl),
      sideEffects: one ? [] : describeLongerLives(now, ttl),
      writes: [],
      warnings: one && now[0] !== undefined ? [text("Now: {0}.", ttlText(now[0]))] : [],
      detail: [],
      button: ttl === "none" ? text("Remove Time to Live") : text("Set Time to Live"),
      ...(one
        ? {}
        : {
            review: reviewNames(
              text("Keys to change"),
              chosen.map(({ key }) => wholeKey(key)),
            ),
          }),
    };
  },
});

/**
 * Changes one key after the other.
 * @param write Sets the time to live or removes it. Rejects with a "changed" failure if the key is not as planned.
 */
export async function writeEachTtl<Key extends EditedKey>(
  context: KeyEditContext,
  { keys, ttl }: PlannedTtls<Key>,
  write: (key: Key) => Promise<void>,
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const one = keys.length === 1 ? keys[0] : undefined;
  const tally = new Tally();
  const meter = new Meter(progress, keys.length);
  await tally.each(
    keys,
    context.signal,
    (key) => {
      meter.add(1, () => text("Changing {0}", shownKey(key.key)));
      return write(key);
    },
    (error, { key }) => (one ? unsure(error, shownKey(key)) : named(error, key)),
    (rest) => text("Did not change {0}.", portion(rest.length, keys.length, "keys")),
  );
  tally.change(...changedByMany(context, keys));
  return tally.outcome(tally.succeeded ? [describeNewTtl(one, tally.succeeded, ttl)] : []);
}

/** The loss that a new time to live causes: shortening it is a delayed deletion. */
function expiryLoss(current: readonly (number | undefined)[], ttl: number | "none"): Loss {
  if (ttl === "none") return NO_LOSS;
  const sooner = current.filter((ms) => ms === undefined || ms === -1 || ms > ttl).length;
  if (sooner === 0) return NO_LOSS;
  if (current.length === 1) return knownLoss(text("The server will delete the key in {0}.", duration(ttl)));
  const permanent = current.filter((ms) => ms === -1).length;
  return knownLoss(
    plural(
      current.filter((ms) => ms !== -2).length,
      "The server will delete 1 key in {1}.",
      "The server will delete {0} keys in {1}.",
      duration(ttl),
    ),
    ...(permanent ? [plural(permanent, "1 key has no time to live now.", "{0} keys have no time to live now.")] : []),
  );
}

/** A lock or a one-time code among the keys would outlive its purpose. The plan of one key shows its present time. */
function describeLongerLives(current: readonly (number | undefined)[], ttl: number | "none"): readonly Text[] {
  const longer = current.filter((ms) => ms !== undefined && ms >= 0 && (ttl === "none" || ms < ttl)).length;
  if (longer === 0) return [];
  return [
    plural(
      longer,
      "1 key expires sooner now, and will live longer.",
      "{0} keys expire sooner now, and will live longer.",
    ),
  ];
}

/** Adds the name of the key to a failure, for edits of several keys. */
function named(error: unknown, key: Buffer): Failure {
  const failure = unsure(error, shownKey(key));
  if (isOutcomeUnknown(failure) || failure.code === "changed") return failure;
  const { code, what, why, fix } = failure;
  return new Failure({ code, what: text("Not changed: {0}. {1}", shownKey(key), what), why, fix, cause: error });
}

export function formatTtlQuestion(keys: readonly EditedKey[], ttl: number | "none"): Text {
  const many = keys.length;
  const one = many === 1 ? keys[0] : undefined;
  if (ttl === "none")
    return one
      ? text("Remove the time to live of {0}?", shownKey(one.key))
      : text("Remove the time to live of {0} keys?", count(many));
  return one
    ? text("Set the time to live of {0} to {1}?", shownKey(one.key), duration(ttl))
    : text("Set the time to live of {0} keys to {1}?", count(many), duration(ttl));
}

export function describeNewTtl(one: EditedKey | undefined, done: number, ttl: number | "none"): Text {
  if (ttl === "none")
    return one
      ? text("{0} no longer expires.", shownKey(one.key))
      : plural(done, "1 key no longer expires.", "{0} keys no longer expire.");
  return one
    ? text("{0} will expire in {1}.", shownKey(one.key), duration(ttl))
    : plural(done, "1 key will expire in {1}.", "{0} keys will expire in {1}.", duration(ttl));
}
