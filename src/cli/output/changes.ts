import type {
  ApiChange,
  ApiChangeFinding,
  ApiChangeGroup,
  ApiChanges,
  ApiFailedCommand,
  ApiPreviousFinding,
} from "../../api";
import { shown } from "../../core/bytes";
import { chunks } from "../../core/collections/chunks";
import { duration, english, render } from "../../core/text";
import type { FieldChange } from "../../features/changes/fields";
import { diffValues } from "../../features/changes/fields";
import { splitLines } from "../../features/changes/file-change";
import { LISTED_KINDS } from "../../features/changes/groups";
import { describeChecked } from "../../features/changes/judge";
import { formatScorePath } from "../../features/changes/scores";
import type { ChangesSummary } from "../../observer/operations/call";
import { exactJson } from "../../observer/operations/exact-json";
import { printNote, printWarning } from "./messages";
import { formatLabeled, formatParagraph } from "./table";
import { type Channel, SEVERITY_STYLES, type Style, type Terminal } from "./terminal";
import { truncate } from "./text-width";
import { formatAmount } from "./values";

const MARKS = { added: ["+", "green"], changed: ["~", "yellow"], deleted: ["-", "red"] } as const;
const STATUSES = { stillThere: "still there", gone: "gone", unknown: "not checked again" } as const;
/** Max lines below a change or a finding in a terminal. */
const MAX_DETAILS = 8;
/** Max characters of the values of a job queue's key. A longer one is a log or a list of many jobs. */
const MAX_QUEUE_VALUE = 4_000;
export const LINES_PER_WRITE = 200;
/** Limits of what is sorted together. A longer list consists of several sorted runs. */
const [MAX_SORTED_CHANGES, MAX_SORTED_LENGTH] = [20_000, 8_000_000];

/** How much of a list or a text is printed. */
export interface Layout {
  /** Max lines below a change or a finding. */
  readonly maxDetails: number;
  /** Max lines of one label, such as "consumed:". */
  readonly maxRemarks: number;
  /** Max columns of a line with a value. */
  readonly valueWidth: number;
  /** Max columns of an address or a sentence. */
  readonly textWidth: number;
}

const ALL = Number.POSITIVE_INFINITY;

/** A pipe gets everything. */
const getFullLayout = ({ isTerminal, width }: Channel): Layout => ({
  maxDetails: isTerminal ? MAX_DETAILS : ALL,
  maxRemarks: ALL,
  valueWidth: width,
  textWidth: ALL,
});

export function printChanges(result: ApiChanges<string>, terminal: Terminal): void {
  const table = new ChangeTable(result, terminal);
  terminal.out.writeLines([...formatSummary(result, terminal.out)]);
  table.add(result.changes);
  table.end(result.complete);
}

/** Prints the changes of a report as they arrive, those with findings first, and then its totals. */
export class ChangeTable {
  private readonly culprits = new Set<string>();
  private rows: { readonly uri: string; readonly isCulprit: boolean; readonly lines: string }[] = [];
  private length = 0;
  private hasFolded = false;

  constructor(
    private readonly summary: ChangesSummary<string>,
    private readonly terminal: Terminal,
  ) {
    for (const { uris } of summary.findings) for (const uri of uris) this.culprits.add(uri);
  }

  add(changes: readonly ApiChange<string>[]): void {
    for (const change of changes) {
      const { uri, jobQueue } = change;
      const isCulprit = this.culprits.has(uri);
      if (jobQueue !== undefined && !isCulprit) {
        this.hasFolded = true;
        continue;
      }
      const lines = formatChange(change, this.terminal.out, getFullLayout(this.terminal.out)).join("\n");
      this.length += lines.length;
      if (this.rows.push({ uri, isCulprit, lines }) === MAX_SORTED_CHANGES || this.length > MAX_SORTED_LENGTH)
        this.printRows();
    }
  }

  end(complete: boolean): void {
    this.printRows();
    printTotals(this.summary, complete, this.hasFolded, this.terminal);
  }

  private printRows(): void {
    const { compare } = new Intl.Collator("en", { numeric: true });
    this.rows.sort((one, other) => Number(other.isCulprit) - Number(one.isCulprit) || compare(one.uri, other.uri));
    for (const some of chunks(this.rows, LINES_PER_WRITE)) this.terminal.out.writeLines(some.map(({ lines }) => lines));
    [this.rows, this.length] = [[], 0];
  }
}

/** The lines above the changes. */
export function* formatSummary(summary: ChangesSummary<string>, out: Channel): Iterable<string> {
  const { total, groups } = summary;
  const layout = getFullLayout(out);
  for (const finding of listFindings(summary)) {
    yield* formatFinding(finding, out, layout);
    if (finding.isBrief) yield "";
  }
  yield* formatRemarks(summary, out, layout);
  if (total > MAX_DETAILS)
    yield* limitLines(groups.filter(({ jobQueue }) => jobQueue === undefined).map(formatGroup), layout.maxDetails);
}

/** The labeled lines that are no findings. */
export function formatRemarks(summary: ChangesSummary<string>, out: Channel, layout: Layout): readonly string[] {
  const { consumed, jobQueues, groups, failedCommands = [] } = summary;
  const hasTwin = (id: string, name: string) => jobQueues.some((other) => other.name === name && other.id !== id);
  const remarks = {
    errors: failedCommands.map(formatFailure),
    unusual: groups
      .flatMap(({ unusual = [] }) => unusual)
      .map(({ text, count, example }) => `${text} (${example}${count > 1 ? ` and ${count - 1} more` : ""})`),
    consumed: consumed.map(({ text }) => text),
    jobs: jobQueues.map(({ text, id, library, name, changes: keys }) =>
      name === undefined && !keys
        ? text
        : `${text} (${name === undefined ? "" : `${hasTwin(id, name) ? id : library}, `}${formatAmount(keys, "key")})`,
    ),
  };
  return Object.entries(remarks).flatMap(([label, lines]) =>
    limitLines(lines, layout.maxRemarks).flatMap((line) =>
      formatLabeled(`${label}:`, "dim", truncate(line, layout.textWidth), out),
    ),
  );
}

const formatFailure = ({ text, uri }: ApiFailedCommand<string>): string => `${text}, among all clients of ${uri}`;

export function printTotals(
  summary: ChangesSummary<string>,
  complete: boolean,
  hasFolded: boolean,
  terminal: Terminal,
): void {
  const { total, findings, ignored, checked } = summary;
  const left = listPrevious(summary).filter(({ status }) => status === "stillThere").length;
  const counts = [
    total ? formatAmount(total, "change") : "No changes",
    findings.length ? formatAmount(findings.length, "finding") : left ? "no new findings" : "no findings",
    left && `${left} still there`,
    ignored && `${ignored} ignored`,
  ];
  printNote(`${counts.filter(Boolean).join(", ")}${complete ? "" : " in the part that was compared"}.`, terminal);
  if (hasFolded) printNote("--json lists the keys of job queues too.", terminal);
  if (total && !findings.length) printNote(render(describeChecked(checked), english()), terminal);
}

/**
 * Prints the findings beside `--jsonl`, whose lines are the changes.
 * @param failing the sentences that a failed check prints
 */
export function printFindingNotes(
  result: ChangesSummary<string>,
  failing: readonly string[],
  terminal: Terminal,
): void {
  const printed = new Set(failing);
  for (const { text } of result.findings) if (!printed.has(text)) printWarning("warning", text, terminal);
  for (const failure of result.failedCommands ?? []) printWarning("note", formatFailure(failure), terminal);
  for (const { status, text } of listPrevious(result))
    printWarning("note", `Earlier run, ${STATUSES[status]}: ${text}`, terminal);
}

const listPrevious = ({ previous }: ChangesSummary<string>): readonly ApiPreviousFinding<string>[] =>
  previous.filter(({ repeated }) => !repeated);

interface ListedFinding {
  readonly finding: ApiChangeFinding<string>;
  readonly label: string;
  readonly style: Style;
  /** true: only its sentence is printed. */
  readonly isBrief?: boolean;
}

/** The findings, and those of earlier runs. */
export function listFindings(summary: ChangesSummary<string>): readonly ListedFinding[] {
  const list = (finding: ApiChangeFinding<string>, remark?: string): ListedFinding => ({
    finding,
    label: remark ? `${finding.rule} (${remark})` : finding.rule,
    style: SEVERITY_STYLES[finding.severity],
  });
  return [
    ...summary.findings.map((finding) => list(finding)),
    ...listPrevious(summary).map((finding): ListedFinding => {
      const listed = list(finding, `earlier run, ${STATUSES[finding.status]}`);
      return finding.status === "stillThere" ? listed : { ...listed, style: "dim", isBrief: true };
    }),
  ];
}

function formatGroup(group: ApiChangeGroup<string>): string {
  const counts = LISTED_KINDS.flatMap((kind) => (group[kind] ? `${group[kind]} ${kind}` : []));
  return `total: ${counts.join(", ")} in ${shown(group.uri)}`;
}

export function* formatFinding(
  { finding, label, style, isBrief }: ListedFinding,
  out: Channel,
  { maxDetails, textWidth }: Layout,
): Iterable<string> {
  yield* formatLabeled(`${label}:`, style, truncate(finding.text, textWidth), out);
  if (isBrief) return;
  const { subject, fix, uris } = finding;
  for (const line of [fix, `Subject: ${shown(subject)}`].concat(limitLines(uris, maxDetails)))
    yield* formatParagraph(truncate(line, textWidth), 2, out, "dim");
  yield "";
}

export function formatChange(change: ApiChange<string>, out: Channel, layout: Layout): readonly string[] {
  const { maxDetails, valueWidth, textWidth } = layout;
  const { uri, kind, before, after, note, expired, valueOmitted, ttlAfterMs } = change;
  const ttl = !note && ttlAfterMs && `TTL ${render(duration(ttlAfterMs), english())}`;
  const [mark, style] = MARKS[kind];
  const fields =
    change.scores?.map(({ member, ...sides }) => ({ path: formatScorePath(exactJson(member)), ...sides })) ??
    change.fields;
  const all =
    fields || (before !== undefined && after !== undefined)
      ? (fields ?? [{ path: "", before, after }]).flatMap(formatDifference)
      : [before, after].flatMap((value) => (value === undefined ? [] : exactJson(value)));
  const isFolded = change.jobQueue !== undefined && all.reduce((sum, { length }) => sum + length, 0) > MAX_QUEUE_VALUE;
  const values = isFolded && valueWidth === ALL ? [] : all;
  const remarks = [
    expired && "expired",
    change.tombstone && "tombstone",
    note,
    ttl,
    valueOmitted && "value not read or not kept",
    values !== all && "--json has the value",
  ]
    .filter(Boolean)
    .join(" · ");
  return [
    `${out.paint(style, `${mark} ${truncate(shown(uri), textWidth)}`)}${remarks && `  ${out.paint("dim", truncate(shown(remarks), textWidth))}`}`,
    ...[values, formatLines(change)]
      .flatMap((lines) => limitLines(lines, maxDetails))
      .map((line) => `    ${truncate(shown(line), valueWidth - 4)}`),
  ];
}

/** The lines that a text file has gained or lost. */
function formatLines({ kind, text }: ApiChange<string>): readonly string[] {
  if (text?.appended !== undefined) return splitLines(text.appended).map((line) => `+ ${line}`);
  if (!text || (kind === "changed" && (text.before === undefined || text.after === undefined))) return [];
  return diffValues(splitLines(text.before ?? ""), splitLines(text.after ?? "")).map(({ before, after }) =>
    before === undefined ? `+ ${after}` : after === undefined ? `- ${before}` : "The same lines in another order.",
  );
}

/** `status: "open" → "paid"` */
function formatDifference({ path, before, after }: FieldChange<unknown>): readonly string[] {
  const [from, to] = [before, after].map((value) => (value === undefined ? "(absent)" : exactJson(value)));
  return from === to ? [] : [`${path && `${path}: `}${from} → ${to}`];
}

const limitLines = (lines: readonly string[], max: number): readonly string[] =>
  lines.length > max ? [...lines.slice(0, max - 1), `… and ${lines.length - max + 1} more`] : lines;
