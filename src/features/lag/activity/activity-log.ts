import type { GroupSample } from "../../../core/contract/lag";
import type { Assignment, GroupPast, PastMember, Roster } from "../../../core/contract/lag-past";
import { isMemberless } from "../sample";
import { PartitionMoves } from "./partition-moves";

const MAX_ROSTERS = 30;
export const MAX_LOGGED_PARTITIONS = 256;

export type KnownRoster = Roster & { readonly isSampled?: boolean };

export const listAssigned = (assigned: Assignment): readonly string[] =>
  assigned
    .flatMap(({ topic, partitions }) => partitions.map((partition) => `${topic}/${partition}`))
    .sort((one, other) => one.localeCompare(other, "en", { numeric: true }));

/** Whether two assignments are known to differ. */
export const isReassigned = (one: PastMember | undefined, other: PastMember | undefined): boolean =>
  one?.assigned !== undefined &&
  other?.assigned !== undefined &&
  `${listAssigned(one.assigned)}` !== `${listAssigned(other.assigned)}`;

/** The part of a group's timeline that has single members, writes and commits. No verdict depends on it. */
export class ActivityLog {
  /** Oldest first. */
  rosters: readonly KnownRoster[] = [];
  readonly partitions = new Map<string, PartitionMoves>();
  /** Whether the server has been asked for the group's past, and has told it. */
  past: "unasked" | "asked" | "known" = "unasked";
  /** The last sample that had all partitions. */
  private sampledAt?: number;

  /** @param createdAfter The last sample that lacked the group, if it is new. */
  constructor(
    readonly watchedSince: number,
    private readonly createdAfter?: number,
  ) {
    if (createdAfter !== undefined)
      this.rosters = [{ at: createdAfter, members: new Map(), isFirst: true, isSampled: true }];
  }

  observe(group: GroupSample, at: number): void {
    if (group.problem) return;
    this.observeMembers(group, at);
    for (const sample of group.partitions) {
      if (sample.problem || sample.end === undefined) continue;
      const name = `${sample.topic}/${sample.partition}`;
      if (!this.partitions.has(name) && this.partitions.size < MAX_LOGGED_PARTITIONS) {
        // A partition that appears later had no commit before.
        const before = this.sampledAt ?? this.createdAfter;
        const first = before === undefined ? sample : { ...sample, committed: undefined };
        this.partitions.set(name, new PartitionMoves(first, before ?? at, this.findChange));
      }
      this.partitions.get(name)?.observe(sample, at);
    }
    if (!group.partitions.some(({ problem }) => problem)) this.sampledAt = at;
  }

  learn(sample: GroupSample, { members, partitions }: GroupPast, until: number): void {
    const { rosters = [] } = members ?? {};
    const from = rosters[0]?.at;
    if (from !== undefined) {
      const earlier = rosters[0]?.isFirst ? [] : this.rosters.filter(({ at }) => at < from);
      this.rosters = [...earlier, ...rosters, ...this.rosters.filter(({ at }) => at > until)].slice(-MAX_ROSTERS);
    }
    if (members || partitions.some(({ commits }) => commits)) this.past = "known";
    for (const [row, { topic, partition }] of sample.partitions.entries()) {
      const commits = partitions[row]?.commits;
      if (commits) this.partitions.get(`${topic}/${partition}`)?.learnCommits(commits, until);
    }
  }

  private observeMembers({ phase, members: listed, assignor }: GroupSample, at: number): void {
    // During a rebalance, the list mixes the members that go with those that come.
    const present = isMemberless(phase) ? [] : listed;
    if (!present || phase === "rebalancing" || phase === "unknown") return;
    const last = this.rosters.at(-1);
    const members = new Map(
      present.map(({ id, clientId: client, host, assigned, instanceId, imitatesJava }) => [
        id,
        {
          ...last?.members.get(id),
          id,
          client,
          host,
          assigned,
          assignor,
          imitatesJava,
          ...(instanceId && { instanceId }),
        },
      ]),
    );
    const isSame =
      last?.members.size === members.size &&
      [...members].every(([id, member]) => last.members.has(id) && !isReassigned(last.members.get(id), member));
    if (!isSame) this.rosters = [...this.rosters.slice(1 - MAX_ROSTERS), { at, members, isSampled: true }];
  }

  private readonly findChange = (time: number): number => this.rosters.findLast(({ at }) => at <= time)?.at ?? 0;
}
