// Chooses the groups and the changes that stand for a report that is too long to read.

import { type Change, cacheByTopic } from "./change";
import { type ChangeGroup, type GroupedReport, getListedKind } from "./groups";
import type { JudgedReport } from "./judge";
import { formatItem, toPattern } from "./names";

/** A report with a longer list than this is abridged. */
export const MAX_UNABRIDGED = 100;
const MAX_GROUPS = 20;
/** The most examples of a report, and of one group. */
const [MAX_EXAMPLES, MAX_OF_GROUP] = [12, 3];
const STEP = 1_000;

export interface GroupExamples {
  readonly group: ChangeGroup;
  /**
   * The changes to show, beginning with those that have findings. It is empty if other groups have used up the
   * examples.
   */
  readonly examples: readonly Change[];
}

/** Counts the changes that get a row each. The keys of a job queue do not, since one line stands for them. */
const countRows = (groups: readonly ChangeGroup[]): number =>
  groups.reduce((sum, { queue, changes }) => sum + (queue ? 0 : changes.length), 0);

export function isLong({ findings, previous, consumed, queues }: JudgedReport, { groups }: GroupedReport): boolean {
  const open = [...findings, ...previous.filter(({ status, isRepeated }) => status === "stillThere" && !isRepeated)];
  const lists = [findings, previous, consumed, queues, ...open.map(({ items }) => items)];
  return countRows(groups) > MAX_UNABRIDGED || lists.some(({ length }) => length > MAX_UNABRIDGED);
}

/**
 * Chooses the groups with findings, and then the largest. A small group with a deletion displaces a larger one, so that
 * the deletion is not overlooked. `unusual` has one change of each hint. Run it with `inSlices`.
 */
export function* chooseExamples(
  { groups, flagged }: GroupedReport,
  unusual: ReadonlySet<Change>,
): Generator<void, GroupExamples[]> {
  const suspects = new Set<ChangeGroup>();
  for (const [at, group] of flagged.size ? groups.entries() : []) {
    if (at % STEP === 0 || group.changes.length > STEP) yield;
    if (group.changes.some((change) => flagged.has(change))) suspects.add(group);
  }
  const others = groups.filter((group) => !group.queue && !suspects.has(group));
  const { compare } = new Intl.Collator("en", { numeric: true });
  // Another list has made the report long, which is no reason to leave out a row.
  if (countRows(groups) <= MAX_UNABRIDGED && ![...suspects].some(({ queue }) => queue))
    return [...suspects, ...others].map((group) => ({
      group,
      examples: group.changes.toSorted(
        (one, other) =>
          Number(flagged.has(other)) - Number(flagged.has(one)) ||
          compare(formatItem(one.name), formatItem(other.name)),
      ),
    }));
  const deletions = others.filter(({ counts }) => counts.deleted).slice(0, MAX_GROUPS / 4);
  const ranked = new Set([...[...suspects].slice(0, MAX_GROUPS), ...deletions, ...others.slice(0, MAX_GROUPS)]);
  const kept = new Set([...ranked].slice(0, MAX_GROUPS));
  const listed = [...suspects, ...others].filter((group) => kept.has(group));
  const share = Math.max(1, Math.min(MAX_OF_GROUP, Math.floor(MAX_EXAMPLES / listed.length)));
  const chosen: GroupExamples[] = [];
  for (const [at, group] of listed.entries())
    chosen.push({ group, examples: at < MAX_EXAMPLES ? yield* chooseInGroup(group, share, flagged, unusual) : [] });
  return chosen;
}

/** Prefers one change of each finding, then unusual ones, and then one of each kind and name pattern. */
function* chooseInGroup(
  { changes, queue }: ChangeGroup,
  wanted: number,
  flagged: GroupedReport["flagged"],
  unusual: ReadonlySet<Change>,
): Generator<void, Change[]> {
  const [culprits, sorts] = [new Map<unknown, Change>(), new Map<string, Change>()];
  const hinted: Change[] = [];
  const findPattern = cacheByTopic(({ name }) => toPattern(name));
  for (const [at, change] of changes.entries()) {
    if (at % STEP === 0) yield;
    const [finding] = flagged.get(change) ?? [];
    if (finding) culprits.set(finding, culprits.get(finding) ?? change);
    else if (unusual.has(change)) hinted.push(change);
    else {
      const kind = getListedKind(change);
      // Each kind is looked for to the end, since the deletions come last.
      const sort = sorts.has(kind) && sorts.size < wanted ? `${kind} ${findPattern(change)}` : kind;
      const first = sorts.get(kind);
      if (!sorts.has(sort) && (!first || findPattern(first) !== findPattern(change))) sorts.set(sort, change);
    }
  }
  const kinds = [...sorts].sort(([one], [other]) => Number(one.includes(" ")) - Number(other.includes(" ")));
  const ordinary = queue ? [] : [...hinted, ...kinds.map(([, change]) => change), ...changes.slice(0, wanted)];
  return [...new Set([...culprits.values(), ...ordinary])].slice(0, wanted);
}
