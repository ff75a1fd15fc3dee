import type { Address } from "../../core/address";
import type { Answers, AppliedEdit, EditOutcome, EditPlan, EditSource, EditStep } from "../../core/contract/edit";
import type { Connection } from "../../core/contract/system";
import { requireAccepted } from "../../core/edits/side-losses";
import { Failure, isFailure, isUnanswered } from "../../core/failure";
import { text, verbatim } from "../../core/text";
import type { Sessions } from "../sessions";

/** Work that reports its progress and can be cancelled. */
export type LongTask<T> = (progress: (step: EditStep) => void, signal: AbortSignal) => Promise<T>;

export type Planner = LongTask<EditPlan>;

/** The plans among which the user chooses. Their `apply` takes care of the copy. */
export interface OfferedEdit {
  readonly plan: EditPlan;
  /** The same edit with a copy of its values. Only a production profile offers this choice. */
  readonly withUndo?: EditPlan;
}

/**
 * The planner of one of a system's edits, with the answers to its form.
 * @param ownSource Plans the edit instead of the session's source, as for a lock.
 */
export function createFormPlanner(
  sessions: Sessions,
  id: string,
  at: Address,
  targets: readonly Address[],
  answers: Answers,
  ownSource?: EditSource,
): Planner {
  return async (_progress, signal) => {
    const source = ownSource ?? (await sessions.loadEdits(at, signal));
    return source.plan(id, targets, answers, signal);
  };
}

/** Plans a change where the profile allows it. Planning has no deadline as a whole, since it may read a large file. */
export async function planEdit(
  sessions: Sessions,
  at: Address,
  signal: AbortSignal,
  plan: (source: EditSource) => Promise<EditPlan>,
): Promise<EditPlan> {
  const connection = requireEditable(sessions, at);
  const source = await sessions.loadEdits(at, signal);
  return guardPlan(sessions, at, connection, await plan(source));
}

export function requireEditable(sessions: Sessions, at: Address): Connection {
  const connection = sessions.connection(at);
  if (connection?.profile.access === "edit") return connection;
  throw observeOnly(connection?.profile.name ?? at.profile);
}

/** Binds a plan to the connection that it was made for, since that may change while the confirmation is open. */
export const guardPlan = (sessions: Sessions, at: Address, planned: Connection, plan: EditPlan): EditPlan => ({
  ...plan,
  apply: guardApply(sessions, at, planned, plan),
});

export function guardApply(
  sessions: Sessions,
  at: Address,
  planned: Connection,
  { apply, sideLosses }: Pick<EditPlan, "apply" | "sideLosses">,
): EditPlan["apply"] {
  return async (progress, signal, copy, accepted) => {
    if (requireEditable(sessions, at) !== planned) throw profileChanged(planned.profile.name);
    requireAccepted(sideLosses, accepted);
    const startedAt = Date.now();
    const outcome = await apply(progress, signal, copy, accepted).catch((error: unknown) => {
      // A changed profile closes its session, which an edit that waits takes for a fault of the server.
      const wasClosed = isUnanswered(error) && !(isFailure(error) && error.unconfirmed);
      if (wasClosed && sessions.connection(at) !== planned) throw profileChanged(planned.profile.name);
      return unconfirmedOutcome(error, at);
    });
    sessions.actions.addEdit(planned.system, outcome, startedAt);
    const { rest } = outcome;
    return { ...outcome, ...(rest && { rest: guardPlan(sessions, at, planned, rest) }) };
  };
}

/**
 * Turns an unconfirmed failure into an outcome, and throws any other error. A change that may have been made must be
 * reported and refresh the views, even if the user canceled it.
 */
function unconfirmedOutcome(error: unknown, at: Address): AppliedEdit {
  if (!isFailure(error) || !error.unconfirmed) throw error;
  return { done: [], failed: [error], left: [], changed: [at] };
}

export const mayHaveChanged = ({ done, failed }: EditOutcome): boolean =>
  done.length > 0 || failed.some(({ unconfirmed }) => unconfirmed);

export const profileChanged = (profile: string): Failure =>
  new Failure({
    code: "changed",
    what: text("The profile {0} has changed in the meantime, so nothing was done.", verbatim(profile)),
    fix: text("Try again with the changed profile."),
  });

const observeOnly = (profile: string): Failure =>
  new Failure({
    code: "forbidden",
    what: text("The profile {0} is read-only.", verbatim(profile)),
    fix: text("Run “Allow Editing…” from the Command Palette to make changes."),
  });
