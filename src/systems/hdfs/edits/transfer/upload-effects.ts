import type { Loss } from "../../../../core/contract/edit";
import { knownLoss } from "../../../../core/edit-plan";
import { count, size, type Text, text } from "../../../../core/text";
import type { FileStatus } from "../../client/path";
import { type HdfsEditContext, pathKey, statusAt, userName } from "../changes";
import type { UploadFile, UploadPlan } from "./upload-plan";

export function uploadLoss({ replaced }: UploadPlan): Loss {
  const trashed = replaced.filter(({ trashPath }) => trashPath);
  const deleted = replaced.filter(({ trashPath }) => !trashPath);
  const bytes = (files: readonly UploadFile[]) =>
    size(files.reduce((sum, { replaces }) => sum + (replaces?.length ?? 0n), 0n));
  return knownLoss(
    ...(deleted.length
      ? [text("Replaced files that are deleted permanently: {0} ({1}).", count(deleted.length), bytes(deleted))]
      : []),
    ...(trashed.length
      ? [text("Replaced files that go to the trash: {0} ({1}).", count(trashed.length), bytes(trashed))]
      : []),
  );
}

/** What a new file takes from its user or directory, where that differs from the replaced file. */
export async function uploadSideEffects(context: HdfsEditContext, { replaced }: UploadPlan): Promise<readonly Text[]> {
  if (!replaced.length) return [];
  const user = await userName(context);
  const parents = new Map<string, FileStatus | undefined>();
  let [owners, groups, policies] = [0, 0, 0];
  for (const { to, replaces: old } of replaced) {
    const path = to.slice(0, -1);
    const parent = parents.get(pathKey(path)) ?? (await statusAt(context, path));
    parents.set(pathKey(path), parent);
    if (old?.owner !== user) owners++;
    if (old?.group !== parent?.group) groups++;
    if (old?.erasurePolicy !== parent?.erasurePolicy || old?.storagePolicy !== parent?.storagePolicy) policies++;
  }
  return [
    ...(owners
      ? [text("Files owned by other users: {0}. Unless you are a superuser, you become their owner.", count(owners))]
      : []),
    ...(groups ? [text("Files that keep their group only if you may assign it: {0}.", count(groups))] : []),
    ...(policies
      ? [text("Files that get the storage and erasure coding policies of their directory: {0}.", count(policies))]
      : []),
  ];
}
