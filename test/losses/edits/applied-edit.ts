// The promises of an edit and of its undo, as functions of the data and the report. Each returns its violations.
import type { Attempt } from "./attempt";
import type { ChosenEdit } from "./editable";
import {
  type Change,
  describeChange,
  ELEMENTS,
  FRAME,
  getItem,
  type Item,
  isAbsent,
  isSameItem,
  LAST_DELETED,
  listChangedParts,
  listChanges,
  listElements,
  MORTAL,
  type State,
  subtract,
  THEIRS,
} from "./state";

const sayOf = (promise: string, changes: Iterable<readonly [string, Change]>): string[] => {
  const [first, ...others] = changes;
  return first ? [`${promise}: ${describeChange(...first)}${others.length ? ` and ${others.length} more` : ""}`] : [];
};

const listAllChanges = ({ spans }: Attempt) => spans.flatMap((span) => [...listChanges(span)]);
const isFaulty = ({ struck }: Attempt): boolean => struck !== undefined && struck !== "writer";
const pick = (item: Item, parts: readonly string[]): Item => Object.fromEntries(parts.map((one) => [one, item[one]]));
const listAdded = ({ before, after }: Change) => subtract(listElements(after), listElements(before));
const listRemoved = ({ before, after }: Change) => subtract(listElements(before), listElements(after));

/** The attempt with only the parts that the undo of such an edit promises to bring back. */
function selectParts({ unit }: ChosenEdit, attempt: Attempt): Attempt {
  if (unit !== "parts") return attempt;
  const select = (state: State): State =>
    new Map([...state].map(([name, { [LAST_DELETED]: _, ...item }]) => [name, item]));
  return {
    ...attempt,
    spans: attempt.spans.map(({ before, after }) => ({ before: select(before), after: select(after) })),
  };
}

/** An edit that was attempted, with what its undo still owes. */
export class AppliedEdit {
  /** For each target, what an undo returns to, and what it may overwrite. */
  private readonly items = new Map<string, Change>();
  /** True: the product cannot know how far the edit or an undo got, so it may take back the same change by others. */
  private isInDoubt: boolean;
  private readonly attempt: Attempt;

  /** @param copy the folder of its copy, if one is listed */
  constructor(
    readonly chosen: ChosenEdit,
    whole: Attempt,
    readonly copy: string | undefined,
  ) {
    const attempt = selectParts(chosen, whole);
    this.attempt = attempt;
    this.isInDoubt = attempt.report?.isUnconfirmed ?? true;
    for (const [name, change] of listAllChanges(attempt)) {
      // The second client may write between two batches of one collection.
      const { before, after } = this.items.get(name) ?? change;
      const earlier = subtract(listChangedParts(before, after), listChangedParts(change.before, change.after));
      this.items.set(name, {
        before: { ...change.before, ...pick(before, earlier) },
        after: { ...change.after, ...pick(after, earlier) },
      });
    }
    for (const name of [...chosen.targets, ...(chosen.spared ?? [])]) {
      const item = getItem(attempt.spans[0]?.before ?? new Map(), name);
      if (name.startsWith(MORTAL)) this.items.delete(name);
      else if (!this.items.has(name)) this.items.set(name, { before: item, after: item });
    }
  }

  judgeEdit(): string[] {
    const { attempt, chosen } = this;
    const changes = listAllChanges(attempt);
    const isPlanned = (name: string, change: Change) => {
      const parts = listChangedParts(change.before, change.after).filter(
        (part) => part !== ELEMENTS && !(FRAME.includes(part) && isAbsent(change.after)),
      );
      const all = [...parts, ...listAdded(change), ...listRemoved(change)];
      return chosen.targets.includes(name) && all.every((part) => chosen.parts?.includes(part) ?? true);
    };
    const destroyed = changes.filter(([name]) => !name.startsWith(MORTAL));
    return [
      ...sayOf(
        "It has changed what was not in its plan",
        changes.filter(([name, change]) => !isPlanned(name, change)),
      ),
      ...sayOf("No copy is listed", this.copy ? [] : destroyed),
      ...(!attempt.struck && attempt.report?.hasFailed ? ["It failed without a fault."] : []),
      ...judgeReport(attempt),
    ];
  }

  /** @param isListed whether the copy is still there */
  judgeUndo(whole: Attempt, isListed: boolean): string[] {
    const attempt = selectParts(this.chosen, whole);
    const { spans, contested, report } = attempt;
    const [first, last] = [spans[0]?.before ?? new Map(), spans.at(-1)?.after ?? new Map()];
    const isUntouched = (name: string) =>
      !contested.has(name) &&
      !this.hasShifted(name) &&
      !this.isOutdatedWithoutExpiry(name) &&
      isSameItem(getItem(first, name), this.items.get(name)?.after ?? {});
    const untouched = [...this.items.keys()].filter(isUntouched);
    const isJoint = this.chosen.unit === "pair" || this.chosen.unit === "move";
    const due = isFaulty(attempt) || (isJoint && untouched.length < this.items.size) ? [] : untouched;
    const violations = spans.flatMap((span) => this.judgeWrites(span, isFaulty(attempt)));
    this.isInDoubt ||= report?.isUnconfirmed ?? true;
    const left = [...this.items].flatMap(([name, owed]) => {
      // A collection that the second client has created again keeps its own expiry.
      const isTheirs = this.chosen.unit === "parts" && isAbsent(owed.after) && !untouched.includes(name);
      // What the second client had put back before the undo began is its own to change again.
      const wasBack = (part: string) => contested.has(name) && getItem(first, name)[part] === owed.before[part];
      const parts = listChangedParts(owed.before, owed.after).filter(
        (part) => !(isTheirs && FRAME.includes(part)) && !wasBack(part),
      );
      const change = { before: pick(owed.before, parts), after: pick(getItem(last, name), parts) };
      return isSameItem(change.before, change.after) ? [] : [[name, change] as const];
    });
    // What the second client takes during the undo may only be counted.
    const unnamed = left.filter(
      ([name, change]) =>
        !attempt.struck && !isNamed(report?.sentences, isJoint ? this.chosen.targets.join(" ") : name, change),
    );
    return [
      ...violations,
      ...sayOf(
        "It has not brought back",
        left.filter(([name]) => due.includes(name)),
      ),
      ...sayOf(
        "It reports success, or has deleted the copy, but has left",
        report?.isComplete || !isListed ? left : [],
      ),
      ...sayOf("It does not name what it has left", unnamed),
      ...judgeReport(attempt),
    ];
  }

  /** Also notes what has come back, which a later undo must not write again. */
  private judgeWrites(span: Change<State>, isFaulty: boolean): string[] {
    const changes = listChanges(span);
    const isMovedBack = this.isMovedBack(changes);
    return [...changes].flatMap(([name, change]) => {
      const owed = this.items.get(name);
      if (!owed)
        return sayOf(name.startsWith(MORTAL) ? "It has revived" : "It is not part of the edit", [[name, change]]);
      const problem = isMovedBack ? undefined : this.findProblem(name, owed, change, isFaulty);
      this.items.set(name, isMovedBack ? { ...owed, after: owed.before } : this.settle(owed, change));
      return problem ? sayOf(problem, [[name, change]]) : [];
    });
  }

  private isMovedBack(changes: ReadonlyMap<string, Change>): boolean {
    const [from, to] = this.chosen.targets.map((name) => changes.get(name));
    if (this.chosen.unit !== "move" || !from || !to) return false;
    const isSameFile = from.after.id === this.items.get(this.chosen.targets[0] ?? "")?.before.id;
    return isSameFile && isAbsent(from.before) && isAbsent(to.after) && isSameItem(from.after, to.before);
  }

  /** For the undo of its elements, a list that has changed between the copy and the write has changed since the edit. */
  private hasShifted(name: string): boolean {
    const isList = this.items.get(name)?.before[ELEMENTS] !== undefined;
    return isList && this.chosen.unit === "parts" && this.attempt.contested.has(name);
  }

  /** Once its expiry is removed, a key is recognized by its copied value. One that changed after the copy is left alone. */
  private isOutdatedWithoutExpiry(name: string): boolean {
    const isRemoved = this.chosen.parts?.includes("expiry") && this.items.get(name)?.after.expiry === "null";
    return Boolean(isRemoved) && this.attempt.contested.has(name);
  }

  private findProblem(name: string, owed: Change, change: Change, isFaulty: boolean): string | undefined {
    const { before: found, after: written } = change;
    const isByParts = this.chosen.unit === "parts";
    // HDFS replaces a file by two renames. An undo may end between them, and the next one fills the empty path.
    if (isFaulty && "id" in found && isAbsent(written) && isSameItem(found, owed.after)) return undefined;
    if ("id" in written && isAbsent(found) && isSameItem(written, owed.before) && "id" in owed.after) return undefined;
    if (isByParts && found[ELEMENTS] !== written[ELEMENTS] && (this.hasShifted(name) || !isSameItem(found, owed.after)))
      return findListProblem(owed, change, this.isInDoubt);
    // The last entry takes its key with it, and the first one creates it.
    const isFrameFree = isByParts && (isAbsent(found) || isAbsent(written));
    const changed = listChangedParts(found, written).filter((part) => !(isFrameFree && FRAME.includes(part)));
    const wrong = listChangedParts(written, owed.before).filter((part) =>
      isByParts
        ? changed.includes(part)
        : part !== "expiry" || changed.includes(part) || found[part] === owed.after[part],
    );
    if (wrong.length) return `It has written what was not there before the edit, in ${wrong[0]}`;
    const newer = listChangedParts(found, owed.after).filter((part) =>
      isByParts ? changed.includes(part) : part !== "expiry" || changed.includes(part),
    );
    const lost = newer.filter(
      (part) => !this.isInDoubt || (`${part} ${found[part] ?? ""}`.includes(THEIRS) && found[part] !== undefined),
    );
    return lost.length ? `It has overwritten what was written since, in ${lost[0]}` : undefined;
  }

  private settle(owed: Change, change: Change): Change {
    if (isSameItem(change.before, owed.after)) return { ...owed, after: change.after };
    if (this.chosen.unit !== "parts") return { ...owed, after: owed.before };
    const parts = listChangedParts(change.before, change.after);
    const after = { ...owed.after, ...pick(owed.before, isAbsent(owed.after) ? [...parts, ...FRAME] : parts) };
    if (!parts.includes(ELEMENTS)) return { ...owed, after };
    // Of a list that has changed since, only the number of each element is still known.
    const missing = subtract(listRemoved(owed), listAdded(change));
    const elements = missing.length ? subtract(listElements(owed.before), missing).join(" ") : owed.before[ELEMENTS];
    return { ...owed, after: { ...after, [ELEMENTS]: elements } };
  }
}

/** For a list that has changed since the edit. */
function findListProblem(owed: Change, change: Change, isInDoubt: boolean): string | undefined {
  const [added, removed] = [listAdded(change), listRemoved(change)];
  if (subtract(removed, listAdded(owed)).length) return "It has removed an element that the edit did not write";
  if (subtract(added, isInDoubt ? listElements(owed.before) : listRemoved(owed)).length)
    return "It has added an element that the edit did not remove";
  const surplus = subtract(listElements(change.after), listElements(owed.before));
  if (removed.length === 0 && added.some((element) => surplus.includes(element))) return "It has duplicated an element";
  const rest = listElements(change.after);
  let at = 0;
  for (const element of listElements(change.before).filter((one) => !removed.includes(one))) {
    at = rest.indexOf(element, at) + 1;
    if (at === 0) return "It has changed the order of a list";
  }
  return undefined;
}

/** A report may name the item or its entries, and abbreviates a long list. */
function isNamed(sentences: readonly string[] = [], name: string, { before }: Change): boolean {
  const toWords = (text: string): string[] => text.match(/[\w:./-]{3,}/g) ?? [];
  const entries = toWords([...Object.keys(before), before[ELEMENTS]].join(" ")).filter((word) => /\d/.test(word));
  const words = [...toWords(name), ...entries];
  return sentences.some((sentence) => /\d more|, \+\d/.test(sentence) || words.some((word) => sentence.includes(word)));
}

function judgeReport(attempt: Attempt): string[] {
  const { report } = attempt;
  if (!report) return [];
  const all = listAllChanges(attempt);
  // A key that expires by itself may or may not be counted.
  const certain = all.filter(([name]) => !name.startsWith(MORTAL));
  const { keys, claimsChange, isUnconfirmed } = report;
  const isMiscounted = keys !== undefined && (keys > all.length || (keys < certain.length && !isUnconfirmed));
  return [
    ...(isMiscounted ? [`The report has ${keys} keys, but it was ${all.length}.`] : []),
    ...sayOf("It reports no change", claimsChange || isUnconfirmed ? [] : certain),
  ];
}
