import { child } from "../../../../core/address";
import { gap } from "../../../../core/coverage";
import { inSlices } from "../../../../core/deadline";
import { isTextData, SUCCESS_MARKER } from "../../../../core/frameworks/hadoop-output";
import { text } from "../../../../core/text";
import type { FileChange } from "../../file-change";
import { findOverwrittenFiles } from "../../rules/failed-work/overwritten-file";
import { findUnfinishedOutput } from "../../rules/failed-work/unfinished-output";
import type { Check, Recheck } from "../check";
import { createFileWatcher, findWithoutLiveFiles } from "./live-writers";

export const fileOutput: Check = {
  start:
    (host, mark) =>
    async ({ changes, isPaused, signal }) => {
      const type = (changes[0]?.after ?? changes[0]?.before)?.type;
      if (isPaused || (type !== "file" && type !== "directory")) return { findings: [], applied: [] };
      const depth = child(mark.address).path.length;
      const find = (some: readonly FileChange[]) =>
        inSlices(findUnfinishedOutput(some, mark.listMarked(), depth), signal);
      const unfinished = await findWithoutLiveFiles(changes, find, createFileWatcher(host, signal));
      const files: readonly FileChange[] = changes;
      const replaced = files.filter(({ isReplaced, before }) => isReplaced && before?.size);
      const isRead = ({ text }: FileChange) => text?.before !== undefined && text.after !== undefined;
      const unread = replaced.filter((file) => isTextData(file.name.path) && !isRead(file)).length;
      return {
        findings: [...unfinished, ...(await inSlices(findOverwrittenFiles(changes), signal))],
        applied: replaced.some(isRead) ? undefined : ["unfinished-output"],
        gaps: unread ? [gap(NOT_READ, { count: unread, unit: "files" })] : [],
      };
    },
};

const NOT_READ = text(
  "Replaced files are checked for lost lines only if they are small and recent, and a trace is allowed.",
);
/** Each directory costs a request. */
const MAX_RECHECKED_DIRECTORIES = 20;

/** A later run may write the missing `_SUCCESS` and leave the files as they are. */
export const recheckMarker: Recheck = async ({ symptom }, { host, items, signal }) => {
  const depth = symptom?.markerDepth;
  if (typeof depth !== "number") return undefined;
  const directories = new Map(items.map(({ address }) => [address.path.slice(0, depth).join("/"), address]));
  for (const file of [...directories.values()].slice(0, MAX_RECHECKED_DIRECTORIES))
    if (!(await host.find(child({ ...file, path: file.path.slice(0, depth) }, SUCCESS_MARKER), signal))) return true;
  return directories.size > MAX_RECHECKED_DIRECTORIES ? undefined : false;
};
