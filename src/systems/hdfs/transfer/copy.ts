import type { FileCopyOptions, SourceTree } from "../../../core/contract/file-copy";
import { count, plural, size, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { showPath } from "../client/path";
import { type HdfsEditKind, requireDirectory } from "../edits/changes";
import { draftUpload, type UploadWords } from "../edits/transfer/upload";
import { planUpload } from "../edits/transfer/upload-plan";

const COPYING: UploadWords = {
  review: text("Items to copy"),
  doing: (...args) => text("Copying {0} ({1} of {2})", ...args),
  doneOne: (path) => text("The copy {0} was written.", path),
  done: (...args) => text("Copied {0} to {1}.", ...args),
  left: (files) => text("Did not copy {0}. Copy again to continue.", files),
};

/** An upload whose files come from another connection. */
export const copying = (tree: SourceTree, { replace = false }: FileCopyOptions): HdfsEditKind => ({
  form: async () => [],

  async draft(context, addresses) {
    const target = await requireDirectory(context, addresses);
    const plan = await planUpload(context, target.path, tree, replace);
    const draft = await draftUpload(context, target, plan, COPYING);
    const skipped = tree.files.length - plan.files.length;
    const what = [quantity(plan.files.length, "files"), size(plan.bytes), showPath(target.path)] as const;
    return {
      ...draft,
      question: plan.replaced.length
        ? text("Copy {0} ({1}) to {2} and replace {3} there?", ...what, count(plan.replaced.length))
        : text("Copy {0} ({1}) to {2}?", ...what),
      sideEffects: [
        ...draft.sideEffects,
        ...(plan.files.length
          ? [text("Owners, permissions and times are not copied. HDFS updates the access time of the source files.")]
          : []),
      ],
      warnings: [
        ...(skipped ? [plural(skipped, "Skips 1 existing file.", "Skips {0} existing files.")] : []),
        ...(draft.warnings ?? []),
      ],
      skipsExisting: skipped > 0,
      button: plan.replaced.length ? text("Copy and Replace") : text("Copy"),
      async run(now, progress, copy, accepted) {
        const outcome = await draft.run(now, progress, copy, accepted);
        const note = plural(skipped, "Skipped 1 existing file.", "Skipped {0} existing files.");
        return skipped ? { ...outcome, warnings: [...(outcome.warnings ?? []), note] } : outcome;
      },
    };
  },
});
