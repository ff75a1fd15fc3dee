// Takes an edit back from its notes. The only content that it overwrites is a text that the edit itself has saved.
import { type Address, child, root } from "../../../../core/address";
import type { SavedEdit } from "../../../../core/contract/undo";
import { notUndone } from "../../../../core/edits/undo";
import { joinSentences, plural, type Text, text, verbatim } from "../../../../core/text";
import { MAX_NAMES } from "../../../../core/wording/abbreviate-names";
import { portion } from "../../../../core/wording/quantity";
import { type EditDraft, Meter, reviewList, Tally } from "../../../kit/edits";
import { joinPath, type Path, showPath, splitPath } from "../../client/path";
import { changedMeanwhile, type HdfsEditContext, OBVIOUSLY_NO_LOSS } from "../changes";
import { describeCreated } from "../destination";
import { assertNoWriter, predictBrokenWriters } from "../open-files";
import { asFailure } from "../problems";
import { type NotedChange, noteSettled, readNotes } from "./notes";
import { ChangeComparer, type Reversal } from "./reversals";

/** `subject` is a path, or a number of entries. */
interface UndoWords {
  question(subject: Text): Text;
  done(subject: Text): Text;
}

const WORDS: Readonly<Record<NotedChange["kind"], UndoWords>> = {
  trash: {
    question: (subject) => text("Restore {0} from the trash?", subject),
    done: (subject) => text("Restored {0} from the trash.", subject),
  },
  move: {
    question: (subject) => text("Undo the move of {0}?", subject),
    done: (subject) => text("Undid the move of {0}.", subject),
  },
  permission: {
    question: (subject) => text("Restore the earlier permission of {0}?", subject),
    done: (subject) => text("Restored the earlier permission of {0}.", subject),
  },
  replication: {
    question: (subject) => text("Restore the earlier replication of {0}?", subject),
    done: (subject) => text("Restored the earlier replication of {0}.", subject),
  },
  upload: {
    question: (subject) => text("Undo the upload of {0}, and move what was uploaded to the trash?", subject),
    done: (subject) => text("Undid the upload of {0}.", subject),
  },
  save: {
    question: (subject) => text("Replace the saved text of {0} with the earlier one?", subject),
    done: (subject) => text("Restored the earlier text of {0}.", subject),
  },
  directory: {
    question: (subject) => text("Remove what the upload has created ({0})?", subject),
    done: (subject) => text("Removed what the upload had created ({0}).", subject),
  },
};

interface Step {
  readonly change: NotedChange;
  readonly planned: Reversal;
}

export async function draftUndo(
  context: HdfsEditContext,
  at: Address,
  saved: SavedEdit,
): Promise<EditDraft<HdfsEditContext>> {
  const noted = readNotes(saved);
  const { changes, settled } = noted;
  const open = changes.filter(({ path }) => !settled.has(path)).reverse();
  const { steps, left, moot } = await compareAll(new ChangeComparer(context, noted), open);
  const [first] = steps;
  if (!first)
    throw notUndone(
      left.length ? abbreviate(left).reduce(joinSentences) : text("It was not made, or has already been undone."),
    );
  const words = WORDS[first.change.kind];
  // The directories of an upload are not counted with its files.
  const counted = steps.filter(({ change }) => change.kind === first.change.kind);
  const name = (amount: number) =>
    counted.length === 1
      ? verbatim(showPath(splitPath(first.change.path)))
      : portion(amount, counted.length, first.change.kind === "upload" ? "files" : "entries");
  const planned = steps.map((step) => step.planned);
  const lines = planned.map(({ line }) => line);
  const writers = await predictBrokenWriters(
    context,
    planned.flatMap(({ removes, replaces }) => removes ?? replaces ?? []),
  );
  const addressOf = (path: Path) => child(root(at.profile, at.connection), ...path);
  return {
    question: words.question(name(counted.length)),
    destroys: OBVIOUSLY_NO_LOSS,
    lacksConditionalWrite: true,
    sideLosses: writers.sideLosses,
    sideEffects: abbreviate(describeCreated(planned.flatMap(({ creates }) => (creates ? [creates] : [])))),
    writes: [],
    warnings: [
      ...abbreviate(planned.flatMap(({ caution }) => caution ?? [])),
      ...abbreviate(left),
      ...writers.warnings,
    ],
    detail: lines.length === 1 ? lines.map(verbatim) : [],
    button: text("Undo"),
    review: reviewList(text("Changes"), lines),
    async run(now, progress, copy, accepted) {
      const tally = new Tally();
      const meter = new Meter(progress, steps.length);
      const comparer = new ChangeComparer(now, noted);
      const [finished, skipped] = [[...moot], [...left]];
      let undone = 0;
      await tally.each(
        steps,
        now.signal,
        async ({ change, planned: { caution, creates } }) => {
          const path = splitPath(change.path);
          meter.add(1, () => text("Changing {0}", showPath(path)));
          const current = await comparer.compare(change);
          if (current.kind === "left") return void skipped.push(current.why);
          if (current.kind === "possible") {
            // The user has not been asked about these.
            if ((current.caution && !caution) || (current.creates && !creates)) throw changedMeanwhile(path);
            const leaving = current.removes ?? current.replaces;
            if (leaving) await assertNoWriter(now, leaving, accepted);
            tally.change(...[path, ...(current.touches ?? [])].map((touched) => addressOf(touched.slice(0, -1))));
            // An open editor must show the earlier content.
            if (change.kind === "save" || change.kind === "upload") tally.change(addressOf(path));
            await current.run(copy, accepted);
            if (current.removes)
              tally.depart({
                from: addressOf(current.removes.path),
                to: change.kind === "move" ? addressOf(path) : undefined,
              });
            if (change.kind === first.change.kind) undone++;
          }
          finished.push(change.path);
        },
        (error, { change }) => asFailure(error, splitPath(change.path)),
        (rest) => plural(rest.length, "1 change was not undone.", "{0} changes were not undone."),
      );
      await noteSettled(copy, finished);
      tally.warn(...abbreviate(skipped));
      const isMoot = finished.length === moot.length + steps.length;
      const isBack = undone > 0 && counted.length === 1 && ["trash", "move"].includes(first.change.kind);
      return tally.outcome(
        undone ? [words.done(name(undone))] : isMoot ? [text("It had already been undone.")] : [],
        isBack ? addressOf(splitPath(first.change.path)) : undefined,
      );
    },
  };
}

/** @param changes the last one first, so that a directory follows its entries */
async function compareAll(comparer: ChangeComparer, changes: readonly NotedChange[]) {
  const steps: Step[] = [];
  const left: Text[] = [];
  /** The paths for which there is nothing to do. */
  const moot: string[] = [];
  const leaving = new Map<string, number>();
  for (const change of changes) {
    const planned = await comparer.compare(change, leaving.get(change.path));
    if (planned.kind === "left") left.push(planned.why);
    else if (planned.kind === "settled") moot.push(change.path);
    else {
      steps.push({ change, planned });
      const parent = planned.removes && joinPath(planned.removes.path.slice(0, -1));
      if (parent) leaving.set(parent, (leaving.get(parent) ?? 0) + 1);
    }
  }
  return { steps, left, moot };
}

/** A dialog has room for the first few sentences of a kind. */
function abbreviate(sentences: readonly Text[]): readonly Text[] {
  const more = sentences.length - MAX_NAMES;
  if (more <= 0) return sentences;
  return [
    ...sentences.slice(0, MAX_NAMES),
    plural(more, "1 more entry is affected in such a way.", "{0} more entries are affected in such a way."),
  ];
}
