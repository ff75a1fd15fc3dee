// Takes an edit from its plan to its outcome:
// 1. The plan is bound to the connection that it was made for.
// 2. It gets a copy for Undo, where it can have one.
// 3. The front end asks the user, and runs the plan that was confirmed.
// 4. If another server responds, or the copy cannot be written, a new plan continues at step 2.
import type { Address } from "../../core/address";
import type { AppliedEdit, EditPlan } from "../../core/contract/edit";
import type { RenderText } from "../../core/text";
import type { Observer } from "../observer";
import { planAgain } from "./plan-again";
import type { OfferedEdit } from "./plan-edit";
import { guardPlan, requireEditable } from "./plan-edit";
import type { UndoStore } from "./undo/undo-store";

export interface EditHost {
  readonly observer: Observer;
  /** Opens the store of the copies. It is called only for a plan that can be undone. */
  openStore(): Promise<UndoStore>;
  /** Renders the sentences in the list of edits. */
  readonly say: RenderText;
}

/** What a front end contributes to one edit. It shows the progress of `plan` and `run`. */
export interface EditSteps {
  /** The connection that is changed, or a profile if the plan changes several and guards each itself. */
  readonly at: Address;
  /** True if the edit only reads, like a download, so that a read-only profile allows it. */
  readonly reads?: boolean;
  /** See `offerUndo`. */
  readonly size?: "cell";
  plan(): Promise<EditPlan>;
  /**
   * Resolves with the offered plan that the user confirms, or undefined.
   * @param isFirst False if this plan replaces one that was confirmed and could not be applied.
   */
  choose(offered: OfferedEdit, isFirst: boolean): Promise<EditPlan | undefined>;
  run(apply: EditPlan["apply"]): Promise<AppliedEdit>;
}

/** Plans, confirms and applies an edit. Resolves with undefined if the user does not confirm it. */
export async function applyEdit(host: EditHost, steps: EditSteps): Promise<AppliedEdit | undefined> {
  const makePlan = () => makeGuardedPlan(host.observer, steps);
  let plan = await makePlan();
  for (let isFirst = true; ; isFirst = false) {
    const chosen = await steps.choose(await offerCopy(host, steps, plan), isFirst);
    if (!chosen) return undefined;
    try {
      return await steps.run(chosen.apply);
    } catch (error) {
      plan = await planAgain(host.observer, steps.at, { plan, error }, makePlan);
    }
  }
}

async function makeGuardedPlan(observer: Observer, steps: EditSteps): Promise<EditPlan> {
  const { at, reads } = steps;
  if (reads || !at.connection) return steps.plan();
  const connection = requireEditable(observer, at);
  return guardPlan(observer, at, connection, await steps.plan());
}

/** The code for copies is loaded only when an edit needs one. */
async function offerCopy(host: EditHost, { at, size }: EditSteps, plan: EditPlan): Promise<OfferedEdit> {
  if (!plan.undo || plan.undo.kind === "none") return { plan };
  const { offerUndo } = await import("./undo/offer-undo");
  return offerUndo({ observer: host.observer, store: await host.openStore(), say: host.say }, at, plan, size);
}
