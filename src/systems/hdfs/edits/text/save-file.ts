// Saves a text file from the editor. HDFS cannot change a file in place, so a new one takes its path and attributes.

import type { Address } from "../../../../core/address";
import { oldValueLoss } from "../../../../core/edits/edit-plan";
import { undoFromValues, withCaveat } from "../../../../core/edits/undo";
import { Failure } from "../../../../core/failure";
import { size, text } from "../../../../core/text";
import { allDone, type EditDraft } from "../../../kit/edits";
import { joinPath, permissionText, showPath } from "../../client/path";
import { hasAccess } from "../access";
import { type HdfsEditContext, parentAddress, selectedTarget, type Target, userName } from "../changes";
import { tableRemovalEffects } from "../dependents";
import { assertNoWriter } from "../open-files";
import { uploadSideEffects } from "../transfer/upload-effects";
import { ChangeJournal, toInode } from "../undo/notes";
import { previewChanges } from "./changed-lines";
import { hasContent, toFingerprint, writeContent } from "./content";

/** @param loaded the content that the user has edited, which the file must still have */
export async function draftSave(
  context: HdfsEditContext,
  address: Address,
  content: Uint8Array,
  loaded: Uint8Array,
): Promise<EditDraft<HdfsEditContext>> {
  const target = await selectedTarget(context, [address]);
  const { path, status } = target;
  const shown = showPath(path);
  // The editor has not shown what its writer adds.
  await assertNoWriter(context, target);
  if (!(await hasContent(context, target, toFingerprint(loaded))))
    throw new Failure({
      code: "changed",
      what: text("{0} has changed since it was opened, so nothing was saved.", shown),
      fix: text("Save again to compare both versions. Your text is still in the editor."),
    });
  await assertMayReplace(context, target);
  const before = Buffer.from(loaded).toString("base64");
  const isForeign = status.owner !== (await userName(context));
  const caveat = text("Undo brings back the text, but only a superuser can give the file back to its owner.");
  return {
    question: text("Save {0}?", shown),
    destroys: oldValueLoss(text("Overwrites the file ({0}).", size(loaded.length))),
    undo: withCaveat(undoFromValues(before.length), isForeign ? caveat : undefined),
    sideEffects: [
      ...(await tableRemovalEffects(context, [path])),
      ...(await uploadSideEffects(context, [{ to: path, replaces: status }])),
    ],
    writes: previewChanges(loaded, content),
    detail: [text("The text is written to a hidden file in the same directory, which then replaces this one.")],
    button: text("Save"),
    async run(now, _progress, copy) {
      const journal = new ChangeJournal(copy);
      const [after, replaced] = [toFingerprint(content), toInode(status)];
      await journal.note([{ kind: "save", path: joinPath(path), before, after, replaced }]);
      const { leftBehind } = await journal
        .make(path, () => writeContent(now, path, content, { replaces: status }))
        .finally(() => journal.close());
      return {
        ...allDone(text("{0} was saved.", shown), [parentAddress(target)]),
        warnings: leftBehind?.fix && [leftBehind.fix],
      };
    },
  };
}

/** A rename needs only the permission of the directory, and would get around that of a read-only file. */
async function assertMayReplace(context: HdfsEditContext, { path, status }: Target): Promise<void> {
  const { owner = "?", permission = 0 } = status;
  const directory = path.slice(0, -1);
  const deny = (why: Failure["why"]) =>
    new Failure({
      code: "denied",
      what: text("You do not have permission to save {0}.", showPath(path)),
      why,
      fix: text("Ask its owner for permission, or connect as another user."),
      field: "user",
    });
  if ((await hasAccess(context, path, "-w-")) === false)
    throw deny(text("It belongs to {0}, and has the permission {1}.", owner, permissionText(permission)));
  if ((await hasAccess(context, directory, "-wx")) === false)
    throw deny(text("HDFS can only replace a file, which needs write access to {0}.", showPath(directory)));
}
