import type { PastRequest } from "../../../../core/contract/lag";
import type { CommitLog, MembersPast } from "../../../../core/contract/lag-past";
import { TimeSlice } from "../../../../core/deadline";
import { type Text, text } from "../../../../core/text";
import { INCREASE_TIMEOUT } from "../../../../core/wording/advice";
import type { Cluster } from "../../client/cluster";
import { findGroupPartition } from "../../client/coordinators";
import { GROUPS_TOPIC, type Topic } from "../../client/metadata";
import { fetchExtents } from "../../client/offsets";
import { estimateSkew } from "./broker-clock";
import { BUDGET } from "./budget";
import { GroupLog } from "./group-log";
import { listPresentMembers } from "./present-members";
import { LogScan, readBackwards } from "./read-backwards";

export const NO_LOG = text("This cluster does not show its commits in {0}.", GROUPS_TOPIC);
const PARTLY_READ = text("Only a part of {0} was read.", GROUPS_TOPIC);
const TOO_SLOW = text("Earlier commits could not be read in time. To see more, {0}.", INCREASE_TIMEOUT);
const TOO_LARGE = text("Earlier commits were not read, to limit the load on the cluster.");
const COMPACTED = text("Kafka has removed earlier commits by compaction.");
/** Enough to save round trips, and little enough to arrive in time over a slow link. */
const FIRST_ROUND_BYTES = 768 * 1024;

interface LoggedGroup {
  /** In the order of the sample's partitions. */
  readonly commits: readonly (CommitLog | undefined)[];
  readonly members?: MembersPast;
}

export interface LoggedGroups {
  readonly groups: ReadonlyMap<string, LoggedGroup>;
  /** Milliseconds by which the clock of the median broker is ahead. */
  readonly skew: number;
  readonly why?: Text;
}

/** Reads the commits and members of groups from `__consumer_offsets`. Rejects if failures leave nothing read. */
export async function readLoggedGroups(
  cluster: Cluster,
  topic: Topic,
  request: PastRequest,
  controllerSkew: number,
): Promise<LoggedGroups> {
  const { since, until } = request;
  const ms = cluster.timeout * BUDGET.logTime;
  const findCoordinator = (id: string) =>
    topic.partitions[findGroupPartition(id, topic.partitions.length)]?.leader ?? -1;
  // The members come before the ends of the log, so that it has the join of each.
  const present = await listPresentMembers(cluster, request.groups, findCoordinator, ms / 3);
  const { scans, failures } = await openScans(cluster, topic, request, ms / 2);
  const readAt = Date.now();
  const bytes = request.isMembersOnly ? BUDGET.memberBytes : BUDGET.logBytes;
  const { earlierBytes } = BUDGET;
  const isSpent = await readBackwards(cluster, scans, {
    since: since + Math.min(0, controllerSkew),
    bytes,
    earlierBytes,
    ms,
  });

  const groups = new Map<string, LoggedGroup>();
  const read = scans.filter(({ log }) => Number.isFinite(log.oldestAt));
  const failure = scans.find((scan) => scan.failure)?.failure ?? failures[0];
  if (failure && !read.length) throw failure;
  if (scans.some(({ log }) => log.isForeign)) return { groups, skew: 0, why: NO_LOG };
  const slice = new TimeSlice();
  const skews: number[] = [];
  const reasons = new Set<Text | undefined>();
  for (const own of Map.groupBy(read, ({ leader }) => leader).values()) {
    const skew = estimateSkew(
      Array.from(own, ({ log }) => log),
      until,
      readAt,
      controllerSkew,
    );
    const toLocal = (at: number) => Math.min(until, at - skew);
    skews.push(skew);
    for (const scan of own) {
      const { oldestAt } = scan.log;
      reasons.add(explainLimit(scan, since + skew, isSpent));
      for (const [id, tracks] of scan.log.groups) {
        const commits = tracks.commits.map((track) => track?.toLog(oldestAt, toLocal));
        const members = tracks.members.toPast(present.get(id), oldestAt, until + skew, toLocal);
        if (members || commits.some(Boolean)) groups.set(id, { commits, members });
        if (slice.isOver) await slice.next(cluster.signal);
      }
    }
  }
  const covered = scans.filter((scan) => scan.state === "done" || read.includes(scan));
  if (covered.reduce((sum, { log }) => sum + log.groups.size, 0) < request.groups.length) reasons.add(PARTLY_READ);
  const why = [TOO_SLOW, PARTLY_READ, TOO_LARGE, COMPACTED].find((reason) => reasons.has(reason));
  return { groups, skew: skews.sort((one, other) => one - other)[skews.length >> 1] ?? 0, why };
}

async function openScans(cluster: Cluster, topic: Topic, { groups, isMembersOnly }: PastRequest, ms: number) {
  const place = (id: string) => findGroupPartition(id, topic.partitions.length);
  const byPartition = Map.groupBy(groups, ({ id }) => place(id));
  const wanted = topic.partitions.filter(({ index, leader }) => leader >= 0 && byPartition.has(index));
  const byLeader = Map.groupBy(wanted, ({ leader }) => leader);
  const { responses, failures } = await cluster.each(
    byLeader.keys(),
    (leader, inner) => fetchExtents(inner, [{ name: GROUPS_TOPIC, partitions: byLeader.get(leader) ?? [] }]),
    () => ms,
  );
  const slice = new TimeSlice();
  const scans: LogScan[] = [];
  for (const { index, leader } of wanted) {
    const { start, end } = responses.get(leader)?.extent(GROUPS_TOPIC, index) ?? {};
    if (start === undefined || end === undefined) continue;
    const log = new GroupLog(end, (id) => place(id) === index, isMembersOnly);
    for (const group of byPartition.get(index) ?? []) {
      log.addGroup(group);
      if (slice.isOver) await slice.next(cluster.signal);
    }
    scans.push(new LogScan(log, index, leader, start, end, isMembersOnly ? 0 : FIRST_ROUND_BYTES / wanted.length));
  }
  return { scans, failures: [{ failures }, ...responses.values()].flatMap((one) => [...one.failures.values()]) };
}

/** Why a partition of the log is not known back to `since`. */
function explainLimit({ log, state, failure }: LogScan, since: number, isSpent: boolean): Text | undefined {
  if ((log.compactedAt ?? since) > since) return COMPACTED;
  if (state === "done" || log.oldestAt <= since) return undefined;
  if (state === "unreadable" || (failure && failure.code !== "timeout")) return PARTLY_READ;
  return isSpent ? TOO_LARGE : TOO_SLOW;
}
