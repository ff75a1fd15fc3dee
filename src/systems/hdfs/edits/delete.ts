import { Failure } from "../../../core/failure";
import { count, duration, plural, type Text, text, verbatim } from "../../../core/text";
import { invalid, reviewNames } from "../../kit/edits";
import { type Path, showPath } from "../client/path";
import { parseTarget } from "../tree/target";
import {
  changeEach,
  type EachWords,
  type HdfsEditContext,
  type HdfsEditKind,
  pathKey,
  remove,
  resolveTargets,
  type Target,
} from "./changes";
import { assertMayTrash } from "./delete-permission";
import { assertNotGrown, deletionLoss, readTotals } from "./delete-totals";
import { removalEffects } from "./dependents";
import { type Restoration, withPath } from "./restore-deleted";
import { findTrashPath, moveToTrash, readTrashSettings, type Trash } from "./trash";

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
    const deletions: { readonly target: Target; readonly trashPath?: Path }[] = [];
    for (const target of targets)
      deletions.push(how === "trash" ? { target, trashPath: await trashPathFor(context, target) } : { target });
    const totals = await readTotals(context, targets);
    const moved: Path[] = [];
    const [first, other] = deletions;
    const name = first && !other ? showPath(first.target.path) : undefined;
    return {
      question: formatQuestion(name, targets.length, how),
      destroys: deletionLoss(totals),
      sideEffects: await removalEffects(context, targets),
      writes: [],
      warnings: [how === "trash" ? keptWords(trash) : text("This cannot be undone.")],
      detail: first?.trashPath && !other ? [text("It will be moved to {0}.", showPath(first.trashPath))] : [],
      button: how === "trash" ? text("Move to Trash") : text("Delete Permanently"),
      review: reviewNames(
        text("Items to delete"),
        targets.map(({ path }) => showPath(path)),
      ),
      async run(now, progress) {
        const trashed: Restoration[] = [];
        const tally = await changeEach(now, progress, deletions, DELETING, async ({ target, trashPath }, status) => {
          const { path } = target;
          if (trashPath) await assertMayTrash(now, target);
          await assertNotGrown(now, target, totals);
          if (trashPath) {
            const lies = await moveToTrash(now, path, trashPath);
            if (pathKey(lies) !== pathKey(trashPath)) moved.push(lies);
            trashed.push({ target: withPath({ ...target, status }, lies), to: path });
          } else if (!(await remove(now, path))) {
            throw new Failure({ code: "changed", what: text("{0} had already been deleted.", showPath(path)) });
          }
        });
        const outcome = tally.outcome([
          ...(tally.succeeded ? [doneWords(name, tally.succeeded, targets.length, how)] : []),
          ...movedWords(moved),
        ]);
        return outcome;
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

export async function trashPathFor(context: HdfsEditContext, { path }: Target): Promise<Path> {
  const trashPath = await findTrashPath(context, path);
  if (trashPath) return trashPath;
  throw invalid(text("{0} is in the trash or contains it: it can only be deleted permanently.", showPath(path)));
}

export const keptWords = ({ state, interval }: Trash): Text =>
  state === "on"
    ? text("HDFS keeps it there for {0} or longer.", duration(interval * 60_000))
    : state === "off"
      ? text("The NameNode does not empty the trash (its fs.trash.interval is 0).")
      : text("The trash retention period is unknown.");

function formatQuestion(name: string | undefined, many: number, how: "trash" | "forever"): Text {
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
