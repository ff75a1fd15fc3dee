import { type Address, child } from "../../../core/address";
import { plural, type Text, text } from "../../../core/text";
import type { EditDraft } from "../../kit/edits";
import { type RedisEditContext, resolveSpace } from "../keys/edit-context";
import { foreseeEviction } from "./eviction";
import type { KeyPlan } from "./key-plan";
import type { KeyWriter } from "./key-writer";
import { runWrites } from "./run-writes";

export interface PlannedImport {
  readonly plan: KeyPlan;
  /** About the size of what is written. */
  readonly bytes: number;
  readonly warnings: readonly Text[];
  readonly notes: readonly Text[];
  readonly isCopy?: boolean;
  /** See `WriteJob.feed`. */
  feed(applying: RedisEditContext, writer: KeyWriter, flush: () => Promise<void>): Promise<void>;
}

/** The confirmation and the run of an import, whatever the format of its file. */
export async function toImportDraft(
  context: RedisEditContext,
  target: Address,
  { plan, bytes, warnings, notes, isCopy, feed }: PlannedImport,
): Promise<EditDraft<RedisEditContext>> {
  const { db, prefix } = resolveSpace([target], context);
  const databases = plan.databases.size ? [...plan.databases] : [db];
  const place = databases.map((number) => `db${number}`).join(", ");
  const described = plan.describe();
  const needed = { keys: plan.written, bytes };
  const room = await foreseeEviction(context.opened, needed, context.signal);
  const job = {
    needed,
    planned: plan.replaced,
    total: plan.total,
    changed: databases.map((number) => child({ ...target, path: [] }, `${number}`)),
    advice: text("No key is half written. To continue, run it again with the same options."),
  };
  return {
    ...described,
    question: isCopy
      ? plural(plan.written, "Copy 1 key to {1}?", "Copy {0} keys to {1}?", place)
      : plural(plan.written, "Import 1 key into {1}?", "Import {0} keys into {1}?", place),
    warnings: [
      ...(described.warnings ?? []),
      ...notes,
      ...(prefix ? [text("Keys keep their names: the selected prefix is not added.")] : []),
    ],
    sideLosses: room.sideLosses,
    sideEffects: [...room.warnings, ...warnings],
    writes: [],
    button: isCopy ? text("Copy") : text("Import"),
    run: (applying, progress) =>
      runWrites(applying, { ...job, feed: (writer, flush) => feed(applying, writer, flush) }, progress),
  };
}
