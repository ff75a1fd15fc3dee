import { child } from "../../../../core/address";
import type { Answers, EditInput } from "../../../../core/contract/edit";
import type { SourceTree } from "../../../../core/contract/file-copy";
import { count, plural, size, type Text, text, verbatim } from "../../../../core/text";
import { portion, quantity } from "../../../../core/wording/quantity";
import { type EditDraft, endsAll, invalid, Meter, reviewList, Tally } from "../../../kit/edits";
import { joinPath, type Path, showPath } from "../../client/path";
import {
  type HdfsEditContext,
  type HdfsEditKind,
  isWithin,
  makeDirectory,
  parentAddress,
  requireDirectory,
  selectedTarget,
  type Target,
  uncancelled,
} from "../changes";
import { tableAdditionEffects, tableRemovalEffects } from "../dependents";
import { predictBrokenWriters } from "../open-files";
import { asFailure } from "../problems";
import { TrashMover } from "../trash";
import { ChangeJournal } from "../undo/notes";
import { describeChecks, newSumKind } from "./checksum";
import { deleteLeftover } from "./leftovers";
import { uploadLoss, uploadSideEffects, uploadUndo } from "./upload-effects";
import { uploadOne } from "./upload-one";
import { planUpload, readLocal, type UploadPlan } from "./upload-plan";
import { checkSpaceQuota } from "./upload-quota";

/** The messages in which an upload and a copy differ. */
export interface UploadWords {
  readonly review: Text;
  doing(path: string, nth: Text, all: Text): Text;
  doneOne(path: string): Text;
  done(files: Text, directory: string): Text;
  left(files: Text): Text;
}

const UPLOADING: UploadWords = {
  review: text("Items to upload"),
  doing: (...args) => text("Uploading {0} ({1} of {2})", ...args),
  doneOne: (path) => text("{0} was uploaded.", path),
  done: (...args) => text("Uploaded {0} to {1}.", ...args),
  left: (files) => text("Did not upload {0}.", files),
};

/** Uploads files, and folders if they are dropped. */
export const fileUpload: HdfsEditKind = upload({
  name: "files",
  type: "files",
  label: text("Files"),
  help: text("The files to upload to HDFS. Folders are uploaded with their contents."),
});

export const folderUpload: HdfsEditKind = upload({
  name: "folder",
  type: "folder",
  label: text("Folder"),
  help: text("The folder is uploaded with all its contents."),
});

/** Uploads a file of any name over one that the editor cannot save. */
export const fileReplacement: HdfsEditKind = {
  form: async () => [{ name: "files", type: "files", label: text("File") }],

  async draft(context, addresses, answers) {
    const replaced = await selectedTarget(context, addresses);
    const directory = await requireDirectory(context, [parentAddress(replaced)]);
    const local = await readChosen(answers.files, context.signal);
    const [file, other] = local.files;
    if (!file || other || local.directories.length) throw invalid(text("Choose one file."));
    const tree = { ...local, files: [{ ...file, to: replaced.path.slice(-1) }] };
    return draftUpload(context, directory, await planUpload(context, directory.path, tree), UPLOADING);
  },
};

async function readChosen(answer: Answers[string], signal: AbortSignal): Promise<SourceTree> {
  const chosen = typeof answer === "string" ? [answer] : answer instanceof Uint8Array ? [] : (answer ?? []);
  if (chosen.length === 0) throw invalid(text("No file was selected."));
  return readLocal(chosen, signal);
}

function upload(input: EditInput): HdfsEditKind {
  return {
    form: async () => [input],

    async draft(context, addresses, answers) {
      const target = await requireDirectory(context, addresses);
      const local = await readChosen(answers[input.name], context.signal);
      return draftUpload(context, target, await planUpload(context, target.path, local), UPLOADING);
    },
  };
}

export async function draftUpload(
  context: HdfsEditContext,
  target: Target,
  plan: UploadPlan,
  words: UploadWords,
): Promise<EditDraft<HdfsEditContext>> {
  const shown = showPath(target.path);
  const lines = formatReview(plan);
  const destroys = uploadLoss(plan);
  const writers = await predictBrokenWriters(
    context,
    plan.files.flatMap(({ to, replaces }) => (replaces ? { path: to, status: replaces } : [])),
  );
  return {
    question: formatQuestion(plan, shown),
    destroys,
    undo: uploadUndo(plan),
    sideLosses: writers.sideLosses,
    sideEffects: [
      ...(await tableRemovalEffects(
        context,
        plan.replaced.map(({ to }) => to),
      )),
      ...(await tableAdditionEffects(
        context,
        plan.files.filter(({ replaces }) => !replaces).map(({ to }) => to),
      )),
      ...(await uploadSideEffects(context, plan.replaced)),
    ],
    writes: [],
    warnings: [...(await checkSpaceQuota(context, target, plan)), ...describeSkipped(plan)],
    detail: [...(destroys.kind === "known" && destroys.statedBy ? destroys.what : []), ...formatDetail(plan)],
    button: plan.replaced.length ? text("Upload and Replace") : text("Upload"),
    review: reviewList(words.review, lines),
    async run(now, progress, copy, accepted) {
      const tally = new Tally();
      const meter = new Meter(progress, plan.bytes);
      const journal = new ChangeJournal(copy);
      const shared = {
        sum: await newSumKind(now),
        journal,
        accepted,
        mover: new TrashMover(uncancelled(now)),
        attributeAdvice: text("To upload it with default attributes, delete the old file first."),
      };
      await journal.note(plan.missing.map((path) => ({ kind: "directory", path: joinPath(path) })));
      let compared = 0;
      tally.change(target.address);
      const { count: made, blocked } = await makeMissing(now, plan, tally, words, journal);
      const files = plan.files.filter(({ to }) => !blocked.some((above) => isWithin(to, above)));
      await tally.each(
        files,
        now.signal,
        async (file, index) => {
          const describe = () => words.doing(showPath(file.to), count(index + 1), count(files.length));
          const arrived = await journal.make(file.to, () =>
            uploadOne(now, file, shared, (bytes) => meter.add(bytes, describe)),
          );
          if (arrived.compared) compared++;
          if (arrived.cleanupFailure) tally.fail(arrived.cleanupFailure);
          for (const leftover of file.leftovers ?? []) {
            const failure = await deleteLeftover(uncancelled(now), leftover);
            if (failure) tally.fail(failure);
          }
        },
        (error, { to }) => asFailure(error, to),
        (rest) => words.left(portion(rest.length, plan.files.length, "files")),
      );
      await journal.close();
      const [top] = plan.tops;
      const reveal = top && plan.tops.length === 1 ? child(target.address, top) : target.address;
      const checked = describeChecks(compared, tally.succeeded);
      tally.warn(...checked.warnings, ...describeSkipped(plan));
      return tally.outcome([...doneWords(plan, tally.succeeded, made, shown, words), ...checked.done], reveal);
    },
  };
}

function formatQuestion({ files, bytes, replaced }: UploadPlan, shown: string): Text {
  const [only, other] = files;
  if (only && !other) {
    return replaced.length
      ? text("Replace {0} with {2} ({1})?", showPath(only.to), size(bytes), verbatim(only.source))
      : text("Upload {0} ({1}) to {2}?", verbatim(only.source), size(bytes), shown);
  }
  return replaced.length
    ? plural(
        files.length,
        "Upload 1 file ({1}) to {2} and replace {3} there?",
        "Upload {0} files ({1}) to {2} and replace {3} there?",
        size(bytes),
        shown,
        count(replaced.length),
      )
    : plural(files.length, "Upload 1 file ({1}) to {2}?", "Upload {0} files ({1}) to {2}?", size(bytes), shown);
}

function formatDetail({ files, missing }: UploadPlan): readonly Text[] {
  return [
    ...(missing.length ? [plural(missing.length, "Creates 1 directory.", "Creates {0} directories.")] : []),
    ...(files.length
      ? [text("Each file is uploaded as a hidden file in the same directory, and renamed when complete.")]
      : []),
  ];
}

function formatReview({ files, replaced, leftOut, misnamed }: UploadPlan): readonly string[] {
  const skipped = [...misnamed.map(({ source }) => source), ...leftOut];
  const again = replaced.map(({ to, replaces }) => `${showPath(to)} (${replaces?.length ?? 0n} bytes)`);
  return [
    ...(files.length > 1 ? files.map(({ source, to }) => `${source} → ${showPath(to)}`) : []),
    ...(files.length > 1 && again.length ? ["", ...again.map((line) => `× ${line}`)] : []),
    ...(skipped.length ? ["", ...skipped.map((source) => `– ${source}`)] : []),
  ];
}

function doneWords(
  { files }: UploadPlan,
  done: number,
  made: number,
  shown: string,
  words: UploadWords,
): readonly Text[] {
  // Created directories are only mentioned if something failed.
  const directories =
    made && (done === 0 || done < files.length)
      ? [plural(made, "Created 1 directory.", "Created {0} directories.")]
      : [];
  if (done === 0) return directories;
  const [only] = files;
  const name: Path | undefined = files.length === 1 ? only?.to : undefined;
  return [
    name ? words.doneOne(showPath(name)) : words.done(portion(done, files.length, "files"), shown),
    ...directories,
  ];
}

interface MadeDirectories {
  readonly count: number;
  readonly blocked: readonly Path[];
}

async function makeMissing(
  context: HdfsEditContext,
  plan: UploadPlan,
  tally: Tally,
  words: UploadWords,
  journal: ChangeJournal,
): Promise<MadeDirectories> {
  const blocked: Path[] = [];
  let made = 0;
  for (const [index, path] of plan.missing.entries()) {
    if (blocked.some((above) => isWithin(path, above))) continue;
    try {
      await journal.make(path, () => makeDirectory(context, path));
      made++;
    } catch (error) {
      const failure = asFailure(error, path);
      tally.fail(failure);
      blocked.push(path);
      if (!endsAll(failure)) continue;
      const rest = plan.missing.length - index - 1;
      if (rest) tally.leave(plural(rest, "1 directory was not created.", "{0} directories were not created."));
      if (plan.files.length) tally.leave(words.left(quantity(plan.files.length, "files")));
      return { count: made, blocked: [[]] };
    }
  }
  const below = plan.files.filter(({ to }) => blocked.some((above) => isWithin(to, above)));
  if (below.length)
    tally.leave(
      plural(
        below.length,
        "1 file was not uploaded, because its directory is missing.",
        "{0} files were not uploaded, because their directory is missing.",
      ),
    );
  return { count: made, blocked };
}

function describeSkipped({ leftOut, misnamed }: UploadPlan): readonly Text[] {
  const [first] = misnamed;
  return [
    ...(first
      ? [
          plural(
            misnamed.length,
            "{1} is left out because of its name: {2}.",
            "{0} files or folders are left out because of their names, such as {1}: {2}.",
            verbatim(first.source),
            first.why,
          ),
        ]
      : []),
    ...(leftOut.length
      ? [plural(leftOut.length, "1 link or special file is left out.", "{0} links or special files are left out.")]
      : []),
  ];
}
