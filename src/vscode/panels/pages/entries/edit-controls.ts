// The parts of a collection's frame that edit it: the new row, the buttons for checked rows, and Undo.
import type { CollectionType } from "../../../../core/contract/entries";
import { type Text, text } from "../../../../core/text";
import type { EditHistory } from "../../../../features/entries/edit-history";
import type { EntriesSnapshot } from "../../../../features/entries/entry-list";
import type { Frame } from "../../../../webview/panel/protocol/messages";
import type { NewRow } from "../../../../webview/panel/protocol/table";
import type { TableWriter } from "../../frame/table-writer";
import { isPartial } from "./entry-rows";

const DELETE_SEVERAL: Readonly<Record<CollectionType, Text>> = {
  hash: text("Delete {0} Fields…"),
  list: text("Delete {0} Elements…"),
  set: text("Delete {0} Members…"),
  zset: text("Delete {0} Members…"),
  stream: text("Delete {0} Entries…"),
};

/** A read-only profile does not invite edits, so it has no check boxes. */
export function buildSelection(snapshot: EntriesSnapshot, write: TableWriter): Frame["selection"] {
  const { type, edits, query, warning } = snapshot;
  if (!edits.delete || edits.isReadOnly) return undefined;
  const matching =
    isPartial(snapshot) || warning
      ? {
          label: write.say(text("Delete {0} Loaded…")),
          title: write.say(text("The key may have more matches, which are not deleted.")),
        }
      : { label: write.say(text("Delete {0} Matching…")) };
  return [
    {
      id: "delete",
      label: write.say(DELETE_SEVERAL[type]),
      labelForOne: write.say(edits.delete.title),
      // Until the first matches have come, the table still has all rows.
      matching: query.find ? matching : undefined,
    },
  ];
}

/** The IDs of the inputs are the answers of `edits.add`. A stream keeps its form, which may have to ask for an ID. */
export function buildNewRow({ type }: EntriesSnapshot, write: TableWriter): NewRow | undefined {
  if (type === "stream") return undefined;
  const input = (id: string, label: Text, grow = 1) => ({ id, label: write.say(label), grow });
  const [value, member] = [input("value", text("Value"), 3), input("value", text("Member"), 5)];
  const options = [
    { value: "tail", label: write.say(text("At the End")) },
    { value: "head", label: write.say(text("At the Beginning")) },
  ];
  const inputs = {
    hash: [input("field", text("Field")), value],
    list: [{ ...input("end", text("Position")), options }, value],
    set: [member],
    zset: [input("score", text("Score")), member],
  };
  return {
    action: "add",
    inputs: inputs[type],
    words: { save: write.say(text("Add")), cancel: write.say(text("Cancel")) },
  };
}

export function describeLastEdit({ last, next, undoesLast }: EditHistory, write: TableWriter): Frame["lastEdit"] {
  const label = write.say(undoesLast ? text("Undo") : text("Undo the Edit Before"));
  const title = next?.done && write.say(text("Undo: {0}", next.done));
  return last && { text: write.say(last), undo: next && { id: "undo", label, title } };
}
