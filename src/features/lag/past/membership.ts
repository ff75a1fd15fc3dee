import { countLeading } from "../../../core/collections/count-leading";
import type { GroupSample, MemberSample } from "../../../core/contract/lag";
import type { MemberChange, MembersPast, PastMember, Roster } from "../../../core/contract/lag-past";
import { type ClientLibrary, identifyLibrary } from "../../../core/frameworks/kafka-clients";
import type { MemberSpan } from "./story";

/** Enough for three hours of a consumer that restarts every 6 seconds. */
const MAX_CHANGES = 4_000;
/** Enough to count the owners that a partition has lost in a row. */
const MAX_ROSTERS = 5;

/** A count of null begins a period that is unknown. */
export type KnownChange = Omit<MemberChange, "count"> & { readonly count: number | null };

/** The joins in a period. */
export interface Rejoins {
  readonly count: number;
  /** The most members that the group had at once. */
  readonly maxMembers: number;
  readonly lastAt: number;
  /** The time between the last two. */
  readonly interval: number;
}

/** When the members of a group came and went. Samples miss quick restarts, so the server's records replace them. */
export class Membership {
  changes: KnownChange[] = [];
  /** See `MembersPast`. */
  topics?: readonly string[];
  /** The latest unbroken period that the server's records cover. */
  recorded?: { readonly from: number; readonly to: number };
  /** The latest assignments, oldest first. */
  rosters: readonly Roster[] = [];
  /** The library of the members that a sample has last listed. */
  sampledLibrary?: ClientLibrary;
  private ids?: ReadonlySet<string>;

  /** True: samples have shown a change that the server has not been asked about. */
  get hasUnrecorded(): boolean {
    return (this.changes.at(-1)?.at ?? 0) > (this.recorded?.to ?? Number.POSITIVE_INFINITY);
  }

  observe({ phase, members, assignor }: Pick<GroupSample, "phase" | "members" | "assignor">, at: number): void {
    const before = this.changes.at(-1)?.count ?? null;
    const listed = phase === "stable" && members?.length ? members : undefined;
    const present = phase === "stable" || phase === "rebalancing" ? (listed?.length ?? (before || 1)) : 0;
    const count = phase === "unknown" ? null : present;
    // Samples may never find a crashing group stable. The server records a join only when its rebalance is over.
    const seen = phase === "rebalancing" && !this.recorded && members?.length ? members : listed;
    const joined = before === 0 ? present : (seen?.filter(({ id }) => this.ids?.has(id) === false).length ?? 0);
    if (seen || !count) this.ids = seen && new Set(seen.map(({ id }) => id));
    if (listed?.[0]) this.sampledLibrary = identifyLibrary(listed[0].clientId, { ...listed[0], assignor });
    if (!this.recorded && (listed || !count)) this.observeRoster(listed ?? [], at);
    if (count === before && !joined) return;
    this.changes.push({ at, count, joined });
    this.trim();
  }

  learn({ changes, topics, rosters = [] }: MembersPast, until: number): void {
    const from = changes[0]?.at;
    if (from === undefined) return;
    const { recorded } = this;
    const continues = recorded !== undefined && recorded.from <= from && from <= recorded.to;
    const seam = continues ? recorded.to : from - 1;
    const earlier = this.changes.filter(({ at }) => at <= seam);
    this.changes = [
      ...earlier,
      ...changes.filter(({ at }) => at > seam),
      ...this.changes.filter(({ at }) => at > until),
    ];
    this.recorded = { from: continues ? recorded.from : from, to: until };
    this.topics = topics ?? (changes.length > 1 ? undefined : this.topics);
    const known = continues ? this.rosters.filter(({ at }) => at <= seam) : [];
    this.rosters = [...known, ...rosters.filter(({ at }) => at > seam)].slice(-MAX_ROSTERS);
    this.ids = undefined;
    this.trim();
  }

  /** Null if the number of members at that time is unknown. */
  countAt(time: number): number | null {
    return this.changes[this.indexAt(time)]?.count ?? null;
  }

  /** Undefined if nobody joined after `since`. */
  countRejoins(since: number, until: number): Rejoins | undefined {
    const [first, last] = [this.indexAt(since), this.indexAt(until)];
    let [count, lastAt, interval, maxMembers] = [0, since, 0, this.changes[first]?.count ?? 0];
    for (const change of this.changes.slice(first + 1, last + 1)) {
      maxMembers = Math.max(maxMembers, change.count ?? 0);
      if (!change.joined) continue;
      count += change.joined;
      interval = change.at - lastAt;
      lastAt = change.at;
    }
    return count ? { count, maxMembers, lastAt, interval } : undefined;
  }

  /** The first of the latest joins that are at most `maxInterval` apart. */
  findFirstJoin(maxInterval: number): number | undefined {
    let first: number | undefined;
    for (const { at, joined } of this.changes.toReversed()) {
      if ((first ?? at) - at > maxInterval) break;
      if (joined) first = at;
    }
    return first;
  }

  /** When a member last joined, or may have at the beginning of the known past. */
  findLastJoin(): number | undefined {
    return this.changes.findLast(({ joined, mayBeStart }) => joined > 0 || mayBeStart)?.at;
  }

  /** When consumers last started after a stop of at least `minStop`, or after a time that is unknown. */
  findStart(minStop: number): number | undefined {
    let start: number | undefined;
    let emptySince: number | undefined;
    let before: number | null = null;
    for (const { at, count, joined, mayBeStart } of this.changes) {
      if (count && (before === null ? mayBeStart || joined >= count : at - (emptySince ?? at) >= minStop)) start = at;
      if (count !== 0) emptySince = undefined;
      else emptySince ??= before === null ? Number.NEGATIVE_INFINITY : at;
      before = count;
    }
    return start;
  }

  /**
   * The first moment after `since` at which all members were new. A consumer that ends together with its broker never
   * leaves, so its successor finds no empty group.
   */
  findReplacement(since: number): number | undefined {
    const fresh = new Set<string>();
    for (const { at, count, joined, added = [], removed = [] } of this.listAfter(since)) {
      for (const id of removed) fresh.delete(id);
      if (joined) for (const { id } of added) fresh.add(id);
      if (count && fresh.size >= count) return at;
    }
    return undefined;
  }

  /** The members that the server's records name as the latest ones. */
  listRecorded(): readonly PastMember[] {
    const members = new Map<string, PastMember>();
    for (const { added = [], removed = [] } of this.changes) {
      for (const id of removed) members.delete(id);
      for (const member of added) members.set(member.id, member);
    }
    return [...members.values()];
  }

  listAfter(time: number): readonly KnownChange[] {
    return this.changes.slice(this.indexAt(time) + 1);
  }

  listSpans(since: number, until: number): readonly MemberSpan[] {
    const spans: MemberSpan[] = [];
    for (const [index, { at, count }] of this.changes.entries()) {
      const [from, to] = [Math.max(at, since), Math.min(this.changes[index + 1]?.at ?? until, until)];
      if (count === null || from >= to) continue;
      const [last, hasMembers] = [spans.at(-1), count > 0];
      if (last?.to === from && last.hasMembers === hasMembers) spans[spans.length - 1] = { ...last, to };
      else spans.push({ from, to, hasMembers });
    }
    return spans;
  }

  private observeRoster(listed: readonly MemberSample[], at: number): void {
    const last = this.rosters.at(-1)?.members;
    if (last?.size === listed.length && listed.every(({ id }) => last.has(id))) return;
    const members = new Map(
      listed.map(({ id, clientId: client, host, assigned, imitatesJava }) => [
        id,
        { id, client, host, assigned, imitatesJava },
      ]),
    );
    this.rosters = [...this.rosters.slice(1 - MAX_ROSTERS), { at, members }];
  }

  /** The last change up to a time, or -1. */
  private indexAt(time: number): number {
    return countLeading(this.changes, ({ at }) => at <= time) - 1;
  }

  private trim(): void {
    if (this.changes.length <= MAX_CHANGES) return;
    this.changes = this.changes.slice(-MAX_CHANGES);
    this.recorded &&= { ...this.recorded, from: Math.max(this.recorded.from, this.changes[0]?.at ?? 0) };
  }
}
