import type { Address } from "../../core/address";
import type { EditPlan } from "../../core/contract/edit";
import type { ImportInput, ImportOptions } from "../../core/contract/transfer";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { invalid } from "../../systems/kit/edits";
import { planEdit } from "../edits/plan-edit";
import type { Observer } from "../observer";

/** Checks an input, and plans to write it. Nothing changes until the plan is applied. */
export function planImport(
  observer: Observer,
  target: Address,
  input: ImportInput,
  options: ImportOptions,
  signal: AbortSignal,
): Promise<EditPlan> {
  return planEdit(observer, target, signal, async (source) => {
    const { name, summary } = input;
    const system = observer.connection(target)?.system ?? "";
    if (!source.import)
      throw new Failure({
        code: "unsupported",
        what: text("Only Redis keys, Kafka records and MongoDB documents can be imported."),
      });
    if (summary && summary.system !== system)
      throw invalid(text("{0} is an export of {1}, but this connection is to {2}.", name, summary.system, system));
    const plan = await source.import(target, input, options, signal);
    if (!summary || summary.complete) return plan;
    const warning = text("The export lacks some items of its source. {0}", summary.gaps[0] ?? "");
    return { ...plan, sideEffects: [warning, ...plan.sideEffects] };
  });
}
