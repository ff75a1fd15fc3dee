import type { Address } from "../../../../core/address";
import type { SavedEdit } from "../../../../core/contract/undo";
import { notUndone } from "../../../../core/edits/undo";
import { text } from "../../../../core/text";
import type { EditDraft } from "../../../kit/edits";
import type { KafkaEditContext } from "../context";
import { readOpenChanges } from "./notes";
import { draftOffsetsUndo } from "./undo-offsets";
import { draftSettingUndo } from "./undo-setting";

/** An edit has changed either one setting or some offsets. */
export async function draftUndo(
  context: KafkaEditContext,
  _at: Address,
  saved: SavedEdit,
): Promise<EditDraft<KafkaEditContext>> {
  const changes = readOpenChanges(saved);
  const [first] = changes;
  if (!first) throw notUndone(text("It has already been undone, or was never made."));
  if (first.kind === "setting") return draftSettingUndo(context, first);
  return draftOffsetsUndo(
    context,
    changes.filter((change) => change.kind === "offset"),
  );
}
