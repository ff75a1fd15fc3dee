import { type Address, parseAddress } from "../../../core/address";
import type { EditPlan } from "../../../core/contract/edit";
import type { SavedEdit } from "../../../core/contract/undo";
import { notUndone } from "../../../core/edits/undo";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { formatPlaces } from "../../../core/wording/place-names";
import { damagedCopy } from "../../../systems/kit/undo";
import type { Observer } from "../../observer";
import { digestAddress, digestRoute } from "../checkpoints/checkpoint";
import { planEdit } from "../plan-edit";
import { type EditHead, type EditRecord, isSameAddress } from "./edit-record";

/**
 * Plans to take an edit back. The copy is deleted once all is undone. If anything is left, it stays, since it may be
 * all that remains of that data.
 */
export async function planUndo(observer: Observer, record: EditRecord, signal: AbortSignal): Promise<EditPlan> {
  const { head } = record;
  const { at, saved } = await readRecord(record, signal);
  if (!leadsToSameServer(observer, at, head)) throw otherConnection(at);
  const plan = await planEdit(observer, at, signal, async (source) => {
    if (source.planUndo) return source.planUndo(at, saved, signal);
    throw new Failure({ code: "unsupported", what: text("This connection cannot be edited.") });
  });
  return {
    ...plan,
    warnings: [...listDoubts(observer, at, head, plan), ...(plan.warnings ?? [])],
    async apply(progress, inner, _copy, accepted) {
      const outcome = await plan.apply(progress, inner, record, accepted);
      const { failed, left, warnings = [], changed } = outcome;
      // A failure to tidy up must not hide what was written.
      if (failed.length + left.length + warnings.length === 0) await record.delete().catch(() => {});
      else if (changed.length && head.state === "finished")
        await record.update({ state: "partlyUndone" }).catch(() => {});
      return outcome;
    },
  };
}

export async function readRecord(
  record: EditRecord,
  signal: AbortSignal,
): Promise<{ readonly at: Address; readonly saved: SavedEdit }> {
  const at = parseAddress(record.head.address);
  if (!at) throw damagedCopy();
  const saved = await record.read(signal);
  if (!saved) throw notUndone(text("It has already been undone, or its copy was deleted."));
  return { at, saved };
}

export const readRoute = (observer: Observer, at: Address): EditHead["route"] => ({
  ...digestRoute(observer, at),
  address: digestAddress(observer, at),
});

export const leadsToSameServer = (observer: Observer, at: Address, { route }: EditHead): boolean =>
  isSameAddress(route, readRoute(observer, at));

export const otherConnection = (at: Address): Failure =>
  new Failure({
    code: "invalid",
    what: text(
      "The connection of {0} is gone, or has another address, route or user than at the edit.",
      formatPlaces([at]),
    ),
    fix: text("Change the connection back to undo it."),
  });

export const OTHER_IDENTITY = text(
  "The server has another identity than at the edit. It was restarted or replaced, or a tunnel now leads to another server.",
);

function listDoubts(observer: Observer, at: Address, head: EditHead, { server }: EditPlan): readonly Text[] {
  const isOtherUser = head.route.server !== readRoute(observer, at).server;
  // A server may tell its identity to only one of two users.
  const isOtherIdentity = head.identity !== server && !(isOtherUser && (!head.identity || !server));
  return [
    isOtherUser && text("The edit was made as another user. This undoes it as the connection's present user."),
    isOtherIdentity && OTHER_IDENTITY,
    head.state === "unfinished" &&
      text("It is unknown how far the edit got, so this may also take back the same change by another client."),
  ].filter((doubt) => doubt !== false);
}
