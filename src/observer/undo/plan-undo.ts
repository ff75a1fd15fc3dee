import { parseAddress } from "../../core/address";
import type { EditPlan } from "../../core/contract/edit";
import { notUndone } from "../../core/edits/undo";
import { Failure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import { damagedCopy } from "../../systems/kit/undo";
import { hasSameServer } from "../checkpoints/checkpoint";
import { planEdit } from "../edits/plan-edit";
import type { Observer } from "../observer";
import type { EditHead, EditRecord } from "./edit-record";

/**
 * Plans to take an edit back. The copy is deleted once all is undone. If anything is left, it stays, since it may be
 * all that remains of that data.
 */
export async function planUndo(observer: Observer, record: EditRecord, signal: AbortSignal): Promise<EditPlan> {
  const { head } = record;
  const at = parseAddress(head.address);
  if (!at) throw damagedCopy();
  const saved = await record.read(signal);
  if (!saved) throw notUndone(text("It has already been undone, or its copy was deleted."));
  if (!hasSameServer(observer, { places: [at], ...head.route }))
    throw new Failure({
      code: "invalid",
      what: text(
        "The connection of {0} is gone, or has another address, route or user than at the edit.",
        formatPlaces([at]),
      ),
      fix: text("Change the connection back to undo it."),
    });
  const plan = await planEdit(observer, at, signal, async (source) => {
    if (source.planUndo) return source.planUndo(at, saved, signal);
    throw new Failure({ code: "unsupported", what: text("This connection cannot be edited.") });
  });
  return {
    ...plan,
    warnings: [...listDoubts(head, plan), ...(plan.warnings ?? [])],
    async apply(progress, inner) {
      const outcome = await plan.apply(progress, inner, record);
      const { failed, left, warnings = [], changed } = outcome;
      // A failure to tidy up must not hide what was written.
      if (failed.length + left.length + warnings.length === 0) await record.delete().catch(() => {});
      else if (changed.length && head.state === "finished")
        await record.update({ state: "partlyUndone" }).catch(() => {});
      return outcome;
    },
  };
}

const listDoubts = ({ identity, state }: EditHead, { server }: EditPlan): readonly Text[] => [
  ...(identity === server
    ? []
    : [
        text(
          "The server has another identity than at the edit. It was restarted or replaced, or a tunnel now leads to another server.",
        ),
      ]),
  ...(state === "unfinished"
    ? [text("It is unknown how far the edit got, so this may also take back the same change by another client.")]
    : []),
];
