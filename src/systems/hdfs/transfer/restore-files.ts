import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { RestoreInput } from "../../../core/contract/transfer";
import { knownLoss, NO_LOSS } from "../../../core/edit-plan";
import { portion, quantity } from "../../../core/quantity";
import { size, type Text, text } from "../../../core/text";
import { type EditDraft, invalid, Meter, Tally } from "../../kit/edits";
import { showPath, splitPath } from "../client/path";
import { changedMeanwhile, type HdfsEditContext, statusAt } from "../edits/changes";
import { keptWords, trashPathFor } from "../edits/delete";
import { assertMayTrash } from "../edits/delete-permission";
import { assertNotGrown } from "../edits/delete-totals";
import { tableRemovalEffects } from "../edits/dependents";
import { asFailure } from "../edits/problems";
import { moveToTrash, readTrashSettings } from "../edits/trash";
import { type Addition, compareListings, type ListingDifference, type PathSample } from "./compare-listings";
import { toEntryLine } from "./lines";

const MAX_EXAMPLES = 3;

/** Moves what is new since a checkpoint to the trash. A checkpoint has no contents, so all else is only listed. */
export async function draftRestore(context: HdfsEditContext, input: RestoreInput): Promise<EditDraft<HdfsEditContext>> {
  const [place] = input.places;
  if (!place) throw invalid(text("No file was selected."));
  const top = { ...place, path: [] };
  const difference = await compareListings(input, context.signal);
  const { additions } = difference;
  const paths = additions.map(({ entry }) => splitPath(entry.path));
  const lasting = listLasting(difference);
  const lines = [
    ...paths.map((path) => `× ${showPath(path)}`),
    ...lasting.flatMap(([{ paths, count }]) => [
      ...paths.map((path) => `≠ ${shown(path)}`),
      ...(count > paths.length ? ["≠ …"] : []),
    ]),
  ];
  return {
    question: text("Move the new HDFS files to the trash?"),
    destroys: additions.length
      ? knownLoss(text("Moves what is new to the trash: {0}.", describeContent(additions)))
      : NO_LOSS,
    sideEffects: [
      ...lasting.map(([{ count, paths }, describe]) =>
        describe(
          quantity(count, "entries"),
          paths.slice(0, MAX_EXAMPLES).map(shown).join(", ") + (count > MAX_EXAMPLES ? ", …" : ""),
        ),
      ),
      ...(await tableRemovalEffects(context, paths)),
    ],
    writes: [],
    detail: additions.length ? [keptWords(await readTrashSettings(context))] : [],
    button: text("Move to Trash"),
    review: lines.length
      ? { title: text("Files to trash (×) and differences that remain (≠)"), text: lines.join("\n") }
      : undefined,
    async run(now, progress) {
      const tally = new Tally();
      const meter = new Meter(progress, additions.length);
      const trashed: Addition[] = [];
      await tally.each(
        additions,
        now.signal,
        async (addition) => {
          const path = splitPath(addition.entry.path);
          meter.add(1, () => text("Deleting {0}", showPath(path)));
          tally.change(child(top, ...path.slice(0, -1)));
          if (await trashAddition(now, top, addition)) trashed.push(addition);
        },
        (error, { entry }) => asFailure(error, splitPath(entry.path)),
        (rest) =>
          text(
            "Did not move {0} to the trash. Restore again to continue.",
            portion(rest.length, additions.length, "entries"),
          ),
      );
      return tally.outcome(trashed.length ? [text("Moved {0} to the trash.", describeContent(trashed))] : []);
    },
  };
}

/** Returns false if it is gone already. */
async function trashAddition(context: HdfsEditContext, top: Address, { entry, content }: Addition): Promise<boolean> {
  const path = splitPath(entry.path);
  const status = await statusAt(context, path);
  if (!status) return false;
  const now = toEntryLine(path, status);
  if ((["type", "fileId", "length", "modified"] as const).some((field) => now[field] !== entry[field]))
    throw changedMeanwhile(path);
  const target = { address: child(top, ...path), path, status };
  const trashPath = await trashPathFor(context, target);
  await assertMayTrash(context, target);
  await assertNotGrown(context, target, new Map([[target, content]]));
  await moveToTrash(context, path, trashPath);
  return true;
}

function describeContent(additions: readonly Addition[]): Text {
  const sum = (figure: keyof Addition["content"]) => additions.reduce((all, { content }) => all + content[figure], 0n);
  return text(
    "{0} and {1} ({2})",
    quantity(sum("files"), "files"),
    quantity(sum("directories"), "directories"),
    size(sum("bytes")),
  );
}

type Lasting = readonly [PathSample, describe: (amount: Text, examples: string) => Text];

/** The differences that a restore cannot take back. */
function listLasting({ changed, missing, moved, unproven }: ListingDifference): readonly Lasting[] {
  const all: readonly Lasting[] = [
    [changed, (...args) => text("Cannot take back changes to the content or attributes of {0}: {1}", ...args)],
    [missing, (...args) => text("Cannot bring back what is no longer found at its path ({0}): {1}", ...args)],
    [moved, (...args) => text("Keeps what has a new path but is older than the checkpoint ({0}): {1}", ...args)],
    [unproven, (...args) => text("Keeps {0} that may be new, because a listing is incomplete: {1}", ...args)],
  ];
  return all.filter(([{ count }]) => count > 0);
}
