// Sets the time to live of keys whose expiry is still the one that the plan has shown.
import { knownLoss } from "../../../core/edits/edit-plan";
import { Failure } from "../../../core/failure";
import { plural, text } from "../../../core/text";
import { type CheckedDraft, type EditDraft, reviewNames } from "../../kit/edits";
import { gone, wholeKey } from "../../kit/keys/edited-key";
import { describeNewTtl, formatTtlQuestion, type PlannedTtls, ttlSetting } from "../../kit/keys/ttl-setting";
import type { Command } from "../allowed";
import { readTtls } from "../keys/ask-each";
import type { RedisEditContext } from "../keys/edit-context";
import type { KeyTarget } from "../keys/target";
import type { Verdict } from "../transactions/checked-writer";
import { TTL_TOLERANCE_MS } from "../transfer/key-states";
import { keyAt, type RedisEditKind } from "./context";
import {
  type CheckKeys,
  combineTests,
  describeUnmatched,
  type KeyChange,
  mayBeChanged,
  runKeyChange,
  UNTESTED,
} from "./matches/key-change";
import { ttlUndo } from "./undo/expiries";
import { toExpiry } from "./undo/notes";

type Draft = EditDraft<RedisEditContext>;

const OTHER_TTL = new Failure({
  code: "changed",
  what: text("Another client has set the time to live since the plan."),
});

const buildCommand = (key: Buffer, ttl: number | "none"): Command =>
  ttl === "none" ? ["PERSIST", key] : ["PEXPIRE", key, `${ttl}`];

/** Sets the time to live of one or more keys; "none" removes it. @param checkKeys the search that has found them */
export const buildTtlChange = (checkKeys?: CheckKeys): RedisEditKind =>
  ttlSetting<RedisEditContext, KeyTarget>({
    keyAt,
    read: readTtls,
    async draft(context, planned) {
      const isAsPlanned = compareExpiries(planned);
      const { keys, now, ttl } = planned;
      const undo = await ttlUndo.measure(context, keys, now, ttl);
      return { undo, run: buildRun({ keys, ttl, undo, checkKeys, isAsPlanned }) };
    },
  });

type TestExpiries = (context: RedisEditContext, keys: readonly KeyTarget[]) => Promise<readonly (Verdict | Failure)[]>;

function compareExpiries({ keys, now, sentAt }: PlannedTtls<KeyTarget>): TestExpiries {
  const planned = new Map(keys.map((key, at) => [key, now[at]]));
  // An expiry is known only as exactly as the moment at which the server has answered.
  const plannedSlack = Date.now() - sentAt + TTL_TOLERANCE_MS;
  return async (context, tested) => {
    const askedAt = Date.now();
    const ttls = await readTtls(context, tested);
    const slack = plannedSlack + Date.now() - askedAt;
    return tested.map((key, at) => {
      const [before, ttl] = [planned.get(key), ttls[at]];
      if (ttl === -2) return "gone";
      if (before === undefined || ttl === undefined) return "matches";
      const [old, present] = [toExpiry(before, sentAt), toExpiry(ttl, askedAt)];
      const isSame = old === undefined || present === undefined ? before === ttl : Math.abs(old - present) <= slack;
      return isSame ? "matches" : OTHER_TTL;
    });
  };
}

interface TtlRun extends Pick<PlannedTtls<KeyTarget>, "keys" | "ttl">, Pick<Draft, "undo"> {
  readonly checkKeys?: CheckKeys;
  /** It is absent once the user has chosen to overwrite whatever another client sets. */
  readonly isAsPlanned?: TestExpiries;
}

const buildRun =
  (job: TtlRun): Draft["run"] =>
  async (context, progress, copy) => {
    const { keys, ttl, checkKeys, isAsPlanned } = job;
    const check = checkKeys?.(context) ?? UNTESTED;
    const only = keys.length === 1 && !checkKeys ? keys[0] : undefined;
    const change: KeyChange = {
      ...(isAsPlanned ? combineTests(check, (tested) => isAsPlanned(context, tested)) : check),
      watching: checkKeys ? "always" : "unlessBusy",
      commands: [({ key }) => [buildCommand(key, ttl)]],
      // PERSIST returns 0 for a key that has no time to live.
      countsUnaffected: ttl === "none" && !checkKeys,
      describeDone: (changed) => describeNewTtl(only, changed, ttl),
      describeDiffering: describeUnmatched,
      ...(ttl === "none" &&
        checkKeys && {
          describeUnaffected: (amount: number) =>
            plural(amount, "1 key had no time to live, or was gone.", "{0} keys had no time to live, or were gone."),
        }),
    };
    const finish = copy && (await ttlUndo.save(context, keys, ttl, progress, copy));
    const { outcome, results } = await runKeyChange(context, keys, change, progress);
    await finish?.((key) => mayBeChanged(results.get(key)));
    if (only && results.get(only) === "gone") return { ...outcome, done: [], failed: [gone(only.key)] };
    const rest = keys.filter((key) => results.get(key) === OTHER_TTL);
    return rest.length ? { ...outcome, rest: draftAnyway({ ...job, keys: rest, isAsPlanned: undefined }) } : outcome;
  };

function draftAnyway(job: TtlRun): CheckedDraft<RedisEditContext> {
  const { keys, ttl, undo } = job;
  return {
    question: formatTtlQuestion(keys, ttl),
    undo,
    destroys: knownLoss(text("Overwrites the time to live that another client has set.")),
    sideEffects: [],
    writes: [],
    detail: [],
    button: text("Overwrite"),
    review: reviewNames(
      text("Keys to change"),
      keys.map(({ key }) => wholeKey(key)),
    ),
    run: buildRun(job),
  };
}
