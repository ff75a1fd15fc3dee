import { obviousLoss } from "../../../core/edits/edit-plan";
import { noUndo, UNDO_FROM_STATE } from "../../../core/edits/undo";
import { Failure, isFailure } from "../../../core/failure";
import { count, joinWithComma, plural, size, type Text, text, verbatim } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { invalid, reviewNames } from "../../kit/edits";
import { joinPath, type Path, showPath } from "../client/path";
import { parseTarget } from "../tree/target";
import {
  assertSame,
  changedMeanwhile,
  changeEach,
  type EachWords,
  type HdfsEditKind,
  identifyEntry,
  pathKey,
  remove,
  resolveTargets,
  type Target,
} from "./changes";
import { assertMayTrash } from "./delete-permission";
import { assertNotGrown, deletionLoss, readTotals, sumContents, type Totals } from "./delete-totals";
import { removalEffects } from "./dependents";
import { assertNoWriter, predictBrokenWriters } from "./open-files";
import { digestSubtree, type SubtreeDigest } from "./subtree";
import { keptWords, readTrashSettings, TrashMover, trashPathFor } from "./trash";
import { ChangeJournal, toRevision } from "./undo/notes";

interface Deletion {
  readonly target: Target;
  readonly trashPath: Path | undefined;
  readonly digest: SubtreeDigest | undefined;
}

/** Deletes to the trash or permanently. Both are always offered: if the server's interval is 0, that of a client applies. */
export const deletion: HdfsEditKind = {
  async form(context, addresses) {
    const [only, other] = addresses.map(parseTarget);
    const trash = await readTrashSettings(context);
    return [
      {
        name: "how",
        type: "choice",
        label: only && !other ? verbatim(showPath(only)) : text("{0} entries", count(addresses.length)),
        ...(trash.state === "on" ? { fallback: "trash" } : {}),
        options: [
          { value: "trash", label: text("To the trash"), detail: keptWords(trash) },
          { value: "forever", label: text("Permanently"), detail: text("This cannot be undone.") },
        ],
      },
    ];
  },

  async draft(context, addresses, answers) {
    const targets = await resolveTargets(context, addresses);
    for (const { path } of targets) if (path.length === 0) throw invalid(text("The root cannot be deleted."));
    const trash = await readTrashSettings(context);
    const how = answers.how ?? (trash.state === "on" ? "trash" : trash.state === "off" ? "forever" : undefined);
    if (how !== "trash" && how !== "forever") throw invalid(text("Choose the trash or permanent deletion."));
    const deletions: Deletion[] = [];
    for (const target of targets)
      deletions.push({
        target,
        trashPath: how === "trash" ? await trashPathFor(context, target.path) : undefined,
        digest: target.status.type === "directory" ? await digestSubtree(context, target.path) : undefined,
      });
    const writers = await predictBrokenWriters(context, targets);
    const totals = await readTotals(context, targets);
    const moved: Path[] = [];
    const [first, other] = deletions;
    const name = first && !other ? showPath(first.target.path) : undefined;
    const loss = deletionLoss(totals);
    const counted = how === "trash" && loss.kind === "known" ? loss.what[0] : undefined;
    // A trash that is never emptied frees no space. Its entries can be brought back all the same.
    const isKeptForGood = how === "trash" && trash.state === "off";
    return {
      question: formatQuestion(name, targets.length, how, totals),
      destroys: counted ? obviousLoss(counted) : loss,
      undo: how === "trash" ? UNDO_FROM_STATE : noUndo(text("Nothing goes to the trash.")),
      lacksConditionalWrite: true,
      sideLosses: writers.sideLosses,
      sideEffects: await removalEffects(context, targets),
      writes: [],
      warnings: [
        ...(isKeptForGood ? [keptWords(trash)] : []),
        ...writers.warnings,
        ...(deletions.some(({ digest }) => digest?.isComplete === false)
          ? [
              text(
                "Not all contents could be listed. Those that another client replaces from now on may be deleted too.",
              ),
            ]
          : []),
      ],
      detail: [
        ...(counted ? [counted] : []),
        ...(first?.trashPath && !other ? [text("It will be moved to {0}.", showPath(first.trashPath))] : []),
        ...(how === "trash" && !isKeptForGood ? [keptWords(trash)] : []),
      ],
      button: how === "trash" ? text("Move to Trash") : text("Delete Permanently"),
      review: reviewNames(
        text("Items to delete"),
        targets.map(({ path }) => showPath(path)),
      ),
      async run(now, progress, copy, accepted) {
        const journal = new ChangeJournal(copy);
        const mover = new TrashMover(now);
        const tally = await changeEach(now, progress, deletions, DELETING, async ({ target, trashPath, digest }) => {
          const { path } = target;
          const status = await assertSame(now, target);
          if (trashPath) await assertMayTrash(now, target);
          await assertNoWriter(now, target, accepted);
          if (digest && (await digestSubtree(now, path)).sha256 !== digest.sha256) throw changedMeanwhile(path);
          const content = digest && !isFailure(totals) ? totals.get(target) : undefined;
          const check = () => assertNotGrown(now, target, content);
          if (trashPath) {
            const free = await mover.prepare(path, trashPath);
            await journal.note([
              {
                kind: "trash",
                path: joinPath(path),
                id: identifyEntry(status),
                to: joinPath(free),
                revision: toRevision(status),
                content: content && [`${content.files}`, `${content.directories}`, `${content.bytes}`],
              },
            ]);
            await journal.make(path, () => mover.moveTo(path, free, check));
            if (pathKey(free) !== pathKey(trashPath)) moved.push(free);
          } else {
            await check();
            if (!(await remove(now, path)))
              throw new Failure({ code: "changed", what: text("{0} had already been deleted.", showPath(path)) });
          }
        });
        await journal.close();
        return tally.outcome([
          ...(tally.succeeded ? [doneWords(name, tally.succeeded, targets.length, how)] : []),
          ...movedWords(moved),
        ]);
      },
    };
  },
};

const DELETING: EachWords = {
  doing: (path) => text("Deleting {0}", path),
  left: (rest, all) => text("{0} of {1} were not deleted.", rest, all),
};

function movedWords([first, ...others]: readonly Path[]): readonly Text[] {
  if (!first) return [];
  return others.length
    ? [
        text(
          "The trash already had entries with these names, so {0} were saved there under other names.",
          count(others.length + 1),
        ),
      ]
    : [text("The trash already had an entry with this name, so this one was saved there as {0}.", showPath(first))];
}

function formatQuestion(name: string | undefined, many: number, how: "trash" | "forever", totals: Totals): Text {
  if (how === "trash" && !isFailure(totals)) {
    const { files, directories, bytes } = sumContents(totals.values());
    const amount = directories ? joinWithComma(quantity(files, "files"), size(bytes)) : size(bytes);
    return text("Move {0} ({1}) to the trash?", name ?? quantity(many, "entries"), amount);
  }
  if (how === "trash")
    return name === undefined
      ? text("Move {0} entries to the trash?", count(many))
      : text("Move {0} to the trash?", name);
  return name === undefined
    ? text("Delete {0} entries permanently?", count(many))
    : text("Delete {0} permanently?", name);
}

function doneWords(name: string | undefined, done: number, many: number, how: "trash" | "forever"): Text {
  if (name !== undefined) return how === "trash" ? text("{0} is in the trash.", name) : text("{0} was deleted.", name);
  return how === "trash"
    ? plural(done, "1 of {1} entries is in the trash.", "{0} of {1} entries are in the trash.", count(many))
    : plural(done, "1 of {1} entries was deleted.", "{0} of {1} entries were deleted.", count(many));
}
