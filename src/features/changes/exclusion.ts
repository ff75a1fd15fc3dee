// Leaves the places of other programs out of a report.

import { type Address, child, containsAddress, segmentText } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import { alignDatabases } from "./baseline/database";
import { compileExcluded, type RunShapes } from "./baseline/run-shapes";
import type { Baseline } from "./baseline/shape";
import type { Change } from "./change";
import { listOpenFindings } from "./earlier-findings";
import type { Finding } from "./finding";
import type { JudgedReport } from "./judge";
import { findGroupName } from "./names";
import { filterQueues } from "./queue-activity";

/** How much of a report is excluded. */
export interface ExcludedCounts {
  readonly changes: number;
  readonly findings: number;
  readonly gaps: number;
  readonly consumers: number;
}

export const sumExcluded = (counts: ExcludedCounts | undefined): number =>
  counts ? counts.changes + counts.findings + counts.gaps + counts.consumers : 0;

export class Exclusion {
  /** The filtered form of each list of changes. The partial reports of a comparison share one list. */
  private readonly kept = new WeakMap<readonly Change[], readonly Change[]>();

  constructor(readonly places: readonly Address[]) {}

  apply(whole: JudgedReport): { readonly report: JudgedReport; readonly excluded: ExcludedCounts | undefined } {
    if (this.places.length === 0) return { report: whole, excluded: undefined };
    const changes = this.kept.get(whole.changes) ?? whole.changes.filter(({ address }) => this.keeps(address));
    this.kept.set(whole.changes, changes);
    const { shapes } = whole;
    const report: JudgedReport = {
      ...filterProblems(whole, (address) => this.keeps(address)),
      changes,
      failedCommands: whole.failedCommands?.filter(({ address }) => this.keeps(address)),
      consumed: whole.consumed.filter(({ address }) => this.keeps(address)),
      queues: filterQueues(whole.queues, (address) => this.keeps(address)),
      shapes: shapes && { ...shapes, excluded: this.places.flatMap((place) => shapes.toPlace(place) ?? []) },
    };
    const subtract = (measure: (one: JudgedReport) => number) => measure(whole) - measure(report);
    const excluded = {
      changes: subtract((one) => one.changes.length),
      findings: subtract((one) => listOpenFindings(one).length),
      gaps: subtract((one) => one.coverage.gaps.length),
      consumers: subtract((one) => one.consumed.length),
    };
    return { report, excluded };
  }

  filterGaps(gaps: readonly Gap[]): readonly Gap[] {
    return filterGaps(gaps, (place) => this.keeps(place));
  }

  private keeps(address: Address): boolean {
    return !this.places.some((place) => containsAddress(place, address));
  }
}

/** Leaves out the findings and gaps in the places that a baseline excludes, as the panel did when it was saved. */
export function applyExclusions(whole: JudgedReport, baseline: Baseline, shapes: RunShapes): JudgedReport {
  const [isExcluded, { toPlace }] = [compileExcluded(baseline), alignDatabases(baseline, shapes)];
  const report = filterProblems(whole, (address) => !isExcluded(toPlace(address) ?? ""));
  return { ...report, ignored: whole.ignored + whole.findings.length - report.findings.length };
}

type KeepsPlace = (address: Address) => boolean;

const filterGaps = (gaps: readonly Gap[], keeps: KeepsPlace): readonly Gap[] =>
  gaps.filter(({ place }) => !place || keeps(place));

/** A report without the findings and gaps that lie wholly in places that are not kept. */
function filterProblems(report: JudgedReport, keeps: KeepsPlace): JudgedReport {
  const keepsFinding = ({ items }: Finding) => !items.length || items.some(({ address }) => keeps(address));
  return {
    ...report,
    findings: report.findings.filter(keepsFinding),
    previous: report.previous.filter(keepsFinding),
    coverage: { ...report.coverage, gaps: filterGaps(report.coverage.gaps, keeps) },
  };
}

/**
 * The topic, collection, table, prefix or directory of a change's group. It is undefined if the group has no address.
 */
export function findGroupPlace({ address, name }: Change, group = findGroupName(name)): Address | undefined {
  const { path } = address;
  const cut = (length: number): Address => ({ ...address, path: path.slice(0, length), part: undefined });
  // In each system, the container of members is the second segment: `topics/orders`, `shop/carts`.
  if (name.member !== undefined) return cut(2);
  if (!group) return undefined;
  if (segmentText(path.at(-1) ?? "") === name.path) return { ...address, path: [...child(cut(-1), group).path, ""] };
  const directory = cut(group.split("/").length - 2);
  return `/${directory.path.map(segmentText).join("/")}/` === group ? directory : undefined;
}
