// Decides whether an edit keeps a copy, and gives its outcome the way back.
import { type Address, formatAddress } from "../../../core/address";
import type { AppliedEdit, EditPlan } from "../../../core/contract/edit";
import type { ExportPage, ImportInput } from "../../../core/contract/transfer";
import type { UndoCopy } from "../../../core/contract/undo";
import { formatFirstNames } from "../../../core/edits/edit-plan";
import { CopyFailure, noUndo } from "../../../core/edits/undo";
import { isFailure } from "../../../core/failure";
import { joinSentences, plural, type RenderText, type Text, text } from "../../../core/text";
import type { Observer } from "../../observer";
import type { OfferedEdit } from "../plan-edit";
import { mayHaveChanged } from "../plan-edit";
import { type EditHead, type EditRecord, MemoryRecord } from "./edit-record";
import { describeLimit, FolderRecord } from "./folder-record";
import { readRoute } from "./plan-undo";
import { openUndo } from "./saved-copy";
import type { UndoStore } from "./undo-store";

export interface UndoHost {
  readonly observer: Observer;
  readonly store: UndoStore;
  /** Renders the sentences in the list of edits. */
  readonly say: RenderText;
}

/**
 * Decides whether an edit keeps its copy on disk, in memory or not at all.
 * @param size Pass "cell" if the edit notes only one small value. If that may not be written to disk, it stays in
 *   memory, like a copy without values.
 */
export function offerUndo(host: UndoHost, at: Address, plan: EditPlan, size: "cell" | "any" = "any"): OfferedEdit {
  const { undo } = plan;
  if (!undo || undo.kind === "none") return { plan };
  const maxBytes = host.store.readMaxBytes();
  const isSmall = undo.kind === "state" || size === "cell";
  const without = (why: Text): EditPlan => ({ ...plan, undo: noUndo(why) });
  const inMemory = keepCopy(host, at, plan, (head) => new MemoryRecord(head));
  const onDisk = keepCopy(host, at, plan, (head) => host.store.begin(head));
  if (maxBytes === 0)
    return { plan: isSmall ? inMemory : without(text("The setting {0} is 0.", "clusterObserver.undo.maxSize")) };
  if (undo.kind === "state") return { plan: onDisk };
  if (undo.bytes > maxBytes) return { plan: isSmall ? inMemory : without(describeLimit(maxBytes)) };
  if (host.observer.profiles.byId(at.profile)?.production === false) return { plan: onDisk };
  if (isSmall) return { plan: inMemory };
  const choice = text("“{0}” cannot be undone. “{0} with Undo” first saves the values on this machine.", plan.button);
  const summary = [undo.caveat, plan.summary].filter((line) => line !== undefined).reduce(joinSentences, choice);
  return { plan: { ...plan, undo: undefined, summary }, withUndo: onDisk };
}

function keepCopy(host: UndoHost, at: Address, plan: EditPlan, begin: (head: EditHead) => EditRecord): EditPlan {
  const { observer, say } = host;
  return {
    ...plan,
    async apply(progress, signal, _copy, accepted) {
      const record = begin({
        version: 1,
        editedAt: Date.now(),
        question: say(plan.question),
        // The title of the list, such as “Keys to delete”, would say the opposite of what the undo does.
        items: plan.review?.names && say(formatFirstNames(plan.review.names)),
        address: formatAddress(at),
        system: observer.connection(at)?.system ?? "",
        route: readRoute(observer, at),
        identity: plan.server,
        state: "unfinished",
      });
      const copy = new WatchedCopy(record, plan.undo?.kind === "values");
      const outcome = await plan.apply(progress, signal, copy, accepted).catch(async (error: unknown) => {
        // After any other error, it is unknown what was changed.
        if (!copy.hasChanges || (isFailure(error) && !error.unconfirmed)) await record.delete().catch(() => {});
        throw copy.failure ?? error;
      });
      const isUnconfirmed = outcome.failed.some(({ unconfirmed }) => unconfirmed);
      if (copy.hasChanges && mayHaveChanged(outcome)) return finishRecord(host, record, outcome, isUnconfirmed);
      await record.delete().catch(() => {});
      if (copy.failure) throw copy.failure;
      return outcome;
    },
  };
}

/**
 * Completes the record, prunes older copies, and adds `undo` to the outcome. A failure to tidy up must not hide what
 * was written.
 */
async function finishRecord(
  { observer, store, say }: UndoHost,
  record: EditRecord,
  outcome: AppliedEdit,
  isUnconfirmed: boolean,
): Promise<AppliedEdit> {
  const [done] = outcome.done;
  if (done && !isUnconfirmed) await record.update({ result: say(done), state: "finished" }).catch(() => {});
  const displaced = record instanceof FolderRecord ? await store.prune(record).catch(() => 0) : 0;
  const lost = plural(
    displaced,
    "To make room for its copy, 1 earlier edit can no longer be undone.",
    "To make room for its copy, {0} earlier edits can no longer be undone.",
  );
  return {
    ...outcome,
    ...(displaced > 0 && { warnings: [...(outcome.warnings ?? []), lost] }),
    undo: openUndo(observer, record),
  };
}

/** Remembers what an edit has done with its copy, since a system may wrap or only count a failure. */
class WatchedCopy implements UndoCopy {
  hasChanges = false;
  /** The copy's failure, if it came before any change was noted. Nothing has then been changed. */
  failure: CopyFailure | undefined;

  /** @param mayHaveValues False if the plan announced no copy of values, so the user has not agreed to one. */
  constructor(
    private readonly record: EditRecord,
    private readonly mayHaveValues: boolean,
  ) {}

  async saveItems(pages: AsyncIterable<ExportPage>): Promise<ImportInput> {
    if (this.mayHaveValues) return this.record.saveItems(pages).catch(this.remember);
    const what = text("The data has changed since the plan, so that Undo would now need a copy of values.");
    return this.remember(new CopyFailure({ code: "changed", what }));
  }

  async note(changes: readonly object[]): Promise<void> {
    await this.record.note(changes).catch(this.remember);
    this.hasChanges = true;
  }

  private readonly remember = (error: unknown): never => {
    if (error instanceof CopyFailure && !this.hasChanges) this.failure = error;
    throw error;
  };
}
