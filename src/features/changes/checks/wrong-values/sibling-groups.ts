import { getOrCreate } from "../../../../core/collections/group-by";
import type { ItemName } from "../../../../core/contract/changes";
import { isBookkeepingName } from "../../../../core/frameworks/bookkeeping";
import { holdsDeadLetters } from "../../../../core/frameworks/dead-letters";
import { type Change, cacheByTopic, type MarkedItem } from "../../change";
import type { PlaceMark } from "../../marks/place-mark";
import { toPattern } from "../../names";
import { toSiblingKey } from "../../rules/evidence";
import { toNamedPattern } from "../../rules/named-siblings";
import { hasWrittenValue, MAX_OLDER } from "./value-reader";

/** The written items of one topic, table or name pattern. */
export interface SiblingGroup {
  readonly subject: string;
  /** true: some of its names end in a word in place of an identifier. */
  isNamed: boolean;
  readonly changes: Change[];
  /** The first and the last ones at the mark. In a collection, these are the oldest and the newest documents. */
  readonly marked: MarkedItem[];
  markedCount: number;
}

function toSubject(name: ItemName): { readonly subject: string; readonly isNamed: boolean } {
  const own = toPattern(name);
  const named = toNamedPattern(name, own);
  return { subject: named ?? own, isNamed: named !== undefined };
}

/** Leaves out what libraries keep for themselves, and dead letters, which are known to be wrong. Yields often. */
export function* groupSiblings(changes: readonly Change[], mark: PlaceMark): Generator<void, SiblingGroup[]> {
  const groups = new Map<string, SiblingGroup>();
  let steps = 0;
  const findGroup = cacheByTopic(({ name, after }) => {
    if (!after || !hasWrittenValue(after.type)) return undefined;
    const { subject, isNamed } = toSubject(name);
    const key = toSiblingKey(name, subject);
    const known = groups.get(key);
    if ((!known || isNamed) && (isBookkeepingName(name) || holdsDeadLetters(name))) return undefined;
    const group =
      known ?? getOrCreate(groups, key, () => ({ subject, isNamed, changes: [], marked: [], markedCount: 0 }));
    group.isNamed ||= isNamed;
    return group;
  });
  for (const change of changes) {
    if (++steps % 500 === 0) yield;
    if (!change.record?.isUncommitted) findGroup(change)?.changes.push(change);
  }
  const half = MAX_OLDER / 2;
  for (const item of groups.size ? mark.listMarked() : []) {
    if (++steps % 500 === 0) yield;
    const group = groups.get(toSiblingKey(item.name, toSubject(item.name).subject));
    if (!group || !item.state || !hasWrittenValue(item.state.type)) continue;
    const at = group.markedCount++;
    group.marked[at < half ? at : half + (at % half)] = item;
  }
  return [...groups.values()];
}
