import { clip, shown } from "../../core/bytes";
import type { ActionResult, ExtendPlan, Guard, ReleasePlan, WakeSignal } from "../../core/contract/lock-actions";
import { duration, type Text, text, verbatim } from "../../core/text";
import { masterName } from "./labels";

/** The related keys that a release deletes, if there are any. */
export const describeRemoved = ({ remove }: ReleasePlan): readonly Text[] =>
  remove.length ? [text("If the lock is deleted, these are deleted as well: {0}.", listNames(remove))] : [];

/** What releasing will do on each master, and for waiting clients. */
export function releaseSteps({ at, wake, database }: ReleasePlan): readonly Text[] {
  return [
    ...at.map(({ master, guard }) =>
      text(
        "{0}: deletes {1} if it still holds exactly {2}.",
        masterName(master, { database }),
        keyText(guard),
        contentText(guard),
      ),
    ),
    ...wake.map(wakeStep),
  ];
}

export const extendSteps = ({ at, database }: ExtendPlan, ttl: number): readonly Text[] =>
  at.map(({ master, guard }) =>
    text(
      "{0}: sets the time to live of {1} to {2} if it still holds exactly {3}.",
      masterName(master, { database }),
      keyText(guard),
      duration(ttl),
      contentText(guard),
    ),
  );

/** What an extension changes besides the lock, and where it changes nothing. */
export function describeExtensionEffects({ at, also }: ExtendPlan): readonly Text[] {
  return [
    ...(also.length ? [text("If the lock is extended, these are extended as well: {0}.", listNames(also))] : []),
    ...(at.length > 1 ? [text("Masters on which it has more time left, or never expires, are unchanged.")] : []),
  ];
}

const wakeStep = (wake: WakeSignal): Text =>
  wake.how === "publish"
    ? text("Waiters are notified: {0} is published on {1}.", bytesText(wake.message), bytesText(wake.channel))
    : text("Waiters are notified: one item is pushed to {0}.", bytesText(wake.key));

const keyText = ({ key }: Guard): Text => bytesText(key);

const contentText = (guard: Guard): Text =>
  guard.as === "string"
    ? bytesText(guard.value)
    : verbatim(guard.fields.map(([field, value]) => `${clipped(field)} = ${clipped(value)}`).join(", "));

const listNames = (names: readonly Uint8Array[]): Text => verbatim(names.map(clipped).join(", "));

/** The maximum number of characters of a name or value in a dialog. */
const MAX_CHARACTERS = 80;

const bytesText = (bytes: Uint8Array): Text => verbatim(clipped(bytes));

const clipped = (bytes: Uint8Array): string => clip(shown(bytes), MAX_CHARACTERS);

/** What a master's result means. */
export const explainResult = ({ result, why }: ActionResult): Text => why ?? EXPLANATIONS[result];

const EXPLANATIONS: Readonly<Record<ActionResult["result"], Text>> = {
  done: text("It still matched what was shown, and was changed atomically."),
  changed: text("It is no longer the lock that was shown. Nothing was changed."),
  gone: text("It no longer exists. Nothing was changed."),
  shorter: text("It has more time left than that. Nothing was changed."),
  noTtl: text("It never expires. Nothing was changed."),
  failed: text("It is not known whether this was done."),
  unconfirmed: text("It is not known whether this was done."),
};
