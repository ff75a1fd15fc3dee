import type {
  ApiGroupLag,
  ApiHealth,
  ApiJob,
  ApiJobQueue,
  ApiJobState,
  ApiJobs,
  ApiLag,
  ApiLevel,
  ApiLock,
  ApiLocks,
  ApiQuorum,
  ApiQuorumMember,
} from "../../api";
import { duration, inEnglish, size } from "../../core/text";
import type { VerdictState } from "../../features/lag/snapshot";
import { DATA_ADVICE, LEAK_ADVICE } from "../../features/locks/labels";
import { LOCK_RULES } from "../../features/rules/catalog";
import { isProblem } from "../../features/rules/level";
import { exactJson } from "../../observer/operations/exact-json";
import { formatContainerEvents, formatContainerNotes, formatContainerSection, hasContainerNotes } from "./containers";
import { formatActivities } from "./lag-activity";
import { printPast } from "./lag-past";
import { formatLockFindings } from "./lock-findings";
import { printNote } from "./messages";
import { type Column, formatLabeled, formatParagraph, formatTable } from "./table";
import { type Channel, SEVERITY_STYLES, type Style, type Terminal } from "./terminal";
import { formatAmount, formatCell, formatCount, formatFigure } from "./values";

/** Verdicts that say neither that a group is well nor that it is not. Like problems, they are explained below their rows. */
const OPEN_VERDICTS: readonly string[] = [
  "SILENT",
  "REBALANCING",
  "NO_COMMIT",
  "UNKNOWN",
  "IDLE",
] satisfies VerdictState[];

const chooseStyle = ({ severity, ignored }: ApiLevel, isOpen: boolean): Style | undefined =>
  severity ? SEVERITY_STYLES[severity] : ignored ? "dim" : isOpen ? SEVERITY_STYLES.info : undefined;

const formatDuration = (ms: number | undefined): string => (ms === undefined ? "" : formatFigure(duration(ms)));

/** The last line, which is calm only if every row is known to be well. */
function printVerdict(styles: readonly (Style | undefined)[], noun: string, complete: boolean, terminal: Terminal) {
  const { err } = terminal;
  const all = formatAmount(styles.length, noun);
  const bad = styles.filter((style) => style === "red" || style === "yellow").length;
  const some = bad < styles.length ? `${formatCount(bad)} of ${all}` : all;
  if (bad) printNote(`${some} ${bad === 1 ? "needs" : "need"} attention.`, terminal);
  else if (styles.includes("dim")) printNote(`${all}.`, terminal);
  else if (!complete || styles.some(Boolean)) printNote(`${all}, no known problem.`, terminal);
  else err.writeLines(formatLabeled("✓", "green", `${all}, no problems.`, err));
}

type Judged = Pick<ApiGroupLag, "containers" | "verdict">;

export function printLag(result: ApiLag, terminal: Terminal): void {
  const { groups, jobQueues, missing, unchecked, complete } = result;
  const { out } = terminal;
  const style = ({ verdict }: Judged) => chooseStyle(verdict, OPEN_VERDICTS.includes(verdict.state));
  // These are no problems of lag, but the table alone would hide them.
  const hasRemark = (row: Judged | ApiJobQueue) =>
    "library" in row && Boolean(row.dependencyFailed || row.lowerBound || row.verdict.inputs.limitedUntil);
  const formatLag = ({ lag, complete }: ApiGroupLag) =>
    lag === null ? "unknown" : `${complete ? "" : "≥"}${out.isTerminal ? formatCount(lag) : lag}`;
  const verdict: Column<Judged> = {
    title: "VERDICT",
    cell: ({ verdict }) => verdict.state,
    style: (row) => style(row) ?? "green",
    kind: "whole",
  };
  const columns: Column<ApiGroupLag>[] = [
    { title: "GROUP", cell: ({ group }) => group },
    verdict,
    { title: "LAG", cell: formatLag, kind: "number" },
    { title: "BEHIND", cell: formatTimeLag, kind: "number", isOptional: true },
    { title: "STATE", cell: ({ state }) => state ?? "", isOptional: true },
    { title: "READS", cell: ({ partitions }) => [...new Set(partitions.map(({ topic }) => topic))].join(", ") },
  ];
  const explain = (row: Judged) => {
    const { text, cause, checked, advice, inputs, ignored } = row.verdict;
    const isExplained =
      style(row) || hasRemark(row) || inputs.commitsOneShort || "dueAt" in inputs || "delayMs" in inputs;
    const help = cause ? [cause.text, `Fix: ${cause.fix}`] : ignored ? [] : [checked, advice];
    return [
      ...formatContainerNotes(row, out),
      ...[isExplained ? text : undefined, ...help].flatMap((line) =>
        line ? formatParagraph(line, 2, out, "dim") : [],
      ),
      ...("activity" in row ? [] : formatContainerEvents(row, result.takenAt)),
    ];
  };
  out.writeLines(formatTable(columns, groups, out, explain));
  if (groups.length && jobQueues.length) out.writeLines([""]);
  if (jobQueues.length)
    out.writeLines(formatTable(listQueueColumns(jobQueues, verdict, out.isTerminal), jobQueues, out, explain));
  out.writeLines(formatPending(groups, out));
  out.writeLines(formatActivities(result, out));
  printPast(result, terminal);
  const caveats = new Set([...groups, ...jobQueues].flatMap(({ verdict }) => verdict.caveat ?? []));
  for (const caveat of caveats) printNote(caveat, terminal);
  // A cause, a remark, and consumers that rejoin without a commit are no alarm. But they rule out "no known problem".
  const groupStyles = groups.map((group) =>
    !group.verdict.severity &&
    (group.verdict.cause || group.verdict.inputs.rejoins || group.activity?.remarks.length || hasContainerNotes(group))
      ? "dim"
      : style(group),
  );
  if (groups.length) printVerdict(groupStyles, "group", complete, terminal);
  const failed = jobQueues.reduce((sum, queue) => sum + (queue.failed ?? 0) + (queue.retrying ?? 0), 0);
  const isKnown = complete && jobQueues.every((queue) => queue.failed !== null && !queue.lowerBound);
  // Failed jobs are no lag, but rule out "no problems".
  const styles = jobQueues.map(
    (queue) => style(queue) ?? (failed || queue.dependencyFailed || hasContainerNotes(queue) ? "dim" : undefined),
  );
  if (jobQueues.length) printVerdict(styles, "job queue", isKnown, terminal);
  else if (!groups.length)
    printNote(
      !complete && (missing.length || !unchecked.length)
        ? "No consumer group could be read."
        : unchecked.length
          ? "No consumer groups were found."
          : "No consumer groups or queues were found.",
      terminal,
    );
  if (failed)
    printNote(
      `${formatAmount(failed, "job")} failed, for good or until a retry. The command jobs lists them.`,
      terminal,
    );
}

function formatPending(groups: readonly ApiGroupLag[], out: Terminal["out"]): readonly string[] {
  const entries = groups.flatMap(({ group, stream }) => stream?.entries?.map((entry) => ({ group, ...entry })) ?? []);
  const columns: Column<(typeof entries)[number]>[] = [
    { title: "GROUP", cell: ({ group }) => group },
    { title: "PENDING", cell: ({ id }) => id, kind: "whole" },
    { title: "CONSUMER", cell: ({ consumer }) => consumer },
    { title: "IDLE", cell: ({ idleMs }) => formatDuration(idleMs), kind: "number" },
    { title: "DELIVERIES", cell: ({ deliveries }) => `${deliveries}`, kind: "number" },
    { title: "VALUE", cell: ({ value, deleted }) => (deleted ? "(deleted)" : formatCell(value)) },
  ];
  return entries.length ? ["", ...formatTable(columns, entries, out)] : [];
}

type QueueCount = Exclude<ApiJobState, "waiting"> | "overdue" | "workers";

function listQueueColumns(
  queues: readonly ApiJobQueue[],
  verdict: Column<Judged>,
  isTerminal: boolean,
): Column<ApiJobQueue>[] {
  const format = (value: number | string | null) =>
    value === null ? "unknown" : isTerminal ? formatCount(value) : `${value}`;
  const hasDatabases = queues.some(({ database }) => database);
  const hasTwins =
    new Set(queues.map(({ database, library, group }) => `${database} ${library} ${group}`)).size < queues.length;
  const toColumn = (name: QueueCount): Column<ApiJobQueue> => ({
    title: name.toUpperCase(),
    cell: (queue) => (name === "delayed" && queue.delayed && queue.retrying === null ? "≤" : "") + format(queue[name]),
    kind: "number",
    isOptional: true,
  });
  const listOccurring = (name: QueueCount) => (queues.some((queue) => queue[name]) ? [toColumn(name)] : []);
  return [
    { title: "QUEUE", cell: ({ group, paused }) => (paused ? `${group} (paused)` : group) },
    verdict,
    {
      title: "LAG",
      cell: ({ lag, exact, lowerBound }) => `${exact || lag === null ? "" : lowerBound ? "≥" : "≤"}${format(lag)}`,
      kind: "number",
    },
    ...listOccurring("overdue"),
    { title: "LIBRARY", cell: ({ library }) => library, kind: "whole" },
    { title: "DB", cell: ({ database }) => (hasDatabases ? `${database}` : ""), kind: "number", isOptional: true },
    { title: "PREFIX", cell: ({ prefix }) => (hasTwins ? prefix : ""), isOptional: true },
    ...(["failed", "retrying", "active", "delayed"] as const).map(toColumn),
    ...listOccurring("blocked"),
    toColumn("workers"),
    {
      title: "OLDEST",
      cell: ({ oldestAgeMs }) => formatDuration(oldestAgeMs ?? undefined),
      kind: "number",
      isOptional: true,
    },
  ];
}

export function printJobs({ jobs }: ApiJobs<string>, terminal: Terminal): void {
  const { out } = terminal;
  const columns: Column<ApiJob<string>>[] = [
    { title: "ID", cell: ({ id }) => id },
    { title: "STATE", cell: formatJobState, kind: "whole" },
    { title: "DUE", cell: formatDueTime, kind: "whole", isOptional: true },
    { title: "TASK", cell: ({ task }) => task ?? "", isOptional: true },
    { title: "ATTEMPTS", cell: ({ attempts }) => `${attempts ?? ""}`, kind: "number", isOptional: true },
    { title: "ARGUMENTS", cell: (job) => ("arguments" in job ? exactJson(job.arguments) : "") },
  ];
  out.writeLines(formatTable(columns, jobs, out, ({ error }) => (error ? formatParagraph(error, 2, out, "dim") : [])));
  const more = jobs.some(({ traceback }) => traceback) ? " --json has the tracebacks." : "";
  printNote(jobs.length ? `${formatAmount(jobs.length, "job")}.${more}` : "No jobs were found.", terminal);
}

function formatJobState({ state, abandoned, overdue, dependencyFailed }: ApiJob<string>): string {
  const remark = abandoned ? "no worker" : overdue ? "overdue" : dependencyFailed && "dependency failed";
  return remark ? `${state} (${remark})` : state;
}

/** In UTC, to the second. */
const formatDueTime = ({ dueAt }: ApiJob<string>): string =>
  dueAt === undefined ? "" : new Date(dueAt).toISOString().replace(/\.\d+/, "");

/** The time lag of the partition that is furthest behind. */
function formatTimeLag({ partitions }: ApiGroupLag): string {
  const [worst] = partitions.flatMap(({ timeLag, left }) => (left ? [] : (timeLag ?? []))).sort((a, b) => b.ms - a.ms);
  return worst?.ms ? `${worst.method === "interpolated" ? "~" : ""}${formatDuration(worst.ms)}` : "";
}

const chooseLockStyle = (lock: ApiLock) => chooseStyle(lock, lock.state === "unknown");

const LOCK_ADVICE: Readonly<Record<string, string>> = {
  leaked: inEnglish(LEAK_ADVICE),
  notLockShaped: inEnglish(DATA_ADVICE),
};

export function formatLocks(locks: readonly ApiLock[], out: Channel): readonly string[] {
  const hasDatabases = locks.some(({ database }) => database);
  const columns: Column<ApiLock>[] = [
    { title: "LOCK", cell: ({ name }) => name },
    {
      title: "DB",
      cell: ({ database }) => (hasDatabases ? `${database ?? ""}` : ""),
      kind: "number",
      isOptional: true,
    },
    { title: "STATE", cell: ({ state }) => state, style: chooseLockStyle, kind: "whole" },
    { title: "HOLDER", cell: formatHolder, isOptional: true },
    {
      title: "HELD",
      cell: ({ heldForMs }) => (heldForMs ? `≥${formatDuration(heldForMs)}` : ""),
      kind: "number",
      isOptional: true,
    },
    {
      title: "EXPIRES",
      cell: ({ ttlMs, holder }) => (ttlMs === null ? holder !== undefined && "no TTL" : formatDuration(ttlMs)) || "",
      kind: "number",
      isOptional: true,
    },
    {
      title: "WAITING",
      cell: ({ waiters }) => (waiters === "unknown" || !waiters.count ? "" : formatCount(waiters.count)),
      kind: "number",
      isOptional: true,
    },
    { title: "KIND", cell: ({ convention, confidence }) => `${convention}${confidence === "guess" ? " (guess)" : ""}` },
  ];
  const explain = (lock: ApiLock) => [
    ...formatContainerNotes(lock, out),
    ...[
      (lock.state in LOCK_RULES || lock.state === "unknown") && lock.evidence[0],
      LOCK_ADVICE[lock.state],
      lock.warning,
    ].flatMap((sentence) => (sentence ? formatParagraph(sentence, 2, out, "dim") : [])),
  ];
  return formatTable(columns, locks, out, explain);
}

export function printLocks(result: ApiLocks, terminal: Terminal): void {
  const { locks, findings = [], coverage, complete, ignored, takenAt } = result;
  const { out } = terminal;
  out.writeLines([
    ...formatLocks(locks, out),
    ...formatLockFindings(findings, out),
    ...formatContainerSection(result, takenAt),
  ]);
  const inCycle = new Set(
    findings.filter(({ severity }) => isProblem(severity)).flatMap((finding) => finding.locks.map(({ name }) => name)),
  );
  // An accepted deadlock changes no lock's state, but rules out "no problems".
  const style = (lock: ApiLock) =>
    inCycle.has(lock.name)
      ? "red"
      : (chooseLockStyle(lock) ?? (ignored || findings.length || hasContainerNotes(lock) ? "dim" : undefined));
  // The scan serves the whole connection, whichever database the address names.
  const scanned = coverage ? ` (${formatAmount(coverage.scanned, "name")} of the connection scanned)` : "";
  if (locks.length) printVerdict(locks.map(style), "lock", complete, terminal);
  else
    printNote(
      `No locks were found${scanned}. --patterns finds locks with other names, but none that is a field of a hash.`,
      terminal,
    );
}

function formatHolder({ holder, holders = [], container }: ApiLock): string | undefined {
  const name = container ? `${container} (${holder})` : holder;
  return holder !== undefined && holders.length > 1 ? `${name} +${holders.length - 1}` : name;
}

const STATE_STYLES = { available: "green", degraded: "yellow", unavailable: "red", unknown: "cyan" } as const;

export function printHealth({ state, summary, findings, quorums }: ApiHealth<string>, { out }: Terminal): void {
  const members = quorums.flatMap((quorum) => quorum.members.map((member) => ({ quorum, ...member })));
  const columns: Column<ApiQuorumMember & { readonly quorum: ApiQuorum }>[] = [
    { title: "QUORUM", cell: ({ quorum }) => quorum.name },
    { title: "MEMBER", cell: ({ id }) => id },
    { title: "ROLE", cell: ({ role }) => role },
    {
      title: "STATUS",
      cell: ({ up }) => (up === null ? "unknown" : up ? "up" : "down"),
      style: ({ up }) => (up === null ? "cyan" : up ? "green" : "red"),
    },
    { title: "BEHIND", cell: formatMemberLag, kind: "number", isOptional: true },
  ];
  const rank = ({ up }: ApiQuorumMember) => (up === null ? 1 : up ? 2 : 0);
  const sections = [
    // A summary usually begins with the state.
    formatLabeled(
      `${state.toUpperCase()}:`,
      STATE_STYLES[state],
      summary.replace(new RegExp(`^${state}[,:] `, "i"), ""),
      out,
    ),
    ...findings.map(({ severity, text, fix, uri }) => [
      ...formatLabeled(`${severity}:`, SEVERITY_STYLES[severity], text, out),
      ...[fix, uri].flatMap((line) => (line ? formatParagraph(line, severity.length + 2, out, "dim") : [])),
    ]),
    formatTable(
      columns,
      members.sort((one, other) => rank(one) - rank(other)),
      out,
    ),
  ];
  out.writeLines(sections.flatMap((lines, index) => (index && lines.length ? ["", ...lines] : lines)));
}

function formatMemberLag({ lag, lagUnit }: ApiQuorumMember): string {
  if (!lag) return "";
  if (lagUnit === "ms") return formatDuration(lag);
  return lagUnit === "bytes" ? formatFigure(size(lag)) : formatAmount(lag, "entry", "entries");
}
