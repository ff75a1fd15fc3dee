// The ways to an edit's copy besides its undo, which is refused once a program has written the same data again.
import { type Address, parseAddress } from "../../../core/address";
import type { EditPlan, EditSource, PlanUndo, SavedCopy, SavedEditSource } from "../../../core/contract/edit";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { findSystem } from "../../../systems/index";
import type { Observer } from "../../observer";
import { planEdit } from "../plan-edit";
import type { EditHead, EditRecord } from "./edit-record";
import { leadsToSameServer, OTHER_IDENTITY, otherConnection, planUndo, readRecord } from "./plan-undo";
import type { UndoStore } from "./undo-store";

/** The undo of an edit, with its copy. */
export const openUndo = (observer: Observer, record: EditRecord): Required<Pick<PlanUndo, "copy">> & PlanUndo =>
  Object.assign((signal: AbortSignal) => planUndo(observer, record, signal), { copy: openCopy(observer, record) });

/** An earlier edit whose copy is on disk. */
export interface UndoableEdit {
  readonly head: EditHead;
  openUndo(): ReturnType<typeof openUndo>;
}

/** Lists this workspace's edits of the last day, the newest first. */
export const listUndoableEdits = async (observer: Observer, store: UndoStore): Promise<readonly UndoableEdit[]> =>
  (await store.list()).map((record) => ({ head: record.head, openUndo: () => openUndo(observer, record) }));

function openCopy(observer: Observer, record: EditRecord): SavedCopy {
  const openSource = async (at: Address, signal: AbortSignal) =>
    requireSavedEdits(await observer.loadEdits(at, signal));
  return {
    exportPath: record.exportPath,
    show: (signal) => showRecord(record, signal),
    async locate(signal) {
      const place = parseAddress(record.head.address);
      if (!place || !leadsToSameServer(observer, place, record.head)) return undefined;
      const { at, saved } = await readRecord(record, signal);
      return (await openSource(at, signal)).locate(at, saved, signal);
    },
    async readPresent(signal) {
      const { at, saved } = await readRecord(record, signal);
      if (!leadsToSameServer(observer, at, record.head)) throw otherConnection(at);
      return (await openSource(at, signal)).readPresent(at, saved, signal);
    },
    planAs: (name, signal) => planUnderName(observer, record, name, signal),
  };
}

async function showRecord(record: EditRecord, signal: AbortSignal): ReturnType<SavedCopy["show"]> {
  const saved = await record.read(signal);
  return saved && findSystem(record.head.system)?.showSavedEdit?.(saved, signal);
}

/** It overwrites nothing, so it also works after the connection has changed. The copy stays while it has an earlier state. */
async function planUnderName(
  observer: Observer,
  record: EditRecord,
  name: string,
  signal: AbortSignal,
): Promise<EditPlan> {
  const { head } = record;
  const { at, saved } = await readRecord(record, signal);
  if (observer.connection(at)?.system !== head.system) throw otherConnection(at);
  const plan = await planEdit(observer, at, signal, (source) =>
    requireSavedEdits(source).planAs(at, saved, name, signal),
  );
  const doubt = leadsToSameServer(observer, at, head)
    ? head.identity && plan.server && head.identity !== plan.server && OTHER_IDENTITY
    : text("The connection has changed since the edit, so this may write the data to another server.");
  return {
    ...plan,
    warnings: [...(doubt ? [doubt] : []), ...(plan.warnings ?? [])],
    async apply(progress, inner, _copy, accepted) {
      const outcome = await plan.apply(progress, inner, record, accepted);
      // A failure to tidy up must not hide what was written.
      if (outcome.failed.length + outcome.left.length === 0) await deleteIfSpent(record, inner).catch(() => {});
      return outcome;
    },
  };
}

/** An entry that is brought back from HDFS' trash is no longer there, so the list of edits must not offer it. */
async function deleteIfSpent(record: EditRecord, signal: AbortSignal): Promise<void> {
  if (!(await showRecord(record, signal))) await record.delete();
}

function requireSavedEdits({ savedEdits }: EditSource): SavedEditSource {
  if (savedEdits) return savedEdits;
  throw new Failure({ code: "unsupported", what: text("This connection cannot be edited.") });
}
