import * as v from "valibot";
import type { SavedEdit } from "../../core/contract/undo";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";

/** The notes of an edit, in the order in which they were written. Throws if one does not fit the schema. */
export function readChanges<Schema extends v.GenericSchema>(
  schema: Schema,
  { changes }: SavedEdit,
): readonly v.InferOutput<Schema>[] {
  const { success, output } = v.safeParse(v.array(schema), changes);
  if (success) return output;
  throw damagedCopy();
}

export const damagedCopy = (): Failure =>
  new Failure({
    code: "invalid",
    what: text("The copy of this edit is damaged, or from a newer version, so nothing was undone."),
  });
