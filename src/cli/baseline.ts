// `--baseline`: the file is read before the command runs, and compared after it. An update reads it again.

import { isUtf8 } from "node:buffer";
import { createReadStream } from "node:fs";
import { access, constants, mkdir } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import type { ApiBaselineComparison } from "../api";
import { expandHome } from "../connections/expand-home";
import { updateFile } from "../connections/update-file";
import { errorMessage } from "../core/failure";
import { inEnglish } from "../core/text";
import { BaselineFile, type FileProblem, MAX_FILE_BYTES } from "../features/changes/baseline/baseline-file";
import { listGaps } from "../features/changes/baseline/compare-run";
import type { RunShapes } from "../features/changes/baseline/run-shapes";
import type { Baseline } from "../features/changes/baseline/shape";
import type { BaselineArguments, Invocation } from "./arguments";
import { formatDiff } from "./output/baseline";
import { printNote, printWarning } from "./output/messages";
import type { Terminal } from "./output/terminal";
import { formatAmount } from "./output/values";
import { decodeFileText, describeReadProblem } from "./read-file";
import { UsageError } from "./usage-error";

/** How many mistakes of a file one error names. */
const MAX_PROBLEMS = 5;

const OUTCOMES = {
  created: (file: string) => `Created ${file}. It has the words of keys and fields, so read it before you commit it.`,
  updated: (file: string) => `Updated ${file}.`,
  merged: (file: string) => `Updated ${file} by a merge, since its patterns were changed while the command ran.`,
  unchanged: (file: string) => `${file} is up to date.`,
  failed: (file: string) => `${file} was not written, since the command failed.`,
  partial: (file: string) => `${file} was not written, since the run is only partly known.`,
} as const;

export interface BaselineVerdict {
  /** Why a check fails. */
  readonly reasons: readonly string[];
  readonly isComplete: boolean;
}

/** A file that is valid. */
interface OpenedFile {
  readonly file: BaselineFile;
  /** Undefined if the file does not exist yet, or is blank. */
  readonly content: string | undefined;
}

const refuse = ({ file }: BaselineArguments, why: string) => new UsageError(`Cannot use the baseline ${file}. ${why}`);

const formatProblems = (problems: readonly FileProblem[]): readonly string[] =>
  problems.slice(0, MAX_PROBLEMS).map(({ line, why }) => `Line ${line}: ${inEnglish(why)}`);

function parseFile(given: BaselineArguments, bytes: Buffer | undefined): OpenedFile {
  if (bytes && bytes.length > MAX_FILE_BYTES) throw refuse(given, "The file is larger than 1 MB.");
  const decoded = bytes && decodeFileText(bytes);
  // A name can have this character itself.
  if (bytes && decoded?.includes("\ufffd") && !isUtf8(bytes)) throw refuse(given, "Save the file as UTF-8.");
  const content = given.update && !decoded?.trim() ? undefined : decoded;
  const file = new BaselineFile(content);
  if (file.problems.length) throw refuse(given, formatProblems(file.problems).join(" "));
  return { file, content };
}

export class BaselineTarget {
  /** Set by the comparison. */
  private run?: RunShapes;
  /** Set with `--for`. */
  background?: RunShapes;

  private constructor(
    private readonly given: BaselineArguments,
    private readonly path: string,
    private readonly opened: OpenedFile,
  ) {}

  /** Throws a `UsageError` for a file that cannot be used, so that the command does not run in vain. */
  static async open(given: BaselineArguments): Promise<BaselineTarget> {
    const path = resolve(expandHome(given.file));
    const invalid = (why: string) => refuse(given, why);
    const bytes = await buffer(createReadStream(path, { end: MAX_FILE_BYTES })).catch(
      (error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw invalid(describeReadProblem(error, "run.baseline.yaml"));
        if (!given.update) throw invalid("There is no such file. Add --update-baseline once to create it.");
      },
    );
    const opened = parseFile(given, bytes || undefined);
    if (given.update)
      await mkdir(dirname(path), { recursive: true })
        .then(() => access(bytes ? path : dirname(path), constants.W_OK))
        .catch((error: unknown) => {
          throw invalid(`It cannot be written: ${errorMessage(error)}.`);
        });
    return new BaselineTarget(given, path, opened);
  }

  /** For the comparison. A new file has nothing to compare with. */
  readonly choose = (run: RunShapes): Baseline | undefined => {
    this.run = run;
    return this.opened.content === undefined ? undefined : this.opened.file.baseline;
  };

  /**
   * Prints the differences, and updates the file if that was asked for.
   * @param hasFailed true: the command has failed, so its run is not saved
   */
  async conclude(
    comparison: ApiBaselineComparison<string> | undefined,
    hasFailed: boolean,
    { format, options }: Invocation,
    terminal: Terminal,
  ): Promise<BaselineVerdict> {
    const { file, update } = this.given;
    const { differences = [], uncompared = [] } = comparison ?? {};
    const channel = format === "table" ? terminal.out : terminal.err;
    if (format !== "json")
      channel.writeLines(formatDiff(differences, file, options.limit === Number.POSITIVE_INFINITY, channel));
    for (const why of uncompared) printWarning(update ? "note" : "partial", why, terminal);
    const ignored = formatProblems(this.opened.file.listIgnored());
    for (const why of ignored) printWarning(update ? "warning" : "partial", why, terminal);
    const summary = `${formatAmount(differences.length, "difference")} from ${file}.`;
    if (!update) {
      const shapes = [...this.opened.file.baseline.shapes.values()];
      if (
        shapes.some(({ types, counts }) => types?.includes("queue") && counts.has("written") && !counts.has("messages"))
      )
        printWarning(
          "hint",
          `${file} counts queues, but not their messages. Add them with --update-baseline.`,
          terminal,
        );
      if (!differences.length)
        printNote(
          uncompared.length || ignored.length
            ? `No difference from ${file} was found, but not all could be compared.`
            : `The run matches ${file}.`,
          terminal,
        );
      const fix = "Accept the run with --update-baseline, or allow both with --update-baseline=merge.";
      const isComplete = !uncompared.length && !ignored.length;
      return { reasons: differences.length ? [`${summary} ${fix}`] : [], isComplete };
    }
    const outcome = hasFailed ? "failed" : await this.update();
    if (outcome === "failed" || outcome === "partial") printWarning("warning", OUTCOMES[outcome](file), terminal);
    else printNote(OUTCOMES[outcome](file), terminal);
    return { reasons: [], isComplete: outcome !== "partial" };
  }

  /** Saves the run. A partial one is not saved, since what it has missed would later count as a difference. */
  private async update(): Promise<keyof typeof OUTCOMES> {
    const { run, background, given, opened } = this;
    if (!run) return "partial";
    let outcome: keyof typeof OUTCOMES = "unchanged";
    await updateFile(this.path, (bytes) => {
      const { file, content } = parseFile(given, bytes);
      outcome = "partial";
      if (listGaps(file.baseline, run, [...run.gaps, ...(background?.gaps ?? [])]).length) return undefined;
      // Replacing what differs from this run would undo what was saved meanwhile for its places.
      const mustMerge = content !== undefined && !file.agreesWith(opened.file, run);
      const updated = file.update(run, { isMerge: mustMerge || given.update === "merge", background });
      outcome =
        updated === content ? "unchanged" : content === undefined ? "created" : mustMerge ? "merged" : "updated";
      return updated === content ? undefined : (bytes?.[0] === 0xef ? "\ufeff" : "") + updated;
    });
    return outcome;
  }
}
