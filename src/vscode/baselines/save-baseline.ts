import { FileSystemError, l10n, Uri, ViewColumn, window, workspace } from "vscode";
import { updateFile } from "../../connections/update-file";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { BaselineFile } from "../../features/changes/baseline/baseline-file";
import { listGaps } from "../../features/changes/baseline/compare-run";
import type { RunShapes } from "../../features/changes/baseline/run-shapes";
import { formatFile, suggestFile } from "../file-locations";

/**
 * Writes a run to the file of a baseline, and opens it. An existing file is updated, so its edits and comments stay.
 * @param name suggests the name of the file
 */
export async function saveBaseline(run: RunShapes, name = "run"): Promise<void> {
  assertComplete(new BaselineFile(), run);
  const stem =
    name
      .toLowerCase()
      .match(/[\p{L}\p{N}]+/gu)
      ?.join("-") ?? "run";
  const target = await window.showSaveDialog({
    title: l10n.t("Save as Baseline"),
    defaultUri: suggestFile(`${stem}.baseline.yaml`),
    filters: { YAML: ["yaml", "yml"] },
  });
  if (!target) return;
  const open = workspace.textDocuments.find(({ uri }) => uri.toString() === target.toString());
  // Edits that are not saved yet must be kept too.
  if (open?.isDirty) await open.save();
  const update = (bytes: Uint8Array | undefined) => updateContent(target, bytes, run);
  if (target.scheme === "file") {
    await workspace.fs.createDirectory(Uri.joinPath(target, ".."));
    await updateFile(target.fsPath, update);
  } else await workspace.fs.writeFile(target, Buffer.from(await update(await readExisting(target))));
  await window.showTextDocument(target, { preview: false, viewColumn: ViewColumn.One });
}

async function updateContent(target: Uri, bytes: Uint8Array | undefined, run: RunShapes): Promise<string> {
  const content = bytes && (await workspace.decode(bytes, { uri: target }));
  const file = new BaselineFile(content?.trim() ? content : undefined);
  const [problem] = file.problems;
  if (problem)
    throw new Failure({
      code: "invalid",
      what: text("{0} was not changed, since it is no valid baseline.", formatFile(target)),
      why: text("Line {0}: {1}", problem.line, problem.why),
      fix: text("Correct it, or choose another file."),
    });
  return file.update(run, { ignore: file.listMissingExclusions(run) });
}

function assertComplete({ baseline }: BaselineFile, run: RunShapes): void {
  if (listGaps(baseline, run, run.gaps).length)
    throw new Failure({
      code: "invalid",
      what: text("A partial run cannot be a baseline, since what it has missed would later count as a difference."),
      fix: text("Remove the causes that the panel names, or exclude their places, and run again."),
    });
}

/** Undefined if there is no such file. */
async function readExisting(uri: Uri): Promise<Uint8Array | undefined> {
  try {
    return await workspace.fs.readFile(uri);
  } catch (error) {
    if (error instanceof FileSystemError && error.code === "FileNotFound") return undefined;
    throw error;
  }
}
