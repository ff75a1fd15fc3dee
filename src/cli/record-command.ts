// `locks --record`: start the recording, run the program or wait, read the locks once more, and report both.

import { once } from "node:events";
import type { ApiLockFinding, ApiLocks } from "../api";
import type { Address } from "../core/address";
import { throwIfAborted } from "../core/deadline";
import { errorMessage } from "../core/failure";
import { createRenderer } from "../core/text";
import { renameClients } from "../features/locks/programs/recorded-clients";
import { explainOpenWait } from "../features/locks/recording/open-waits";
import { mayBeCleared } from "../features/locks/recording/snapshot";
import type { LockRecordings, RecordingState } from "../observer/monitors/lock-recordings";
import {
  type ApiRecording,
  apiLockFindings,
  apiRecordedFacts,
  apiRecording,
  withRecordedAges,
} from "../observer/operations/lock-recording";
import { OPERATIONS } from "../observer/operations/operations";
import { resolveLink } from "../observer/operations/run";
import { withQuestionMark } from "../observer/operations/run-in-scope";
import { resolveScope } from "../observer/search/scope";
import { collectHistory } from "./collect-history";
import type { CommandContext } from "./command-context";
import { EXIT } from "./exit-codes";
import { flush } from "./io";
import { printJsonLines } from "./output/json-lines";
import { formatLockFindings, nameLockFinding } from "./output/lock-findings";
import { printRecording, type RecordedLocks } from "./output/lock-recording";
import { printError, printWarning } from "./output/messages";
import { printCaveats } from "./output/print-result";
import { formatAmount } from "./output/values";
import { type ProgramEnd, runProgram } from "./run-program";
import { UsageError } from "./usage-error";
import { checkLockFindings, checkLocks } from "./verdicts";

/** How many findings are announced before the report. */
const MAX_ANNOUNCED = 10;
/** How long the report waits for its reader after a signal. */
const FLUSH_MS = 5_000;

const render = createRenderer("commandLine");

export async function runRecording(context: CommandContext): Promise<number> {
  const { target, io, terminal, progress } = context;
  const { program, format, sampleMs } = context.invocation;
  const address = resolveLink(target.link, OPERATIONS.locks.target, target.frontEnd);
  const recordings = await startRecording(context, address);
  const stopAnnouncing = announce(context, recordings, address);
  const stop = () => {
    stopAnnouncing();
    return recordings.stop(address);
  };
  progress.clear();
  await flush(io.stderr, io.signal);
  throwIfAborted(io.signal);
  // The recording stops first, since what a program does while it is being ended says nothing about its use of locks.
  const limit = sampleMs === undefined ? undefined : { ms: sampleMs, prepare: stop };
  const running = program.length
    ? runProgram(program, format !== "table", io, limit)
    : watch(context, recordings, address);
  try {
    // After a signal, the report does not wait for a program that may hang.
    const end = await Promise.race([running, once(io.signal, "abort").then(() => undefined)]);
    if (end && !end.hasStarted) return EXIT.failure;
    progress.update("Reading…");
    await stop();
    const state = recordings.current(address);
    if (!state) throw new Error("There is no recording.");
    const getTimeline = (id: string) => recordings.timeline(address, id);
    const doubt = explainOpenWait(state.recording, getTimeline);
    const recording = { ...apiRecording(state, render), ...apiRecordedFacts(state, getTimeline, render) };
    const result = {
      ...joinResults(withRecordedAges(await readAtEnd(context), state), recording),
      ...(doubt && { hint: render(doubt) }),
    };
    printReport(context, format === "table" ? nameProcesses(result, state, recordings, address) : result);
    const reasons = checkLockFindings(result.recording);
    const code = context.judge(result, [...reasons, ...checkLocks(result)]);
    if (io.signal.aborted) {
      await Promise.all([io.stdout, io.stderr].map((stream) => flush(stream, AbortSignal.timeout(FLUSH_MS))));
      return EXIT.interrupted;
    }
    // A program in a deadlock can only be ended, so the finding decides the exit code.
    const isExplained = end?.hasTimedOut && code === EXIT.bad && reasons.length > 0;
    return end?.failure && !isExplained ? EXIT.failure : code;
  } finally {
    progress.clear();
    const failure = (await running)?.failure;
    if (failure && !io.signal.aborted) printError(failure, terminal);
  }
}

async function startRecording(context: CommandContext, address: Address): Promise<LockRecordings> {
  const { observer } = context.target;
  const { signal } = context.io;
  const { production, name } = observer.profiles.byId(address.profile) ?? {};
  if (production)
    throw new UsageError(
      `The profile “${name}” is marked as production, and --record slows a server down. Use a test server, or leave out --record.`,
    );
  // A wrong address must fail before the program runs.
  await context.call("locks");
  const { locks } = await observer.monitors();
  const patterns = (context.invocation.options.patterns ?? []) as readonly string[];
  const scope = await resolveScope(observer, withQuestionMark(address), false, signal);
  const selects = locks.createSelector(scope, patterns);
  await locks.recordings.start(address, { maxMs: Number.POSITIVE_INFINITY, patterns, selects }, signal);
  return locks.recordings;
}

/** Prints findings as they arise, since a program in a deadlock never ends. Returns a function that stops it. */
function announce(
  { invocation, terminal, progress }: CommandContext,
  recordings: LockRecordings,
  address: Address,
): () => void {
  const announced = new Set<string>();
  return recordings.onDidChange(() => {
    const state = recordings.current(address);
    if (!state) return;
    const findings =
      invocation.format === "table"
        ? listNamedFindings(state)
        : apiLockFindings(state.recording.findings, state.database, render);
    for (const finding of findings) {
      const name = nameLockFinding(finding);
      if (mayBeCleared(finding.rule) || announced.has(name) || announced.size >= MAX_ANNOUNCED) continue;
      announced.add(name);
      progress.clear();
      printWarning("warning", `${name}: ${finding.text}`, terminal);
    }
    if (!invocation.program.length) progress.update(`Recording… ${formatAmount(state.recording.holds, "hold")}`);
    else if (!state.isRunning)
      printWarning("warning", "The recording has ended early. The command continues.", terminal);
  });
}

/** Samples as `--for` does without a recording, until the time is over, a signal arrives, or the recording ends. */
async function watch(
  { invocation: { sampleMs = 0 }, target, io }: CommandContext,
  recordings: LockRecordings,
  address: Address,
): Promise<ProgramEnd | undefined> {
  const ended = new AbortController();
  const check = () => recordings.current(address)?.isRunning || ended.abort();
  const stopListening = recordings.onDidChange(check);
  check();
  const signal = AbortSignal.any([io.signal, ended.signal]);
  try {
    await collectHistory(target.observer, "locks", address, sampleMs, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    stopListening();
  }
  return undefined;
}

/** Names the clients after their processes. Only the text for a person has those, so JSON keeps its holders. */
function nameProcesses(
  result: RecordedLocks,
  state: RecordingState,
  recordings: LockRecordings,
  address: Address,
): RecordedLocks {
  const { keys } = apiRecordedFacts(state, (id) => recordings.timeline(address, id, render), render);
  return { ...result, recording: { ...result.recording, keys, findings: listNamedFindings(state) } };
}

function listNamedFindings({ recording, clients, database }: RecordingState): readonly ApiLockFinding[] {
  const label = clients.createLabeler(render);
  const named = recording.findings.map((finding) => renameClients(finding, label));
  return apiLockFindings(named, database, render);
}

/** A signal or a lost server must not cost the recording, so a failure makes the result partial. */
const readAtEnd = (context: CommandContext): Promise<ApiLocks> =>
  context.call("locks").catch((error: unknown) => {
    const what = "The locks at the end";
    const why = context.io.signal.aborted ? "The run was interrupted." : errorMessage(error);
    return {
      takenAt: Date.now(),
      coverage: null,
      locks: [],
      missing: [{ what, why }],
      complete: false,
      why: `${what}: ${why}`,
    };
  });

/** The hint of a single read is left out: it says that no lock was found, which is normal after a program has ended. */
function joinResults({ hint: _, ...now }: ApiLocks, recording: ApiRecording): RecordedLocks {
  const why = [recording.why?.replace(/^/gm, "The recording: "), now.why].filter(Boolean).join("\n");
  const ignored = (now.ignored ?? 0) + (recording.ignored ?? 0);
  const hint =
    "No hold was recorded. Check that your program uses this server and database, and name unusual locks with --patterns.";
  return {
    ...now,
    recording,
    complete: now.complete && recording.complete,
    ...(why && { why }),
    ...(ignored > 0 && { ignored }),
    ...(recording.holds === 0 && !recording.keys?.length && recording.complete && { hint }),
  };
}

function printReport(context: CommandContext, result: RecordedLocks): void {
  const { terminal } = context;
  const { format } = context.invocation;
  const { rows, findings } = result.recording;
  context.progress.clear();
  if (format === "table") printRecording(result, terminal);
  else printJsonLines(format === "json" ? [result] : rows, terminal);
  if (format === "jsonl") terminal.err.writeLines(formatLockFindings(findings, terminal.err));
  printCaveats(result, terminal);
  context.printIgnored(result);
}
