import type { Address } from "../../core/address";
import type { Edit, EditInput, EditOutcome, EditSource } from "../../core/contract/edit";
import type { ActionResult, LockActions } from "../../core/contract/lock-actions";
import type { LockSource } from "../../core/contract/locks";
import type { Access } from "../../core/contract/system";
import { knownLoss, NO_LOSS } from "../../core/edits/edit-plan";
import { noUndo } from "../../core/edits/undo";
import { Failure, isFailure } from "../../core/failure";
import { parseDuration } from "../../core/input/duration";
import { count, duration, joinWithComma, type Text, text, verbatim } from "../../core/text";
import { DAY_MS } from "../../core/time-units";
import { holderText, listHolders, lockName, masterName } from "../../features/locks/labels";
import {
  describeExtensionEffects,
  describeRemoved,
  explainResult,
  extendSteps,
  releaseSteps,
} from "../../features/locks/plan-steps";
import type { LockStatus } from "../../features/locks/snapshot";
import { type EditDraft, type EditKind, editSource, required, unusable } from "../../systems/kit/edits";

export const LOCK_EDIT_IDS = ["release", "extend"] as const;

export type LockEditId = (typeof LOCK_EDIT_IDS)[number];

/** A release or an extension, with the result of each master. */
export interface LockChange {
  readonly what: LockEditId;
  /** When the change began, in milliseconds since 1970. */
  readonly at: number;
  /** The result of each master, in the order of the plan. It is absent while the change is in progress. */
  readonly results?: readonly ActionResult[];
}

/** The lock to change, and its connection. */
export interface EditedLock {
  /** The lock as it was shown to the user. Each master compares with this state, not with a newer sample. */
  readonly lock: LockStatus;
  readonly access: Access;
  openSource(signal: AbortSignal): Promise<LockSource>;
  /** Receives the change when it begins, and again with its results. */
  onChange(change: LockChange): void;
}

interface Context extends EditedLock {
  readonly signal: AbortSignal;
}

/** An edit of one lock, and its source. A session's `edits` cannot plan it, since only the monitor recognizes locks. */
export function createLockEdit(id: LockEditId, edited: EditedLock): { edit: Edit; source: EditSource } {
  const name = nameText(edited.lock);
  const title = id === "release" ? text("Release {0}", name) : text("Extend {0}", name);
  const edit: Edit = { id, title, on: [], group: id === "release" ? "remove" : "change" };
  const source = editSource<Context>({
    system: "Redis",
    access: edited.access,
    edits: [edit],
    kinds: { release, extend },
    withContext: (_use, signal, run) => run({ ...edited, signal }),
  });
  return { edit, source };
}

const release: EditKind<Context> = {
  form: async () => [],

  async draft(context) {
    const { lock } = context;
    const plan = lock.release;
    if (!plan) throw notAtomic(lock);
    return {
      question: text("Release {0}?", nameText(lock)),
      undo: noUndo(text("Another client can then acquire it.")),
      destroys: knownLoss(
        text("Deletes the lock of {0}, unless it has changed hands.", formatHolders(lock)),
        ...describeRemoved(plan),
      ),
      warnings: [text("The holder is not told. If it is still working, two clients can work at once.")],
      sideEffects: [],
      writes: [],
      detail: releaseSteps(plan),
      button: text("Release"),
      run: await prepareChange(context, "release", (actions, signal) => actions.release(plan, signal)),
    };
  },
};

const extend: EditKind<Context> = {
  async form({ lock }) {
    if (!lock.extend) throw notAtomic(lock);
    return [extensionInput(lock, lock.extend.ttl)];
  },

  async draft(context, _targets, answers) {
    const { lock } = context;
    const plan = lock.extend;
    if (!plan) throw notAtomic(lock);
    const typed = required(answers, "ttl");
    const ttl = parseExtension(typed, lock);
    if (typeof ttl !== "number") throw unusable(typed, ttl);
    return {
      question: text("Extend {0} to {1} from now?", nameText(lock), duration(ttl)),
      summary: text("{0} keeps it until then, unless it is released or renewed earlier.", formatHolders(lock)),
      destroys: NO_LOSS,
      sideEffects: describeExtensionEffects(plan),
      writes: [],
      detail: extendSteps(plan, ttl),
      button: text("Extend"),
      run: await prepareChange(context, "extend", (actions, signal) => actions.extend({ ...plan, ttl }, signal)),
    };
  },
};

/** Builds the input for the new time to live, with a default of `suggested` milliseconds. */
const extensionInput = (lock: LockStatus, suggested: number): EditInput => ({
  name: "ttl",
  type: "text",
  label: text("Time to live"),
  help: text("90s, 10m, 2h, 7d, or a number of seconds."),
  fallback: suggested % 1_000 === 0 ? `${suggested / 1_000}s` : `${Math.ceil(suggested)}ms`,
  check(typed) {
    const ttl = parseExtension(typed, lock);
    return typeof ttl === "number" ? undefined : ttl;
  },
});

/** The longest extension. A longer one is probably a typing error. */
const MAX_EXTENSION_MS = 30 * DAY_MS;

/** The new time to live in milliseconds, or why the lock cannot get it. */
function parseExtension(typed: string, { expiresAt = 0 }: LockStatus): number | Text {
  const ttl = parseDuration(typed);
  if (typeof ttl !== "number") return ttl;
  if (ttl > MAX_EXTENSION_MS) return text("A lock can be extended to at most {0}.", duration(MAX_EXTENSION_MS));
  const left = Math.max(0, expiresAt - Date.now());
  return ttl > left ? ttl : text("It already has {0} left, and a lock is never shortened.", duration(left));
}

/** Returns the `run` of a draft. It uses the session that was open during planning, so it cannot reach another server. */
async function prepareChange(
  { lock, openSource, signal: planning }: Context,
  what: LockEditId,
  send: (actions: LockActions, signal: AbortSignal) => Promise<readonly ActionResult[]>,
): Promise<EditDraft<Context>["run"]> {
  const source = await openSource(planning);
  const { actions } = source;
  if (!actions) throw notAtomic(lock);
  return async ({ onChange, signal }) => {
    const at = Date.now();
    onChange({ what, at });
    try {
      const results = (await send(actions, signal)).map((result) => ({
        ...result,
        master: masterName(result.master, lock),
      }));
      onChange({ what, at, results });
      return buildOutcome(what, lock, results, source.address(lock.name, lock.database));
    } catch (error) {
      const why = isFailure(error) ? error.what : undefined;
      const results = lock[what]?.at.map(
        ({ master }): ActionResult => ({ master: masterName(master, lock), result: "unconfirmed", why }),
      );
      onChange({ what, at, results });
      throw error;
    }
  };
}

/** Builds an outcome with one sentence for the masters that made the change, and a failure for each of the others. */
function buildOutcome(what: LockEditId, lock: LockStatus, results: readonly ActionResult[], key: Address): EditOutcome {
  const name = nameText(lock);
  const done = results.filter(({ result }) => result === "done");
  const warnings = done.flatMap(({ master, why }) => (why ? [text("{0}: {1}", master, why)] : []));
  return {
    done: done.length ? [describeDone(what, name, done.length, results.length)] : [],
    warnings,
    failed: results.filter(({ result }) => result !== "done").map((result) => toFailure(name, result)),
    left: [],
    changed: [key],
  };
}

function describeDone(what: LockEditId, name: Text, done: number, total: number): Text {
  if (done === total) return what === "release" ? text("{0} was released.", name) : text("{0} was extended.", name);
  return what === "release"
    ? text("{0} was released on {1} of {2} masters.", name, count(done), count(total))
    : text("{0} was extended on {1} of {2} masters.", name, count(done), count(total));
}

function toFailure(name: Text, atMaster: ActionResult): Failure {
  const { master, result } = atMaster;
  const unconfirmed = result === "unconfirmed";
  return new Failure({
    code: unconfirmed || result === "failed" ? "unavailable" : "changed",
    what: text("{0} on {1}: {2}", name, master, explainResult(atMaster)),
    fix: unconfirmed
      ? text("It is not known whether {0} was changed: check it before you try again.", name)
      : undefined,
    unconfirmed,
  });
}

const nameText = (lock: LockStatus): Text => verbatim(lockName(lock));

function formatHolders(lock: LockStatus): Text {
  const holders = listHolders(lock).map(holderText);
  return holders.length ? holders.reduce(joinWithComma) : text("unknown");
}

const notAtomic = (lock: LockStatus): Failure =>
  new Failure({
    code: "unsupported",
    what: text("{0} cannot be changed safely by another client.", nameText(lock)),
    why: text("The server cannot compare and change it atomically."),
  });
