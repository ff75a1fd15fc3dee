// The temporary files of uploads that were killed, and so could not delete them.
import { type Failure, isFailure, orFailure } from "../../../../core/failure";
import { cursorAfter, Lister, type ListingCursor } from "../../client/listing";
import { type FileStatus, isSame, type Path } from "../../client/path";
import { type HdfsEditContext, remove, statusAt, type Target } from "../changes";
import { asFailure } from "../problems";
import { partName, unfinishedUpload } from "./local-files";

export type Leftover = Pick<Target, "path" | "status">;

/** Lists the unfinished uploads of a directory. Empty if it cannot be listed, which an upload does not require. */
export async function listLeftovers(context: HdfsEditContext, directory: Path): Promise<readonly Leftover[]> {
  const lister = new Lister(context.client);
  const found: Leftover[] = [];
  // Names with a dot in front are listed together, so the rest of a large directory is not read.
  for (let after: ListingCursor | undefined = { index: 0, name: "." }; ; ) {
    const batch = await lister.batch(directory, after, context.call()).catch(orFailure(context.signal));
    if (isFailure(batch)) return found;
    for (const status of batch.entries.filter(isLeftover)) found.push({ path: [...directory, status.name], status });
    after = cursorAfter(after, batch.entries);
    if (!batch.more || !after?.name.startsWith(".")) return found;
  }
}

const isLeftover = ({ type, name }: FileStatus): boolean => type === "file" && unfinishedUpload(name) !== undefined;

/** A long name is shortened in that of its temporary file. */
export const isLeftoverOf = (name: string, { status }: Leftover): boolean =>
  unfinishedUpload(status.name) === unfinishedUpload(partName(name));

/** Deletes a leftover unless it has grown or been closed since the plan, in which case its upload is still running. */
export async function deleteLeftover(
  context: HdfsEditContext,
  { path, status }: Leftover,
): Promise<Failure | undefined> {
  try {
    const now = await statusAt(context, path);
    if (now && isSame(now, status)) await remove(context, path, false);
    return undefined;
  } catch (error) {
    return asFailure(error, path);
  }
}
