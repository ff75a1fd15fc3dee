// The commands “Undo an Edit…” and “Wipe Undo Copies…”.
import { l10n, type QuickPickItem } from "vscode";
import { parseAddress } from "../../core/address";
import { age, plural, size, type Text, text, verbatim } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import { type Checkpoint, listPlaces } from "../../observer/edits/checkpoints/checkpoint";
import { listUndoableEdits, type UndoableEdit } from "../../observer/edits/undo/saved-copy";
import { MAX_COPY_AGE, type UndoStore } from "../../observer/edits/undo/undo-store";
import { pickOne } from "../command-kit/command";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirm, confirmDone, inform } from "../notifications";
import type { FeatureHost } from "../panels/frame/context";
import { openCheckpointStore } from "./checkpoint-list";

interface ListedEdit extends QuickPickItem {
  readonly editedAt: number;
  undo(): Promise<unknown>;
}

/** @param restore starts the restore of an undo copy, which is how a restore is taken back */
export async function undoAnEdit(
  host: FeatureHost,
  store: UndoStore,
  restore: (copy: Checkpoint) => Promise<void>,
): Promise<void> {
  const restores = (await openCheckpointStore(host.extension).listUndoCopies()).filter(
    ({ savedAt, firstCopy }) => firstCopy === undefined && Date.now() - savedAt < MAX_COPY_AGE,
  );
  const items = [
    ...(await listUndoableEdits(host.services.observer, store)).flatMap((edit) => listEdit(host, edit)),
    ...restores.map((copy) => ({
      ...describe(l10n.t("Restored a checkpoint."), formatPlaces(listPlaces(copy)), copy.savedAt),
      undo: () => restore(copy),
    })),
  ].sort((one, other) => other.editedAt - one.editedAt);
  if (items.length === 0) return void inform(l10n.t("This workspace has no edit of the last day that can be undone."));
  const placeHolder = l10n.t("Select an edit to see what undoing it would do");
  await (
    await pickOne(items, { title: l10n.t("Undo an Edit"), placeHolder, matchOnDescription: true, matchOnDetail: true })
  )?.undo();
}

function listEdit({ editor }: FeatureHost, edit: UndoableEdit): ListedEdit[] {
  const { question, result, items, address, editedAt, state } = edit.head;
  const at = parseAddress(address);
  if (!at) return [];
  const note = { finished: undefined, unfinished: text("did not finish"), partlyUndone: text("partly undone") }[state];
  return [
    {
      ...describe(result ?? question, `${at.profile} › ${at.connection}`, editedAt, note),
      detail: items && escapeMarkup(items),
      async undo() {
        // If the profile stays read-only, the refusal still leads to the copy.
        await editor.askToAllow(at);
        return editor.reviewUndo(at, edit.openUndo());
      },
    },
  ];
}

const describe = (title: string, place: string, editedAt: number, note?: Text) => ({
  label: escapeMarkup(title),
  description: escapeMarkup([verbatim(place), age(editedAt), ...(note ? [note] : [])].map(localize).join(" · ")),
  editedAt,
});

export async function deleteUndoCopies(store: UndoStore): Promise<void> {
  const { copies, bytes } = await store.measure();
  if (copies === 0) return void inform(l10n.t("There is no copy of an edit to delete."));
  const question = plural(
    copies,
    "Delete the copy of 1 edit ({1})?",
    "Delete the copies of {0} edits ({1})?",
    size(bytes),
  );
  const detail = l10n.t(
    "These edits, of all workspaces, can then no longer be undone. The copies of restores are under “Delete Checkpoints…”.",
  );
  if (!(await confirm(localize(question), detail, l10n.t("Delete")))) return;
  await store.clear();
  confirmDone(l10n.t("The copies were deleted."));
}
