import { getOrCreate } from "../../../core/collections/group-by";
import type { ItemName, ItemState } from "../../../core/contract/changes";
import { expiresAfterJob } from "../../../core/frameworks/bookkeeping";
import { count, text } from "../../../core/text";
import type { Change, MarkedItem } from "../change";
import type { Finding, FindingItem } from "../finding";
import { findStablePart, formatName, toPattern } from "../names";
import { buildFinding, hasAny, isNearlyAll, nameItems, toSiblingKey } from "./evidence";
import { describeStart, MIN_NAMED_SIBLINGS, toNamedPattern, toNeighborPattern, toOwnerPattern } from "./named-siblings";

interface Tally {
  expiring: number;
  lasting: number;
}

interface Family {
  readonly pattern: string;
  /** true: its members differ in a word, not in an identifier */
  readonly isNamed: boolean;
  /** new or changed, and without a time to live */
  readonly suspects: Change[];
  readonly marked: Tally;
  readonly added: Tally;
}

/** Finds keys that lost their time to live, or lack the one that their siblings have. Yields often. */
export function* findMissingExpiry(
  changes: readonly Change[],
  marked: Iterable<MarkedItem>,
): Generator<void, readonly Finding[]> {
  const families = new Map<string, Family>();
  let steps = 0;
  for (const change of changes) {
    if (++steps % 500 === 0) yield;
    const after = change.record ? undefined : change.after;
    if (after?.expiresAt !== null) continue;
    for (const { key, pattern, isNamed } of classify(change, after)) {
      const create = () => ({ pattern, isNamed, suspects: [], marked: newTally(), added: newTally() });
      getOrCreate(families, key, create).suspects.push(change);
    }
  }
  if (families.size === 0) return [];

  const hasNamed = [...families.values()].some(({ isNamed }) => isNamed);
  const tally = (side: "marked" | "added", name: ItemName, state: ItemState | undefined): void => {
    if (state?.expiresAt === undefined) return;
    const own = toPattern(name);
    const near = hasNamed ? [toNeighborPattern(name, own), toOwnerPattern(name, own)] : [];
    const named = near.map((pattern) => pattern && toNamedFamilyKey(name, state, pattern));
    for (const key of [toFamilyKey(name, state, own), ...named]) {
      const family = key === undefined ? undefined : families.get(key);
      if (family) family[side][state.expiresAt === null ? "lasting" : "expiring"]++;
    }
  };
  for (const { name, state } of marked) {
    if (++steps % 500 === 0) yield;
    tally("marked", name, state);
  }
  for (const { kind, name, after } of changes) {
    if (++steps % 500 === 0) yield;
    if (kind === "added") tally("added", name, after);
  }

  const findings: Finding[] = [];
  // A key may be in two families.
  const reported = new Set<FindingItem>();
  for (const family of families.values()) {
    if (++steps % 500 === 0) yield;
    const finding = judgeFamily({
      ...family,
      suspects: family.suspects.filter((change) => !reported.has(change)),
    });
    for (const item of (hasNamed && finding?.items) || []) reported.add(item);
    if (finding) findings.push(finding);
  }
  return findings;
}

const newTally = (): Tally => ({ expiring: 0, lasting: 0 });

const toFamilyKey = (name: ItemName, { type }: ItemState, pattern: string): string =>
  `${type} ${toSiblingKey(name, pattern)}`;

const toNamedFamilyKey = (name: ItemName, state: ItemState, pattern: string): string =>
  `${describeStart(state)}\n${toFamilyKey(name, state, pattern)}`;

function classify(
  { name, kind }: Change,
  state: ItemState,
): (Pick<Family, "pattern" | "isNamed"> & { readonly key: string })[] {
  if (expiresAfterJob(name.path)) return [];
  const own = toPattern(name);
  const pattern = toNamedPattern(name, own);
  const toNamed = (one: string) => ({ key: toNamedFamilyKey(name, state, one), pattern: one, isNamed: true });
  // Owners are weaker evidence, so they count only against a new key.
  const owner = kind === "added" ? toOwnerPattern(name, own) : undefined;
  return [
    pattern === undefined ? { key: toFamilyKey(name, state, own), pattern: own, isNamed: false } : toNamed(pattern),
    ...(owner ? [toNamed(owner)] : []),
  ];
}

function judgeFamily({ pattern, isNamed, suspects, marked, added }: Family): Finding | undefined {
  const lost = suspects.filter(({ before }) => typeof before?.expiresAt === "number");
  const expiring = marked.expiring - lost.length + added.expiring;
  // However many keys the run wrote without a time to live, they do not outvote those at the mark.
  const isUsual =
    (isNearlyAll(marked.expiring, marked.lasting) ||
      isNearlyAll(expiring, marked.lasting + lost.length + added.lasting - 1)) &&
    expiring >= (isNamed ? MIN_NAMED_SIBLINGS : 2);
  if (isUsual && suspects.length > lost.length && hasAny(suspects)) {
    const sentence = text(
      "No time to live is set on {0}, although {1} others that match {2} have one.",
      nameItems(suspects),
      count(expiring),
      formatName(pattern),
    );
    const searchText = isNamed ? pattern.slice(0, pattern.indexOf("*")) : findStablePart(suspects[0].name);
    return buildFinding("no-expiry", sentence, suspects, searchText, pattern);
  }
  if (!hasAny(lost)) return undefined;
  return buildFinding(
    "no-expiry",
    text("The time to live was removed from {0}.", nameItems(lost)),
    lost,
    undefined,
    pattern,
  );
}
