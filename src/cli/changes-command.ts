// The command `changes`: mark, run the program, print the report, and compare it with a baseline.

import { throwIfAborted } from "../core/deadline";
import { watchBackground } from "../observer/changes/background";
import type { ChangesSummary, FrontEnd } from "../observer/operations/call";
import { OPERATIONS } from "../observer/operations/operations";
import { resolveLink } from "../observer/operations/run";
import type { BaselineTarget } from "./baseline";
import { asLastPage, type CommandContext, MAX_ROWS, type Status } from "./command-context";
import { EXIT } from "./exit-codes";
import { flush } from "./io";
import { formatAbridged } from "./output/abridged-changes";
import { ChangeTable, formatSummary, printFindingNotes, printTotals } from "./output/changes";
import { printError, printNote, printWarning } from "./output/messages";
import { printCaveats } from "./output/print-result";
import { runProgram } from "./run-program";
import { checkChanges } from "./verdicts";

export async function runChanges(context: CommandContext): Promise<number> {
  const { program, format, isCheck } = context.invocation;
  const { io, terminal, progress } = context;
  const given = context.invocation.baseline;
  const baseline = given && (await (await import("./baseline")).BaselineTarget.open(given));
  progress.update("Marking…");
  const { id, hint } = await context.call("mark");
  progress.clear();
  if (hint) printWarning("hint", hint, terminal);
  await flush(io.stderr, io.signal);
  throwIfAborted(io.signal);
  const { hasStarted, failure } = await runProgram(program, format !== "table", io);
  try {
    throwIfAborted(io.signal);
    if (!hasStarted) return EXIT.failure;
    progress.update("Comparing…");
    const readBackground = failure ? undefined : await markBackground(context);
    const result = await printChanges(context, id, baseline);
    const reasons = isCheck ? checkChanges(result) : [];
    if (format === "jsonl") printFindingNotes(result, reasons, terminal);
    if (baseline && readBackground) baseline.background = await readBackground();
    const verdict = await baseline?.conclude(result.baseline, failure !== undefined, context.invocation, terminal);
    const isPartial = verdict?.isComplete === false;
    const code = context.judge(isPartial ? { complete: false } : result, [...(verdict?.reasons ?? []), ...reasons]);
    return failure ? EXIT.failure : code;
  } finally {
    progress.clear();
    if (failure && !io.signal.aborted) printError(failure, terminal);
  }
}

/** With `--for`, marks again at once. The returned function waits for the rest of that time. */
async function markBackground({ invocation: { sampleMs: ms, options }, target, io, progress }: CommandContext) {
  if (ms === undefined) return undefined;
  const address = resolveLink(target.link, OPERATIONS.mark.target, target.frontEnd);
  const allowTrace = options.allowTrace as boolean | undefined;
  const read = await watchBackground(target.observer, address, { ms, allowTrace }, io.signal);
  return () => {
    progress.update(`Watching for background work for ${ms / 1_000} s…`);
    return read().finally(() => progress.clear());
  };
}

/** Prints each change as it arrives, since all of them together may take gigabytes. */
async function printChanges(
  context: CommandContext,
  id: string,
  baseline?: BaselineTarget,
): Promise<ChangesSummary<string> & Status> {
  const { terminal, io } = context;
  let known: ChangesSummary<string> | undefined;
  const json = context.createJsonRows("changes");
  let table: ChangeTable | undefined;
  const takeChanges: FrontEnd<string>["takeChanges"] = async (changes, summary) => {
    known = summary;
    context.progress.clear();
    if (!json && !table) await context.printText(formatSummary(summary, terminal.out));
    if (!json) table ??= new ChangeTable(summary, terminal);
    (json ?? table)?.add(changes);
    await context.drain();
  };
  let isAbridged = false;
  const takeAbridged: FrontEnd<string>["takeAbridged"] = (abridged, summary) => {
    [known, isAbridged] = [summary, true];
    context.progress.clear();
    return context.printText(formatAbridged(summary, abridged, terminal.out));
  };
  // Text without a limit covers all changes: it lists them, or counts them if they are many.
  const mayAbridge = !json && context.invocation.options.limit === undefined;
  const limit = mayAbridge ? MAX_ROWS : Math.min(context.getLimit("changes"), MAX_ROWS);
  const hooks = { takeChanges, chooseBaseline: baseline?.choose, ...(mayAbridge && { takeAbridged }) };
  const result = await context.call("changes", { id, ended: true, limit }, hooks).then(asLastPage, (error: unknown) => {
    // A reader that leaves early must not hide the verdict.
    if (!known || !io.signal.aborted || typeof io.signal.reason === "string") throw error;
    return { ...known, complete: false };
  });
  if (io.signal.aborted) return result;
  json?.end(result);
  table?.end(result.complete);
  if (isAbridged) {
    printTotals(result, result.complete, false, terminal);
    printNote("This report is abridged. --limit all prints every row.", terminal);
  }
  printCaveats(result, terminal);
  // The totals of a table have this number already.
  if (json) context.printIgnored(result);
  return result;
}
