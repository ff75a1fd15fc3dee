import type { ApiGroupLag, ApiIgnored, ApiLag } from "../api";
import { parseAddress } from "../core/address";
import { systemClock, throwIfAborted } from "../core/deadline";
import { english, render } from "../core/text";
import { FindingPolicy } from "../features/rules/policy";
import { HoldsFolder } from "../observer/monitors/holds-folder";
import type { FrontEnd } from "../observer/operations/call";
import type { OperationName, Results } from "../observer/operations/operations";
import { runOperation } from "../observer/operations/run";
import type { TakeBatch } from "../tables/stream-rows";
import { getDefaultLimit, type Invocation, listFlags } from "./arguments";
import { collectHistory } from "./collect-history";
import { asLastPage, type CommandContext, MAX_ROWS, type Status } from "./command-context";
import { EXIT } from "./exit-codes";
import { flush, type Io } from "./io";
import type { Target } from "./open-target";
import { LINES_PER_WRITE } from "./output/changes";
import { printSeen } from "./output/data";
import { formatBatch, listDecodedRows, printJsonLines } from "./output/json-lines";
import { JsonRows } from "./output/json-rows";
import { printKnownSince } from "./output/lag-past";
import { formatLockFindings } from "./output/lock-findings";
import { printError, printNote, printWarning } from "./output/messages";
import { type Printable, printCaveats, printResult } from "./output/print-result";
import type { ProgressLine } from "./output/progress";
import type { Terminal } from "./output/terminal";
import { formatAmount, formatCount } from "./output/values";
import { getRows, mergePages, mergeStatus, type Paged, readPages } from "./pages";
import { UsageError } from "./usage-error";
import { checkHealth, checkLag, checkLocks } from "./verdicts";

/** Rows for each call while following cursors. It bounds the memory of `--jsonl`. */
const PAGE_SIZE = 2_000;
/** How many reasons a failed check prints. */
const MAX_REASONS = 10;
/** With at most this many locks and no problem, `locks` says that it may have missed the short holds. */
const MAX_LOCKS_WITH_CAVEAT = 3;

/** One run of a command: calls its operations, prints the result, and derives the exit code. */
export class Execution implements CommandContext {
  constructor(
    readonly invocation: Invocation,
    readonly target: Target,
    readonly io: Io,
    readonly terminal: Terminal,
    readonly progress: ProgressLine,
  ) {}

  async run(): Promise<number> {
    const { command, isRaw, isRecording, isFollowing, options } = this.invocation;
    if (listFlags(command).has("ignore")) this.checkFindingSettings();
    this.progress.update("Reading…");
    switch (command) {
      case "read":
        return this.judge(isRaw ? await this.printBytes() : await this.printPages("decode"));
      case "search":
        if (isFollowing) return (await import("./follow-command")).runFollow(this);
        return options.wait ? this.waitForMatch() : this.judge(await this.printPages("search"));
      case "count":
        return this.judge(await this.printCount());
      case "fields": {
        const result = await this.call("fields");
        return this.judge(
          this.print("fields", result, result.code === undefined ? result.fields : [{ code: result.code }]),
        );
      }
      case "lag":
        return this.checkLag();
      case "jobs":
        return this.judge(await this.printPages("jobs"));
      case "locks":
        return isRecording ? (await import("./record-command")).runRecording(this) : this.checkLocks();
      case "health": {
        const result = await this.call("health");
        return this.judge(this.print("health", result, [result]), checkHealth(result));
      }
      case "changes":
        return (await import("./changes-command")).runChanges(this);
      case "compare":
        return (await import("./compare-command")).runCompare(this);
      default:
        return this.judge(this.target.profile === undefined ? await this.printList() : await this.printProfiles());
    }
  }

  private checkFindingSettings(): void {
    const { problems } = new FindingPolicy(this.target.observer.readFindingSettings());
    if (problems.length) throw new UsageError(problems.map((problem) => render(problem, english())).join(" "));
  }

  async call<Name extends OperationName>(
    name: Name,
    more?: object,
    hooks?: Partial<FrontEnd<string>>,
  ): Promise<Results<string>[Name]> {
    const { observer, frontEnd, link } = this.target;
    const { signal } = this.io;
    throwIfAborted(signal);
    const onProgress = this.terminal.err.isInteractive ? this.progress.update : undefined;
    const own = {
      audience: "commandLine",
      ...frontEnd,
      ...hooks,
      writesJson: true,
      onProgress,
      onLimit: this.printLimit,
    } as const;
    const takeBatch = name === "decode" && this.printsAllLines(name) ? this.printBatch : undefined;
    const result = await runOperation(observer, { ...own, takeBatch }, name, link, {
      ...this.invocation.options,
      ...more,
      signal,
    });
    throwIfAborted(signal);
    return result;
  }

  judge({ complete }: Status, reasons: readonly string[] = []): number {
    if (!this.invocation.isCheck || !reasons.length) return complete ? EXIT.complete : EXIT.partial;
    for (const reason of reasons.slice(0, MAX_REASONS)) printError(`Check failed: ${reason}`, this.terminal);
    if (reasons.length > MAX_REASONS) printError(`And ${reasons.length - MAX_REASONS} more.`, this.terminal);
    return EXIT.bad;
  }

  /** @param rows the lines of `--jsonl` */
  private print<Name extends Printable>(
    name: Name,
    result: Results<string>[Name],
    rows: readonly unknown[],
  ): Results<string>[Name] {
    const { format, options } = this.invocation;
    this.progress.clear();
    if (format === "table") printResult(name, result, this.terminal, options);
    else {
      this.printLines(format === "json" ? [result] : rows);
      printCaveats(result, this.terminal);
    }
    this.printIgnored(result as ApiIgnored);
    return result;
  }

  printIgnored({ ignored }: ApiIgnored): void {
    if (ignored && this.invocation.format !== "json")
      printNote(`${formatAmount(ignored, "finding")} ignored.`, this.terminal);
  }

  private readonly printLimit = (notice: string): void => {
    this.progress.clear();
    printWarning("warning", notice, this.terminal);
  };

  createJsonRows(member: string): JsonRows | undefined {
    const { format } = this.invocation;
    return format === "table" ? undefined : new JsonRows(member, format === "jsonl", this.terminal);
  }

  async drain(): Promise<void> {
    await flush(this.io.stdout, this.io.signal);
    throwIfAborted(this.io.signal);
  }

  async printText(lines: Iterable<string>): Promise<void> {
    const some: string[] = [];
    for (const line of lines) {
      if (some.push(line) < LINES_PER_WRITE) continue;
      this.terminal.out.writeLines(some.splice(0));
      await this.drain();
    }
    this.terminal.out.writeLines(some);
  }

  private printLines(rows: readonly unknown[]): void {
    this.progress.clear();
    printJsonLines(rows, this.terminal);
  }

  private readonly printBatch: TakeBatch = async (columns, batch) => {
    this.progress.clear();
    for (const piece of formatBatch(columns, batch)) {
      this.terminal.out.write(piece);
      await this.drain();
    }
  };

  private printsAllLines(name: OperationName): boolean {
    return this.invocation.format === "jsonl" && this.getLimit(name) === Number.POSITIVE_INFINITY;
  }

  getLimit(name: OperationName): number {
    const { options, format, isCheck } = this.invocation;
    // A check covers all changes, so a limit that nobody has asked for must not make it partial.
    return Number(options.limit ?? (format === "jsonl" || isCheck ? Number.POSITIVE_INFINITY : getDefaultLimit(name)));
  }

  private async printPages<Name extends Paged>(name: Name, more?: object): Promise<Results<string>[Name]> {
    const { format, options } = this.invocation;
    const limit = this.getLimit(name);
    // A single value has a hint for a limit, which must therefore be the user's own.
    const first = name === "decode" && !Number.isFinite(options.limit) ? { limit: undefined } : {};
    const call = (page: object) =>
      this.call(name, { ...more, resume: undefined, ...page, ...(!("cursor" in page) && first) });
    const pages = readPages(name, call, {
      limit,
      // One call of a search lists all ranges that were read, which merged pages could not. On Spark, each call is a job.
      pageSize: name === "search" && (format !== "jsonl" || options.engine) ? MAX_ROWS : PAGE_SIZE,
      resumesPaused: options.resume === true || limit === Number.POSITIVE_INFINITY,
      onProgress: this.progress.update,
    });
    if (format !== "jsonl") return this.print(name, asLastPage(await mergePages(name, pages)), []);
    let status: Results<string>[Name] | undefined;
    for await (const page of pages) {
      this.printLines("format" in page ? listDecodedRows(page) : getRows(name, page));
      status = mergeStatus(name, status, page);
      await flush(this.io.stdout, this.io.signal);
    }
    if (!status) throw new Error("There is no page.");
    return this.print(name, asLastPage(status), []);
  }

  /** A match answers the question, whatever else could not be read. */
  private async waitForMatch(): Promise<number> {
    const result = await this.call("search", { limit: undefined });
    this.print("search", result, result.hits);
    if (this.invocation.format !== "json") printSeen(result, this.terminal);
    return result.timedOut ? EXIT.bad : EXIT.complete;
  }

  private async printList(): Promise<Status> {
    const result = await this.printPages("list");
    if (result.coverage.gaps.some(({ resumable }) => resumable) && !this.invocation.options.resume)
      printWarning("hint", "Add --resume to scan the rest.", this.terminal);
    return result;
  }

  private async printProfiles(): Promise<Status> {
    const all = await this.call("profiles");
    const { profile } = this.target;
    // The problems of one profile were reported when it was opened.
    const result = profile ? { profiles: all.profiles.filter(({ id }) => id === profile), complete: true } : all;
    return this.print("profiles", result, result.profiles);
  }

  private async printCount(): Promise<Status> {
    const limit = Math.min(this.getLimit("count"), MAX_ROWS);
    const json = this.createJsonRows("groups");
    const takeGroups = (groups: readonly unknown[]) => {
      this.progress.clear();
      json?.add(groups);
      return this.drain();
    };
    const counted = await this.call("count", { limit }, json && { takeGroups });
    if (!json) return this.print("count", counted, []);
    this.progress.clear();
    json.end(counted);
    printCaveats(counted, this.terminal);
    return counted;
  }

  private async printBytes(): Promise<Status> {
    const { format } = this.invocation;
    // A terminal gets the bytes escaped, and JSON has them in one string.
    if (format === "json" || this.terminal.out.isTerminal) return this.print("read", await this.call("read"), []);
    const { pipeBytes } = await import("./print-bytes");
    const status = await pipeBytes(this.invocation, this.target, this.io, this.progress);
    this.progress.clear();
    printCaveats(status, this.terminal);
    return status;
  }

  /** The first read fails early, and tells the monitor what to follow. */
  private async sample<Name extends "lag" | "locks">(name: Name): Promise<Results<string>[Name]> {
    const all = this.invocation.options.limit === Number.POSITIVE_INFINITY ? { limit: MAX_ROWS } : {};
    const first = await this.call(name, all);
    const { sampleMs } = this.invocation;
    const address = parseAddress(this.target.link);
    if (sampleMs === undefined || !address) return first;
    this.progress.update(`Sampling for ${sampleMs / 1_000} s…`);
    const result: Results<string>["lag" | "locks"] = first;
    const groups = "groups" in result ? result.groups.flatMap(({ group, activity }) => (activity ? group : [])) : [];
    await collectHistory(this.target.observer, name, address, sampleMs, this.io.signal, systemClock, groups);
    return this.call(name, all);
  }

  private async checkLocks(): Promise<number> {
    const result = await this.sample("locks");
    const { locks, findings = [], coverage } = result;
    const { format, isCheck } = this.invocation;
    const { terminal } = this;
    this.print("locks", result, locks);
    if (format === "jsonl") terminal.err.writeLines(formatLockFindings(findings, terminal.err));
    const problem = locks.some(({ ttlMs }) => ttlMs) && new HoldsFolder(this.io.environment).findProblem();
    if (problem) printWarning("warning", problem, terminal);
    if (!this.invocation.options.patterns && coverage?.of && coverage.scanned < coverage.of && !result.missing.length)
      printWarning(
        "hint",
        `${formatCount(coverage.scanned)} of about ${formatCount(coverage.of)} names were inspected. To finish sooner, name your locks with --patterns.`,
        terminal,
      );
    const reasons = checkLocks(result);
    if (
      format === "table" &&
      !isCheck &&
      !reasons.length &&
      locks.length <= MAX_LOCKS_WITH_CAVEAT &&
      (await this.canRecord())
    )
      printWarning("hint", "Short holds are easy to miss. Add --record --for 30s to see every hold.", terminal);
    return this.judge(result, reasons);
  }

  private async canRecord(): Promise<boolean> {
    const { observer, link } = this.target;
    const address = parseAddress(link);
    if (!address || observer.profiles.byId(address.profile)?.production) return false;
    return (await observer.monitors()).locks.source(address)?.record !== undefined;
  }

  private async checkLag(): Promise<number> {
    const result = await this.sample("lag");
    const { groups, jobQueues } = result;
    const { format, sampleMs, options } = this.invocation;
    const { terminal } = this;
    const rows = [...groups, ...jobQueues];
    this.print("lag", result, rows);
    if (format === "jsonl") printKnownSince(result, terminal);
    if (format === "table") await this.printOwnCommands(result);
    if (options.wait) return this.judgeWait(result);
    const needsHistory = rows.some(({ verdict }) => verdict.state === "UNKNOWN") || groups.some(isBrieflySilent);
    if (sampleMs === undefined && needsHistory)
      printWarning("hint", "Some verdicts need history. Add --for 30s to sample first.", terminal);
    else if (sampleMs === undefined && groups.some(mayCommitSoon))
      printWarning("hint", "A running consumer has not committed yet. Add --for 35s to wait for it.", terminal);
    return this.judge(result, checkLag(result));
  }

  /** Groups that have caught up answer the question, whatever else could not be read. */
  private judgeWait(result: ApiLag): number {
    const code = this.judge({ complete: true }, checkLag(result));
    return result.timedOut ? EXIT.bad : code;
  }

  /** A command stays on one line, so that it can be copied. */
  private async printOwnCommands(result: ApiLag): Promise<void> {
    const { listLagCommands } = await import("./own-commands");
    const address = parseAddress(this.target.link);
    const connection = address && this.target.observer.connection(address);
    for (const { purpose, line } of connection ? listLagCommands(connection, result) : []) {
      printWarning("hint", `To ${purpose}:`, this.terminal);
      this.terminal.err.writeLines([`  ${line}`]);
    }
  }
}

/** Whether sampling would add much to what is known of a silent group. A stream has no past, so it always does. */
const isBrieflySilent = ({ verdict, stream }: ApiGroupLag): boolean =>
  verdict.state === "SILENT" && (stream !== undefined || Number(verdict.inputs.waitedMs ?? 0) < 30_000);

/** Whether a running group has a partition with records and no commit. Kafka Streams first commits after 30 s. */
const mayCommitSoon = ({ state, verdict, partitions }: ApiGroupLag): boolean =>
  state === "Stable" &&
  !verdict.cause &&
  partitions.some(({ lag, end, logStart, problem }) => lag === null && !problem && end !== logStart);
