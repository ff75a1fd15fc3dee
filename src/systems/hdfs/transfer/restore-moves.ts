// The writes of a restore. Each is a rename, so no content is ever lost.
import { type Address, child } from "../../../core/address";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import { size, type Text, text } from "../../../core/text";
import { portion, quantity } from "../../../core/wording/quantity";
import { Meter, Tally } from "../../kit/edits";
import { type Path, showPath, splitPath } from "../client/path";
import { changedMeanwhile, type HdfsEditContext, makeDirectory, statusAt } from "../edits/changes";
import { trashPathFor } from "../edits/delete";
import { assertMayTrash } from "../edits/delete-permission";
import { assertNotGrown } from "../edits/delete-totals";
import { asFailure } from "../edits/problems";
import { rename } from "../edits/rename";
import { moveToTrash } from "../edits/trash";
import type { Absence, Addition } from "./compare-listings";
import { toEntryLine } from "./lines";

/** A saved entry, with its path in the trash. */
export interface Fetch extends Absence {
  readonly from: Path;
}

export async function moveFiles(
  context: HdfsEditContext,
  top: Address,
  { additions, fetches }: { readonly additions: readonly Addition[]; readonly fetches: readonly Fetch[] },
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const moves = [...additions, ...fetches];
  const tally = new Tally();
  const meter = new Meter(progress, moves.length);
  const trashed: Addition[] = [];
  let fetched = 0;
  const noteChange = (path: Path) => tally.change(child(top, ...path.slice(0, -1)));
  const trash = async (addition: Addition) => {
    if (!(await trashAddition(context, top, addition))) return;
    trashed.push(addition);
    noteChange(splitPath(addition.entry.path));
  };
  const fetch = async ({ entry, successor, from }: Fetch) => {
    const path = splitPath(entry.path);
    if (`${(await statusAt(context, from))?.fileId}` !== entry.fileId) throw changedMeanwhile(from);
    if (successor)
      await trash({ entry: successor, content: { files: 1n, directories: 0n, bytes: BigInt(successor.length ?? 0) } });
    else if (!(await statusAt(context, path.slice(0, -1)))) await makeDirectory(context, path.slice(0, -1));
    await rename(context, from, path);
    fetched++;
    noteChange(path);
  };
  await tally.each(
    moves,
    context.signal,
    (move) => {
      meter.add(1, () => text("Moving {0}", showPath(splitPath(move.entry.path))));
      return "from" in move ? fetch(move) : trash(move);
    },
    (error, { entry }) => {
      const failure = asFailure(error, splitPath(entry.path));
      if (failure.unconfirmed) noteChange(splitPath(entry.path));
      return failure;
    },
    (rest) => text("Did not move {0}.", portion(rest.length, moves.length, "entries")),
  );
  return tally.outcome([
    ...(trashed.length ? [text("Moved {0} to the trash.", describeContent(trashed))] : []),
    ...(fetched ? [text("Fetched {0} from the trash.", quantity(fetched, "entries"))] : []),
  ]);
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
  const [files, directories] = [quantity(sum("files"), "files"), quantity(sum("directories"), "directories")];
  if (sum("files") === 0n) return directories;
  const bytes = size(sum("bytes"));
  return sum("directories") ? text("{0} and {1} ({2})", files, directories, bytes) : text("{0} ({1})", files, bytes);
}
