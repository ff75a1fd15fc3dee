import { basename, dirname, join } from "node:path";
import type { EditOutcome } from "../../../../core/contract/edit";
import { knownLoss, NO_LOSS } from "../../../../core/edits/edit-plan";
import { noUndo } from "../../../../core/edits/undo";
import { count, plural, size, type Text, text, verbatim } from "../../../../core/text";
import { portion } from "../../../../core/wording/quantity";
import { invalid, Meter, required, reviewList, Tally } from "../../../kit/edits";
import { type Path, showPath } from "../../client/path";
import { type HdfsEditKind, resolveTargets } from "../changes";
import { describeChecks } from "./checksum";
import { type DownloadFile, type DownloadPlan, planDownload } from "./download-plan";
import { downloadFailure, endsDownload, fetchFile } from "./fetch-file";
import { localName, makeFolder, realFolder } from "./local-files";

/** Downloads files and directories into a local folder. A single file may get another name. */
export const download: HdfsEditKind = {
  async form(context, addresses) {
    const [first, other] = await resolveTargets(context, addresses);
    if (first && !other && first.status.type === "file") {
      const fallback = localName(first.path.at(-1) ?? "");
      return [{ name: "file", type: "saveFile", label: text("Save as"), fallback }];
    }
    return [{ name: "folder", type: "saveFolder", label: text("Destination folder") }];
  },

  async draft(context, addresses, answers) {
    const targets = await resolveTargets(context, addresses);
    const file = typeof answers.file === "string" && answers.file ? answers.file : undefined;
    if (file !== undefined && (targets.length !== 1 || targets[0]?.status.type !== "file"))
      throw invalid(text("Only a single file can be saved under another name."));
    const folder = await realFolder(file === undefined ? required(answers, "folder") : dirname(file));
    const plan = await planDownload(context, targets, folder, file && basename(file));
    const lines = formatReview(plan, folder);
    const replaced = plan.files.flatMap(({ replace }) => replace ?? []);
    const replacedBytes = replaced.reduce((sum, old) => sum + old.size, 0);
    return {
      question: formatQuestion(plan, folder),
      destroys: replaced.length
        ? knownLoss(
            plural(
              replaced.length,
              "Overwrites 1 local file ({1}).",
              "Overwrites {0} local files ({1}).",
              size(replacedBytes),
            ),
          )
        : NO_LOSS,
      ...(replaced.length > 0 && { undo: noUndo(text("No copy of a local file is kept.")) }),
      sideEffects: [
        ...(replaced.length
          ? [text("They lose ACLs, extended attributes, hard links, and an owner or group that you may not assign.")]
          : []),
        ...(plan.files.length ? [text("HDFS updates the access time of these files.")] : []),
      ],
      writes: [],
      warnings: listWarnings(plan),
      detail: plan.folders.length ? [plural(plan.folders.length, "Includes 1 folder.", "Includes {0} folders.")] : [],
      // For a single file, the save dialog has already asked whether to replace it.
      asks: lines.length > 0 || (!file && replaced.length > 0),
      button: replaced.length ? text("Download and Replace") : text("Download"),
      review: reviewList(text("Items to download"), lines),
      async run(now, progress): Promise<EditOutcome> {
        const tally = new Tally();
        const { files, folders } = plan;
        const meter = new Meter(progress, plan.bytes);
        let compared = 0;
        let made = 0;
        const open: Path[] = [];
        for (const { failure } of plan.closed) tally.fail(failure);
        await tally.each(
          folders,
          now.signal,
          async (names) => {
            await makeFolder(folder, names);
            made++;
          },
          (error, names) => downloadFailure(error, names),
          (rest) => plural(rest.length, "1 folder was not created.", "{0} folders were not created."),
        );
        tally.succeeded = 0;
        await tally.each(
          files,
          now.signal,
          async ({ path, status, local, replace }, index) => {
            const words = () =>
              text("Downloading {0} ({1} of {2})", showPath(path), count(index + 1), count(files.length));
            const at = join(await makeFolder(folder, local.slice(0, -1)), local.at(-1) ?? "");
            let got = 0;
            const received = (bytes: number) => {
              got += bytes;
              meter.add(bytes, words);
            };
            try {
              const fetched = await fetchFile(now, { path, status, local: at, replace, received });
              if (fetched.compared) compared++;
              if (fetched.open) open.push(path);
            } catch (error) {
              meter.add(-got, words);
              throw error;
            }
          },
          (error, { path }) => downloadFailure(error, path),
          (rest) => text("Did not download {0}.", portion(rest.length, files.length, "files")),
          endsDownload,
        );
        const checked = describeChecks(compared, tally.succeeded - open.length);
        tally.warn(...checked.warnings, ...openWords(open));
        return tally.outcome([...doneWords(plan, folder, tally.succeeded, made), ...checked.done]);
      },
    };
  },
};

function formatQuestion({ files, bytes }: DownloadPlan, folder: string): Text {
  const [only, other] = files;
  const replaced = files.filter(({ replace }) => replace).length;
  if (only && !other) {
    const here = verbatim(join(folder, ...only.local));
    return replaced
      ? text("Download {0} ({1}) and replace {2}?", showPath(only.path), size(bytes), here)
      : text("Download {0} ({1}) to {2}?", showPath(only.path), size(bytes), here);
  }
  return replaced
    ? plural(
        files.length,
        "Download 1 file ({1}) to {2} and replace {3} there?",
        "Download {0} files ({1}) to {2} and replace {3} there?",
        size(bytes),
        verbatim(folder),
        count(replaced),
      )
    : plural(
        files.length,
        "Download 1 file ({1}) to {2}?",
        "Download {0} files ({1}) to {2}?",
        size(bytes),
        verbatim(folder),
      );
}

function listWarnings({ renamed, leftOut, closed }: DownloadPlan): readonly Text[] {
  return [
    ...(renamed.length
      ? [
          plural(
            renamed.length,
            "Changes 1 name that this disk cannot store, or that has control characters.",
            "Changes {0} names that this disk cannot store, or that have control characters.",
          ),
        ]
      : []),
    ...(leftOut.length ? [plural(leftOut.length, "Leaves out 1 link.", "Leaves out {0} links.")] : []),
    ...(closed.length
      ? [plural(closed.length, "You may not read 1 directory.", "You may not read {0} directories.")]
      : []),
  ];
}

/** The list to review before the download. Empty if nothing is renamed, skipped or replaced. */
function formatReview({ files, renamed, leftOut, closed }: DownloadPlan, folder: string): readonly string[] {
  const line = ({ path, local }: Pick<DownloadFile, "path" | "local">) =>
    `${showPath(path)} → ${join(folder, ...local)}`;
  const replaced = files.filter(({ replace }) => replace);
  if (!renamed.length && !leftOut.length && !closed.length && (files.length < 2 || !replaced.length)) return [];
  return [
    ...(files.length > 1 ? files.map(line) : []),
    ...(files.length > 1 && replaced.length ? ["", ...replaced.map(({ local }) => `× ${join(folder, ...local)}`)] : []),
    ...(renamed.length ? ["", ...renamed.map((entry) => `≠ ${line(entry)}`)] : []),
    ...(leftOut.length ? ["", ...leftOut.map((path) => `– ${showPath(path)}`)] : []),
    ...(closed.length ? ["", ...closed.map(({ path }) => `– ${showPath(path)}`)] : []),
  ];
}

function doneWords({ files, folders }: DownloadPlan, folder: string, done: number, made: number): readonly Text[] {
  if (files.length === 0 && folders.length)
    return made ? [plural(made, "Created 1 folder.", "Created {0} folders.")] : [];
  if (done === 0) return [];
  const [only] = files;
  return [
    only && files.length === 1
      ? text("{0} was saved as {1}.", showPath(only.path), verbatim(join(folder, ...only.local)))
      : text("Saved {0} in {1}.", portion(done, files.length, "files"), verbatim(folder)),
  ];
}

function openWords([first, ...others]: readonly Path[]): readonly Text[] {
  if (!first) return [];
  return others.length
    ? [text("{0} files are still being written. Only the data available so far was saved.", count(others.length + 1))]
    : [text("{0} is still being written: only the data available so far was saved.", showPath(first))];
}
