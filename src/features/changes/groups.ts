import type { Address } from "../../core/address";
import { getOrCreate } from "../../core/collections/group-by";
import { UNLOCK_LATCHES } from "../../core/frameworks/library-locks";
import type { Change, ChangeKind } from "./change";
import { isChange } from "./finding";
import type { JudgedFinding, JudgedReport } from "./judge";
import { findGroupName, findStablePart, isKey } from "./names";
import { RecordChange, type RecordOrigin } from "./packed/record-change";
import { indexQueues, type QueueActivity } from "./queue-activity";
import { MIN_NAMED_SIBLINGS, toNamedPattern } from "./rules/named-siblings";

/** The kind of a change in lists and counts, which keep scheduled expiry apart from deletions. */
export type ListedKind = ChangeKind | "expired";

export const LISTED_KINDS: readonly ListedKind[] = ["added", "changed", "deleted", "expired"];

export const getListedKind = ({ kind, isExpired }: Change): ListedKind => (isExpired ? "expired" : kind);

export type KindCounts = Record<ListedKind, number>;

export const createCounts = (): KindCounts => ({ added: 0, changed: 0, deleted: 0, expired: 0 });

/** Counts the changes that a program or a user made, which leaves out expired items. */
export const countMade = ({ added, changed, deleted }: KindCounts): number => added + changed + deleted;

/** The changes of one prefix, topic, directory, collection, table or job queue. */
export interface ChangeGroup {
  /** An ID that is the same in each comparison. */
  readonly id: string;
  /** The name from `findGroupName`. For a job queue, it is the prefix that the changed keys share. */
  name: string;
  readonly queue?: QueueActivity;
  /** The first change, whose connection all others share. */
  readonly first: Change;
  readonly changes: Change[];
  readonly counts: KindCounts;
}

export interface GroupedReport {
  /** The groups, beginning with those that have the most changes. */
  readonly groups: readonly ChangeGroup[];
  readonly counts: KindCounts;
  /** The findings, by an ID that is the same in each comparison. */
  readonly findings: ReadonlyMap<string, JudgedFinding>;
  /** The findings about each change that has any, even if a narrowed report does not list it. */
  readonly flagged: ReadonlyMap<Change, readonly JudgedFinding[]>;
  /** The job queue of each change to a key that its library keeps. Lists show the queue instead of these changes. */
  readonly folded: ReadonlyMap<Change, QueueActivity>;
}

const toKey = ({ profile, connection, path }: Address): string => `${profile}/${connection}/${path.join("/")}`;

/** The most groups that are sorted by name. Sorting more would block the event loop. */
const MAX_SORTED_NAMES = 10_000;

/** The number of items between two `yield`s. */
const STEP = 1_000;

/** Ranks a group by its size. Redisson's latches come last, since they are often the most keys and say the least. */
const rankGroup = ({ name, counts }: ChangeGroup): number => (name === UNLOCK_LATCHES ? -1 : countMade(counts));

/** Groups and counts the changes of a report. Run it with `inSlices`, since there may be 500,000. */
export function* groupChanges(report: JudgedReport): Generator<void, GroupedReport> {
  const findings = new Map<string, JudgedFinding>();
  const flagged = yield* flagChanges(report);
  const uses = new Map<string, number>();
  let steps = 0;
  for (const finding of report.findings) {
    const id = `${finding.rule} ${finding.subject.slice(0, 200)}`;
    const earlier = uses.get(id) ?? 0;
    uses.set(id, earlier + 1);
    findings.set(earlier ? `${earlier} ${id}` : id, finding);
    if (++steps % STEP === 0) yield;
  }
  const groups = new Map<string, ChangeGroup>();
  const counts = createCounts();
  const folded = yield* indexQueues(report.queues);
  const findGroup = (first: Change, queue: QueueActivity | undefined): ChangeGroup => {
    const { address, name: own } = first;
    const name = findGroupName(own);
    const id = `${address.profile}/${address.connection}/${queue ? `jobs ${queue.id}` : `${own.scope ?? ""}/${name}`}`;
    return getOrCreate(groups, id, () => ({ id, name, queue, first, changes: [], counts: createCounts() }));
  };
  let group: ChangeGroup | undefined;
  let lastOrigin: RecordOrigin | undefined;
  for (const change of report.changes) {
    const queue = folded.size ? folded.get(change) : undefined;
    const origin = change instanceof RecordChange ? change.origin : undefined;
    if (!group || !origin || origin !== lastOrigin) group = findGroup(change, queue);
    lastOrigin = origin;
    if (queue) group.name = findSharedPrefix(group, change);
    const kind = getListedKind(change);
    group.changes.push(change);
    group.counts[kind]++;
    counts[kind]++;
    if (++steps % STEP === 0) yield;
  }
  // The order of a scan varies, so groups of equal size are ordered by name.
  const all = [...groups.values()];
  if (all.length <= MAX_SORTED_NAMES) all.sort((one, other) => (one.id < other.id ? -1 : 1));
  const sorted = all.sort((one, other) => rankGroup(other) - rankGroup(one));
  return { groups: sorted, counts, findings, flagged, folded };
}

function* flagChanges({ findings, changes }: JudgedReport): Generator<void, GroupedReport["flagged"]> {
  const flagged = new Map<Change, readonly JudgedFinding[]>();
  const keys = findings.flatMap(({ items }) =>
    items.filter((item) => !isChange(item)).map(({ address }) => toKey(address)),
  );
  const byKey = new Map<string, Change[]>(keys.map((key) => [key, []]));
  let steps = 0;
  for (const change of byKey.size ? changes : []) {
    byKey.get(toKey(change.address))?.push(change);
    if (++steps % STEP === 0) yield;
  }
  for (const finding of findings) {
    // Changes with the same findings share their list.
    const extended = new Map<readonly JudgedFinding[] | undefined, readonly JudgedFinding[]>();
    for (const item of finding.items) {
      for (const change of isChange(item) ? [item] : (byKey.get(toKey(item.address)) ?? [])) {
        const earlier = flagged.get(change);
        flagged.set(
          change,
          getOrCreate(extended, earlier, () => [...(earlier ?? []), finding]),
        );
      }
      if (++steps % STEP === 0) yield;
    }
  }
  return flagged;
}

function findSharedPrefix({ name, first }: ChangeGroup, change: Change): string {
  const { path, delimiter = "", scope } = change.name;
  let prefix = scope === first.name.scope ? name : "";
  while (!path.startsWith(prefix)) prefix = findGroupName({ path: prefix.slice(0, -delimiter.length), delimiter });
  return prefix;
}

/** The text to search for in the code that wrote a group, or one of its changes. */
export function findSearchText({ name, first, changes, queue }: ChangeGroup, change?: Change): string {
  if (queue) return queue.name ?? queue.library;
  // Among many such keys, the last word of `wallet:eve` is data that no code contains.
  if (change && changes.length >= MIN_NAMED_SIBLINGS && isKey(change.name) && toNamedPattern(change.name)) return name;
  return findStablePart(change?.name ?? { ...first.name, path: name || first.name.path });
}
