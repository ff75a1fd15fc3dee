import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { engines } from "../../package.json";
import { parseAddress } from "../core/address";
import { errorMessage, hasCode, isFailure } from "../core/failure";
import { withoutSecrets } from "../core/secrets/known-secrets";
import { mayBeBug, noteUnexpected } from "../core/unexpected-errors";
import type { Observer } from "../observer/observer";
import { InvalidOption } from "../observer/operations/input";
import { createPlainObserver } from "../observer/plain-host";
import { type Invocation, parseArguments } from "./arguments";
import { printDebugHint, printStacks, printsStacks } from "./bugs";
import { COMMAND_LINE_PROFILE, OTHER_PROFILE } from "./connection-address";
import { Execution } from "./execution";
import { EXIT } from "./exit-codes";
import type { Io } from "./io";
import { formatProblem, openTarget, type Target } from "./open-target";
import { createLineOutput } from "./output/json-lines";
import { printError, printWarning } from "./output/messages";
import { ProgressLine } from "./output/progress";
import { createTerminal, type Terminal } from "./output/terminal";
import { readProfilesFile } from "./profiles-file";
import { checkUnusedFlags } from "./unused-flags";
import { UsageError } from "./usage-error";

/** How long the end of the program waits for its connections to close. */
const CLOSE_TIMEOUT_MS = 1_000;
const MIN_NODE = Number(engines.node.replace(">=", ""));

/** Runs a command, prints its failure if it has one, and returns the exit code. */
export async function run(args: readonly string[], io: Io): Promise<number> {
  const terminal = createTerminal(io.stdout, io.stderr, io.environment);
  const progress = new ProgressLine(terminal);
  let target: Target | undefined;
  const stopLogging = printsStacks(args, io) ? printStacks(io, progress) : undefined;
  try {
    const invocation = parseArguments(args);
    if (invocation.command === "mcp") return await serve(invocation, io, terminal);
    target = await openTarget(invocation, io.environment);
    if (invocation.other !== undefined)
      target = {
        ...target,
        other: await (await import("./compare-command")).openOther(invocation, target, io.environment),
      };
    const ofTargets = new Set([...target.warnings, ...(target.other?.warnings ?? [])]);
    const warnings = [...ofTargets, ...checkUnusedFlags(invocation, target.profile !== undefined)];
    for (const warning of warnings) printWarning("warning", withoutSecrets(warning), terminal);
    const printsAll = invocation.format === "jsonl" && !Number.isFinite(Number(invocation.options.limit));
    const frontEnd = {
      ...target.frontEnd,
      lineOutput: printsAll ? createLineOutput(io, terminal, progress) : undefined,
    };
    return await (invocation.command === "export" || invocation.import
      ? new (await import("./transfer")).Transfer(target, io, terminal, progress).run(invocation)
      : new Execution(invocation, { ...target, frontEnd }, io, terminal, progress).run());
  } catch (error) {
    progress.clear();
    if (io.signal.aborted) return EXIT.interrupted;
    printError(withoutSecrets(relink(errorMessage(error), target)), terminal);
    if (target?.hint && (hasCode(error, "notFound") || hasCode(error, "denied")))
      printWarning("note", withoutSecrets(target.hint), terminal);
    if (error instanceof UsageError || error instanceof InvalidOption || hasCode(error, "invalid")) return EXIT.usage;
    if (isFailure(error) && error.misuse) return EXIT.usage;
    noteUnexpected(error);
    if (mayBeBug(error) && !printsStacks(args, io)) printDebugHint(terminal);
    // An old Node explains no refused connection or missing key.
    const isUnexplained = !isFailure(error) || hasCode(error, "unknown");
    if (isUnexplained && Number.parseInt(process.versions.node, 10) < MIN_NODE)
      printWarning("note", `This is Node ${process.versions.node}. The program needs ${MIN_NODE} or later.`, terminal);
    return EXIT.failure;
  } finally {
    await Promise.all([close(target?.observer), close(target?.other?.observer)]);
    stopLogging?.();
  }
}

/** Problems of the profiles do not end the server: its tools report them to the agent. */
async function serve(
  { profiles, allowRelay }: Invocation,
  { environment, signal }: Io,
  terminal: Terminal,
): Promise<number> {
  const file = profiles === undefined ? undefined : await readProfilesFile(profiles, process.cwd());
  const observer = file && createPlainObserver({ ...file, environment, allowRelay });
  try {
    for (const problem of observer?.profiles.problems ?? []) printWarning("warning", formatProblem(problem), terminal);
    const { serveMcp } = await import("../agents/server");
    if (!signal.aborted) await Promise.race([serveMcp(observer), once(signal, "abort")]);
    return EXIT.complete;
  } finally {
    await close(observer);
  }
}

const close = (observer: Observer | undefined): Promise<void> =>
  Promise.race([observer?.dispose().catch(() => {}), delay(CLOSE_TIMEOUT_MS, undefined, { ref: false })]);

/** Writes the addresses in a message as the user knows them: the profile of a connection string is internal. */
const relink = (message: string, target: Target | undefined): string =>
  message.replace(new RegExp(`cluster://(?:${COMMAND_LINE_PROFILE}|${OTHER_PROFILE})/\\S*[^\\s.]`, "g"), (link) => {
    const address = parseAddress(link);
    const own = address?.profile === OTHER_PROFILE ? target?.other : target;
    return address && own ? own.frontEnd.toLink(address) : link;
  });
