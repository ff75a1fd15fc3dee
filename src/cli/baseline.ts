// `--baseline`: the file is read before the command runs, and compared or updated after it.

import { createReadStream } from "node:fs";
import { access, constants, mkdir, realpath, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import type { ApiBaselineComparison } from "../api";
import { expandHome } from "../connections/expand-home";
import { replaceFile } from "../connections/replace-file";
import { errorMessage } from "../core/failure";
import { inEnglish } from "../core/text";
import { BaselineFile, MAX_FILE_BYTES } from "../features/changes/baseline/baseline-file";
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
  unchanged: (file: string) => `${file} is up to date.`,
  failed: (file: string) => `${file} was not written, since the command failed.`,
  partial: (file: string) => `${file} was not written, since the run is only partly known.`,
} as const;

export interface BaselineVerdict {
  /** Why a check fails. */
  readonly reasons: readonly string[];
  readonly isComplete: boolean;
}

export class BaselineTarget {
  /** Set by the comparison. */
  private run?: RunShapes;
  /** Set with `--for`. */
  background?: RunShapes;

  private constructor(
    private readonly given: BaselineArguments,
    private readonly path: string,
    /** Undefined if the file does not exist yet. */
    private readonly content: string | undefined,
    private readonly file: BaselineFile,
    private readonly byteOrderMark: string,
  ) {}

  /** Throws a `UsageError` for a file that cannot be used, so that the command does not run in vain. */
  static async open(given: BaselineArguments): Promise<BaselineTarget> {
    const path = resolve(expandHome(given.file));
    const invalid = (why: string) => new UsageError(`Cannot use the baseline ${given.file}. ${why}`);
    const bytes = await buffer(createReadStream(path, { end: MAX_FILE_BYTES })).catch(
      (error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw invalid(describeReadProblem(error, "run.baseline.yaml"));
        if (!given.update) throw invalid("There is no such file. Add --update-baseline once to create it.");
      },
    );
    if (bytes && bytes.length > MAX_FILE_BYTES) throw invalid("The file is larger than 1 MB.");
    const content = bytes ? decodeFileText(bytes) : undefined;
    if (content?.includes("\ufffd")) throw invalid("Save the file as UTF-8.");
    const file = new BaselineFile(given.update && !content?.trim() ? undefined : content);
    const problems = file.problems.slice(0, MAX_PROBLEMS).map(({ line, why }) => `Line ${line}: ${inEnglish(why)}`);
    if (problems.length) throw invalid(problems.join(" "));
    if (given.update)
      await mkdir(dirname(path), { recursive: true })
        .then(() => access(bytes ? path : dirname(path), constants.W_OK))
        .catch((error: unknown) => {
          throw invalid(`It cannot be written: ${errorMessage(error)}.`);
        });
    return new BaselineTarget(given, path, content, file, bytes?.[0] === 0xef ? "\ufeff" : "");
  }

  /** For the comparison. A new file has nothing to compare with. */
  readonly choose = (run: RunShapes): Baseline | undefined => {
    this.run = run;
    return this.isNew ? undefined : this.file.baseline;
  };

  private get isNew(): boolean {
    return !this.content?.trim();
  }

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
    const summary = `${formatAmount(differences.length, "difference")} from ${file}.`;
    if (!update) {
      if (!differences.length)
        printNote(
          uncompared.length
            ? `No difference from ${file} was found, but not all could be compared.`
            : `The run matches ${file}.`,
          terminal,
        );
      const fix = "Accept the run with --update-baseline, or allow both with --update-baseline=merge.";
      return { reasons: differences.length ? [`${summary} ${fix}`] : [], isComplete: !uncompared.length };
    }
    const outcome = hasFailed ? "failed" : await this.update();
    if (outcome === "failed" || outcome === "partial") printWarning("warning", OUTCOMES[outcome](file), terminal);
    else printNote(OUTCOMES[outcome](file), terminal);
    return { reasons: [], isComplete: outcome !== "partial" };
  }

  /** Saves the run. A partial one is not saved, since what it has missed would later count as a difference. */
  private async update(): Promise<keyof typeof OUTCOMES> {
    const { run, background, path, file } = this;
    if (!run || listGaps(file.baseline, run, [...run.gaps, ...(background?.gaps ?? [])]).length) return "partial";
    const content = file.update(run, { isMerge: this.given.update === "merge", background });
    if (content === this.content) return "unchanged";
    const target = await realpath(path).catch(() => path);
    await replaceFile(target, this.byteOrderMark + content, (await stat(target).catch(() => undefined))?.mode ?? 0o666);
    return this.isNew ? "created" : "updated";
  }
}
