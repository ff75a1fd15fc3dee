import type { Address } from "../../../../core/address";
import type { Answers, AppliedEdit, Edit } from "../../../../core/contract/edit";
import { ANY_VERSION } from "../../../../core/contract/entries";
import { Failure, hasCode } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { EntriesSnapshot } from "../../../../features/entries/entry-list";
import type { CellEdit } from "../../../../webview/panel/protocol/table";
import { findEditable, listEntryFields } from "./entry-fields";

/** Plans, confirms and applies an edit. Resolves with undefined if it was not applied. */
type Submit = (edit: Edit, target: Address, answers: Answers) => Promise<AppliedEdit | undefined>;

/** Saves what was typed into a cell. If a field or a score has changed meanwhile, the plan offers to overwrite it. */
export async function saveCell(
  { row, column, before, text: typed }: CellEdit,
  { type, entries, edits: { change } }: EntriesSnapshot,
  submit: Submit,
): Promise<AppliedEdit | undefined> {
  const entry = entries.find(({ rowId }) => rowId === row);
  const cell = entry && findEditable(type, entry, listEntryFields(entry), column);
  const mayOverwrite = type === "hash" || type === "zset";
  if (!change || !cell || (cell.text !== before && !mayOverwrite))
    throw new Failure({
      code: "changed",
      what: text("Nothing was changed: the row was changed or removed while you typed."),
    });
  const answers = column === "score" ? { score: typed } : { value: Buffer.from(typed), path: cell.path };
  try {
    if (cell.text === before) return await submit(change, entry.target(), answers);
  } catch (error) {
    if (!mayOverwrite || !hasCode(error, "changed")) throw error;
  }
  return submit(change, { ...entry.target(), part: ANY_VERSION }, answers);
}
