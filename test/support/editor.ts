import type { Address } from "../../src/core/address";
import type {
  Answers,
  AppliedEdit,
  EditInput,
  EditOutcome,
  EditPlan,
  EditSource,
  EditStep,
} from "../../src/core/contract/edit";
import type { Session } from "../../src/core/contract/system";
import { planLines } from "../../src/core/edits/edit-plan";
import { NEVER, say } from "./session";

/** Runs the edits of a session as the editor does: form, plan, apply. */
export class SessionEditor {
  constructor(readonly session: Session) {}

  get edits(): EditSource {
    const { edits } = this.session;
    if (!edits) throw new Error("The session has no edits.");
    return edits;
  }

  form(id: string, ...targets: Address[]): Promise<readonly EditInput[]> {
    return this.edits.form(id, targets, NEVER);
  }

  plan(id: string, targets: Address | readonly Address[], answers: Answers = {}): Promise<EditPlan> {
    return this.edits.plan(id, "path" in targets ? [targets] : targets, answers, NEVER);
  }

  async do(
    id: string,
    targets: Address | readonly Address[],
    answers: Answers = {},
    progress: (step: EditStep) => void = () => {},
    signal: AbortSignal = NEVER,
  ): Promise<AppliedEdit> {
    return (await this.plan(id, targets, answers)).apply(progress, signal);
  }

  close(): Promise<void> {
    return this.session.close();
  }
}

/** The plan as the user reads it. */
export const planned = (plan: EditPlan): string => [plan.question, ...planLines(plan)].map(say).join(" ");

/** The outcome as the user reads it. */
export const told = ({ done, warnings = [], failed, left }: EditOutcome): string[] => [
  ...[...done, ...warnings].map(say),
  ...failed.map(({ message }) => message),
  ...left.map(say),
];
