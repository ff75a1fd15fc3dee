// Decides whether the findings of earlier runs are still there.

import { type Address, containsAddress, toParentAddress } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import { inSlices } from "../../../core/deadline";
import { isFailure, orFailure } from "../../../core/failure";
import type { Change } from "../change";
import type { LaterRun } from "../checks/check";
import { CHECKS } from "../checks/check-list";
import type { CheckedPlace } from "../checks/checked-place";
import { type Finding, repeatsFinding } from "../finding";
import type { ChangesHost } from "../host";
import type { PreviousFinding } from "../judge";
import { LogMark } from "../marks/log-mark";
import { toSiblingKey } from "../rules/evidence";
import { type OpenFinding, toFingerprint } from "./open-findings";

export interface EarlierFinding {
  readonly open: OpenFinding;
  readonly finding: Finding;
}

/** What has become of the items of earlier findings. */
interface Present {
  /** By path. An item that the run has not touched has the same state on both sides. */
  readonly items: Map<string, Change>;
  /** What the run has written, by sibling key. */
  readonly written: Map<string, Change[]>;
}

export const toItemId = ({ path }: Pick<Address, "path">): string => path.join("/");

export async function recheckFindings(
  host: ChangesHost,
  checked: CheckedPlace,
  earlier: readonly EarlierFinding[],
  signal: AbortSignal,
): Promise<readonly (EarlierFinding & { readonly previous: PreviousFinding })[]> {
  let present: Present | undefined;
  const found = checked.list("findings");
  const results = [];
  for (const one of earlier) {
    const { finding } = one;
    const isRepeated = found.some((other) => repeatsFinding(other, finding));
    let status: PreviousFinding["status"] = isRepeated ? "stillThere" : "unknown";
    if (!isRepeated && !checked.hasFailed) {
      present ??= await inSlices(findPresent(checked, earlier), signal);
      const run = {
        host,
        mark: checked.mark,
        items: listItems(one, present),
        queues: checked.list("queues"),
        signal,
      };
      const isThere = finding.symptom
        ? await askChecks(finding, run)
        : hasUnchangedItem(one.open, checked, run.items, present);
      if (isThere) status = "stillThere";
      else if (isThere === false && wasSeenWhole(one, checked, present)) status = "gone";
    }
    results.push({ ...one, previous: { ...finding, status, isRepeated } });
  }
  return results;
}

function* findPresent({ mark, changes }: CheckedPlace, earlier: readonly EarlierFinding[]): Generator<void, Present> {
  const wanted = new Set(earlier.flatMap(({ finding }) => finding.items.map(({ address }) => toItemId(address))));
  const written = new Map<string, Change[]>(earlier.flatMap(({ open }) => open.siblings.map((key) => [key, []])));
  const items = new Map<string, Change>();
  let steps = 0;
  for (const { address, name, state } of mark.listMarked()) {
    if (++steps % 500 === 0) yield;
    const id = toItemId(address);
    if (wanted.has(id)) items.set(id, { address, name, kind: "changed", before: state, after: state });
  }
  for (const change of changes) {
    if (++steps % 500 === 0) yield;
    const id = toItemId(change.address);
    if (wanted.has(id)) items.set(id, change);
    if (change.after) written.get(toSiblingKey(change.name))?.push(change);
  }
  return { items, written };
}

function listItems({ open, finding }: EarlierFinding, { items, written }: Present): readonly Change[] {
  const own = finding.items.flatMap(({ address }) => items.get(toItemId(address)) ?? []).filter(({ after }) => after);
  return [...new Set([...own, ...open.siblings.flatMap((key) => written.get(key) ?? [])])];
}

async function askChecks(finding: Finding, run: LaterRun): Promise<boolean | undefined> {
  for (const { rules, recheck } of CHECKS) {
    if (!recheck || !rules.includes(finding.rule)) continue;
    const result = await Promise.resolve(recheck(finding, run)).catch(orFailure(run.signal));
    if (result !== undefined) return isFailure(result) ? undefined : result;
  }
  return undefined;
}

/** Records never change, so there the question is whether the run has written others without the finding. */
function hasUnchangedItem(
  open: OpenFinding,
  { mark, changes }: CheckedPlace,
  items: readonly Change[],
  present: Present,
): boolean | undefined {
  // A correct run writes nothing to a dead-letter topic.
  const written = open.rule === "dead-letter" ? changes : items;
  if (mark instanceof LogMark) return written.some(({ record }) => record) ? false : undefined;
  const pairs = open.items.flatMap(([path, old]) => {
    const { before, after } = present.items.get(toItemId({ path })) ?? {};
    return after ? { old, now: toFingerprint(after), isWritten: before !== after } : [];
  });
  if (pairs.some(({ old, now }) => old === now)) return true;
  // No rule has judged what was written between two runs, such as a lock that an unmarked run has left again.
  return pairs.every(({ old, now, isWritten }) => old && now && isWritten) ? false : undefined;
}

/** Whether no part of a finding can hide in what was not marked, read, checked or remembered. */
function wasSeenWhole({ open, finding }: EarlierFinding, checked: CheckedPlace, present: Present): boolean {
  const { mark, coverage } = checked;
  const checks = CHECKS.filter(({ rules }) => rules.includes(finding.rule));
  const mayHide = ({ place }: Gap) =>
    !place ||
    !finding.items.length ||
    finding.items.some(
      ({ address }) => containsAddress(place, address) || containsAddress(toParentAddress(address) ?? address, place),
    );
  if (checked.list("gaps", checks).some(mayHide)) return false;
  if (open.hasMoreItems && !(mark instanceof LogMark)) return false;
  if (finding.items.length && finding.items.every(({ address }) => present.items.has(toItemId(address)))) return true;
  const isMarked =
    containsAddress(mark.address, { ...mark.address, path: open.location }) ||
    finding.items.every(({ address }) => containsAddress(mark.address, address));
  return isMarked && ![...coverage.gaps, ...mark.coverage.gaps].some(mayHide);
}
