import type { ApiChange, ApiChanges, ApiChangeWarning } from "../../api";
import { shown } from "../../core/bytes";
import { english, render } from "../../core/text";
import { describeChecked } from "../../features/changes/judge";
import { printNote, printWarning } from "./messages";
import { formatLabeled, formatParagraph } from "./table";
import { type Channel, SEVERITY_STYLES, type Terminal } from "./terminal";
import { truncate } from "./text-width";
import { formatAmount, formatJson, isPlainObject } from "./values";

const MARKS = { added: ["+", "green"], changed: ["~", "yellow"], deleted: ["-", "red"] } as const;
/** Max lines below a change or a finding in a terminal. */
const MAX_DETAILS = 8;

export function printChanges(result: ApiChanges<string>, terminal: Terminal): void {
  const { changes, total, findings, warnings, ignored, checked, complete } = result;
  const { out } = terminal;
  const all = [...findings, ...warnings];
  const culprits = new Set(all.flatMap(({ uris }) => uris));
  const sorted = changes.toSorted((one, other) => Number(culprits.has(other.uri)) - Number(culprits.has(one.uri)));
  out.writeLines([
    ...findings.flatMap((finding) => formatFinding(finding.rule, finding, out)),
    ...warnings.flatMap((finding) => formatFinding(`${finding.rule} (warning)`, finding, out)),
    ...sorted.flatMap((change) => formatChange(change, out)),
  ]);
  const counts = [
    total ? formatAmount(total, "change") : "No changes",
    findings.length ? formatAmount(findings.length, "finding") : "no findings",
    warnings.length && formatAmount(warnings.length, "warning"),
    ignored && `${ignored} ignored`,
  ];
  printNote(`${counts.filter(Boolean).join(", ")}${complete ? "" : " in the part that was compared"}.`, terminal);
  if (total && !all.length) printNote(render(describeChecked(checked), english()), terminal);
}

/**
 * Prints the findings beside `--jsonl`, whose lines are the changes.
 * @param failing the sentences that a failed check prints
 */
export function printFindingNotes(
  { findings, warnings }: ApiChanges<string>,
  failing: readonly string[],
  terminal: Terminal,
): void {
  const printed = new Set(failing);
  for (const { text } of [...findings, ...warnings]) if (!printed.has(text)) printWarning("warning", text, terminal);
}

function formatFinding(label: string, finding: ApiChangeWarning<string>, out: Channel): readonly string[] {
  const { severity, subject, text, fix, uris } = finding;
  const details = [fix, `Subject: ${shown(subject)}`, ...limitDetails(uris, out)];
  return [
    ...formatLabeled(`${label}:`, SEVERITY_STYLES[severity], text, out),
    ...details.flatMap((line) => formatParagraph(line, 2, out, "dim")),
    "",
  ];
}

function formatChange(change: ApiChange<string>, out: Channel): readonly string[] {
  const { uri, kind, before, after, note, expired, valueOmitted } = change;
  const [mark, style] = MARKS[kind];
  const remarks = [expired && "expired", note, valueOmitted && "value not read or not kept"]
    .filter(Boolean)
    .join(" · ");
  const values =
    before !== undefined && after !== undefined
      ? listDifferences(before, after, "")
      : [before, after].flatMap((value) => (value === undefined ? [] : formatJson(value)));
  return [
    `${out.paint(style, `${mark} ${shown(uri)}`)}${remarks && `  ${out.paint("dim", shown(remarks))}`}`,
    ...limitDetails(values, out).map((line) => `    ${truncate(shown(line), out.width - 4)}`),
  ];
}

/** One line for each field that differs: `status: "open" → "paid"`. */
function listDifferences(before: unknown, after: unknown, path: string): readonly string[] {
  if (isPlainObject(before) && isPlainObject(after)) {
    const [old, current] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
    return [...new Set([...old.keys(), ...current.keys()])].flatMap((name) =>
      listDifferences(old.get(name), current.get(name), path ? `${path}.${name}` : name),
    );
  }
  const [from, to] = [before, after].map((value) => (value === undefined ? "(absent)" : formatJson(value)));
  return from === to ? [] : [`${path && `${path}: `}${from} → ${to}`];
}

const limitDetails = (lines: readonly string[], out: Channel): readonly string[] =>
  out.isTerminal && lines.length > MAX_DETAILS
    ? [...lines.slice(0, MAX_DETAILS - 1), `… and ${lines.length - MAX_DETAILS + 1} more`]
    : lines;
