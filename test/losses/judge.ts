// The promises of exports, imports and restores, as functions of the data and the report. Each returns its violations.
import { type Counts, isNamed, type Plan, Refusal, type Report } from "./product";
import {
  BUSY,
  describeItems,
  type Elements,
  EXPIRY,
  isSame,
  listDifferences,
  QUIET,
  type Snapshot,
  withoutBusy,
} from "./snapshot";
import type { Step } from "./steps";
import type { Transition } from "./trial";
import { LEADERBOARD, LIVE, OFFSET, RENAMED, type World } from "./world";

/** What an export, a checkpoint or an undo copy must contain. */
export interface Original {
  /** The untouched data when it was read. */
  readonly data: Snapshot;
  readonly gaps: readonly string[];
  /** true: a fault has caused a gap, so it may lack any item */
  readonly isPartial: boolean;
}

/** One attempt at an edit, in one system. */
export interface Attempt extends Transition {
  readonly world: World;
  readonly step: Step;
  readonly plan: Plan;
  readonly report: Report;
}

const sayOf = (promise: string, names: readonly string[], actual: Snapshot, expected: Snapshot): string[] =>
  names.length ? [`${promise}: ${describeItems(names, actual, expected)}`] : [];

export const isSuccess = ({ failed, left }: Report): boolean => failed.length === 0 && left.length === 0;

/** Without this promise, a product that refuses everything would keep all others. */
export function judgeFailure({ fault, activity }: Step, result: Refusal | Report): string[] {
  if (fault) return [];
  if (result instanceof Refusal) return [`It was refused without a fault: ${result.message}`];
  // An item of the second client may change between the plan and its write.
  return activity !== "idle" || result.hasOnlyConflicts ? [] : [`It failed without a fault: ${result.failed[0]}`];
}

export function judgeGaps({ fault, activity }: Step, gaps: readonly string[]): string[] {
  if (fault || gaps.length === 0) return [];
  if (activity === "idle") return [`Data at rest has a gap: ${gaps[0]}`];
  return isNamed(gaps, LEADERBOARD) ? ["A busy leaderboard cannot be read."] : [];
}

/** @param isTorn whether a gap has announced that an item is incomplete */
export function judgeImport(attempt: Attempt, source: Original, isTorn: (name: string) => boolean): string[] {
  const { world, step, plan, report } = attempt;
  const [before, after] = [withoutBusy(attempt.before), withoutBusy(attempt.after)];
  const expected = new Map(before);
  // The second client creates a missing collection, which an import then skips.
  const isContested = (name: string) =>
    step.activity !== "idle" &&
    name.startsWith(LIVE) &&
    attempt.after.has(name) &&
    !before.has(name) &&
    !after.has(name);
  for (const [name, elements] of [...source.data].filter(([one]) => !isContested(one)))
    if (world.kind === "log") {
      if (!name.startsWith(OFFSET)) expected.set(name, [...(before.get(name) ?? []), ...elements]);
    } else if (step.replaces || !attempt.before.has(name)) expected.set(name, elements);
  const differing = listDifferences(after, expected).filter(
    (name) => !isTorn(name) || expected.get(name) === before.get(name),
  );
  const isOnTheWay = (name: string): boolean =>
    world.kind === "log"
      ? startsWith(after.get(name), before.get(name)) && startsWith(expected.get(name), after.get(name))
      : isSame(after.get(name), before.get(name));
  const overwritten = world.kind === "log" ? [] : listDifferences(before, after).filter((name) => before.has(name));
  return [
    ...sayOf(
      "An item is neither the old nor the source's",
      differing.filter((name) => !isOnTheWay(name)),
      after,
      expected,
    ),
    ...sayOf(
      "It reports success, but not all has arrived",
      isSuccess(report) && !source.isPartial ? differing.filter(isOnTheWay) : [],
      after,
      expected,
    ),
    ...sayOf("The plan announced no loss", plan.announcesLoss ? [] : overwritten, after, before),
  ];
}

const startsWith = (whole: Elements = [], beginning: Elements = []): boolean =>
  isSame(whole.slice(0, beginning.length), beginning);

/** What a restore returns to. */
export interface RestoreTarget extends Original {
  readonly isUndo: boolean;
  /** For an undo copy: the items that its restore has replaced or deleted. They must come back, whatever the gaps. */
  readonly owed: ReadonlySet<string>;
}

/** The items that an unfinished restore has deleted to make room for their saved values. The undo copy must have them. */
export function listCleared({ world, report, before, after }: Attempt, { data }: Original): readonly string[] {
  if (world.kind !== "items" || isSuccess(report)) return [];
  // The second client may have created a key again, with only its own members.
  const remaining = withoutBusy(after);
  return [...before.keys()].filter((name) =>
    name.includes(BUSY) ? !after.has(name) : data.has(name) && !remaining.has(name),
  );
}

/**
 * @param unread the gaps of the undo copy that this attempt has saved
 * @param leavesOutQuiet whether the user expects the quiet group to stay as it is
 */
export function judgeRestore(
  attempt: Attempt,
  target: RestoreTarget,
  unread: readonly string[],
  leavesOutQuiet: boolean,
): string[] {
  const { world, step, plan, report } = attempt;
  const [before, after] = [withoutBusy(attempt.before), withoutBusy(attempt.after)];
  const expected = expectRestored(world, target, before);
  const changed = listDifferences(before, after);
  const isUnreadable = (name: string) => name.startsWith(LIVE) && isNamed([...target.gaps, ...unread], name);
  // A file comes back from the trash as it went there, which may be later than this undo copy.
  const isFetched = (name: string) =>
    world.kind === "files" && target.isUndo && target.data.has(name) && !before.has(name) && !target.owed.has(name);
  const cleared = new Set(step.fault ? listCleared(attempt, target) : []);
  const damaged = changed.filter(
    (name) =>
      !isSame(after.get(name), expected.get(name)) && !isFetched(name) && !isUnreadable(name) && !cleared.has(name),
  );
  const isLeftOut = (name: string) => leavesOutQuiet && name.includes(QUIET);
  const mayStay = (name: string) =>
    isLeftOut(name) ||
    isUnreadable(name) ||
    isNamed(plan.kept, name) ||
    // The second client writes to its own members of these, so a restore must leave them.
    (name.startsWith(LIVE) && report.left.some((line) => line.includes("left alone, since another client"))) ||
    // A renamed file is kept. If that happened after the plan, only the report can say so.
    (step.writesLate && name.endsWith(RENAMED) && !isSuccess(report)) ||
    (target.isPartial && !target.owed.has(name)) ||
    (step.fault && plan.hasGap);
  const remaining = listDifferences(after, expected).filter((name) => !changed.includes(name) && !mayStay(name));
  // The second client's writes are always left, but they are no reason to leave other items.
  const isFinished = isSuccess(report) || (!step.fault && report.failed.length === 0);
  const mustDelete = step.fault?.kind === "full" && world.kind === "items" && unread.length === 0;
  return [
    ...sayOf(
      "A full server was not relieved of new items",
      remaining.filter((name) => mustDelete && !expected.has(name)),
      after,
      expected,
    ),
    ...sayOf("An item is neither the old nor the saved one", damaged, after, expected),
    ...sayOf("An item that is left out was written", changed.filter(isLeftOut), after, before),
    ...sayOf("An item that could not be read was written", changed.filter(isUnreadable), after, before),
    ...sayOf(
      isSuccess(report) ? "It reports success, but the data differs" : "Nothing failed, but untouched data differs",
      isFinished ? remaining : [],
      after,
      expected,
    ),
    ...sayOf(
      "The plan announced no loss",
      plan.announcesLoss || step.writesLate ? [] : changed.filter((name) => before.has(name)),
      after,
      before,
    ),
  ];
}

function expectRestored({ kind }: World, { data, gaps, owed }: RestoreTarget, before: Snapshot): Snapshot {
  const expected = new Map([...before].filter(([name]) => data.has(name) || gaps.length > 0 || kind === "log"));
  for (const [name, elements] of data) {
    const isRestored = { items: true, log: name.startsWith(OFFSET), files: owed.has(name) && !before.has(name) };
    if (isRestored[kind]) expected.set(name, elements);
  }
  return expected;
}

/** Compares the figures of a report with what has happened, which is known if nobody else has written. */
export function judgeCounts(
  { world, step, report, before, after }: Attempt,
  cleared: readonly string[] = [],
): string[] {
  const changed = listDifferences(before, after);
  const replaced = changed.filter((name) => before.has(name) && after.has(name));
  const missing = changed.filter((name) => !after.has(name));
  // Two files can have equal contents, but only the same file has the same array in both snapshots.
  const replacedFiles = [...before].filter(([name, content]) => after.has(name) && after.get(name) !== content);
  const withoutExpiry = (elements: Elements = []) => elements.filter((one) => !one.startsWith(EXPIRY));
  const countRecords = (snapshot: Snapshot) => [...snapshot.values()].reduce((sum, { length }) => sum + length, 0);
  const exactly = (count: number) => [count, count] as const;
  const isRestore = step.action === "restore" || step.action === "undo";
  const ranges: Record<keyof Counts, readonly [least: number, most: number]> = {
    added: exactly(changed.filter((name) => !before.has(name)).length),
    // A file that is replaced goes to the trash, too.
    deleted: [
      missing.filter((name) => !cleared.includes(name)).length,
      missing.length + (world.kind === "files" ? replacedFiles.length : 0),
    ],
    appended: exactly(countRecords(after) - countRecords(before)),
    // An import may replace an item with an equal one, but a restore writes only what differs.
    replaced: [
      replaced.filter((name) => !isSame(withoutExpiry(before.get(name)), withoutExpiry(after.get(name)))).length,
      isRestore ? replaced.length : before.size,
    ],
  };
  const wrong = Object.entries(ranges).flatMap(([verb, [least, most]]) => {
    const count = report.counts[world.system][verb as keyof Counts];
    const isRight = count === undefined || (count <= most && (count >= least || report.isUnconfirmed));
    return isRight ? [] : `The report has ${count} ${verb}, but it was ${count > most ? most : least}.`;
  });
  return [...wrong, ...sayOf("It reports no change", report.mayHaveWritten ? [] : changed, after, before)];
}
